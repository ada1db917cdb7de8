import { RETENTION_CLUSTER_VERSION } from '../../access/policy-retention.js'
import type { Digest } from '../../model/content-hash.js'
import { formatPackageId, type PackageId, packageKey } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import { encodeNumber, readConfiguration, readNumber } from '../meta.js'
import { readContents, readFiles } from '../package/files.js'
import { type PublishOrder, publishOrders } from '../package/publish-order.js'
import type { RetentionFacts } from '../policy/retention.js'
import { bodyEncoder, readBody, type StateReader } from '../stored-value.js'
import { dayOf } from './download-days.js'

// The day of the last download is stored by the hash of the content, because a client may name nothing else.

/** Records that these versions and blobs were downloaded today. The first call in a history begins the recording. */
export function recordLastDownloads(
  { writer, counters, clusterVersion }: Pick<ApplyContext, 'writer' | 'counters' | 'clusterVersion'>,
  ids: readonly PackageId[] = [],
  digests: readonly Digest[] = [],
): void {
  if (clusterVersion < RETENTION_CLUSTER_VERSION) return
  const today = dayOf(counters.logTimeMs)
  if (readRecordedSinceDay(writer) === undefined)
    writer.put(keys.downloadsRecorded(), bodyEncoder().text(historyOf(writer)).uint(today).view())
  // Rules ask for the last download of any file, so the first one stands for its version.
  for (const digest of [...ids.map((id) => readContents(writer, id)[0]?.sha256), ...digests])
    if (digest !== undefined && isUnrecorded(writer, digest, today))
      writer.put(keys.lastDownload(digest), encodeNumber(today))
}

/** Whether a download of this blob on this day would change the state. */
export function isUnrecorded(reader: StateReader, digest: Digest, day: number): boolean {
  return (
    (readLastDownloadDay(reader, digest) ?? -1) < day &&
    (readNumber(reader, keys.clusterVersion()) ?? 0) >= RETENTION_CLUSTER_VERSION &&
    reader.get(keys.blob(digest)) !== undefined
  )
}

export function retentionFacts(reader: StateReader, nowMs: number): RetentionFacts {
  // Ordering reads all versions of a package, and a purge asks once for each version and rule.
  const ordersByPackage = new Map<string, readonly PublishOrder[]>()
  const namesByVersion = new Map<string, readonly string[]>()
  return {
    nowMs,
    recordedSinceDay: readRecordedSinceDay(reader),
    lastDownloadDay(id) {
      const days = readContents(reader, id).flatMap(({ sha256 }) => readLastDownloadDay(reader, sha256) ?? [])
      return days.length === 0 ? undefined : Math.max(...days)
    },
    lastFileAtMs: (id) => readFiles(reader, id).at(-1)?.addedAtMs,
    fileNames(id) {
      const key = formatPackageId(id)
      const names = namesByVersion.get(key) ?? readFiles(reader, id).map(({ name }) => name)
      namesByVersion.set(key, names)
      return names
    },
    isImported: (id) => readNumber(reader, keys.importRank(id, id.version)) !== undefined,
    publishOrders(record) {
      const key = packageKey(record.ref)
      const orders = ordersByPackage.get(key) ?? publishOrders(reader, record)
      ordersByPackage.set(key, orders)
      return orders
    },
  }
}

export function readLastDownloadDay(reader: StateReader, digest: Digest): number | undefined {
  return readNumber(reader, keys.lastDownload(digest))
}

/** A restore begins another history. What was downloaded after its backup is unknown. */
export function readRecordedSinceDay(reader: StateReader): number | undefined {
  const found = readBody(reader, keys.downloadsRecorded(), (input) => ({
    historyId: input.text(),
    day: input.uint(),
  }))
  return found?.historyId === historyOf(reader) ? found.day : undefined
}

function historyOf(reader: StateReader): string {
  return readConfiguration(reader)?.historyId ?? ''
}
