// The own side of a repository that also has the images of an upstream. The cache serves none of its manifests or blobs.
// It names the repository instead, so the checks of a pull from there always apply.

import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { TaggedImage } from '../../model/image.js'
import {
  type ImageTag,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
} from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { StateView } from '../../state/state-view.js'
import { isListed } from '../image/refused-image.js'
import type { Place } from './image-place.js'

/** Sends a gateway on to a repository of this registry. */
export function servedBy(ref: RepositoryRef): MarketplaceError {
  const name = repositoryName(ref)
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    message: `the repository ${name} of this registry answers in place of the upstream`,
    help: `pull ${name}`,
    details: { mappedRepository: name },
  })
}

/** A tag stays own after a cleanup, so that no rule swaps a patched image for the public one. */
export function isOwnTag(view: StateView, ref: RepositoryRef, tag: string): boolean {
  const rows = view.unfiltered.images.in(ref)
  return (rows.tag(tag as ImageTag) ?? rows.tombstone(tag as ImageTag)) !== undefined
}

function isOwnDigest(view: StateView, ref: RepositoryRef, digest: Digest): boolean {
  const rows = view.unfiltered.images.in(ref)
  return rows.manifest(digest) !== undefined || (rows.link(digest)?.manifests ?? 0) > 0
}

/** @throws as {@link servedBy}, if the own side has the tag, the manifest or the blob */
export function refuseIfOwn(view: StateView, { merged }: Place, reference: ManifestReference): void {
  if (merged === undefined) return
  const isOwn =
    'tag' in reference ? isOwnTag(view, merged, reference.tag) : isOwnDigest(view, merged, reference.digest)
  if (isOwn) throw servedBy(merged)
}

/** Returns the tags that the own side lists. */
export async function ownTags(view: StateView, { merged }: Place): Promise<TaggedImage[]> {
  if (merged === undefined) return []
  const listed: TaggedImage[] = []
  let page: readonly TaggedImage[] = []
  do {
    page = await view.images.tags(merged, page.at(-1)?.tag, LIMITS.pageEntriesMax)
    listed.push(...page.filter((tag) => isListed(view, merged, tag)))
  } while (page.length === LIMITS.pageEntriesMax)
  return listed
}
