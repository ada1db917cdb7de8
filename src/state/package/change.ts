import { RETENTION_CLUSTER_VERSION } from '../../access/policy-retention.js'
import { assertNever } from '../../model/assert.js'
import type { ChangeCommand } from '../../model/command.js'
import type { PackageVersion } from '../../model/metadata.js'
import { formatPackageId, packageKey } from '../../model/package-id.js'
import { checkSigners, isHiddenFromSigners } from '../access/signer-check.js'
import { type ApplyContext, accessFacts } from '../apply-context.js'
import { writeAudit } from '../audit.js'
import { appendChanges, type ChangeKind } from '../change-feed.js'
import { type CommandResult, type RefusedResult, refused } from '../command-result.js'
import { readTakedown } from '../takedown/takedowns.js'
import { recordSignedChange } from '../transparency/record-event.js'
import { checkChangeSignature } from './change-signature.js'
import { checkPackageId } from './name-check.js'
import { readOwnership } from './ownership.js'
import { changedNow, readPackage, withFlags, writePackage } from './packages.js'
import { readVersion, writeVersion } from './versions.js'

/**
 * Yanks, unyanks or deprecates one version. Checks in this order: id syntax, signature age (SIGNATURE_STALE), signature
 * (SIGNATURE_INVALID), package and version (…_NOT_FOUND), ownership (NOT_OWNER). Repeating a change that is already in
 * place succeeds and changes nothing.
 */
export function applyChange(context: ApplyContext, command: ChangeCommand): CommandResult {
  const { writer, index } = context
  const refusal =
    checkPackageId(context, command.id) ??
    checkAge(context, command.signedAtMs) ??
    checkChangeSignature(context, command)
  if (refusal !== undefined) return refusal
  const record = readPackage(writer, command.id)
  const facts = accessFacts(context)
  if (record === undefined || isHiddenFromSigners(facts, command.id, [command.verifiedKey])) {
    return refused({
      reason: 'PACKAGE_NOT_FOUND',
      field: 'id',
      message: `there is no package ${packageKey(command.id)}`,
      help: 'check the name; `ggen-market search` finds packages',
    })
  }
  const before = readVersion(writer, command.id)
  if (before === undefined) {
    return refused({
      reason: 'VERSION_NOT_FOUND',
      field: 'id.version',
      message: `there is no version ${formatPackageId(command.id)}`,
      help: `list the versions of ${packageKey(record.ref)}`,
    })
  }
  const owners = readOwnership(writer, command.id)
  const notOwner = checkSigners(writer, facts, command.id, [command.verifiedKey], owners)
  if (notOwner !== undefined) return notOwner
  const { id } = before.metadata
  if (before.unpublished !== undefined && command.type === 'unyank')
    return refused({
      reason: 'PURGED',
      field: 'id.version',
      message: `${formatPackageId(id)} was ${before.unpublished.purged ? 'purged' : 'unpublished'}, and its content is gone`,
      help: 'publish a higher version',
    })
  const changed =
    command.type === 'yank' && keepsReason(context, before) ? undefined : changeOf(before, command)
  if (changed === undefined) return { type: 'changed', changed: false, id, index }
  writeVersion(writer, changed.version)
  const flags = {
    yanked: changed.version.yanked,
    deprecated: changed.version.deprecated !== undefined,
  }
  writePackage(writer, changedNow(context, withFlags(record, id.version, flags)))
  writeAudit(writer, index, command)
  recordSignedChange(context)
  appendChanges(context, [{ kind: changed.kind, id }])
  return { type: 'changed', changed: true, id, index }
}

/**
 * Prevents the replay of a captured change: its signature is too old long before its request id is forgotten
 * (`signedAtSkewMs` is well below `requestMemoryMs`). The refusal is stored and hashed, so members of different builds
 * must produce the same text. `registry/access/signing-time.ts` words it for users.
 */
export function checkAge(
  context: Pick<ApplyContext, 'counters' | 'settings'>,
  signedAtMs: number,
): RefusedResult | undefined {
  const { logTimeMs } = context.counters
  const { signedAtSkewMs } = context.settings
  if (Math.abs(signedAtMs - logTimeMs) <= signedAtSkewMs) return undefined
  return refused({
    reason: 'SIGNATURE_STALE',
    field: 'signed_at',
    message: `signed at ${signedAtMs}, more than ${signedAtSkewMs / 60_000} minutes from log time ${logTimeMs}`,
    help: 'set the clock right and sign again',
    details: { logTimeMs: String(logTimeMs) },
  })
}

/** Whether the yank reason says which rule purged the version, or that an admin took it down. No owner may replace that. */
function keepsReason(
  { writer, clusterVersion }: ApplyContext,
  { metadata, unpublished }: PackageVersion,
): boolean {
  if (unpublished === undefined || clusterVersion < RETENTION_CLUSTER_VERSION) return false
  return unpublished.purged === true || readTakedown(writer, metadata.id) !== undefined
}

/** The version after the change; undefined if the change is already in place. */
function changeOf(
  before: PackageVersion,
  command: ChangeCommand,
): { readonly kind: ChangeKind; readonly version: PackageVersion } | undefined {
  const text = command.text === '' ? undefined : command.text
  switch (command.type) {
    case 'yank':
      // Yanking again without a reason keeps the earlier reason.
      if (before.yanked && (text === undefined || before.yankReason === text)) return undefined
      return { kind: 'yanked', version: { ...before, yanked: true, yankReason: text } }
    case 'unyank':
      if (!before.yanked) return undefined
      return { kind: 'unyanked', version: { ...before, yanked: false, yankReason: undefined } }
    case 'deprecate':
      if (before.deprecated === text) return undefined
      return {
        kind: text === undefined ? 'undeprecated' : 'deprecated',
        version: { ...before, deprecated: text },
      }
    default:
      return assertNever(command.type, 'change')
  }
}
