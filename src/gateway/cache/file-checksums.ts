import { createCipheriv, createHash, randomBytes } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Digest } from '../../model/content-hash.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'

/** Files whose checksum is remembered. Any other file is hashed again. */
const FILES_MAX = 20_000

/** Checks one read of a whole file. */
export interface FileCheck {
  update(chunk: Uint8Array): void
  /** Call it once, after the last chunk. */
  isIntact(): boolean
}

/**
 * Checks files against their SHA-256 the first time, and from then on against a checksum of the bytes that passed. The checksum is
 * GMAC (NIST SP 800-38D), which Node computes faster than CRC-32. No tag leaves this object, so one nonce serves for all files.
 */
export class FileChecksums {
  readonly #key = randomBytes(16)
  readonly #nonce = randomBytes(12)
  readonly #known = new LRUCache<Digest, string>(entriesAtMost(FILES_MAX))

  begin(sha256: Digest): FileCheck {
    const known = this.#known.get(sha256)
    const hash = known === undefined ? createHash('sha256') : undefined
    const gmac = createCipheriv('aes-128-gcm', this.#key, this.#nonce)
    return {
      update: (chunk) => {
        hash?.update(chunk)
        gmac.setAAD(chunk)
      },
      isIntact: () => {
        gmac.final()
        const checksum = gmac.getAuthTag().toString('base64')
        if (hash === undefined) return checksum === known
        if (hash.digest('hex') !== sha256) return false
        this.#known.set(sha256, checksum)
        return true
      },
    }
  }
}
