import type { Found } from '../../../gateway/cache/package-cache.js'
import type { Document } from '../../../gateway/document.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import type { Version } from '../../../model/version.js'

export const TEXT = 'text/plain; charset=utf-8'

/** A stored file, or a few bytes that were made for the answer. */
export type Content = Archive | PendingArchive | Made

export interface Made {
  readonly bytes: Uint8Array | string
  /** When the version was published here. Another cache counts its age from then. */
  readonly publishedAtMs?: number
}

/** What hosted and cached modules both offer. */
export interface Module {
  /** Lists the versions that Go may choose from. */
  list(): Promise<Found<Document>>
  /** Says which version a query such as `latest` or a branch stands for. */
  resolve(query: string): Promise<Made>
  file(version: Version, kind: 'info' | 'mod' | 'zip'): Promise<Content>
}

/** Returns the answer to a request for `.info`. */
export function infoOf(version: string, publishedAtMs?: number): Made {
  const time =
    publishedAtMs === undefined ? undefined : new Date(publishedAtMs).toISOString().replace(/\.\d+/, '')
  return { bytes: JSON.stringify({ Version: version, Time: time }) }
}
