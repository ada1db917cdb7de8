import { patternFor } from '../../../access/upstream/upstream-names.js'
import { unlessRefused } from '../../../model/error.js'
import { FORMATS, managerOf, type PackageManager } from '../../../model/format.js'
import { toRepository } from '../../../model/image-name.js'
import { type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import { isPrefixScope, namespacesOf } from '../../../model/prefix-scope.js'
import type { UpstreamProtocol } from '../../../model/upstream-package.js'

/** Returns the name that a package has here. Undefined if none can have it. */
export function refOf(format: string, name: string): PackageRef | undefined {
  if (format === 'oci') return unlessRefused(() => toRepository(name))
  return unlessRefused(() => parsePackageRef(FORMATS[format as PackageManager].qualifiedName(name)))
}

/** Returns a name as people type it, such as `maven:com.acme:web`. */
export function typedName(format: string, name: string): string {
  return `${format}:${name}`
}

/** Returns the pattern that reserves just this name. */
export function exactPattern(format: string, name: string): string {
  const protocol = format as UpstreamProtocol
  return patternFor({ protocol, name: protocol === 'oci' ? name : FORMATS[protocol].canonicalName(name) })
}

/** Returns the scopes of a package as people type them, the widest first. Those of a whole format are left out. */
export function scopesOf(ref: PackageRef): string[] {
  const scopes = namespacesOf(ref).flatMap((namespace) => {
    if (namespace === undefined || namespace.endsWith(':*')) return []
    if (isPrefixScope(namespace)) return namespace
    return FORMATS[managerOf({ namespace })].hasScopes ? `@${namespace}` : []
  })
  return scopes.reverse()
}
