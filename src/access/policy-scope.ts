import type { NamespaceRule } from '../model/package-id.js'
import { formatQuotaScope, parseQuotaScope, type QuotaScope } from '../model/quota-scope.js'

/** Stands for the whole registry. It is not a valid namespace itself. */
export const EVERYWHERE = '*'

/** Where rules hold: in a namespace, for all packages without one (undefined), or everywhere. */
export type PolicyScope = QuotaScope | typeof EVERYWHERE

export function formatPolicyScope(scope: PolicyScope): string {
  return scope === EVERYWHERE ? EVERYWHERE : formatQuotaScope(scope)
}

/** Reads `acme`, `/` for the packages without a namespace, or `*` for all. @throws INVALID_NAME */
export function parsePolicyScope(text: string, field = 'namespace', rule?: NamespaceRule): PolicyScope {
  return text === EVERYWHERE ? EVERYWHERE : parseQuotaScope(text, field, rule)
}
