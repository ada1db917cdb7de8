import type { Digest } from '../../model/content-hash.js'
import { hasFiles } from '../../model/name-prefix.js'
import {
  type Namespace,
  type PackageId,
  type PackageKey,
  type PackageName,
  type PackageRef,
  packageKey,
} from '../../model/package-id.js'
import { totalBytes } from '../../model/release-file.js'
import type { Version } from '../../model/version.js'
import { keys, ranges, TABLE } from '../key-layout.js'
import type { KeyRange, KeyValueSnapshot } from '../key-value-store.js'
import { readPackageDownloads, readVersionDownloads } from '../statistics/downloads.js'
import { type StateReader, snapshotReader } from '../stored-value.js'
import { DistrustedVersions } from './distrusted-versions.js'
import { readContents } from './files.js'
import { withOrigin } from './origins.js'
import { readPackage, shownOf } from './packages.js'
import { readShownVersion } from './versions.js'

/** A package for people: plain values, without anything that only the registry understands. */
export interface PackageRow {
  readonly namespace?: Namespace | undefined
  readonly name: PackageName
  /** The latest version that is not yanked; if all are, the highest. The next fields are its own. */
  readonly latest: Version
  readonly kind: string
  readonly description?: string | undefined
  readonly license?: string | undefined
  readonly publishedAtMs: number
  /** How many there are. Yanked ones count. */
  readonly versions: number
  readonly downloads: number
}

/** A version for people. */
export interface VersionRow extends Omit<PackageRow, 'latest' | 'versions'> {
  readonly version: Version
  readonly yanked: boolean
  readonly yankReason?: string | undefined
  readonly deprecated?: string | undefined
  /** Absent, like the digest, if the version has no package file. Of several files, it is the sum, and there is no digest. */
  readonly sizeBytes?: number | undefined
  readonly sha256?: Digest | undefined
}

/** A row that a write to the state changed, or removed if `row` is undefined. */
export type RowChange =
  | { readonly table: 'packages'; readonly package: PackageKey; readonly row: PackageRow | undefined }
  | {
      readonly table: 'versions'
      readonly package: PackageKey
      /** Without build metadata. For a name with a format, such as `pypi:demo`, exactly that of the row. */
      readonly version: string
      readonly row: VersionRow | undefined
    }

/** The records of the state that have rows. Their keys, given to {@link changedRows}, make all rows anew. */
export const ROW_RANGES: readonly KeyRange[] = [ranges.table(TABLE.package), ranges.table(TABLE.version)]

/** Ends each text in a key. */
const TEXT_END = '\0\u0001'

const SHOWN: ReadonlySet<number> = new Set([
  TABLE.package,
  TABLE.version,
  TABLE.files,
  TABLE.downloads,
  TABLE.origin,
])

/**
 * Returns the rows that follow from the state after a write, for a store that shows them beside the state.
 * @param state with the write
 * @param written the keys that were written or deleted
 * @returns `all` if any row may have changed, because a key was stolen
 */
export function changedRows(
  state: Pick<KeyValueSnapshot, 'getSync'>,
  written: Iterable<Uint8Array>,
): readonly RowChange[] | 'all' {
  const subjects = new Map<string, PackageRef | PackageId>()
  const distrusted = Buffer.from(keys.distrustedTimes())
  for (const key of written) {
    if (distrusted.equals(key)) return 'all'
    if (!SHOWN.has(key[0] as number)) continue
    const [ref, version] = subjectOf(key)
    if (ref === undefined) continue
    // The row of a package has parts of its latest version.
    subjects.set(packageKey(ref), ref)
    if (version) subjects.set(`${packageKey(ref)}@${version}`, { ...ref, version })
  }
  if (subjects.size === 0) return []
  const reader = snapshotReader(state, () => {})
  const trust = new DistrustedVersions(reader)
  return [...subjects.values()].map((subject) =>
    'version' in subject
      ? {
          table: 'versions',
          package: packageKey(subject),
          version:
            (hasFiles(subject) && readShownVersion(reader, subject)?.metadata.id.version) || subject.version,
          row: versionRow(reader, trust, subject),
        }
      : { table: 'packages', package: packageKey(subject), row: packageRow(reader, trust, subject) },
  )
}

/** Reads what a record is about: the keys of all these tables begin with namespace and name. The version is empty if it is the package. */
function subjectOf(key: Uint8Array): readonly [ref?: PackageRef, version?: Version] {
  const [namespace, name, version] = Buffer.from(key.subarray(1)).toString().split(TEXT_END)
  if (name === undefined) return []
  const ref = {
    ...(namespace === '' ? {} : { namespace: namespace as Namespace }),
    name: name as PackageName,
  }
  return [ref, version as Version]
}

function packageRow(reader: StateReader, trust: DistrustedVersions, ref: PackageRef): PackageRow | undefined {
  const stored = readPackage(reader, ref)
  if (stored === undefined) return undefined
  const record = trust.without(stored)
  const shown = shownOf(record)
  const latest = shown && versionRow(reader, trust, { ...ref, version: shown.version })
  if (latest === undefined) return undefined
  const { version, kind, description, license, publishedAtMs } = latest
  const downloads = readPackageDownloads(reader, ref)
  const versions = record.versions.length
  return { ...record.ref, latest: version, kind, description, license, publishedAtMs, versions, downloads }
}

function versionRow(reader: StateReader, trust: DistrustedVersions, id: PackageId): VersionRow | undefined {
  const stored = readShownVersion(reader, id)
  if (stored === undefined || trust.has(id, stored.publishedAtMs)) return undefined
  const { metadata, content, publishedAtMs, yanked, yankReason, deprecated } = withOrigin(reader, stored)
  const { kind, description, license } = metadata
  return {
    ...metadata.id,
    kind,
    description,
    license,
    publishedAtMs,
    yanked,
    yankReason,
    deprecated,
    sizeBytes: content?.sizeBytes ?? (totalBytes(readContents(reader, id)) || undefined),
    sha256: content?.sha256,
    downloads: readVersionDownloads(reader, id),
  }
}
