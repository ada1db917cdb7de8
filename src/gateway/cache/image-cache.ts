import { LRUCache } from 'lru-cache'
import type { FoundManifest } from '../../formats/oci/gateway/image-lookup.js'
import type { Digest } from '../../model/content-hash.js'
import { formatImage, type ManifestReference, type RepositoryRef } from '../../model/image-name.js'
import type { GatewayCaller } from '../callers.js'
import type { Authorizer, Grant } from '../edge/authorizer.js'
import type { ChangeFeed } from './change-feed.js'

/** About what an entry occupies without the bytes of a manifest. */
export const IMAGE_ENTRY_BYTES = 1_000

interface Found {
  readonly content?: Uint8Array
  readonly sizeBytes?: number
}

/**
 * An LRU cache of manifests and of the sizes of blobs. It is as new as its feed, so only routes whose row is `PACKAGE_READ` may use it.
 * - Any change empties it: the feed does not say which restricted repository has changed.
 * - An entry belongs to one grant, so no caller gets what a node told another. A grant lasts `GRANT_MS` at most. So a node hears of a manifest
 *   that is in use at least that often, and counts the pull for cleanup.
 */
export class ImageCache {
  /** Requests that come together share a call. */
  readonly #entries: LRUCache<string, { readonly found: Promise<Found> }>
  readonly #grantIds = new WeakMap<Grant, number>()
  #lastGrantId = 0

  constructor(
    private readonly feed: Pick<ChangeFeed, 'demand' | 'onChange'>,
    private readonly grants: Pick<Authorizer, 'current'>,
    bytesMax: number,
  ) {
    this.#entries = new LRUCache({ maxSize: bytesMax })
    feed.onChange(() => this.#entries.clear())
  }

  /** Finds a manifest for a pull. @throws VERSION_NOT_FOUND, PURGED */
  manifest(caller: GatewayCaller, ref: RepositoryRef, reference: ManifestReference): Promise<FoundManifest> {
    return this.#find(caller, `manifest ${formatImage(ref, reference)}`, async () => {
      const demand = { ...this.feed.demand, isPull: true }
      const { manifest, content } = await caller.client.images.getManifest(ref, reference, demand)
      // A small buffer is a part of a larger one. The cache would keep all of that.
      return { digest: manifest.digest, mediaType: manifest.mediaType, content: new Uint8Array(content) }
    })
  }

  /** @throws BLOB_NOT_FOUND, PURGED */
  blob(
    caller: GatewayCaller,
    ref: RepositoryRef,
    digest: Digest,
  ): Promise<{ readonly sizeBytes: number; readonly isNamed: boolean }> {
    return this.#find(caller, `blob ${formatImage(ref, { digest })}`, () =>
      caller.client.images.getBlob(ref, digest, this.feed.demand),
    )
  }

  #find<T extends Found>(caller: GatewayCaller, what: string, ask: () => Promise<T>): Promise<T> {
    const grant = this.grants.current(caller)
    if (grant === undefined) return ask()
    if (!this.#grantIds.has(grant)) this.#grantIds.set(grant, ++this.#lastGrantId)
    const key = `${this.#grantIds.get(grant)} ${what}`
    const known = this.#entries.get(key)
    if (known !== undefined) return known.found as Promise<T>
    const found = ask()
    this.#entries.set(key, { found }, { size: IMAGE_ENTRY_BYTES })
    const isKept = () => this.#entries.peek(key)?.found === found
    found.then(
      ({ content }) => {
        if (isKept()) this.#entries.set(key, { found }, { size: IMAGE_ENTRY_BYTES + (content?.length ?? 0) })
      },
      () => isKept() && this.#entries.delete(key),
    )
    return found
  }
}
