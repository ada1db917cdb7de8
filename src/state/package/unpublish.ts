import { isRestricted } from '../../access/authority.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageVersion } from '../../model/metadata.js'
import { versionsOf } from '../../model/name-prefix.js'
import { formatPackageId, packageKey } from '../../model/package-id.js'
import type { Unpublish } from '../../trust/package-change.js'
import type { ApplyContext } from '../apply-context.js'
import { removeBlobReference } from '../blob/blob-references.js'
import { QUOTA_CLUSTER_VERSION, releaseBytes } from '../policy/quota.js'
import { findDependent } from './dependents.js'
import { readFiles } from './files.js'
import { removeIndexMetadata } from './index-metadata.js'
import { removeNpmSignature } from './npm-signatures.js'
import { removeOrigin } from './origins.js'
import { type PackageRecord, withFlags } from './packages.js'
import { checkExpected, versionMissing } from './tags.js'
import { readVersion, writeVersion } from './versions.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

const HOUR_MS = 3_600_000

/**
 * Takes a version back. Its references to content and readme go, so the blobs become garbage unless another version has them. Its record
 * stays, marked, so the number is never given again.
 * @returns the record of the package afterwards; the same object if the version was unpublished before
 * @throws VERSION_NOT_FOUND, PACKAGE_CHANGED; UNPUBLISH_REFUSED if it is too old or others depend on the package
 */
export function unpublish(context: ApplyContext, record: PackageRecord, change: Unpublish): PackageRecord {
  const version = readVersion(context.writer, change.id)
  if (version === undefined) throw versionMissing(record, change.id)
  if (version.unpublished !== undefined) return record
  checkExpected(record, change.expectedIndex)
  checkAllowed(context, record, version)
  return withoutContent(context, record, version, 'unpublished')
}

/**
 * Takes content or files, readme and index metadata of a version. Its record stays, marked.
 * @returns the record of the package afterwards
 */
export function withoutContent(
  { writer, counters, index, clusterVersion }: ApplyContext,
  record: PackageRecord,
  version: PackageVersion,
  why: 'unpublished' | 'purged' | `taken down (${string})`,
): PackageRecord {
  const { metadata, content } = version
  const { readmeSha256, ...rest } = metadata
  for (const { sha256, sizeBytes } of content === undefined ? readFiles(writer, metadata.id) : [content]) {
    removeBlobReference(writer, sha256)
    if (clusterVersion >= QUOTA_CLUSTER_VERSION) releaseBytes(writer, metadata.id, sizeBytes)
  }
  if (readmeSha256 !== undefined) removeBlobReference(writer, readmeSha256)
  removeIndexMetadata(writer, metadata.id)
  removeNpmSignature(writer, metadata.id)
  removeOrigin(writer, metadata.id)
  const gone = { index, atMs: counters.logTimeMs, contentSha256: content?.sha256, readmeSha256 }
  writeVersion(writer, {
    ...version,
    metadata: rest,
    content: undefined,
    yanked: true,
    yankReason: why,
    unpublished: why === 'purged' ? { ...gone, purged: true } : gone,
  })
  return withoutVersion(record, version)
}

function checkAllowed(
  { writer, counters, access }: ApplyContext,
  record: PackageRecord,
  { metadata, publishedAtMs }: PackageVersion,
): void {
  const id = formatPackageId(metadata.id)
  const help = `yank it instead, so that nobody installs it any more: ggen-market yank ${id}`
  if (counters.logTimeMs - publishedAtMs > LIMITS.unpublishMs)
    throw new MarketplaceError({
      reason: 'UNPUBLISH_REFUSED',
      field: 'arguments.version',
      message: `${id} was published more than ${LIMITS.unpublishMs / HOUR_MS} hours ago`,
      help,
    })
  const dependent = findDependent(writer, record.ref)
  if (dependent === undefined) return
  const isSecret = isRestricted({ settings: access }, dependent)
  throw new MarketplaceError({
    reason: 'UNPUBLISH_REFUSED',
    field: 'arguments.package',
    message: `${isSecret ? 'another package' : packageKey(dependent)} depends on ${packageKey(record.ref)}`,
    help,
    details: isSecret ? {} : { dependent: packageKey(dependent) },
  })
}

/** The record with the version marked, and without the tags that stood for it. */
function withoutVersion(record: PackageRecord, { metadata }: PackageVersion): PackageRecord {
  const { version } = metadata.id
  const marked = withFlags(record, version, { yanked: true, hasContent: false, unpublished: true })
  const tags = record.tags?.filter(
    (tag) => versionsOf(record.ref).identity(tag.version) !== versionsOf(record.ref).identity(version),
  )
  return tags === undefined ? marked : { ...marked, tags }
}
