import { isoTime } from '../../model/duration.js'
import { MarketplaceError } from '../../model/error.js'
import type { KeyId } from '../../model/metadata.js'
import type { AccessChange } from '../access-change.js'
import { type AccessScope, formatAccessScope, sameScope } from '../access-scope.js'
import type { AccessContext, Account, GrantedRole } from '../access-store.js'
import type { AccountName } from '../account-name.js'
import { governs, isAdmin, type KeyHolder } from '../authority.js'
import { includesRole } from '../role.js'
import { membershipsOf } from './membership.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The first cluster version in which nobody extends their own role. Chains of trust do not check this: they contain older changes. */
export const SELF_GRANT_CLUSTER_VERSION = 5

type Grant = Omit<GrantedRole, 'index'>

/**
 * Refuses a change by which its signer would keep a right after losing the role that allows the change. Call it after `checkMay`.
 * @throws NOT_ALLOWED
 */
export function checkSelfGrant(context: AccessContext, holder: KeyHolder, change: AccessChange): void {
  const { account } = holder
  if (account === undefined || isPermanentAdmin(holder)) return
  switch (change.action) {
    case 'grantRole':
      checkGrant(context, holder, account, change)
      break
    case 'addTeamMember':
      if (change.name !== account.name || account.teams?.some(({ team }) => team === change.team)) break
      checkJoining(context, holder, account, change.team)
      break
    case 'mapGroup':
      if (account.sso?.issuer !== change.issuer || !account.sso.groups.includes(change.group)) break
      if (!teamsOf(context, account).includes(change.team))
        checkJoining(context, holder, account, change.team)
      break
    case 'allowBackup':
      if (change.name !== account.name || account.backupIndex !== undefined) break
      throw selfGrant(account, 'allow their own account to take backups')
    case 'createServiceToken': {
      // Whoever makes a token knows it.
      const roles = rolesUntil(context, [account.name, ...teamsOf(context, account)], change.untilMs)
      if (isAdmin(context, { ...holder, roles })) break
      throw selfGrant(
        account,
        `make a token that works until ${isoTime(change.untilMs)}, after their role expires`,
      )
    }
    default:
  }
}

/**
 * Refuses to turn a role into ownership by key, which never expires and depends on no team.
 * @param keyId the key that becomes an owner
 * @throws NOT_ALLOWED
 */
export function checkNewOwner(
  context: AccessContext,
  holder: KeyHolder,
  scope: AccessScope,
  keyId: KeyId,
): void {
  const { account } = holder
  if (account === undefined || isPermanentAdmin(holder) || governsBy(context, holder, [], scope)) return
  const where = formatAccessScope(scope)
  const owner = context.book.key(keyId)?.account
  if (owner === account.name) throw selfGrant(account, `make their own key ${keyId} an owner of ${where}`)
  // Anybody can make a key, so one without an account may be the signer's.
  if (owner === undefined && !governsBy(context, holder, rolesUntil(context, [account.name]), scope))
    throw selfGrant(account, `make key ${keyId}, which has no account, an owner of ${where}`)
}

/** Whether the account itself has the role admin, without an expiry. Nothing can extend that role. */
export function isPermanentAdmin({ account }: KeyHolder): boolean {
  return account?.roles.some(({ role, untilMs }) => role === 'admin' && untilMs === undefined) === true
}

/** Whether an error is a refusal of this file. */
export function isSelfGrant(error: unknown): boolean {
  return error instanceof MarketplaceError && error.details.rule === 'selfGrant'
}

function checkGrant(
  context: AccessContext,
  holder: KeyHolder,
  account: Account,
  grant: Grant & { readonly name: AccountName },
): void {
  const { name, role, scope, untilMs } = grant
  const before = rolesUntil(context, [name], untilMs).find((each) => sameScope(each.scope, scope))
  // Everybody can lower or shorten a role.
  if (includesRole(before?.role, role)) return
  const what = `the role ${role} in ${formatAccessScope(scope)}`
  if (name === account.name) throw selfGrant(account, `give their own account ${what}`)
  const teams = teamsOf(context, account)
  if (!teams.includes(name)) return
  // An owner can let their other teams read and publish. The right to grant stays with the team that has it.
  const sources = includesRole(role, 'owner') ? [name] : teams
  const roles = rolesUntil(context, [account.name, ...sources], untilMs)
  const isCovered =
    role === 'admin' ? isAdmin(context, { ...holder, roles }) : governsBy(context, holder, roles, scope)
  if (!isCovered) throw selfGrant(account, `give their own team ${name} ${what}`)
}

/** An admin through a team can join teams that read and publish. A membership never expires, so an admin whose role does joins none. */
function checkJoining(context: AccessContext, holder: KeyHolder, account: Account, team: AccountName): void {
  const roles = rolesUntil(context, teamsOf(context, account))
  const canGrant = rolesUntil(context, [team], context.nowMs).some(({ role }) => includesRole(role, 'owner'))
  if (canGrant || !isAdmin(context, { ...holder, roles }))
    throw selfGrant(account, `put their own account into the team ${team}`)
}

/** Whether the holder would own a scope with only these roles, and with its keys. */
function governsBy(
  context: AccessContext,
  holder: KeyHolder,
  roles: readonly GrantedRole[],
  scope: AccessScope,
): boolean {
  // In a restricted scope, owning by key counts only beside a role there.
  const reader: GrantedRole = { role: 'reader', scope, index: 0 }
  return governs(context, { ...holder, roles: [...roles, reader] }, scope)
}

/** The roles of these accounts and teams that do not expire before a time. Default: that never expire. */
function rolesUntil(
  { book }: AccessContext,
  names: readonly AccountName[],
  endMs: number = Number.POSITIVE_INFINITY,
): GrantedRole[] {
  const roles = names.flatMap((name) => book.account(name)?.roles ?? [])
  return roles.filter(({ untilMs }) => untilMs === undefined || untilMs >= endMs)
}

function teamsOf(context: AccessContext, account: Account): AccountName[] {
  return membershipsOf(context, account).map(({ team }) => team)
}

function selfGrant({ name }: Account, what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'signature',
    message: `${name} may not ${what}: nobody extends their own role`,
    help: 'ask an admin whose own role does not expire',
    details: { rule: 'selfGrant' },
  })
}
