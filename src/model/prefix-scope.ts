import { MarketplaceError } from './error.js'
import { LIMITS } from './limit.js'
import { fileFormatOf, normalPrefixedName, prefixOf } from './name-prefix.js'
import { formatUnder, type Namespace, type NamespaceRule, toNamespace } from './package-id.js'
import { quietly } from './quietly.js'
import { quoted } from './quoted.js'

// A format without namespaces has prefixes in their place: `pypi:acme-*`, and `pypi:*` for all its packages. A prefix is a `Namespace` in
// the scope of a role, a rule or a quota, and never in a `PackageRef`. Apply uses this file, so its results and texts never change.

/** A package, a namespace, or a prefix. */
interface Place {
  readonly namespace?: string | undefined
  readonly name?: string | undefined
}

export function isPrefixScope(namespace: string | undefined): boolean {
  return prefixOf(namespace) !== undefined
}

/**
 * Returns the namespaces that cover a place, the most specific first. That is its own one, or undefined if it has none. For
 * `pypi:acme-web-ui`, and for `pypi:acme-web-*`, they are `pypi:acme-web-*`, `pypi:acme-*` and `pypi:*`.
 */
export function namespacesOf({ namespace, name }: Place): readonly (Namespace | undefined)[] {
  const text = namespace ?? name ?? ''
  const format = fileFormatOf(text)
  if (format === undefined) return [namespace as Namespace | undefined]
  const found = [`${format.prefix}*`]
  const { scopeSeparator } = format
  for (let end = text.indexOf(scopeSeparator); end >= 0 && found.length <= LIMITS.prefixWordsMax; ) {
    found.unshift(`${text.slice(0, end + 1)}*`)
    end = text.indexOf(scopeSeparator, end + 1)
  }
  return found as Namespace[]
}

/** Formats a namespace where a package could stand too: `acme/`, or `pypi:acme-*`. */
export function formatNamespaceScope(namespace: string): string {
  return isPrefixScope(namespace) ? namespace : `${namespace}/`
}

/** Whether a text is meant as a prefix, valid or not. A cluster version knows only those of its own formats. */
export function looksLikePrefix(text: string, rule: NamespaceRule = toNamespace): boolean {
  return formatUnder(rule, text) !== undefined && text.includes('*')
}

/** Returns the normal form of a name with a format, which may end in a star. Undefined for other texts. */
export function normalPattern(text: string): string | undefined {
  // With a letter in place of the star, a pattern is a name.
  const name = quietly(() => normalPrefixedName(text.replace(/\*$/, 'x'), 'name'))
  return name && (text.endsWith('*') ? `${name.slice(0, -1)}*` : name)
}

/** Checks a namespace, or a prefix, which comes back in its normal form. @throws INVALID_NAME */
export function toNamespaceOrPrefix(
  text: string,
  field = 'namespace',
  rule: NamespaceRule = toNamespace,
): Namespace {
  const format = formatUnder(rule, text)
  if (format === undefined) return rule(text, field)
  const normal = normalPattern(text) as Namespace | undefined
  if (normal !== undefined && namespacesOf({ namespace: normal })[0] === normal) return normal
  const { prefix, scopeSeparator } = format
  const separator = scopeSeparator === '-' ? 'a hyphen' : scopeSeparator
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `prefix ${quoted(text)} is not valid`,
    help: `write 1 to ${LIMITS.prefixWordsMax} words, each followed by ${separator}, and then a star, as in ${prefix}acme${scopeSeparator}*; or ${prefix}* for all`,
  })
}
