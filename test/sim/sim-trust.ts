import { createHash } from 'node:crypto'
import { bytesEqual } from '../../src/model/codec.js'
import type { NodeId } from '../../src/model/node-id.js'
import type { NodeKeyStore } from '../../src/node/identity/node-key-store.js'
import type { SignatureVerifier } from '../../src/trust/public-key.js'
import { signerOf } from '../state/access.js'

/** What stands for a signature in the simulation: anybody could make it, and nobody here forges one. The arithmetic is tried elsewhere. */
export function simSignature(publicKey: Uint8Array, message: Uint8Array): Uint8Array {
  return createHash('sha512').update(publicKey).update(message).digest()
}

export const SIM_VERIFIER: SignatureVerifier = {
  verify: (publicKey, message, signature) => bytesEqual(simSignature(publicKey, message), signature),
}

/** The keys of a machine. They outlive its disk, so that an emptied folder must be found by its incarnation. */
export function simKeys(name: string): NodeKeyStore {
  const { publicKey } = signerOf(name)
  const pins = new Map<NodeId, Uint8Array>()
  return {
    publicKey,
    sign: (message) => simSignature(publicKey, message),
    verify: SIM_VERIFIER.verify,
    pinned: (id) => pins.get(id),
    pin: (id, key) => void pins.set(id, pins.get(id) ?? key),
  }
}
