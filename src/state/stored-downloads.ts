import type { Digest } from '../model/content-hash.js'
import type { PackageId, PackageRef } from '../model/package-id.js'
import { ranges } from './key-layout.js'
import type { RetentionFacts } from './policy/retention.js'
import type { RangeReader } from './range-reader.js'
import {
  countsUpTo,
  type DayCount,
  dayOf,
  decodePackageDays,
  readPackageDays,
  readRegistryDays,
  sumOfDays,
} from './statistics/download-days.js'
import { StoredHistory } from './statistics/download-history.js'
import { readPackageDownloads, readVersionDownloads } from './statistics/downloads.js'
import { isUnrecorded, retentionFacts } from './statistics/last-downloads.js'
import { decodeBody, type StateReader } from './stored-value.js'

/** Reads the download counts of one frozen state. */
export class StoredDownloads {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
    private readonly logTimeMs: number,
  ) {}

  get history(): StoredHistory {
    return new StoredHistory(this.reader, this.ranges)
  }

  ofPackage(ref: PackageRef): number {
    return readPackageDownloads(this.reader, ref)
  }

  ofVersion(id: PackageId): number {
    return readVersionDownloads(this.reader, id)
  }

  retentionFacts(nowMs: number): RetentionFacts {
    return retentionFacts(this.reader, nowMs)
  }

  /** Whether a download of this blob now would be the first one that is recorded today. */
  isUnrecorded(digest: Digest, nowMs: number): boolean {
    return isUnrecorded(this.reader, digest, dayOf(nowMs))
  }

  /** Downloads per day of a package, or of the whole registry. Days are in log time, newest first and without gaps. */
  days(ref?: PackageRef): DayCount[] {
    const days = ref === undefined ? readRegistryDays(this.reader) : readPackageDays(this.reader, ref)?.days
    return days === undefined ? [] : countsUpTo(days, dayOf(this.logTimeMs))
  }

  /** Every package with downloads in the last `days` days, and how many. */
  async *within(days: number): AsyncIterable<{ readonly ref: PackageRef; readonly downloads: number }> {
    const today = dayOf(this.logTimeMs)
    for await (const [key, body] of this.ranges.pairs(ranges.packageDays())) {
      const found = decodeBody(key, body, decodePackageDays)
      const downloads = sumOfDays(found.days, today, days)
      if (downloads > 0) yield { ref: found.ref, downloads }
    }
  }
}
