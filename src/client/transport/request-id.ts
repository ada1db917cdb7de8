import { bytesToHex } from '../../model/codec.js'
import type { RequestId } from '../../model/command.js'
import type { Random } from '../../runtime/random.js'

/** Makes the id that all attempts of one write carry, so that it takes effect once. */
export function newRequestId(random: Random): RequestId {
  return bytesToHex(random.bytes(16)) as RequestId
}
