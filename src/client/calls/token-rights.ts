import type { TokenRole } from '../../access/access-change.js'
import { type AccessScope, parseAccessScope } from '../../access/access-scope.js'
import { displayScope } from '../../access/display-name.js'
import type { AccessMode } from '../../access/mode.js'
import { isInScope, scopesOverlap } from '../../access/name-scopes.js'
import { coversMadeAt, type LinkSettings, linkBetween } from '../../access/people/namespace-links.js'
import { type ScopedRole, scopedRolesOf, type TokenScopes } from '../../access/people/token-scopes.js'
import { includesRole, type Role } from '../../access/role.js'
import type { ShownAccountKey, ShownRole } from './access-answers.js'

type Token = TokenScopes<string>

/** What else decides. Without `nowMs` no role has expired. */
interface Circumstances extends Pick<LinkSettings, 'links'> {
  readonly nowMs?: number
  readonly mode?: AccessMode
}

/**
 * Returns the most that a token can do anywhere in its scopes. In an open registry everybody publishes free names. Owning a package by key
 * is no role, and is not considered.
 * @param roles of the token's account and of its teams
 */
export function effectiveRole(roles: readonly ShownRole[], token: Token, now?: Circumstances): TokenRole {
  return publishingScopes(roles, token, now).length > 0 ? 'publisher' : 'reader'
}

/** Returns where a token can publish. */
export function publishingScopes(roles: readonly ShownRole[], token: Token, now?: Circumstances): string[] {
  const limits = scopedRolesOf(token).filter(({ role }) => role === 'publisher')
  return [...new Set(limits.flatMap((limit) => effectiveScopes(roles, limit, now)))]
}

/** Returns where a token has one of its roles: in that role's scope, or in the narrower ones in which its account has the role. */
export function effectiveScopes(
  roles: readonly ShownRole[],
  token: ScopedRole<string>,
  now: Circumstances = {},
): string[] {
  const { nowMs = 0, mode } = now
  const limit = parseAccessScope(token.scope)
  const giving = roles.filter(
    ({ role, untilMs = Infinity }) => untilMs > nowMs && includesRole(role, token.role),
  )
  const scopes = [...new Set(giving.map(({ scope }) => scope))]
  if (mode === 'open' || scopes.some((scope) => isInScope(now, limit, parseAccessScope(scope))))
    return [token.scope]
  return scopes.filter((scope) => isInScope(now, parseAccessScope(scope), limit))
}

/** Returns {@link effectiveRole} as text, such as `reader (asked for publisher)`. */
export function formatTokenRole(roles: readonly ShownRole[], token: Token, now?: Circumstances): string {
  const role = effectiveRole(roles, token, now)
  return role === token.role ? role : `${role} (asked for ${token.role})`
}

/** Returns `publisher in @acme, reader in @payroll`. @param roleOf says what a role amounts to. Default: the role itself */
export function formatTokenScopes(
  token: Token,
  roleOf: (limit: ScopedRole<string>) => string = ({ role }) => role,
): string {
  return scopedRolesOf(token)
    .map((limit) => `${roleOf(limit)} in ${displayScope(limit.scope)}`)
    .join(', ')
}

/** Whether the scopes of a token keep it from using a role that its account has in a scope. A read-only token is meant only to read there. */
export function isOutOfScope(
  settings: LinkSettings,
  { token, addedIndex }: ShownAccountKey,
  role: Role,
  scope: AccessScope,
): boolean {
  if (token === undefined) return false
  const needed = includesRole(role, token.role) ? token.role : 'reader'
  return !scopedRolesOf(token).some((each) => {
    const limit = parseAccessScope(each.scope)
    if (!includesRole(each.role, needed)) return false
    const link = linkBetween(settings, limit, scope)
    return link === undefined ? scopesOverlap(settings, limit, scope) : coversMadeAt(link, addedIndex)
  })
}
