// How people read names and scopes: `FORMAT:NAME`, and `@acme` for a namespace. Commands take each of these texts back.
// JSON, and stored and signed texts, keep their own spellings.

import { FORMATS, managerOf } from '../model/format.js'
import { type PackageId, type PackageRef, packageKey, splitAtVersion } from '../model/package-id.js'
import { isPrefixScope } from '../model/prefix-scope.js'
import { quietly } from '../model/quietly.js'
import { qualifiedNameOf } from '../model/typed-namespace.js'
import { NAMESPACE_ACTIONS } from '../model/write-filter.js'
import { type AccessScope, parseAccessScope } from './access-scope.js'

/** @param isGgen whether it is known to be a package of ggen's own format, whose names have no prefix */
export function displayName(ref: PackageRef, isGgen = false): string {
  return isGgen ? packageKey(ref) : qualifiedNameOf(ref)
}

export function displayId(id: PackageId, isGgen = false): string {
  return `${displayName(id, isGgen)}@${id.version}`
}

/** For the scope of a rule or a quota: a namespace, a prefix, `*`, and undefined or `/` for the packages without a namespace. */
export function displayNamespace(namespace = '/'): string {
  if (namespace === '/' || namespace === '*' || isPrefixScope(namespace)) return namespace
  // A format without scopes may be stored in one namespace, which then stands for all its packages.
  const manager = managerOf({ namespace })
  return FORMATS[manager].hasScopes ? `@${namespace}` : `${manager}:*`
}

/** For the scope of a role, a token or a webhook, also as the text that a node sends. A text that is no scope stays. */
export function displayScope(given: AccessScope | string): string {
  const scope = typeof given === 'string' ? quietly(() => parseAccessScope(given)) : given
  if (scope === undefined) return String(given)
  const { namespace, name } = scope
  if (name === undefined) return displayNamespace(namespace ?? '*')
  return displayName(namespace === undefined ? { name } : { namespace, name })
}

/** For the scope of an entry of the audit log, which may end with a version. */
export function displayWriteScope(action: string, scope: string): string {
  return NAMESPACE_ACTIONS.includes(action) ? displayNamespace(scope) : displayVersionText(scope)
}

/** For a stored name or scope, which may end with `@VERSION`. */
export function displayVersionText(text: string): string {
  const { ref, rest } = splitAtVersion(text)
  return rest === undefined ? displayScope(text) : `${displayScope(ref)}@${rest}`
}
