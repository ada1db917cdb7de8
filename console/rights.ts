import { isWholeRegistry, parseAccessScope } from '../src/access/access-scope.js'
import { isInScope } from '../src/access/name-scopes.js'
import type { NamespaceLink } from '../src/access/people/namespace-links.js'
import { includesRole } from '../src/access/role.js'
import type { ShownRole } from '../src/client/calls/access-answers.js'

/** What pages offer to their reader. The registry decides again about each change. */
export interface Rights {
  readonly isAdmin: boolean
  /** Those in force, also through teams. */
  readonly roles: readonly ShownRole[]
  /** The links that the reader can see. */
  readonly links: readonly NamespaceLink[]
  /** Whether there may be packages whose roles the reader decides about: a publisher owns the packages that it published first. */
  readonly grants: boolean
  /** Whether the reader decides about roles in a scope, such as `acme/`. */
  governs(scope: string): boolean
}

export function rightsOf(
  roles: readonly ShownRole[],
  nowMs: number,
  links: readonly NamespaceLink[] = [],
): Rights {
  const inForce = roles.filter(({ untilMs }) => untilMs === undefined || untilMs > nowMs)
  const isAdmin = inForce.some(({ role }) => role === 'admin')
  const owned = inForce.filter(({ role }) => includesRole(role, 'owner'))
  return {
    isAdmin,
    roles: inForce,
    links,
    grants: inForce.some(({ role }) => includesRole(role, 'publisher')),
    governs: (scope) => {
      const wanted = parseAccessScope(scope)
      if (isAdmin || isWholeRegistry(wanted)) return isAdmin
      // A link gives an owner a say over packages, but none over a prefix.
      const settings = { links: wanted.name === undefined ? [] : links }
      return owned.some((role) => isInScope(settings, wanted, parseAccessScope(role.scope)))
    },
  }
}
