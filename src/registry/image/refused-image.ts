import type { Digest } from '../../model/content-hash.js'
import type { MarketplaceError } from '../../model/error.js'
import type { ImageManifest, TaggedImage } from '../../model/image.js'
import type { RepositoryRef } from '../../model/image-name.js'
import { takenDown } from '../../state/image/image-refusals.js'
import type { StateView } from '../../state/state-view.js'

// Rows that are stored, but that nobody gets: after a takedown, or because a stolen key pushed them.

/** Returns why a manifest cannot be pulled: PURGED, also for one of its blobs, or VERSION_DISTRUSTED. */
export function manifestRefusal(
  view: StateView,
  ref: RepositoryRef,
  manifest: ImageManifest,
): MarketplaceError | undefined {
  for (const digest of [manifest.digest, ...manifest.blobs]) {
    const refusal = takedownRefusal(view, ref, digest)
    if (refusal !== undefined) return refusal
  }
  return view.distrusted.pushRefusal(ref, { digest: manifest.digest }, manifest)
}

/** Whether listings show a tag. To keep them fast, this does not look at the blobs of its manifest. */
export function isListed(view: StateView, ref: RepositoryRef, tag: TaggedImage): boolean {
  if (takedownRefusal(view, ref, tag.digest) !== undefined) return false
  if (view.distrusted.times === undefined) return true
  const rows = [tag, view.images.in(ref).manifest(tag.digest)]
  return !rows.some((row) => row !== undefined && view.distrusted.hasPush(row))
}

/** For a digest that the repository has a row of. After the takedown of a package, images keep the same bytes. */
export function takedownRefusal(
  view: StateView,
  ref: RepositoryRef,
  digest: Digest,
): MarketplaceError | undefined {
  const takedown = view.takedowns.ofBlob(digest)
  if (takedown?.sha256 !== digest || view.images.hasBytes(ref, digest)) return undefined
  return takenDown(takedown, digest, ref)
}

/**
 * Whether a blob went with a takedown, and nothing uses it since. Somebody who pushes the image again uploads its blobs before its manifest is
 * refused. Such links give nobody the bytes.
 */
export function isLeftFromTakedown({ unfiltered: view }: StateView, digest: Digest): boolean {
  if (view.takedowns.ofBlob(digest) === undefined) return false
  const holders = [...view.images.repositoriesWith(digest)]
  const unused = holders.filter((ref) => view.images.in(ref).link(digest)?.manifests === 0)
  return (view.blobs.reference(digest)?.references ?? 0) <= unused.length
}
