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
