import { createPublicKey, type KeyObject, verify } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { isCanonicalSignature, isSoundPublicKey, type SignatureVerifier } from './public-key.js'

/** Start of the SubjectPublicKeyInfo of every Ed25519 key. The 32 bytes of the key follow (RFC 8410 §4). */
const SPKI_PREFIX = Buffer.from('302a300506032b6570032100', 'hex')

/**
 * Most verifications that may run on libuv's threads or wait for one at the same time. Writes of the replicated state
 * use the same threads and must not wait long. Beyond this limit, the caller's thread verifies by itself.
 */
export const ASIDE_MAX = 256

/**
 * The verifier for Node without the native module. It uses OpenSSL, which is 50 times faster than the portable verifier,
 * and makes the same checks.
 */
export class OpensslVerifier implements SignatureVerifier {
  readonly #keys: LRUCache<string, KeyObject>
  #aside = 0

  /** @param options.keysMax most parsed keys to cache; default 4,096 */
  constructor(options: { readonly keysMax?: number } = {}) {
    this.#keys = new LRUCache({ max: options.keysMax ?? 4_096 })
  }

  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    if (!isSoundPublicKey(publicKey) || !isCanonicalSignature(signature)) return false
    return verify(null, message, this.#key(publicKey), signature)
  }

  verifyAside(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
    if (this.#aside >= ASIDE_MAX || !isSoundPublicKey(publicKey) || !isCanonicalSignature(signature))
      return new Promise((resolve) => resolve(this.verify(publicKey, message, signature)))
    return new Promise((resolve, reject) => {
      verify(null, message, this.#key(publicKey), signature, (error, holds) => {
        this.#aside--
        if (error === null) resolve(holds)
        else reject(error)
      })
      this.#aside++
    })
  }

  #key(publicKey: Uint8Array): KeyObject {
    const name = Buffer.from(publicKey.buffer, publicKey.byteOffset, publicKey.length).toString('latin1')
    const key = this.#keys.get(name) ?? importPublicKey(publicKey)
    this.#keys.set(name, key)
    return key
  }
}

/** Makes a KeyObject from a raw 32-byte public key. */
export function importPublicKey(publicKey: Uint8Array): KeyObject {
  return createPublicKey({ key: Buffer.concat([SPKI_PREFIX, publicKey]), format: 'der', type: 'spki' })
}
