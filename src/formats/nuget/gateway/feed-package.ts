import type { Found } from '../../../gateway/cache/package-cache.js'
import type { Document } from '../../../gateway/document.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import type { Version } from '../../../model/version.js'

/** What hosted and cached packages both offer. */
export interface FeedPackage {
  /** Lists all versions that can be downloaded, also unlisted ones. */
  versions(): Promise<Found<Document>>
  /** @param base the address of the feed, up to `/v3` */
  registration(base: string): Promise<Found<Document>>
  file(version: Version): Promise<Archive | PendingArchive>
}
