import type { Digest } from './content-hash.js'
import { MarketplaceError } from './error.js'

/** The error for a version that names a blob which nobody has uploaded. */
export function blobMissing(digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_MISSING',
    message: `no node holds blob ${digest}`,
    help: 'upload the blob first',
    field: 'contentHash',
  })
}

/** The referenced blobs that a node lacks, and that no other voter has. */
export interface LostBlobs {
  readonly count: number
  /** Those that were found first. */
  readonly first: readonly Digest[]
}

/** What brings back a file that no member has. */
export const LOST_FILE_REMEDY = 'publish or push the same file again, or copy it from a backup'

/** The error for a blob that the registry refers to, and has no copy of. */
export function blobLost(digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    field: 'content_hash',
    message: `the file with sha256 ${digest} is lost: no reachable node has a good copy`,
    help: LOST_FILE_REMEDY,
  })
}
