import { type Namespace, type NamespaceRule, toNamespace } from './package-id.js'
import { toNamespaceOrPrefix } from './prefix-scope.js'

/** The scope of a quota: a namespace or a prefix. Undefined means all packages that have neither, together. */
export type QuotaScope = Namespace | undefined

/** Stands for the packages without a namespace. It is not a valid namespace itself. */
const NO_NAMESPACE = '/'

export function formatQuotaScope(scope: QuotaScope): string {
  return scope ?? NO_NAMESPACE
}

/**
 * Reads `acme`, `acme/`, `pypi:acme-*`, or `/` for the packages without a namespace.
 * @throws INVALID_NAME
 */
export function parseQuotaScope(
  text: string,
  field = 'namespace',
  rule: NamespaceRule = toNamespace,
): QuotaScope {
  return text === NO_NAMESPACE ? undefined : toNamespaceOrPrefix(text.replace(/\/$/, ''), field, rule)
}
