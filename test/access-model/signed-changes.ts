// Turns the changes of a history into those that the registry takes.
import type { AccessChange } from '../../src/access/access-change.js'
import { type AccessScope, parseAccessScope } from '../../src/access/access-scope.js'
import { toAccountName } from '../../src/access/account-name.js'
import type { Namespace } from '../../src/model/package-id.js'
import { canonicalScope } from '../../src/model/typed-namespace.js'
import { signerOf } from '../state/access.js'
import { ADMIN, type Change, SERVICE, TEAM } from './changes.js'

export const HOUR_MS = 3_600_000

/** They follow the claim. */
export const FIRST_CHANGES: readonly AccessChange[] = [
  { action: 'confirmBackups' },
  { action: 'createTeam', name: toAccountName(TEAM) },
]

export function scopeOf(text: string): AccessScope {
  return parseAccessScope(canonicalScope(text))
}

/** People make their own tokens, and the admin makes all other changes. */
export function makerOf(change: Change): string {
  return change.do === 'create token' && change.account !== SERVICE ? change.account : ADMIN
}

/** @param index the log index of the last change */
export function accessChangeOf(
  change: Exclude<Change, { do: 'wait an hour' }>,
  nowMs: number,
  index: number,
): AccessChange {
  switch (change.do) {
    case 'set mode':
      return { action: 'setAccessMode', mode: change.mode }
    case 'add account':
      return {
        action: 'addAccount',
        name: toAccountName(change.account),
        kind: 'person',
        publicKey: signerOf(change.account).publicKey,
      }
    case 'delete account':
      return { action: 'endAccount', name: toAccountName(change.account) }
    case 'join team':
    case 'leave team': {
      const action = change.do === 'join team' ? 'addTeamMember' : 'removeTeamMember'
      return { action, team: toAccountName(TEAM), name: toAccountName(change.account) }
    }
    case 'grant': {
      const untilMs = change.hours && nowMs + change.hours * HOUR_MS
      return {
        action: 'grantRole',
        name: toAccountName(change.holder),
        role: change.role,
        scope: scopeOf(change.scope),
        untilMs,
      }
    }
    case 'withdraw':
      return {
        action: 'withdrawRole',
        name: toAccountName(change.holder),
        scope: scopeOf(change.scope),
      }
    case 'create token':
      return tokenChangeOf(change, nowMs)
    case 'revoke':
      return { action: 'revokeKey', keyId: signerOf(change.credential).keyId }
    case 'restrict':
    case 'unrestrict':
      return { action: `${change.do}Scope`, scope: scopeOf(change.scope) }
    case 'link':
    case 'unlink':
      return {
        action: `${change.do}Prefix`,
        scope: scopeOf(change.namespace),
        prefix: change.prefix as Namespace,
      }
    case 'extend link': {
      return {
        action: 'extendLink',
        scope: scopeOf(change.namespace),
        prefix: change.prefix as Namespace,
        untilIndex: index,
      }
    }
  }
}

function tokenChangeOf(
  { token, account, limits, hours }: Change & { do: 'create token' },
  nowMs: number,
): AccessChange {
  const [first, ...further] = limits.map(({ role, scope }) => ({ role, scope: scopeOf(scope) }))
  return {
    ...first,
    action: account === SERVICE ? 'createServiceToken' : 'createToken',
    name: toAccountName(account),
    publicKey: signerOf(token).publicKey,
    further: further.length === 0 ? undefined : further,
    label: token,
    untilMs: nowMs + hours * HOUR_MS,
  } as AccessChange
}
