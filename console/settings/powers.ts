import { type AccessScope, parseAccessScope } from '../../src/access/access-scope.js'
import { isInScope } from '../../src/access/name-scopes.js'
import { includesRole, type Role } from '../../src/access/role.js'
import type { PackageOwner } from '../../src/model/package-description.js'
import type { Site } from '../site.js'

/** What the reader may do in a package or namespace. It follows `src/access/authority.ts`; a node decides again about each change. */
export interface Powers {
  /** Yanks, deprecates, sets tags, and lets a CI job publish. */
  readonly publishes: boolean
  /** Changes roles, owners, rules and webhooks. */
  readonly governs: boolean
}

/** What is known of a scope. */
export interface Ownership {
  /** Those by key, or those of its namespace if it has none. */
  readonly owners: readonly PackageOwner[]
  /** Set if a package in a namespace has owners by key of its own: those of the namespace. */
  readonly above?: readonly PackageOwner[] | undefined
  readonly restricted?: boolean | undefined
}

export function powersIn(
  { viewer, rights }: Pick<Site, 'viewer' | 'rights'>,
  scope: AccessScope,
  { owners, above, restricted }: Ownership,
): Powers {
  // A link gives a say over packages, but none over a prefix.
  const links = scope.name === undefined ? [] : rights.links
  const roles = rights.roles.filter(
    (each) =>
      isInScope({ links }, scope, parseAccessScope(each.scope)) &&
      !(restricted && each.scope === '*' && each.role !== 'admin'),
  )
  const has = (needed: Role, among = roles) => among.some(({ role }) => includesRole(role, needed))
  const owns = (keys: readonly PackageOwner[] = []) =>
    viewer !== undefined && keys.some(({ account }) => account === viewer)
  return {
    publishes:
      owns(owners) ||
      has(
        'publisher',
        roles.filter((each) => !(above && each.scope === `${scope.namespace}/`)),
      ),
    governs: owns(owners) || owns(above) || has('owner'),
  }
}

/** Returns the settings of a namespace, of the packages without one (undefined), or of the whole registry (`*`). */
export function settingsPage(namespace: string | undefined): string {
  return `/namespaces/${namespace ?? '_'}/settings`
}
