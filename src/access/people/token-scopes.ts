// The errors of this file are stored with their requests and hashed, so released texts never change.
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { SignedArguments, TokenRole } from '../access-change.js'
import { type AccessScope, formatAccessScope, parseAccessScope, sameScope } from '../access-scope.js'
import type { JsonFields } from '../json-fields.js'

/** The most that a token can do in one scope. Answers of a node have the scope as a text. */
export interface ScopedRole<Scope = AccessScope> {
  readonly role: TokenRole
  readonly scope: Scope
}

/** The roles of a token. For a name, it has the highest one among the scopes that the name is in. */
export interface TokenScopes<Scope = AccessScope> extends ScopedRole<Scope> {
  /** Its roles in other scopes than the first. Absent if it has one scope. */
  readonly further?: readonly ScopedRole<Scope>[] | undefined
}

/** The signed arguments that list the further scopes of each role. */
const ARGUMENT_OF = { publisher: 'publisherScopes', reader: 'readerScopes' } as const
const ROLES = Object.keys(ARGUMENT_OF) as readonly TokenRole[]

export const FURTHER_ARGUMENTS: readonly string[] = Object.values(ARGUMENT_OF)

/** Returns all roles of a token, and none for a key that is no token. */
export function scopedRolesOf<Scope>(token: TokenScopes<Scope> | undefined): readonly ScopedRole<Scope>[] {
  if (token === undefined) return []
  return [{ role: token.role, scope: token.scope }, ...(token.further ?? [])]
}

export function furtherArguments({ further = [] }: Pick<TokenScopes, 'further'>): SignedArguments {
  const entries = ROLES.flatMap((role) => {
    const scopes = further.filter((each) => each.role === role).map(({ scope }) => formatAccessScope(scope))
    return scopes.length === 0 ? [] : [[ARGUMENT_OF[role], scopes]]
  })
  return Object.fromEntries(entries)
}

/** @param first the scope in the argument `scope` @throws INVALID_ARGUMENT, INVALID_NAME, LIMIT_EXCEEDED */
export function readFurtherScopes(fields: JsonFields, first: AccessScope): Pick<TokenScopes, 'further'> {
  const further: ScopedRole[] = []
  for (const role of ROLES) {
    const argument = ARGUMENT_OF[role]
    for (const text of fields.optionalTexts(argument, LIMITS.statementLengthMax)) {
      const scope = parseAccessScope(text, `arguments.${argument}`, fields.namespaceRule)
      const earlier = [first, ...further.map((each) => each.scope)]
      if (earlier.some((each) => sameScope(each, scope)))
        throw fields.refused(
          argument,
          `names ${formatAccessScope(scope)} again: a token has one role in a scope`,
        )
      if (earlier.length >= LIMITS.tokenScopesMax) throw tooManyScopes()
      further.push({ role, scope })
    }
  }
  return further.length === 0 ? {} : { further }
}

function tooManyScopes(): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.scope',
    message: `the token has more than ${LIMITS.tokenScopesMax} scopes, the limit`,
    help: 'link the prefixes to a namespace, and name that',
    details: { limit: String(LIMITS.tokenScopesMax) },
  })
}
