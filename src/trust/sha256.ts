import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'

/** Node's own function takes a tenth of the time. It is looked up here, not imported, so that browsers can load this file. */
const nodeHash = globalThis.process?.getBuiltinModule?.('node:crypto')?.hash

/** Returns the sha256 as 64 hex digits, in JavaScript alone. */
export function portableSha256(bytes: Uint8Array): string {
  return bytesToHex(sha256(bytes))
}

/** Does the same in the fastest way that this runtime has. */
export const sha256Hex = (bytes: Uint8Array) =>
  (nodeHash === undefined ? portableSha256(bytes) : nodeHash('sha256', bytes, 'hex')) as Digest
