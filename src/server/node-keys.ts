import { LRUCache } from 'lru-cache'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { NodeKeyStore } from '../node/identity/node-key-store.js'
import type { Logger } from '../runtime/logger.js'
import type { NodeKeyFile } from '../storage/node-key-file.js'
import { keyOfCertificate, type NodeCertificate, nodeCertificate } from '../trust/node-certificate.js'
import { OpensslVerifier } from '../trust/openssl-verifier.js'
import { Ed25519Signer } from '../trust/signer.js'

const CACHED_CERTIFICATES_MAX = 64

/** The Ed25519 key of this node and the pinned keys of its peers, as its data folder has them. */
export class NodeKeys implements NodeKeyStore {
  readonly #own: Ed25519Signer
  readonly #verifier = new OpensslVerifier()
  /** Keys by certificate. Every call shows a certificate, and parsing one takes half a millisecond. */
  readonly #parsed = new LRUCache<string, Uint8Array>({ max: CACHED_CERTIFICATES_MAX })

  constructor(
    private readonly file: NodeKeyFile,
    private readonly logger: Logger,
  ) {
    this.#own = Ed25519Signer.fromSeed(file.seed)
  }

  get publicKey(): Uint8Array {
    return this.#own.publicKey
  }

  get certificate(): NodeCertificate {
    return nodeCertificate(this.file.seed)
  }

  sign(message: Uint8Array): Uint8Array {
    return this.#own.sign(message).value
  }

  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    return this.#verifier.verify(publicKey, message, signature)
  }

  pinned(id: NodeId): Uint8Array | undefined {
    return this.file.peer(id)
  }

  pin(peer: NodeId, publicKey: Uint8Array): void {
    this.file.remember(peer, publicKey).catch((error: unknown) => {
      this.logger.error({ error, peer }, 'the key of a peer could not be remembered')
    })
  }

  /**
   * Returns the key in a peer's certificate (DER). A connection in plain text has neither.
   * @throws CLUSTER_MISMATCH if it is no certificate of a node
   */
  keyIn(peer: NodeId, certificate: Uint8Array | undefined): Uint8Array | undefined {
    if (certificate === undefined) return undefined
    const text = Buffer.from(certificate).toString('latin1')
    const publicKey = this.#parsed.get(text) ?? keyOfCertificate(certificate)
    if (publicKey === undefined) throw notAMember(peer)
    this.#parsed.set(text, publicKey)
    return publicKey
  }
}

function notAMember(peer: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'CLUSTER_MISMATCH',
    message: `the address of ${peer} leads to a server that is no member: its certificate has no Ed25519 key`,
    help: 'use the peer address (listen.peer) of the node, not its client address',
    details: { wanted: peer },
  })
}
