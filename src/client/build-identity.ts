import { type AccessScope, parseAccessScope } from '../access/access-scope.js'
import { isInScope } from '../access/name-scopes.js'
import type { Namespace } from '../model/package-id.js'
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
  const links = ofBuilds.flatMap(({ identity: { linkedPrefixes = [], index }, scope }) =>
    linkedPrefixes.map((prefix) => ({ prefix: prefix as Namespace, namespace: scope.namespace, index })),
  )
  const fitting = ofBuilds.filter(({ scope }) => about === undefined || isInScope({ links }, about, scope))
  const narrowest = fitting.find((each) =>
    fitting.every(({ scope }) => isInScope({ links }, each.scope, scope)),
  )
  return (narrowest ?? fitting[0] ?? ofBuilds[0])?.identity
}
