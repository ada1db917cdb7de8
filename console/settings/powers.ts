import { type AccessScope, coversScope, parseAccessScope } from '../../src/access/access-scope.js'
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
  /** The namespace that its prefix is linked to. */
  readonly linked?: string | undefined
}

export function powersIn(
  { viewer, rights }: Pick<Site, 'viewer' | 'rights'>,
  scope: AccessScope,
  { owners, above, restricted, linked }: Ownership,
): Powers {
  const roles = rights.roles.filter(
    (each) =>
      (coversScope(parseAccessScope(each.scope), scope) ||
        (linked !== undefined && each.scope === `${linked}/`)) &&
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
