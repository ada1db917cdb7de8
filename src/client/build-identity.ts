import { type AccessScope, coversScope, parseAccessScope } from '../access/access-scope.js'
import type { ShownIdentity } from './calls/access-answers.js'

/**
 * Chooses the identity through which a build publishes. Several accounts can trust the same build, each for a part of its packages. The
 * narrowest scope that has the package counts.
 * @param about absent: the package is not known yet
 */
export function buildIdentity(
  identities: readonly ShownIdentity[],
  about: AccessScope | undefined,
): ShownIdentity | undefined {
  const ofBuilds = identities
    .filter(({ use }) => use === 'build')
    .map((identity) => ({ identity, scope: parseAccessScope(identity.scope) }))
  const fitting = ofBuilds.filter(({ scope }) => about === undefined || coversScope(scope, about))
  const narrowest = fitting.find((each) => fitting.every(({ scope }) => coversScope(scope, each.scope)))
  return (narrowest ?? fitting[0] ?? ofBuilds[0])?.identity
}
