import { formatAccessScope } from '../access/access-scope.js'
import type { AccountKey } from '../access/access-store.js'
import { accountUntilMs, type HeldRole } from '../access/people/membership.js'
import { type ScopedRole, scopedRolesOf } from '../access/people/token-scopes.js'
import { abilitiesOf } from '../access/token-abilities.js'
import type { ListedAccount, ListedKey } from '../registry/access/access.js'
import type { Sent } from '../wire/message.js'
import { identityToMessage } from './identity-message.js'

export function accountToMessage({
  account,
  keys,
  teams,
  teamRoles,
  backup,
}: ListedAccount): Sent<'Account'> {
  const { name, kind, sso } = account
  return {
    name,
    kind,
    roles: account.roles.map(roleToMessage),
    keys: keys.map(keyToMessage),
    ended: account.endedIndex !== undefined,
    identities: (account.identities ?? []).map((each) => identityToMessage({ ...each, account: name })),
    hasMembers: account.hasMembers === true,
    teams: [...teams],
    teamRoles: teamRoles.map(roleToMessage),
    untilMs: accountUntilMs(account) ?? 0,
    ssoIssuer: sso?.issuer ?? '',
    backup: backup ?? '',
  }
}

export function keyToMessage(key: AccountKey & Partial<ListedKey>): Sent<'AccountKey'> {
  const { keyId, addedIndex, addedAtMs, untilMs, token, use, backup } = key
  return {
    keyId,
    addedIndex,
    addedAtMs,
    untilMs: untilMs ?? 0,
    token: token === undefined ? null : tokenToMessage(token),
    lastUsedMs: use?.hourMs ?? 0,
    lastDoor: use?.door ?? '',
    backup: backup ?? '',
  }
}

export function roleToMessage({ role, scope, untilMs, team }: Omit<HeldRole, 'index'>): Sent<'GrantedRole'> {
  return { role, scope: formatAccessScope(scope), untilMs: untilMs ?? 0, team: team ?? '' }
}

export function tokenToMessage(token: NonNullable<AccountKey['token']>): Sent<'Token'> {
  const roles = scopedRolesOf(token)
  // Gateways take a token for read-only by its first role, so the highest one comes first.
  const first = roles.find(({ role }) => role === 'publisher') ?? (roles[0] as ScopedRole)
  return {
    role: first.role,
    scope: formatAccessScope(first.scope),
    further: roles.filter((each) => each !== first).map(roleToMessage),
    label: token.label,
    createdBy: token.createdBy ?? '',
    abilities: abilitiesOf(token),
  }
}

/** Returns nothing for a key that is no invitation. */
export function invitationToMessage({
  keyId,
  addedAtMs,
  untilMs,
  invitation,
}: AccountKey): Sent<'Invitation'> | null {
  if (invitation === undefined) return null
  const { name, inviter, teams, role, scope, existing } = invitation
  return {
    keyId,
    name,
    inviter,
    teams: [...teams],
    role,
    scope: formatAccessScope(scope),
    existing: existing === true,
    addedAtMs,
    untilMs: untilMs ?? 0,
  }
}
