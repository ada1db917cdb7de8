import { type AccessScope, parseAccessScope } from '../../access/access-scope.js'
import { MarketplaceError } from '../../model/error.js'
import { prefixOf } from '../../model/name-prefix.js'
import { quoted } from '../../model/quoted.js'
import { canonicalScope } from '../../model/typed-namespace.js'

/** Reads a scope that the user typed. The error shows all of it, not only the part that is wrong. @throws INVALID_NAME */
export function parseScopeArgument(text: string, field: string): AccessScope {
  try {
    return parseAccessScope(canonicalScope(text), field)
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    throw new MarketplaceError({
      reason: error.reason,
      field,
      message: `the scope ${quoted(text)} is not valid: ${error.message}`,
      help: prefixOf(text)
        ? error.help
        : 'use a package (npm:@acme/web, cargo:serde), a namespace (@acme) or * for the whole registry',
      cause: error,
    })
  }
}

/** Reads one of a few words that the user typed. @throws INVALID_ARGUMENT */
export function oneOf<Choice extends string>(
  field: string,
  given: string,
  choices: readonly Choice[],
): Choice {
  const found = choices.find((each) => each === given)
  if (found !== undefined) return found
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${JSON.stringify(given.slice(0, 40))} is not one of ${choices.join(', ')}`,
    help: 'choose one of them',
  })
}
