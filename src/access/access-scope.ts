import {
  foldName,
  type Namespace,
  type NamespaceRule,
  type PackageName,
  packageKey,
  parsePackageRef,
  toNamespace,
} from '../model/package-id.js'
import {
  formatNamespaceScope,
  looksLikePrefix,
  namespacesOf,
  toNamespaceOrPrefix,
} from '../model/prefix-scope.js'

/** Where a role holds: in one package, in a namespace or prefix, or in the whole registry if neither is given. */
export interface AccessScope {
  readonly namespace?: Namespace | undefined
  readonly name?: PackageName | undefined
}

export const WHOLE_REGISTRY: AccessScope = {}

const REGISTRY_TEXT = '*'

/** Formats a scope: `acme/web`, `zlib`, `acme/` for a namespace, `pypi:acme-*`, or `*` for the registry. Stored refusals contain the result. */
export function formatAccessScope({ namespace, name }: AccessScope): string {
  if (name !== undefined) return packageKey(namespace === undefined ? { name } : { namespace, name })
  return namespace === undefined ? REGISTRY_TEXT : formatNamespaceScope(namespace)
}

/** Reads what {@link formatAccessScope} writes. @throws INVALID_NAME */
export function parseAccessScope(
  text: string,
  field = 'scope',
  rule: NamespaceRule = toNamespace,
): AccessScope {
  if (text === REGISTRY_TEXT) return WHOLE_REGISTRY
  if (looksLikePrefix(text, rule)) return { namespace: toNamespaceOrPrefix(text, field, rule) }
  if (text.endsWith('/')) return { namespace: rule(text.slice(0, -1), field) }
  return parsePackageRef(text, field, rule)
}

/** Whether one scope covers another one by their spelling alone. Each covers itself. Decisions need links too, so they use `isInScope`. */
export function coversScope(outer: AccessScope, inner: AccessScope): boolean {
  if (outer.namespace === undefined && outer.name === undefined) return true
  if (outer.name === undefined) return namespacesOf(inner).includes(outer.namespace)
  if (outer.namespace !== inner.namespace) return false
  return inner.name !== undefined && foldName(outer.name) === foldName(inner.name)
}

export function isWholeRegistry({ namespace, name }: AccessScope): boolean {
  return namespace === undefined && name === undefined
}

export function sameScope(one: AccessScope, other: AccessScope): boolean {
  return coversScope(one, other) && coversScope(other, one)
}
