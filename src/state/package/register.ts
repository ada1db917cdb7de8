import { claimantsOf } from '../../access/authority.js'
import type { RegisterCommand } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { extended } from '../../model/extended.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageMetadata, PackageVersion } from '../../model/metadata.js'
import { hasFiles } from '../../model/name-prefix.js'
import { formatPackageId, type PackageId, packageKey } from '../../model/package-id.js'
import { PATHS_CLUSTER_VERSION } from '../../model/path-contents.js'
import { checkSignerCount, checkSigners, isHiddenFromSigners } from '../access/signer-check.js'
import { type ApplyContext, accessFacts } from '../apply-context.js'
import { addBlobReference } from '../blob/blob-references.js'
import { checkHolders } from '../blob/holders.js'
import { checkNotCollected } from '../blob/shared-garbage.js'
import { appendChanges } from '../change-feed.js'
import { type CommandResult, type RefusedResult, refusalOf, refused } from '../command-result.js'
import { checkQuota, countVersion, QUOTA_CLUSTER_VERSION } from '../policy/quota.js'
import { checkRulesIndex } from '../policy/rules-index.js'
import { checkNotTakenDown, readTakedown } from '../takedown/takedowns.js'
import { recordPublish } from '../transparency/record-event.js'
import { checkNameIsOwn } from '../upstream/own-names.js'
import { unhidingOf } from '../upstream/unhidden-names.js'
import { addFile } from './add-file.js'
import { indexAuthors } from './authors.js'
import { indexDependents } from './dependents.js'
import { storeFile } from './files.js'
import { isUnclaimed } from './free-names.js'
import { checkIndexMetadata, writeIndexMetadata, writeNpmManifest } from './index-metadata.js'
import { checkPackageId } from './name-check.js'
import { checkNpmSignature, writeNpmSignature } from './npm-signatures.js'
import { claim, keepKey, readOwnership, readOwnershipOfNew } from './ownership.js'
import { recordTagging, type TaggedRecord, withPublishedTag } from './package-change.js'
import {
  type PackageRecord,
  readPackage,
  type VersionListing,
  withVersion,
  writePackage,
} from './packages.js'
import { writeImportRank } from './publish-order.js'
import { indexRecent } from './recent.js'
import { checkReplacing } from './replace-path.js'
import { readVersion, writeVersion } from './versions.js'

/**
 * Creates one version, or adds a file to one. Checks replicated facts only, by point reads, in this order: name and version syntax, spelling
 * (NAME_TAKEN), a name of an upstream (NAME_NOT_RESERVED), ownership (NOT_OWNER), existence (the same content succeeds and changes nothing, other content is
 * VERSION_EXISTS), takedowns, replacing a path (VERSION_EXISTS), rules that evaluated it (RULES_CHANGED), number of signers (SECOND_SIGNATURE_MISSING), blob holders (BLOB_MISSING), lease (LEASE_EXPIRED), versions per package and
 * size of the index metadata (LIMIT_EXCEEDED), sizes of the signature for npm, quota of the namespace (QUOTA_EXCEEDED), the tag that the
 * publish sets. A refused tag refuses the whole publish.
 */
export function applyRegister(context: ApplyContext, command: RegisterCommand): CommandResult {
  const { writer } = context
  const { id } = command.metadata
  const { file } = command
  const badId = checkPackageId(context, id) ?? checkContentKind(command)
  if (badId !== undefined) return badId
  // The node that took an upload checked the key when it began.
  const uploadMs = (command.content ?? file) === undefined ? 0 : LIMITS.uploadMs
  const facts = extended(accessFacts(context), { uploadMs })
  const before = isHiddenFromSigners(facts, id, command.verifiedKeys) ? undefined : readPackage(writer, id)
  const ownership = before === undefined ? readOwnershipOfNew(writer, id) : readOwnership(writer, id)
  const refusal =
    checkSpelling(before, id) ??
    (before === undefined || unhidingOf(writer, id) === 'upstream'
      ? checkNameIsOwn(writer, id)
      : undefined) ??
    checkSigners(writer, facts, id, command.verifiedKeys, ownership)
  if (refusal !== undefined) return refusal
  const existing = before === undefined ? undefined : readVersion(writer, id)
  if (before !== undefined && existing !== undefined && readTakedown(writer, id) === undefined)
    return file === undefined || existing.unpublished !== undefined
      ? answerExisting(existing, command)
      : addFile(context, { ...command, file }, { record: before, version: existing, ownership, facts })
  const digests = blobsOf(command).map(([digest]) => digest)
  const blocked =
    checkNotTakenDown(context, id, digests, command.leaseEndMs) ??
    checkReplacing(writer, id) ??
    checkRulesIndex(context, command) ??
    checkSignerCount(writer, facts, id, command.verifiedKeys, ownership) ??
    (digests.length === 0 ? undefined : checkHolders(context, command)) ??
    checkNotCollected(context, digests, command.leaseEndMs) ??
    checkVersionCount(context, before, id) ??
    checkIndexMetadata(command.facts) ??
    checkNpmSignature(command.npmSignature) ??
    checkNamespaceQuota(context, command)
  if (blocked !== undefined) return blocked
  const existed = before ?? { ref: id, versions: [] }
  let next: TaggedRecord = { record: withVersion(existed, listingOf(context, command)) }
  const badTag = refusalOf(() => {
    next = withPublishedTag(context, command, existed, next.record)
  })
  if (badTag !== undefined) return badTag
  if (ownership === undefined && isUnclaimed(writer, facts, id))
    claim(
      context,
      id,
      claimantsOf(
        facts.book,
        command.verifiedKeys.map(({ keyId }) => keyId),
      ),
    )
  return store(context, command, next, before === undefined)
}

/** Nodes check the same before they propose. */
export function checkContentKind({
  metadata: { id },
  content,
  file,
}: {
  readonly metadata: Pick<PackageMetadata, 'id'>
  readonly content?: unknown
  readonly file?: unknown
}): RefusedResult | undefined {
  if (hasFiles(id) ? file !== undefined && content === undefined : file === undefined) return undefined
  return refused({
    reason: 'INVALID_ARGUMENT',
    field: 'file',
    message: `the versions of ${packageKey(id)} have ${hasFiles(id) ? 'files, and no single archive' : 'one archive, and no files'}`,
    help: hasFiles(id) ? 'set file, and leave out content_hash' : 'set content_hash, and leave out file',
  })
}

function checkSpelling(before: PackageRecord | undefined, id: PackageId): RefusedResult | undefined {
  if (before === undefined || before.ref.name === id.name) return undefined
  const existing = packageKey(before.ref)
  return refused({
    reason: 'NAME_TAKEN',
    field: 'metadata.id.name',
    message: `${packageKey(id)} reads like ${existing}, which exists`,
    help: `publish as ${existing}, or choose a name that differs in more than case, - and _`,
    details: { existing },
  })
}

function answerExisting(existing: PackageVersion, command: RegisterCommand): CommandResult {
  const id = existing.metadata.id
  if (existing.unpublished !== undefined)
    return refused({
      reason: 'VERSION_EXISTS',
      field: 'metadata.id.version',
      message: `${formatPackageId(id)} was ${existing.unpublished.purged ? 'purged' : 'unpublished'}, and its number is never given again`,
      help: 'publish a higher one',
    })
  const sameContent =
    existing.signedFormSha256 === command.signedFormSha256 &&
    existing.content?.sha256 === command.content?.sha256
  if (sameContent) {
    return {
      type: 'registered',
      created: false,
      id,
      index: existing.publishedIndex,
      publishedAtMs: existing.publishedAtMs,
    }
  }
  const stored = existing.content?.sha256 ?? 'none'
  const offered = command.content?.sha256 ?? 'none'
  const what = existing.content === undefined ? 'as metadata only' : `with sha256 ${stored}`
  return refused({
    reason: 'VERSION_EXISTS',
    field: 'metadata.id.version',
    message: `version ${formatPackageId(id)} already exists ${what}; offered: sha256 ${offered}, signed form ${command.signedFormSha256} (stored ${existing.signedFormSha256})`,
    help: 'versions never change: publish a higher one',
    details: {
      storedSha256: stored,
      offeredSha256: offered,
      storedSignedFormSha256: existing.signedFormSha256,
      offeredSignedFormSha256: command.signedFormSha256,
    },
  })
}

function checkNamespaceQuota(
  { writer, clusterVersion }: ApplyContext,
  { metadata, content, file }: RegisterCommand,
): RefusedResult | undefined {
  if (clusterVersion < QUOTA_CLUSTER_VERSION) return undefined
  return checkQuota(writer, metadata.id, (content ?? file)?.sizeBytes ?? 0)
}

function checkVersionCount(
  context: ApplyContext,
  before: PackageRecord | undefined,
  id: PackageId,
): RefusedResult | undefined {
  const limit = context.settings.versionsPerPackageMax
  const { versions = [] } = before ?? {}
  if (versions.length < limit) return undefined
  // Builds and replaced paths come without end, so versions that retention has purged make room.
  const countsPurged = context.clusterVersion < PATHS_CLUSTER_VERSION || !hasFiles(id)
  if (!countsPurged && versions.filter(({ unpublished }) => !unpublished).length < limit) return undefined
  return refused({
    reason: 'LIMIT_EXCEEDED',
    field: 'metadata.id',
    message: `${packageKey(id)} has ${limit} versions, the limit`,
    help: 'go on under another name',
  })
}

function listingOf(
  { index, counters }: ApplyContext,
  { metadata, content, file }: RegisterCommand,
): VersionListing {
  return {
    version: metadata.id.version,
    kind: metadata.kind,
    publishedIndex: index,
    publishedAtMs: counters.logTimeMs,
    yanked: false,
    deprecated: false,
    hasContent: (content ?? file) !== undefined,
  }
}

function store(
  context: ApplyContext,
  command: RegisterCommand,
  { record, tagging }: TaggedRecord,
  isNew: boolean,
): CommandResult {
  const { writer, counters, index, clusterVersion } = context
  const { metadata, content, file } = command
  const { id } = metadata
  const publishedAtMs = counters.logTimeMs
  const version: PackageVersion = {
    metadata,
    signatures: command.signatures,
    content,
    publishedAtMs,
    publishedIndex: index,
    yanked: false,
    signedFormSha256: command.signedFormSha256,
  }
  writeVersion(writer, version)
  if (command.facts !== undefined) writeIndexMetadata(writer, id, command.facts)
  if (command.npmManifest !== undefined) writeNpmManifest(writer, id, command.npmManifest)
  if (command.npmSignature !== undefined) writeNpmSignature(writer, id, command.npmSignature)
  if (command.importRank !== undefined) writeImportRank(writer, id, command.importRank)
  writePackage(writer, record)
  for (const key of command.verifiedKeys) keepKey(writer, key, { index, logTimeMs: publishedAtMs })
  indexAuthors(writer, id, metadata.authors, isNew)
  indexDependents(context, id, metadata.dependencies, isNew)
  indexRecent(writer, id, index)
  const blobs = blobsOf(command)
  for (const [digest, sizeBytes] of blobsOf({ metadata, content }))
    addBlobReference(writer, digest, sizeBytes)
  appendChanges(
    context,
    [
      { kind: 'published', id },
      ...(tagging === undefined ? [] : [{ kind: 'tagsChanged' as const, scope: record.ref }]),
    ],
    blobs.map(([digest]) => digest),
    { record, version },
  )
  if (clusterVersion >= QUOTA_CLUSTER_VERSION) countVersion(writer, id, (content ?? file)?.sizeBytes ?? 0)
  recordPublish(context, version)
  if (file !== undefined) storeFile(context, id, [], { ...command, file })
  if (tagging !== undefined) recordTagging(context, record.ref, tagging)
  if (isNew) counters.packages++
  counters.versions++
  return { type: 'registered', created: true, id, index, publishedAtMs }
}

/** Digests of the version's content or file and its readme, with their sizes; 0 for a readme, whose size is not known. */
export function blobsOf(
  command: Pick<RegisterCommand, 'metadata' | 'content' | 'file'>,
): readonly (readonly [Digest, number])[] {
  const blobs: [Digest, number][] = []
  const content = command.content ?? command.file
  if (content !== undefined) blobs.push([content.sha256, content.sizeBytes])
  if (command.metadata.readmeSha256 !== undefined) blobs.push([command.metadata.readmeSha256, 0])
  return blobs
}
