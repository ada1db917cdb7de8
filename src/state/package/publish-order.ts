import type { PackageId } from '../../model/package-id.js'
import { keys } from '../key-layout.js'
import { encodeNumber, readNumber } from '../meta.js'
import type { StateReader, StateWriter } from '../stored-value.js'
import { readOrigin } from './origins.js'
import type { PackageRecord, VersionListing } from './packages.js'

/** From this version on, a publish can have an import rank, and apply purges by {@link publishOrders}. */
export const PUBLISH_ORDER_CLUSTER_VERSION = 5

/** Versions by the log index of their publish here, oldest first. */
export type PublishOrder = readonly number[]

export function writeImportRank(writer: StateWriter, id: PackageId, rank: number): void {
  writer.put(keys.importRank(id, id.version), encodeNumber(rank))
}

/**
 * Orders the versions of a package by their first publish, in whichever registry that was. Imported versions without a recorded time
 * cannot be compared with the others, so they get an order of their own. Their source has no times, or their import is unfinished, or
 * was not run by an admin.
 */
export function publishOrders(
  reader: StateReader,
  { ref, versions }: PackageRecord,
): readonly PublishOrder[] {
  const dated: RankedVersion[] = []
  const undated: RankedVersion[] = []
  for (const { version, publishedIndex, publishedAtMs, unpublished } of versions) {
    if (unpublished) continue
    const originMs = readOrigin(reader, { ...ref, version })
    const importRank = readNumber(reader, keys.importRank(ref, version)) ?? 0
    if (originMs === undefined && importRank > 0) undated.push({ publishedIndex, atMs: 0, importRank })
    else dated.push({ publishedIndex, atMs: originMs ?? publishedAtMs, importRank })
  }
  return [dated, undated].map((group) => group.sort(olderFirst).map(({ publishedIndex }) => publishedIndex))
}

/** The one order of earlier cluster versions: that in which the versions came here. */
export function arrivalOrders({ versions }: PackageRecord): readonly PublishOrder[] {
  return [versions.map(({ publishedIndex }) => publishedIndex).sort((a, b) => a - b)]
}

interface RankedVersion extends Pick<VersionListing, 'publishedIndex'> {
  readonly atMs: number
  /** 0 if it has none. */
  readonly importRank: number
}

function olderFirst(a: RankedVersion, b: RankedVersion): number {
  return a.atMs - b.atMs || a.importRank - b.importRank || a.publishedIndex - b.publishedIndex
}
