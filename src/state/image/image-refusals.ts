import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import {
  formatDigest,
  formatImage,
  type ImageTag,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
} from '../../model/image-name.js'
import type { Takedown } from '../takedown/takedowns.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

export function repositoryNotFound(ref: RepositoryRef): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'repository',
    message: `there is no repository ${repositoryName(ref)}`,
    help: 'check the name, and that you are logged in',
  })
}

export function manifestNotFound(ref: RepositoryRef, reference: ManifestReference): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'reference',
    message: `there is no manifest ${formatImage(ref, reference)}`,
    help: 'check the name and the tag, and that you are logged in',
  })
}

export function linkNotFound(ref: RepositoryRef, digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    field: 'digest',
    message: `repository ${repositoryName(ref)} has no blob ${formatDigest(digest)}`,
    help: 'check the name and the digest, or upload the blob',
  })
}

export function referenceMissing(ref: RepositoryRef, digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_MISSING',
    field: 'manifest',
    message: `the manifest names ${formatDigest(digest)}, which repository ${repositoryName(ref)} does not have`,
    help: 'push it first, and then the manifest',
    details: { digest: formatDigest(digest) },
  })
}

/** @param users the kind of manifest that names it */
export function stillNamed(ref: RepositoryRef, digest: Digest, users: 'a manifest' | 'an index') {
  return new MarketplaceError({
    reason: 'BLOB_REFERENCED',
    field: 'digest',
    message: `${users} of the repository names ${formatImage(ref, { digest })}`,
    help: 'delete that first',
  })
}

export function tagImmutable(ref: RepositoryRef, tag: ImageTag): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_EXISTS',
    field: 'tag',
    message: `the tag ${formatImage(ref, { tag })} is immutable, so it cannot be moved or deleted`,
    help: 'push another tag. `ggen-market policy list` shows the rule',
  })
}

/** @param ref a repository that had the digest. Elsewhere the reason is left out, because it may be about a restricted scope. */
export function takenDown({ atMs, reason }: Takedown, digest: Digest, ref?: RepositoryRef): MarketplaceError {
  const takenDownAt = new Date(atMs).toISOString()
  const what = ref === undefined ? formatDigest(digest) : formatImage(ref, { digest })
  return new MarketplaceError({
    reason: 'PURGED',
    field: 'reference',
    message: `${what} was taken down by an admin at ${takenDownAt}${ref === undefined ? '' : ` (${reason})`}`,
    help: 'use another image: this registry neither gives nor takes these bytes',
    details: { takenDownAt, ...(ref && { takedownReason: reason }), digest: formatDigest(digest) },
  })
}
