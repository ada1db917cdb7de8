import { coversScope, isWholeRegistry, parseAccessScope } from '../src/access/access-scope.js'
import { includesRole } from '../src/access/role.js'
import type { ShownRole } from '../src/client/calls/access-answers.js'

/** What pages offer to their reader. The registry decides again about each change. */
export interface Rights {
  readonly isAdmin: boolean
  /** Those in force, also through teams. */
  readonly roles: readonly ShownRole[]
  /** Whether there may be packages whose roles the reader decides about: a publisher owns the packages that it published first. */
  readonly grants: boolean
  /** Whether the reader decides about roles in a scope, such as `acme/`. */
  governs(scope: string): boolean
}

export function rightsOf(roles: readonly ShownRole[], nowMs: number): Rights {
  const inForce = roles.filter(({ untilMs }) => untilMs === undefined || untilMs > nowMs)
  const isAdmin = inForce.some(({ role }) => role === 'admin')
  const owned = inForce.filter(({ role }) => includesRole(role, 'owner'))
  return {
    isAdmin,
    roles: inForce,
    grants: inForce.some(({ role }) => includesRole(role, 'publisher')),
    governs: (scope) => {
      const wanted = parseAccessScope(scope)
      if (isAdmin || isWholeRegistry(wanted)) return isAdmin
      return owned.some((role) => coversScope(parseAccessScope(role.scope), wanted))
    },
  }
}
