import type { Digest } from '../../model/content-hash.js'
import type { ManifestReference, RepositoryRef } from '../../model/image-name.js'
import type { GatewayCaller } from '../callers.js'
import type { FoundManifest } from '../oci/image-lookup.js'
import type { ChangeFeed } from './change-feed.js'

/** Manifests and blob links. It is as new as its feed. */
export class ImageCache {
  constructor(private readonly feed: ChangeFeed) {}

  /** @throws VERSION_NOT_FOUND, PURGED */
  async manifest(
    { client }: GatewayCaller,
    ref: RepositoryRef,
    reference: ManifestReference,
  ): Promise<FoundManifest> {
    const { manifest, content } = await client.images.getManifest(ref, reference, {
      ...this.feed.demand,
      isPull: true,
    })
    return { digest: manifest.digest, mediaType: manifest.mediaType, content }
  }

  /** @throws BLOB_NOT_FOUND, PURGED */
  blob(
    { client }: GatewayCaller,
    ref: RepositoryRef,
    digest: Digest,
  ): Promise<{ readonly sizeBytes: number }> {
    return client.images.getBlob(ref, digest, this.feed.demand)
  }
}
