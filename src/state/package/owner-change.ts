import { governs, holderOf } from '../../access/authority.js'
import { checkNewOwner, SELF_GRANT_CLUSTER_VERSION } from '../../access/people/self-grant.js'
import { assert, assertNever } from '../../model/assert.js'
import type { OwnerCommand, VerifiedKey } from '../../model/command.js'
import { isImageName, type RepositoryRef } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import { formatOwnerScope, type OwnerScope } from '../../model/owner-scope.js'
import { packageKey } from '../../model/package-id.js'
import { isHiddenFromSigners } from '../access/signer-check.js'
import { StateAccessReader } from '../access/state-access-store.js'
import { type ApplyContext, accessFacts } from '../apply-context.js'
import { writeAudit } from '../audit.js'
import { appendChanges } from '../change-feed.js'
import { type CommandResult, type RefusedResult, refusalOf, refused } from '../command-result.js'
import { RepositoryRows } from '../image/image-rows.js'
import type { StateReader } from '../stored-value.js'
import { recordSignedChange } from '../transparency/record-event.js'
import { checkAge } from './change.js'
import { checkChangeSignature } from './change-signature.js'
import { checkScopeNames } from './name-check.js'
import {
  checkKeyId,
  describeScope,
  isOwnedByName,
  keepKey,
  notOwner,
  type Ownership,
  readOwners,
  readOwnership,
  writeOwners,
} from './ownership.js'
import { changedNow, type PackageRecord, readPackage, writePackage } from './packages.js'

/**
 * Changes the owners of a package or a namespace. Checks in this order: name syntax, signature age (SIGNATURE_STALE),
 * signature (SIGNATURE_INVALID), existence (PACKAGE_NOT_FOUND), ownership (NOT_OWNER), key ids (SIGNATURE_INVALID), then the rules of the change
 * itself (LAST_OWNER, LIMIT_EXCEEDED). The owners of a package may change them, and so may the owners of its namespace:
 * they can help if the last key of a package is lost. Repeating a change that is already in place succeeds and changes
 * nothing.
 */
export function applyOwnerChange(context: ApplyContext, command: OwnerCommand): CommandResult {
  const { writer, counters, index } = context
  const refusal =
    checkScope(context, command.scope) ??
    checkAge(context, command.signedAtMs) ??
    checkChangeSignature(context, command)
  if (refusal !== undefined) return refusal
  const found = findOwners(context, command.scope)
  if (found === undefined || isHiddenFromSigners(accessFacts(context), command.scope, [command.verifiedKey]))
    return nothingThere(command.scope)
  const { scope, before, record } = found
  const blocked = checkSigner(context, scope, before, command.verifiedKey) ?? checkNewKey(writer, command)
  if (blocked !== undefined) return blocked
  const after = ownersAfter(scope, before.keyIds, command)
  if ('type' in after) return after
  if (after.keyIds === before.keyIds) return { type: 'ownersChanged', changed: false, index }
  const selfGrant = checkOwnRole(context, scope, before, command)
  if (selfGrant !== undefined) return selfGrant
  const at = { index, logTimeMs: counters.logTimeMs }
  keepKey(writer, command.verifiedKey, at)
  const { keyId, publicKey } = command.owner
  if (publicKey !== undefined) keepKey(writer, { keyId, publicKey }, at)
  const inherited = before.scope.name === undefined && scope.name !== undefined
  assert(after.keyIds.length > 0, 'a change leaves at least one owner')
  writeOwners(writer, scope, after.keyIds, inherited ? index : before.claimedIndex)
  const noted = record && changedNow(context, record)
  if (noted !== undefined && noted !== record) writePackage(writer, noted)
  writeAudit(writer, index, command)
  recordSignedChange(context)
  appendChanges(context, [{ kind: 'ownersChanged', scope }])
  return { type: 'ownersChanged', changed: true, index }
}

function checkScope(context: ApplyContext, scope: OwnerScope): RefusedResult | undefined {
  const refusal = checkScopeNames(context, scope)
  if (refusal !== undefined || scope.name !== undefined || !isOwnedByName(scope, context.clusterVersion))
    return refusal
  return refused({
    reason: 'INVALID_ARGUMENT',
    field: 'ref.name',
    message: `the packages in namespace ${scope.namespace} are owned one by one`,
    help: `name one of them: ${scope.namespace}/NAME`,
  })
}

/** The scope as it was first spelled, and its current owners; undefined if it does not exist. */
export function findOwners(
  { writer, access }: ApplyContext,
  scope: OwnerScope,
): { readonly scope: OwnerScope; readonly before: Ownership; readonly record?: PackageRecord } | undefined {
  // What was published by somebody with a role has no owners, until it gets some.
  const nobody = { keyIds: [], claimedIndex: 0, scope }
  if (scope.name === undefined) {
    const before = readOwners(writer, scope) ?? (access === undefined ? undefined : nobody)
    return before && { scope, before }
  }
  if (isImageName(scope.name)) {
    const found = new RepositoryRows(writer, scope as RepositoryRef).repository()
    return found && { scope, before: readOwnership(writer, scope) ?? nobody }
  }
  const record = readPackage(writer, scope)
  if (record === undefined) return undefined
  const before = readOwnership(writer, record.ref) ?? (access === undefined ? undefined : nobody)
  assert(before !== undefined, () => `${packageKey(record.ref)} was published, but has no owner`)
  return { scope: record.ref, before, record }
}

function nothingThere(scope: OwnerScope): RefusedResult {
  return refused({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'ref',
    message:
      scope.name === undefined
        ? `nobody has published into namespace ${scope.namespace}`
        : `there is no package ${packageKey(scope)}`,
    help: 'check the name; the first publish makes its signers the owners',
  })
}

function checkSigner(
  context: ApplyContext,
  scope: OwnerScope,
  before: Ownership,
  signer: VerifiedKey,
): RefusedResult | undefined {
  const refusal = checkKeyId(context.writer, signer, 'signature')
  if (refusal !== undefined) return refusal
  const facts = accessFacts(context)
  let isAllowed = false
  const ended = refusalOf(() => {
    isAllowed = governs(facts, holderOf(facts, signer.keyId), scope)
  })
  if (ended !== undefined || isAllowed) return ended
  if (before.keyIds.length === 0) return nothingThere(scope)
  return notOwner(before, [signer], 'sign with a key that owns it, or ask an owner')
}

function checkOwnRole(
  context: ApplyContext,
  scope: OwnerScope,
  before: Ownership,
  { owner, verifiedKey }: OwnerCommand,
): RefusedResult | undefined {
  if (context.clusterVersion < SELF_GRANT_CLUSTER_VERSION || before.keyIds.includes(owner.keyId))
    return undefined
  const facts = accessFacts(context)
  return refusalOf(() => checkNewOwner(facts, holderOf(facts, verifiedKey.keyId), scope, owner.keyId))
}

function checkNewKey(reader: StateReader, { owner }: OwnerCommand): RefusedResult | undefined {
  const { keyId, publicKey } = owner
  if (publicKey === undefined) return undefined
  if (new StateAccessReader(reader, undefined).key(keyId)?.token !== undefined)
    return refused({
      reason: 'INVALID_ARGUMENT',
      field: 'owner_public_key',
      message: `${keyId} is a token, and tokens never own packages`,
      help: 'use a key of the person or team',
    })
  return checkKeyId(reader, { keyId, publicKey }, 'owner_public_key')
}

/** The owners after the change, or why it is refused. If nothing changes, it returns the same list object. */
function ownersAfter(
  scope: OwnerScope,
  before: readonly KeyId[],
  command: OwnerCommand,
): { readonly keyIds: readonly KeyId[] } | RefusedResult {
  const { keyId } = command.owner
  switch (command.type) {
    case 'addOwner':
      if (before.includes(keyId)) return { keyIds: before }
      if (before.length >= LIMITS.ownersMax) return tooMany(scope)
      return { keyIds: [...before, keyId] }
    case 'removeOwner':
      if (!before.includes(keyId)) return { keyIds: before }
      if (before.length === 1) return lastOwner(scope, keyId)
      return { keyIds: before.filter((each) => each !== keyId) }
    case 'transferOwnership':
      return before.length === 1 && before[0] === keyId ? { keyIds: before } : { keyIds: [keyId] }
    default:
      return assertNever(command.type, 'change of owners')
  }
}

function tooMany(scope: OwnerScope): RefusedResult {
  return refused({
    reason: 'LIMIT_EXCEEDED',
    field: 'ref',
    message: `${describeScope(scope)} has ${LIMITS.ownersMax} owners, the limit`,
    help: 'remove one first',
    details: { limit: String(LIMITS.ownersMax) },
  })
}

function lastOwner(scope: OwnerScope, keyId: KeyId): RefusedResult {
  return refused({
    reason: 'LAST_OWNER',
    field: 'owner_key_id',
    message: `key ${keyId} is the last owner of ${describeScope(scope)}`,
    help: `add another owner first, or hand it over: ggen-market owner transfer ${formatOwnerScope(scope)} PUBLIC_KEY`,
  })
}
