import { type AccessChange, readAccessChange } from '../access/access-change.js'
import { isRetentionChange, NO_CONDITIONS, RETENTION_ACTIONS } from '../access/policy-retention.js'
import { EVERYWHERE, type PolicyScope } from '../access/policy-scope.js'
import { LIMITS } from '../model/limit.js'
import type { LoggedChange } from './later-revocations.js'

/** It purges nothing, and like every rule it keeps the defaults of the registry away. */
const KEEP_ALL = { ...NO_CONDITIONS, rule: 'keep-after-restore', olderThanDays: LIMITS.purgeDaysMax } as const

const ACTIONS: readonly string[] = [
  ...RETENTION_ACTIONS,
  'setPolicy',
  'linkPrefix',
  'extendLink',
  'unlinkPrefix',
]

/**
 * A restore repeats no retention rule or link from after its backup, because those may be the reason for it. But the defaults would then
 * purge what such a rule has kept. Returns a rule that keeps everything for each scope that has lost one.
 */
export function rulesForLostRetention(
  inBackup: readonly LoggedChange[],
  lost: readonly LoggedChange[],
): AccessChange[] {
  /** For each scope, the names of its rules at the end of the log, and whether each is lost. */
  const rules = new Map<PolicyScope, Map<string, boolean>>()
  /** The namespace of each prefix whose link or extension is lost. */
  const lostLinks = new Map<PolicyScope, PolicyScope>()
  for (const [at, { statement }] of [...inBackup, ...lost].entries()) {
    if (!ACTIONS.includes(statement.action)) continue
    const isLost = at >= inBackup.length
    const change = readAccessChange(statement.action, statement.arguments)
    if (change.action === 'unlinkPrefix') lostLinks.delete(change.prefix)
    else if ('prefix' in change && isLost) lostLinks.set(change.prefix, change.scope.namespace)

    const rule = ruleIn(change)
    if (rule === undefined) continue
    const ofScope = rules.get(rule.scope) ?? new Map<string, boolean>()
    rules.set(rule.scope, ofScope)
    if (rule.isSet) ofScope.set(rule.name, isLost)
    else ofScope.delete(rule.name)
  }

  const scopes = new Set<PolicyScope>()
  for (const [scope, ofScope] of rules) if ([...ofScope.values()].includes(true)) scopes.add(scope)
  for (const [prefix, namespace] of lostLinks) if (rules.get(namespace)?.size) scopes.add(prefix)
  scopes.delete(EVERYWHERE)
  return [...scopes].map((namespace) => ({ action: 'setRetentionRule', namespace, ...KEEP_ALL }))
}

/** Returns the rule that a change sets or removes. That of `purgePrereleasesDays` has an empty name. */
function ruleIn(change: AccessChange): { scope: PolicyScope; name: string; isSet: boolean } | undefined {
  if (isRetentionChange(change))
    return { scope: change.namespace, name: change.rule, isSet: change.action !== 'removeRetentionRule' }
  if (change.action !== 'setPolicy' || change.purgePrereleasesDays === undefined) return undefined
  return { scope: change.namespace, name: '', isSet: change.purgePrereleasesDays > 0 }
}
