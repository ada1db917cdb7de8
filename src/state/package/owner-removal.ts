import { bytesToHex } from '../../model/codec.js'
import type { KeyId } from '../../model/metadata.js'
import type { OwnerScope } from '../../model/owner-scope.js'
import type { ApplyContext } from '../apply-context.js'
import { type AuditRecord, readAudit } from '../audit.js'
import { appendChanges } from '../change-feed.js'
import type { StateReader } from '../stored-value.js'
import { findOwners } from './owner-change.js'
import { writeOwners } from './ownership.js'
import { changedNow, writePackage } from './packages.js'

/** An accepted change that took ownership from some key. */
export interface OwnerRemoval {
  readonly action: 'removeOwner' | 'transferOwnership'
  readonly scope: OwnerScope
  /** The key that was removed, or that took over. */
  readonly owner: KeyId
  readonly index: number
  /** In hex. */
  readonly signature: string
}

/** A removal as a backup folder keeps it. */
export interface LoggedOwnerRemoval extends OwnerRemoval {
  /** The log time of the first backup that had it. */
  readonly backedUpAtMs: number
}

/** Returns undefined for an audit record of another kind. */
export function toOwnerRemoval(index: number, audit: AuditRecord): OwnerRemoval | undefined {
  if (audit.action !== 'removeOwner' && audit.action !== 'transferOwnership') return undefined
  const { action, scope, owner } = audit
  return { action, scope, owner, index, signature: bytesToHex(audit.signature) }
}

/** Whether a removal came after a state. An earlier one is in the state, or the restore that began the state has repeated it. */
export function isAfterState(reader: StateReader, logTimeMs: number, removal: LoggedOwnerRemoval): boolean {
  if (removal.backedUpAtMs < logTimeMs) return false
  const audit = readAudit(reader, removal.index)
  return audit === undefined || bytesToHex(audit.signature) !== removal.signature
}

/**
 * Removes the owners that a change removed, even the last one. It adds none, because a stolen key may have signed a transfer.
 * @returns whether anything changed
 */
export function repeatOwnerRemoval(context: ApplyContext, removal: OwnerRemoval): boolean {
  const { writer, index } = context
  const found = findOwners(context, removal.scope)
  if (found === undefined) return false
  const { scope, before, record } = found
  const remaining = before.keyIds.filter((keyId) =>
    removal.action === 'removeOwner' ? keyId !== removal.owner : keyId === removal.owner,
  )
  if (remaining.length === before.keyIds.length) return false
  const isInherited = before.scope.name === undefined && scope.name !== undefined
  writeOwners(writer, scope, remaining, isInherited ? index : before.claimedIndex)
  if (record !== undefined) writePackage(writer, changedNow(context, record))
  appendChanges(context, [{ kind: 'ownersChanged', scope }])
  return true
}
