import { bytesToHex } from './codec.js'
import type { RequestId } from './command.js'

/** Makes the id that all attempts of one write carry, so that it takes effect once. */
export function newRequestId(random: { bytes(length: number): Uint8Array }): RequestId {
  return bytesToHex(random.bytes(16)) as RequestId
}
