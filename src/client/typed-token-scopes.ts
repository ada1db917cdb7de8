// How people type the scopes of a token, in commands and forms: `@acme`, or `reader=@payroll` for another role than the token's.
import { TOKEN_ROLES, type TokenRole } from '../access/access-change.js'
import { type AccessScope, sameScope, WHOLE_REGISTRY } from '../access/access-scope.js'
import type { ScopedRole, TokenScopes } from '../access/people/token-scopes.js'
import { MarketplaceError } from '../model/error.js'
import { quoted } from '../model/quoted.js'

/**
 * Reads the scopes of a token. The highest role comes first, and of a repeated scope only the higher role stays.
 * @param roleText the role in the scopes that name none
 * @param texts empty for the whole registry
 * @throws INVALID_ARGUMENT, and the errors of `parseScope`
 */
export function parseTokenScopes(
  roleText: string,
  texts: readonly string[],
  parseScope: (text: string) => AccessScope,
): TokenScopes {
  const usual = toTokenRole(roleText, '--role')
  const typed = texts.map((text): ScopedRole => {
    const [, role, scope = text] = /^([a-z]+)=(.*)$/.exec(text) ?? []
    return { role: role === undefined ? usual : toTokenRole(role, '--scope'), scope: parseScope(scope) }
  })
  const sorted = typed.toSorted(
    (one, other) => TOKEN_ROLES.indexOf(other.role) - TOKEN_ROLES.indexOf(one.role),
  )
  const distinct = sorted.filter((each) => sorted.find(({ scope }) => sameScope(scope, each.scope)) === each)
  const [first = { role: usual, scope: WHOLE_REGISTRY }, ...further] = distinct
  return further.length === 0 ? first : { ...first, further }
}

function toTokenRole(text: string, field: string): TokenRole {
  const role = TOKEN_ROLES.find((each) => each === text)
  if (role !== undefined) return role
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `a token cannot have the role ${quoted(text)}`,
    help: `use ${TOKEN_ROLES.join(' or ')}`,
  })
}
