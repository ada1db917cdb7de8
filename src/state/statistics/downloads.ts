import type { DownloadsCommand } from '../../model/command.js'
import type { PackageId, PackageRef } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import type { CountedResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import { encodeNumber, readNumber } from '../meta.js'
import type { StateReader } from '../stored-value.js'
import { recordOldAddressUses } from '../upstream/old-addresses.js'
import { addPackageDay, addRegistryDay, dayOf, sum } from './download-days.js'
import { recordDownloaders } from './download-history.js'
import { countPulls } from './image-pulls.js'
import { recordLastDownloads } from './last-downloads.js'

/** Downloads of all versions: the popularity of a package. */
export function readPackageDownloads(reader: StateReader, ref: PackageRef): number {
  return readNumber(reader, keys.packageDownloads(ref)) ?? 0
}

export function readVersionDownloads(reader: StateReader, id: PackageId): number {
  return readNumber(reader, keys.versionDownloads(id, id.version)) ?? 0
}

/**
 * Counts each batch of a node once: an epoch at or below the last one counted is a replay. Unknown versions are
 * skipped.
 */
export function applyDownloads(context: ApplyContext, command: DownloadsCommand): CountedResult {
  const { writer, counters } = context
  const epochKey = keys.downloadEpoch(command.nodeId)
  const last = readNumber(writer, epochKey)
  if (last !== undefined && command.epoch <= last) return { type: 'counted', counted: false }
  writer.put(epochKey, encodeNumber(command.epoch))
  const day = command.type === 'dailyDownloads' ? dayOf(counters.logTimeMs) : undefined
  let total = 0
  for (const { id, count } of command.counts) {
    if (count === 0 || writer.get(keys.version(id, id.version)) === undefined) continue
    writer.put(
      keys.versionDownloads(id, id.version),
      encodeNumber(sum(readVersionDownloads(writer, id), count)),
    )
    writer.put(keys.packageDownloads(id), encodeNumber(sum(readPackageDownloads(writer, id), count)))
    counters.downloads = sum(counters.downloads, count)
    total = sum(total, count)
    if (day !== undefined) addPackageDay(writer, id, day, count)
  }
  if (day !== undefined && total > 0) addRegistryDay(writer, day, total)
  recordLastDownloads(
    context,
    command.counts.map(({ id }) => id),
    command.digests,
  )
  recordDownloaders(context, command.downloaders ?? [])
  countPulls(writer, command.pulls ?? [])
  recordOldAddressUses(context, command.oldAddressUses ?? [])
  return { type: 'counted', counted: true }
}
