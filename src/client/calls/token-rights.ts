import type { TokenRole } from '../../access/access-change.js'
import { coversScope, parseAccessScope } from '../../access/access-scope.js'
import type { AccessMode } from '../../access/mode.js'
import { includesRole } from '../../access/role.js'
import type { ShownRole, ShownToken } from './access-answers.js'

type Token = Pick<ShownToken, 'role' | 'scope'>

/** What else decides. Without `nowMs` no role has expired. */
interface Circumstances {
  readonly nowMs?: number
  readonly mode?: AccessMode
}

/**
 * Returns the most that a token can do anywhere in its scope. In an open registry everybody publishes free names. Owning a package by key
 * is no role, and is not considered.
 * @param roles of the token's account and of its teams
 */
export function effectiveRole(roles: readonly ShownRole[], token: Token, now?: Circumstances): TokenRole {
  return effectiveScopes(roles, token, now).length > 0 ? token.role : 'reader'
}

/** Returns where a token has its role: its own scope, or the narrower ones in which its account has that role. */
export function effectiveScopes(
  roles: readonly ShownRole[],
  token: Token,
  { nowMs = 0, mode }: Circumstances = {},
): string[] {
  const limit = parseAccessScope(token.scope)
  const giving = roles.filter(
    ({ role, untilMs = Infinity }) => untilMs > nowMs && includesRole(role, token.role),
  )
  const scopes = [...new Set(giving.map(({ scope }) => scope))]
  if (mode === 'open' || scopes.some((scope) => coversScope(parseAccessScope(scope), limit)))
    return [token.scope]
  return scopes.filter((scope) => coversScope(limit, parseAccessScope(scope)))
}

/** Returns {@link effectiveRole} as text, such as `reader (asked for publisher)`. */
export function formatTokenRole(roles: readonly ShownRole[], token: Token, now?: Circumstances): string {
  const role = effectiveRole(roles, token, now)
  return role === token.role ? role : `${role} (asked for ${token.role})`
}
