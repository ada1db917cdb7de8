import type { PolicyScope } from '../../access/policy-scope.js'
import type { StateView } from '../../state/state-view.js'
import { type PurgeSearch, planPurge } from './purge-search.js'

/** What one retention rule would free. */
export interface RetentionUsage {
  /** Undefined stands for all packages without a namespace. */
  readonly namespace: PolicyScope
  /** Empty for the rule that `--purge-prereleases` sets. */
  readonly rule: string
  readonly versionCount: number
  /** Of the archives. A version that two rules purge counts for both. */
  readonly sizeBytes: number
}

/** Returns what each rule in force would free, by namespace. @throws DEADLINE, CANCELLED from `work` */
export async function retentionUsage(
  view: StateView,
  search: Omit<PurgeSearch, 'scope' | 'rules'>,
): Promise<readonly RetentionUsage[]> {
  const found: RetentionUsage[] = []
  for (const { scope: namespace, rules } of await view.policies.retention()) {
    const all = await planPurge(view, { ...search, scope: namespace, rules })
    for (const { rule } of rules) {
      const versions = all.filter((each) => each.rules.includes(rule))
      const sizeBytes = versions.reduce((sum, each) => sum + each.sizeBytes, 0)
      found.push({ namespace, rule, versionCount: versions.length, sizeBytes })
    }
  }
  return found
}
