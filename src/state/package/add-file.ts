import type { AccessContext } from '../../access/access-store.js'
import type { RegisterCommand } from '../../model/command.js'
import type { PackageVersion } from '../../model/metadata.js'
import { formatPackageId } from '../../model/package-id.js'
import { isManifestOf, lacksMetadata, PENDING_KIND } from '../../model/pending-version.js'
import type { AddedFile } from '../../model/release-file.js'
import { checkSignerCount } from '../access/signer-check.js'
import type { ApplyContext } from '../apply-context.js'
import { removeBlobReference } from '../blob/blob-references.js'
import { checkHolders } from '../blob/holders.js'
import { checkNotCollected } from '../blob/shared-garbage.js'
import { appendChanges } from '../change-feed.js'
import { type CommandResult, refused } from '../command-result.js'
import { keys } from '../key-layout.js'
import { checkQuota, countBytes, releaseBytes } from '../policy/quota.js'
import { checkRulesIndex } from '../policy/rules-index.js'
import { checkNotTakenDown } from '../takedown/takedowns.js'
import { recordPublish } from '../transparency/record-event.js'
import { indexAuthors } from './authors.js'
import { indexDependents } from './dependents.js'
import { DistrustedVersions } from './distrusted-versions.js'
import { checkFile, readFiles, storeFile } from './files.js'
import { keepKey, type Ownership } from './ownership.js'
import { changedNow, type PackageRecord, writePackage } from './packages.js'
import { indexRecent } from './recent.js'
import { keepSupersededFile, keepSupersededVersion } from './superseded.js'
import { writeVersion } from './versions.js'

/**
 * Adds a file to a version that exists, for signers who may publish it. The version keeps the metadata of its first file, or takes that of its
 * first manifest. The same file again succeeds and changes nothing. Otherwise the checks are those of a new version.
 */
export function addFile(
  context: ApplyContext,
  command: RegisterCommand & { readonly file: AddedFile },
  found: {
    record: PackageRecord
    version: PackageVersion
    ownership: Ownership | undefined
    facts: AccessContext
  },
): CommandResult {
  const { writer, counters, index } = context
  const { file, verifiedKeys, leaseEndMs } = command
  const { id } = found.version.metadata
  const files = readFiles(writer, id)
  const known = files.find(({ identity, sha256 }) => identity === file.identity && sha256 === file.sha256)
  // Readers would not see the file, so success would mislead.
  const distrusted = new DistrustedVersions(writer)
  if (distrusted.has(id, found.version.publishedAtMs) || (known && distrusted.hasFile(known)))
    return refused({
      reason: 'VERSION_EXISTS',
      field: 'file',
      message: `${known?.name ?? formatPackageId(id)} already exists, and only a stolen key signed it`,
      help: 'publish a higher version',
    })
  if (known !== undefined)
    return { type: 'registered', created: false, id, index: known.addedIndex, publishedAtMs: known.addedAtMs }
  // No client has got the files of a pending version, so the next try may have other bytes.
  const isPending = found.version.metadata.kind === PENDING_KIND && lacksMetadata(id, file.name)
  const hasManifest = files.some(({ name }) => isManifestOf(id, name))
  const replaced =
    isPending && !hasManifest ? files.find(({ identity }) => identity === file.identity) : undefined
  const others = files.filter((each) => each !== replaced)
  const refusal =
    checkFile(id, others, file) ??
    checkNotTakenDown(context, id, [file.sha256], leaseEndMs) ??
    checkRulesIndex(context, command) ??
    checkSignerCount(writer, found.facts, id, verifiedKeys, found.ownership) ??
    checkHolders(context, command) ??
    checkNotCollected(context, [file.sha256], leaseEndMs) ??
    checkQuota(writer, id, file.sizeBytes, 0)
  if (refusal !== undefined) return refusal
  if (replaced !== undefined) {
    keepSupersededFile(writer, replaced)
    removeBlobReference(writer, replaced.sha256)
    releaseBytes(writer, id, replaced.sizeBytes)
  }
  const describes = !hasManifest && isManifestOf(id, file.name)
  const record = describes ? publishAgain(context, command, found) : found.record
  storeFile(context, id, others, command)
  writePackage(writer, changedNow(context, record))
  for (const key of verifiedKeys) keepKey(writer, key, { index, logTimeMs: counters.logTimeMs })
  countBytes(writer, id, file.sizeBytes)
  appendChanges(context, [{ kind: 'fileAdded', id }], [file.sha256])
  return { type: 'registered', created: true, id, index, publishedAtMs: counters.logTimeMs }
}

/** Gives a version the metadata and the signatures of its manifest. @returns the record of its package afterwards */
function publishAgain(
  context: ApplyContext,
  { metadata, signatures, signedFormSha256 }: RegisterCommand,
  { record, version: before }: { readonly record: PackageRecord; readonly version: PackageVersion },
): PackageRecord {
  const { writer, index, counters } = context
  const { id, kind } = metadata
  const published = { publishedIndex: index, publishedAtMs: counters.logTimeMs }
  const version = { ...before, metadata, signatures, signedFormSha256, ...published }
  keepSupersededVersion(writer, before)
  writeVersion(writer, version)
  indexAuthors(writer, id, metadata.authors, false)
  indexDependents(context, id, metadata.dependencies, false)
  writer.delete(keys.recent(before.publishedIndex))
  indexRecent(writer, id, index)
  recordPublish(context, version)
  const versions = record.versions.map((listing) =>
    listing.publishedIndex === before.publishedIndex ? { ...listing, kind, ...published } : listing,
  )
  return { ...record, versions }
}
