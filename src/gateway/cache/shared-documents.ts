import { createHmac, timingSafeEqual } from 'node:crypto'
import type { SharedCache } from '../../runtime/shared-cache.js'
import type { Document } from '../document.js'

/** A larger document takes longer to come from a shared cache than anybody should wait for one. */
const DOCUMENT_BYTES_MAX = 256 * 1024
const SEAL_BYTES = 32

/** The state of the registry from which a document was made. */
export interface MadeFrom {
  readonly index: number
  readonly accessIndex: number
}

/**
 * Documents that gateways share. A document has no hash that the registry knows. So each one is sealed with the secret of the cache: who only
 * gets to write there cannot send clients to other packages.
 */
export class SharedDocuments {
  constructor(
    private readonly cache: Pick<SharedCache, 'get' | 'put'>,
    private readonly secret: Uint8Array,
    /** The address of the gateways, which documents contain. */
    private readonly url: () => string,
  ) {}

  async find(
    historyId: string,
    kind: string,
    name: string,
  ): Promise<(MadeFrom & { readonly document: Document }) | undefined> {
    const key = this.#key(historyId, kind, name)
    const found = await this.cache.get(key)
    if (found === undefined || found.length <= SEAL_BYTES) return undefined
    const body = found.subarray(SEAL_BYTES)
    if (!timingSafeEqual(found.subarray(0, SEAL_BYTES), this.#seal(key, body))) return undefined
    const end = body.indexOf('\n')
    const { made, ...head } = JSON.parse(body.toString('utf8', 0, end))
    const compressed = body.subarray(end + 1)
    return { ...made, document: { ...head, compressed, sizeBytes: compressed.length } }
  }

  put(historyId: string, kind: string, name: string, made: MadeFrom, document: Document): void {
    const { compressed, sizeBytes, ...head } = document
    if (sizeBytes > DOCUMENT_BYTES_MAX) return
    const key = this.#key(historyId, kind, name)
    const body = Buffer.concat([Buffer.from(`${JSON.stringify({ made, ...head })}\n`), compressed])
    this.cache.put(key, Buffer.concat([this.#seal(key, body), body]))
  }

  /** The history makes registries differ, also one that was restored from its former self. */
  #key(historyId: string, kind: string, name: string): string {
    return `document:${historyId}:${kind}:${name}:${this.url()}`
  }

  #seal(key: string, body: Uint8Array): Buffer {
    return createHmac('sha256', this.secret).update(key).update('\0').update(body).digest()
  }
}
