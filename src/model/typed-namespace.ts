import { MarketplaceError } from './error.js'
import { hasSlashes } from './name-prefix.js'
import { type PackageRef, parsePackageRef } from './package-id.js'
import { quoted } from './quoted.js'

// Only for what people type into commands and forms. Signed and stored texts have stricter parsers, in which `@acme` is the package `acme`.
// Those never change: old grants would widen.

const NAMESPACE = /^(?:@([^/@*]+)(?:\/\*?)?|([^/@*]+)\/\*?)$/

/** Returns `acme` for `@acme`, `@acme/`, `@acme/*`, `acme/` and `acme/*`, without checking the name. Undefined for other texts. */
export function typedNamespace(text: string): string | undefined {
  if (hasSlashes(text)) return undefined
  const [, withAt, withSlash] = NAMESPACE.exec(text) ?? []
  return withAt ?? withSlash
}

/** For places that take only a namespace, so that a plain word is one too: returns `acme` for all its spellings, and other texts unchanged. */
export function bareNamespace(text: string): string {
  return typedNamespace(text) ?? withStar(text)
}

/** For places that take a package or a namespace: returns `acme/` for all spellings of the namespace, and other texts unchanged. */
export function canonicalScope(text: string): string {
  const namespace = typedNamespace(text)
  return namespace === undefined ? withStar(text) : `${namespace}/`
}

/** A folder stands for the prefix of all names in it: `FORMAT:acme/` becomes `FORMAT:acme/*`. Other texts stay. */
export function withStar(text: string): string {
  return hasSlashes(text) && text.endsWith('/') ? `${text}*` : text
}

/** For places that take only a package. @throws INVALID_NAME, also for a namespace */
export function parseTypedPackage(text: string, field: string): PackageRef {
  const namespace = typedNamespace(text)
  if (namespace === undefined) return parsePackageRef(text, field)
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `${quoted(text)} is a namespace, not a package`,
    help: `name a package, as in @${namespace}/NAME; \`ggen-market search --namespace ${namespace}\` lists them`,
  })
}
