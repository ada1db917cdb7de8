// The field `scope` of a form for a token takes several scopes, with spaces between them.
import type { SignedArguments } from '../../src/access/access-change.js'
import { formatAccessScope, parseAccessScope } from '../../src/access/access-scope.js'
import { furtherArguments, type TokenScopes } from '../../src/access/people/token-scopes.js'
import { parseTokenScopes } from '../../src/client/typed-token-scopes.js'
import { canonicalScope } from '../../src/model/typed-namespace.js'
import { option, type Typed } from './form.js'

export function scopeOptions(field: string | undefined): string[] {
  return scopesIn(field).flatMap((scope) => option('scope', scope))
}

/** Returns the signed arguments for the role and the scopes of a form. @throws INVALID_ARGUMENT, INVALID_NAME */
export function scopeArguments({ role = '', scope }: Typed): SignedArguments {
  const token = parseTokenScopes(role, scopesIn(scope), (text) =>
    parseAccessScope(canonicalScope(text), 'arguments.scope'),
  )
  return { role: token.role, scope: formatAccessScope(token.scope), ...furtherArguments(token) }
}

/** Returns the value of the field for a token with the same scopes. */
export function scopeField({ scope, further = [] }: TokenScopes<string>): string {
  return [scope, ...further.map((each) => `${each.role}=${each.scope}`)].join(' ')
}

/** A space inside the name of a folder separates nothing. */
function scopesIn(field = ''): string[] {
  return field
    .trim()
    .split(/\s+(?=[@*]|[a-z]+[:=])/)
    .filter((each) => each !== '')
}
