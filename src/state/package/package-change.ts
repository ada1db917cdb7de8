import type { PackageCommand, RegisterCommand, SignedStatement } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { versionsOf } from '../../model/name-prefix.js'
import { foldedKey, formatPackageId, type PackageRef, packageKey } from '../../model/package-id.js'
import { LATEST_TAG } from '../../model/tag-name.js'
import type { PackageChange } from '../../trust/package-change.js'
import { keyIdOf } from '../../trust/public-key.js'
import { packageReader } from '../access/change-readers.js'
import { keepPackageStatement } from '../access/recorded-change.js'
import { verifiedChange } from '../access/signed-statement.js'
import { checkSigners, isHiddenFromSigners } from '../access/signer-check.js'
import { type ApplyContext, accessFacts } from '../apply-context.js'
import { appendChanges, type ChangeRecord } from '../change-feed.js'
import { type CommandResult, refusalOf } from '../command-result.js'
import { recordPackageChange } from '../transparency/record-event.js'
import { recordOrigin } from './origins.js'
import { keepKey, readOwnership } from './ownership.js'
import { changedNow, type PackageRecord, readPackage, writePackage } from './packages.js'
import { withLatestKept, withTagChange } from './tags.js'
import { unpublish } from './unpublish.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/**
 * Applies a signed change to the tags of a package or to the times of its first publish, or takes a version back. Checks in this order: signature, text, request id and age
 * (`verifiedChange`), the package (PACKAGE_NOT_FOUND), its owners (NOT_OWNER), then the rules of the change itself.
 * Repeating a change that is already in place succeeds and changes nothing.
 */
export function applyPackageChange(context: ApplyContext, command: PackageCommand): CommandResult {
  const { writer, counters, index } = context
  const { statement, requestId } = command
  let changed = false
  const refusal = refusalOf(() => {
    const signed = verifiedChange(context, statement, requestId, packageReader(context.clusterVersion))
    const before = packageOf(context, signed, statement)
    checkOwner(context, before, statement)
    const change = asPublished(before, signed)
    const after = afterChange(context, before, change, statement)
    if (after === before) return
    changed = true
    writePackage(writer, changedNow(context, after))
    keepKey(writer, signerOf(statement), { index, logTimeMs: counters.logTimeMs })
    recordTagging(context, before.ref, { change, statement })
    appendChanges(context, changesOf(before, after, change))
  })
  return refusal ?? { type: 'packageChanged', changed, index }
}

/** The record after a change; the same object if the change is already in place. */
function afterChange(
  context: ApplyContext,
  before: PackageRecord,
  change: PackageChange,
  { publicKey }: SignedStatement,
): PackageRecord {
  if (change.action === 'unpublish') return unpublish(context, before, change)
  if (change.action !== 'recordOrigin') return withTagChange(before, change)
  return recordOrigin(context, before, change, publicKey) ? { ...before } : before
}

/** The change with the id of its version as it was published. Build metadata is no part of the identity, so it may differ. */
function asPublished({ ref, versions }: PackageRecord, change: PackageChange): PackageChange {
  if ('ref' in change) return change
  const identity = versionsOf(change.id).identity(change.id.version)
  const found = versions.find(({ version }) => versionsOf(change.id).identity(version) === identity)
  return found === undefined ? change : { ...change, id: { ...ref, version: found.version } }
}

function changesOf(before: PackageRecord, after: PackageRecord, change: PackageChange): ChangeRecord[] {
  if (change.action === 'recordOrigin') return [{ kind: 'timesChanged', scope: before.ref }]
  const tagsChanged = { kind: 'tagsChanged', scope: before.ref } as const
  if (change.action !== 'unpublish') return [tagsChanged]
  const hasLostTag = after.tags?.length !== before.tags?.length
  return [{ kind: 'unpublished', id: change.id }, ...(hasLostTag ? [tagsChanged] : [])]
}

/** The record of a package after a publish. */
export interface TaggedRecord {
  readonly record: PackageRecord
  /** Set if the publish changes a tag too. */
  readonly tagging?: Tagging
}

/** A change of tags, and the statement that proves it. */
interface Tagging {
  readonly change: PackageChange
  readonly statement: SignedStatement
}

/**
 * Sets the tag that a publish brings along, if there is one.
 * @param before without the new version
 * @param published with it
 * @throws SIGNATURE_INVALID unless one of the publish's own signers set the tag to this version; the errors of `withTagChange`
 */
export function withPublishedTag(
  context: ApplyContext,
  { tagging: statement, requestId, metadata, verifiedKeys }: RegisterCommand,
  before: PackageRecord,
  published: PackageRecord,
): TaggedRecord {
  if (statement === undefined) return { record: published }
  const change = verifiedChange(context, statement, requestId, packageReader(context.clusterVersion))
  const { id } = metadata
  const isOfVersion =
    change.action === 'setTag' &&
    foldedKey(change.id) === foldedKey(id) &&
    versionsOf(change.id).identity(change.id.version) === versionsOf(change.id).identity(id.version)
  const { keyId } = signerOf(statement)
  if (!isOfVersion || !verifiedKeys.some((key) => key.keyId === keyId))
    throw new MarketplaceError({
      reason: 'SIGNATURE_INVALID',
      field: 'tagging',
      message: `the tag was not signed for ${formatPackageId(id)} by a key that signed the version`,
      help: 'sign the tag for this version with the same key',
    })
  const tagged = withTagChange(published, change, before)
  const record = change.tag === LATEST_TAG ? tagged : withLatestKept(tagged, before)
  if (record === published) return { record }
  return { record: changedNow(context, record), tagging: { change: { ...change, id }, statement } }
}

/** Records a change to a package: its proof, and a leaf of the transparency tree. */
export function recordTagging(context: ApplyContext, ref: PackageRef, { change, statement }: Tagging): void {
  keepPackageStatement(context, statement)
  recordPackageChange(context, ref, change, statement)
}

function packageOf(context: ApplyContext, change: PackageChange, statement: SignedStatement): PackageRecord {
  const ref = 'ref' in change ? change.ref : change.id
  const record = readPackage(context.writer, ref)
  if (record !== undefined && !isHiddenFromSigners(accessFacts(context), ref, [signerOf(statement)]))
    return record
  throw new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'arguments.package',
    message: `there is no package ${packageKey(ref)}`,
    help: 'check the name; `ggen-market search` finds packages',
  })
}

function checkOwner(context: ApplyContext, { ref }: PackageRecord, statement: SignedStatement): void {
  const { writer } = context
  const refusal = checkSigners(
    writer,
    accessFacts(context),
    ref,
    [signerOf(statement)],
    readOwnership(writer, ref),
  )
  if (refusal !== undefined) throw new MarketplaceError(refusal)
}

function signerOf({ publicKey }: SignedStatement) {
  return { keyId: keyIdOf(publicKey), publicKey }
}
