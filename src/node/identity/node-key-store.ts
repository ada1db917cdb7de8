import type { NodeId } from '../../model/node-id.js'

/** The key pair of this node, and the public keys of peers that it has pinned. */
export interface NodeKeyStore {
  readonly publicKey: Uint8Array
  /** Returns a signature of 64 bytes. */
  sign(message: Uint8Array): Uint8Array
  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean
  /** Returns the key that this node first found at the address of a member. */
  pinned(id: NodeId): Uint8Array | undefined
  /** Does nothing if the member has a pinned key already. */
  pin(id: NodeId, publicKey: Uint8Array): void
}
