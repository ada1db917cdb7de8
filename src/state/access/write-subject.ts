import type { AccessChange } from '../../access/access-change.js'
import { formatAccessScope } from '../../access/access-scope.js'
import { isRetentionChange } from '../../access/policy-retention.js'
import { formatPolicyScope } from '../../access/policy-scope.js'
import { readSignedText } from '../../access/signed-change.js'
import { formatTarget, isImageTarget } from '../../access/takedown-change.js'
import { assertNever } from '../../model/assert.js'
import { MarketplaceError } from '../../model/error.js'
import type { KeyId } from '../../model/metadata.js'
import type { ClusterId } from '../../model/node-id.js'
import { formatOwnerScope } from '../../model/owner-scope.js'
import { formatPackageId, packageKey } from '../../model/package-id.js'
import { formatQuotaScope } from '../../model/quota-scope.js'
import { readImageChange } from '../../trust/image-change.js'
import type { PackageChange } from '../../trust/package-change.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { DeduplicatedCommand } from '../request-table.js'
import { accessReader, packageReader } from './change-readers.js'

/** What a caller wrote, and about what. */
export interface WriteSubject {
  /** Such as `publish`, `yank` or `grantRole`. */
  readonly action: string
  /** `acme/web@1.2.0`, `acme/web`, `acme/` for a namespace, or `*` for the whole registry. */
  readonly scope?: string | undefined
  /** The account that the write is about. */
  readonly account?: string | undefined
  /** The key that the write is about, if it names no account. */
  readonly aboutKeyId?: KeyId | undefined
}

/** The key that signed a command. Undefined if it contains no signature. */
export function signerOf(command: DeduplicatedCommand): KeyId | undefined {
  switch (command.type) {
    case 'register':
      return command.verifiedKeys[0]?.keyId
    case 'access':
    case 'packageChange':
    case 'imageChange':
      return keyIdOf(command.statement.publicKey)
    case 'setQuota':
      return undefined
    default:
      return command.verifiedKey.keyId
  }
}

export function subjectOf(
  command: DeduplicatedCommand,
  clusterId: ClusterId | undefined,
  clusterVersion: number,
): WriteSubject {
  switch (command.type) {
    case 'register':
      return {
        action: command.file === undefined ? 'publish' : 'addFile',
        scope: formatPackageId(command.metadata.id),
      }
    case 'yank':
    case 'unyank':
    case 'deprecate':
      return { action: command.type, scope: formatPackageId(command.id) }
    case 'addOwner':
    case 'removeOwner':
    case 'transferOwnership':
      return { action: command.type, scope: formatOwnerScope(command.scope) }
    case 'setQuota':
      return { action: command.type, scope: formatQuotaScope(command.namespace) }
    case 'access':
      return readable(() =>
        ofAccess(readSignedText(command.statement.text, clusterId, accessReader(clusterVersion)).change),
      )
    case 'packageChange':
      return readable(() =>
        ofPackage(readSignedText(command.statement.text, clusterId, packageReader(clusterVersion)).change),
      )
    case 'imageChange':
      return readable(() => {
        const { action, ref } = readSignedText(command.statement.text, clusterId, readImageChange).change
        return { action, scope: packageKey(ref) }
      })
    default:
      return assertNever(command, 'command of a caller')
  }
}

/** A signed text that cannot be read is refused for that. */
function readable(read: () => WriteSubject): WriteSubject {
  try {
    return read()
  } catch (error) {
    if (error instanceof MarketplaceError) return { action: 'unreadable' }
    throw error
  }
}

function ofAccess(change: AccessChange): WriteSubject {
  const { action } = change
  if (action === 'setQuota') return { action, scope: formatQuotaScope(change.namespace) }
  if (action === 'setPolicy') return { action, scope: formatPolicyScope(change.namespace) }
  if (isRetentionChange(change)) return { action, scope: formatPolicyScope(change.namespace) }
  if (action === 'unhidePackage') return { action, scope: packageKey(change.ref) }
  if (action === 'takedown') {
    const { target } = change
    return { action, scope: isImageTarget(target) ? packageKey(target.ref) : formatTarget(target) }
  }
  if (action === 'revokeKey') return { action, aboutKeyId: change.keyId }
  if ('team' in change) return { action, account: 'name' in change ? change.name : change.team }
  const scope = 'scope' in change ? formatAccessScope(change.scope) : undefined
  return { action, scope, account: 'name' in change ? change.name : undefined }
}

function ofPackage(change: PackageChange): WriteSubject {
  const { action } = change
  return { action, scope: 'ref' in change ? packageKey(change.ref) : formatPackageId(change.id) }
}
