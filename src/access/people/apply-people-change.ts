import { assert } from '../../model/assert.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import { SCOPES_CLUSTER_VERSION } from '../../model/prefix-scope.js'
import { formatAccessScope, isWholeRegistry, sameScope } from '../access-scope.js'
import type { Account, GrantedRole } from '../access-store.js'
import type { AccountName } from '../account-name.js'
import { type ChangeMaker, checkPlace } from '../change-maker.js'
import { notAllowed, tooMany } from '../change-refusal.js'
import { includesRole } from '../role.js'
import { abilitiesOf, withAbilities } from '../token-abilities.js'
import { changeSso } from './apply-sso-change.js'
import { isTeam, membershipsOf } from './membership.js'
import { linksOf, withLink, withoutLink } from './namespace-links.js'
import type { PeopleChange, PeopleChangeOf } from './people-change.js'
import { scopedRolesOf } from './token-scopes.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/**
 * Makes a change that its signer may make. Nothing is written if it is refused.
 * @returns whether something changed
 */
export function changePeople(maker: ChangeMaker, change: PeopleChange, signer: KeyId): boolean {
  const { store } = maker
  switch (change.action) {
    case 'createTeam':
      if (isTeam(store.account(change.name))) return false
      return maker.write({ ...maker.newAccount(change.name, 'team'), hasMembers: true })
    case 'addTeamMember':
      return addMember(maker, change)
    case 'removeTeamMember':
      return removeMember(maker, change)
    case 'invite':
      return invite(maker, change, signer)
    case 'acceptInvitation':
      return accept(maker, change, signer)
    case 'createServiceToken':
      return createServiceToken(maker, change, signer)
    case 'restrictScope':
    case 'unrestrictScope':
      return restrict(maker, change)
    case 'linkPrefix':
    case 'unlinkPrefix':
      return changeLink(maker, change)
    case 'extendLink':
      return extendLink(maker, change)
    case 'allowBackup':
    case 'denyBackup':
      return setBackupRight(maker, change)
    case 'confirmBackups':
      if (store.settings?.backupsConfirmed === true) return false
      return maker.changed((settings) => ({ ...settings, backupsConfirmed: true }))
    default:
      return changeSso(maker, change, signer)
  }
}

/**
 * Checks that the teams exist which a change gives. Apply does that, and a chain of trust does not: it leaves out the teams that prove
 * nothing.
 * @throws ACCOUNT_UNKNOWN
 */
export function checkTeams(account: (name: AccountName) => Account | undefined, change: PeopleChange): void {
  const isRemoval = change.action === 'unmapGroup'
  const named = 'teams' in change ? change.teams : 'team' in change && !isRemoval ? [change.team] : []
  const name = named.find((each) => !isTeam(account(each)))
  if (name === undefined) return
  throw new MarketplaceError({
    reason: 'ACCOUNT_UNKNOWN',
    field: 'arguments.team',
    message: `there is no team ${name}${account(name) === undefined ? '' : ' that can have members'}`,
    help: `an admin can make one: ggen-market team create ${account(name) === undefined ? name : 'NAME'}`,
  })
}

function addMember(maker: ChangeMaker, { name, team }: PeopleChangeOf<'addTeamMember' | 'removeTeamMember'>) {
  const account = maker.keyedAccount(name)
  if (account.teams?.some((each) => each.team === team)) return false
  // A chain of trust may lack a team, but then it has no roles there.
  const teams = (account.teams ?? []).filter(
    ({ team }) => maker.store.account(team)?.endedIndex === undefined,
  )
  if (teams.length >= LIMITS.accountTeamsMax) throw tooMany(name, 'teams', LIMITS.accountTeamsMax)
  return maker.write({ ...account, teams: [...teams, { team, index: maker.at.index }] })
}

function removeMember(maker: ChangeMaker, { name, team }: Parameters<typeof addMember>[1]): boolean {
  const account = maker.account(name)
  const { teams = [] } = account
  if (teams.some((each) => each.team === team))
    return maker.write({ ...account, teams: teams.filter((each) => each.team !== team) })
  const context = { book: maker.store, nowMs: maker.at.logTimeMs }
  const group = membershipsOf(context, account).find((each) => each.team === team)?.group
  if (group === undefined) return false
  throw notAllowed(
    `${name} is in ${team} through the group ${group}`,
    'remove them from that group at the issuer, or delete the account',
  )
}

function invite(maker: ChangeMaker, change: PeopleChangeOf<'invite'>, signer: KeyId): boolean {
  const { action: _, publicKey, untilMs, ...terms } = change
  const { name, role, scope, teams, existing } = terms
  if (existing === undefined) maker.newAccount(name, 'person')
  else maker.keyedAccount(name)
  if (existing === true && (teams.length > 0 || role !== 'reader' || !isWholeRegistry(scope)))
    throw notAllowed(
      `an invitation to the existing account ${name} only adds a key`,
      'give roles with `ggen-market access grant`, and teams with `ggen-market team add`',
    )
  checkPlace(role, scope, maker.at)
  const invitation = { ...terms, inviter: nameOf(maker, signer) }
  const key = maker.unusedKey(publicKey)
  maker.store.keepPublicKey(publicKey)
  maker.store.writeKey({ ...key, untilMs, invitation })
  return maker.changed()
}

function accept(maker: ChangeMaker, { publicKey }: PeopleChangeOf<'acceptInvitation'>, signer: KeyId) {
  const { store, at } = maker
  const invitation = store.key(signer)?.invitation
  assert(invitation !== undefined, 'only the key of an invitation may accept it')
  const { name, role, scope, teams, existing } = invitation
  if (existing === true) {
    const account = maker.keyedAccount(name)
    maker.unusedKey(publicKey)
    return maker.add(account, publicKey, {})
  }
  const account = maker.newAccount(name, 'person')
  maker.checkAdminRoom(name, role)
  const { index } = at
  const member = { ...account, teams: [...new Set(teams)].map((team) => ({ team, index })) }
  maker.add({ ...member, roles: [{ role: 'reader', scope: {}, index }] }, publicKey, {})
  maker.grant(name, role, scope, undefined)
  return true
}

function createServiceToken(maker: ChangeMaker, change: PeopleChangeOf<'createServiceToken'>, signer: KeyId) {
  const { name, publicKey, role, scope, further, label, untilMs, backup } = change
  const { index } = maker.at
  const known = maker.store.account(name)
  const isService = known?.kind === 'service' && known.endedIndex === undefined
  const account = isService ? known : maker.newAccount(name, 'service')
  let { roles } = account
  for (const wanted of scopedRolesOf(change)) roles = withRole(name, roles, { ...wanted, index })
  const backupIndex = account.backupIndex ?? (backup && index)
  const abilities = withAbilities(abilitiesOf(change))
  const token = {
    role,
    scope,
    further,
    label,
    backup: backup === true,
    createdBy: nameOf(maker, signer),
    ...abilities,
  }
  return maker.add({ ...account, roles, backupIndex }, publicKey, { untilMs, token })
}

/** Returns the roles of a service account with one that its token needs. A higher one without an expiry stays. @throws LIMIT_EXCEEDED */
function withRole(name: AccountName, roles: Account['roles'], wanted: GrantedRole): Account['roles'] {
  const before = roles.find((each) => sameScope(each.scope, wanted.scope))
  if (before === undefined && roles.length >= LIMITS.accountRolesMax)
    throw tooMany(name, 'roles', LIMITS.accountRolesMax)
  const hasRole =
    includesRole(before?.role, wanted.role) && (before?.untilMs === undefined || before.role === 'admin')
  return hasRole ? roles : [...roles.filter((each) => each !== before), wanted]
}

function restrict(
  maker: ChangeMaker,
  { action, scope }: PeopleChangeOf<'restrictScope' | 'unrestrictScope'>,
) {
  const { restricted = [], backupsConfirmed } = maker.store.settings ?? {}
  const { namespace } = scope
  assert(namespace !== undefined, 'only namespaces are restricted')
  if (restricted.includes(namespace) === (action === 'restrictScope')) return false
  const others = restricted.filter((each) => each !== namespace)
  if (action === 'unrestrictScope') return maker.changed((settings) => ({ ...settings, restricted: others }))
  if (backupsConfirmed !== true)
    throw notAllowed(
      `${formatAccessScope(scope)} cannot be restricted while every account from before the upgrade can take a backup`,
      'choose who keeps that right with `ggen-market access backups`',
    )
  if (others.length >= LIMITS.restrictedScopesMax)
    throw tooMany('the registry', 'restricted scopes', LIMITS.restrictedScopesMax)
  return maker.changed((settings) => ({ ...settings, restricted: [...others, namespace].sort() }))
}

function changeLink(
  maker: ChangeMaker,
  { action, scope, prefix }: PeopleChangeOf<'linkPrefix' | 'unlinkPrefix'>,
) {
  const { index, clusterVersion = SCOPES_CLUSTER_VERSION } = maker.at
  const keepsDefaults = clusterVersion >= SCOPES_CLUSTER_VERSION || undefined
  const link = { prefix, namespace: scope.namespace, index, keepsDefaults }
  const isLinked = linksOf(maker.store.settings, scope.namespace).some((each) => each.prefix === prefix)
  if (isLinked === (action === 'linkPrefix')) return false
  return maker.changed((settings) => (isLinked ? withoutLink(settings, link) : withLink(settings, link)))
}

/** @throws NOT_ALLOWED */
function extendLink(
  maker: ChangeMaker,
  { scope, prefix, untilIndex }: PeopleChangeOf<'extendLink'>,
): boolean {
  const link = linksOf(maker.store.settings, scope.namespace).find((each) => each.prefix === prefix)
  if (link === undefined)
    throw notAllowed(
      `${prefix} is not part of @${scope.namespace}`,
      `link it first: ggen-market namespace link ${scope.namespace} '${prefix}'`,
    )
  const extension = { index: maker.at.index, untilIndex: Math.min(untilIndex, link.index) }
  if (extension.untilIndex <= (link.extension?.untilIndex ?? 0)) return false
  return maker.changed((settings) => ({
    ...settings,
    links: settings.links?.map((each) => (each.prefix === prefix ? { ...each, extension } : each)),
  }))
}

function setBackupRight(
  maker: ChangeMaker,
  { action, name, keyId }: PeopleChangeOf<'allowBackup' | 'denyBackup'>,
) {
  const { store, at } = maker
  const account = maker.keyedAccount(name)
  const isAllowed = action === 'allowBackup'
  let isChanged = false
  if (keyId !== undefined) {
    const key = store.key(keyId)
    if (key?.token === undefined || !account.tokenIds.includes(keyId))
      throw notAllowed(`${name} has no token ${keyId}`, 'list the tokens with `ggen-market access backups`')
    isChanged = key.token.backup !== isAllowed
    if (isChanged) store.writeKey({ ...key, token: { ...key.token, backup: isAllowed } })
    if (!isAllowed) return isChanged && maker.changed()
  }
  // With `addedIndex`, an account no longer counts as one from before the upgrade.
  const { backupIndex, addedIndex } = account
  if (isAllowed && backupIndex === undefined) return maker.write({ ...account, backupIndex: at.index })
  if (!isAllowed && (backupIndex !== undefined || addedIndex === undefined))
    return maker.write({ ...account, backupIndex: undefined, addedIndex: addedIndex ?? 0 })
  return isChanged && maker.changed()
}

function nameOf({ store }: ChangeMaker, signer: KeyId): AccountName {
  const name = store.key(signer)?.account
  assert(name !== undefined, 'an admin has an account')
  return name
}
