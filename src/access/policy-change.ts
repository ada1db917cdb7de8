import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { isPath } from '../model/name-prefix.js'
import { isPrefixScope } from '../model/prefix-scope.js'
import { quoted } from '../model/quoted.js'
import type { AccessScope } from './access-scope.js'
import { isWholeRegistry } from './access-scope.js'
import { checkPatterns } from './image-rules.js'
import type { JsonFields } from './json-fields.js'
import type { RetentionChange } from './policy-retention.js'
import { EVERYWHERE, formatPolicyScope, type PolicyScope, parsePolicyScope } from './policy-scope.js'
import { listOf, type PublishRuleChange, publishRuleArguments, readPublishRules } from './publish-rules.js'
import type { Acceptance, PullRuleChange } from './pull-rules.js'
import { pullRuleArguments, readPullRuleChange } from './pull-rules.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** How many people sign a version at most. */
const SIGNERS_MAX = 2

/** Changes the rules of a namespace. What is absent stays as it is. */
export interface PolicyChange extends PublishRuleChange, PullRuleChange {
  readonly action: 'setPolicy'
  readonly namespace: PolicyScope
  /** After this many days, pre-releases that nothing needs are purged. 0: never. */
  readonly purgePrereleasesDays?: number | undefined
  /** How many people must sign a version: 1 or 2. Only an admin may change it. */
  readonly signersMin?: number | undefined
  /** Tags of images that cannot be moved or deleted, as `TAG` or `REPOSITORY:TAG` with `*`. One that begins with `!` excludes. */
  readonly immutableTags?: readonly string[] | undefined
  /** Paths that can get another content, as patterns with `*` below the scope. */
  readonly replaceable?: readonly string[] | undefined
}

/** Whether a change of rules needs an admin, whoever owns its scope. */
export function needsAdmin(change: PolicyChange | RetentionChange): boolean {
  if (change.action === 'setPolicy') return change.signersMin !== undefined
  return change.action === 'setRetentionRule' && change.releases
}

/** Whoever owns this scope may make the other changes to its rules. */
export function policyScope({ namespace }: Pick<PolicyChange, 'namespace'>): AccessScope {
  return namespace === EVERYWHERE ? {} : { namespace }
}

/** Returns the change that accepts a vulnerability in a package, a namespace or the whole registry. */
export function acceptanceChange(
  scope: AccessScope,
  acceptance: Omit<Acceptance, 'package'>,
): Pick<PolicyChange, 'namespace' | 'accept'> {
  const namespace = isWholeRegistry(scope) ? EVERYWHERE : scope.namespace
  return { namespace, accept: { ...acceptance, package: scope.name === undefined ? undefined : scope } }
}

export function policyChangeArguments(change: PolicyChange) {
  const { namespace, purgePrereleasesDays, signersMin } = change
  return {
    namespace: formatPolicyScope(namespace),
    purgePrereleasesDays,
    signersMin,
    immutableTags: change.immutableTags?.join(','),
    replaceable: change.replaceable?.join(','),
    ...publishRuleArguments(change),
    ...pullRuleArguments(change),
  }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME */
export function readPolicyChange(fields: JsonFields): PolicyChange {
  const namespace = parsePolicyScope(fields.text('namespace'), 'arguments.namespace', fields.namespaceRule)
  const purgePrereleasesDays = fields.optionalCount('purgePrereleasesDays')
  const signersMin = fields.optionalCount('signersMin')
  const published = readPublishRules(fields)
  const immutableTags = listOf(fields, 'immutableTags')
  checkPatterns('immutableTags', immutableTags ?? [], 'arguments.immutableTags')
  const replaceable = listOf(fields, 'replaceable')
  checkReplaceable(namespace, replaceable ?? [], 'arguments.replaceable')
  const ofPulls = readPullRuleChange(fields)
  if (ofPulls.downloadHistory !== undefined && namespace !== EVERYWHERE)
    throw fields.refused('downloadHistory', 'can be set for the whole registry only')
  const rules = {
    ...published,
    ...ofPulls,
    ...(immutableTags && { immutableTags }),
    ...(replaceable && { replaceable }),
  }
  if (purgePrereleasesDays === undefined && signersMin === undefined && Object.keys(rules).length === 0)
    throw fields.refused('signersMin', 'or another rule must be given')
  if (purgePrereleasesDays !== undefined && purgePrereleasesDays > LIMITS.purgeDaysMax)
    throw fields.refused('purgePrereleasesDays', `is more than ${LIMITS.purgeDaysMax}`)
  if (purgePrereleasesDays && namespace === EVERYWHERE)
    throw fields.refused('purgePrereleasesDays', 'can be set for one namespace at a time only')
  if (signersMin !== undefined && (signersMin < 1 || signersMin > SIGNERS_MAX))
    throw fields.refused('signersMin', `is ${signersMin}, not 1 or ${SIGNERS_MAX}`)
  return { action: 'setPolicy', namespace, purgePrereleasesDays, signersMin, ...rules }
}

/** A path as it is stored, with `*` for any text. */
const PATH_PATTERN = /^(?!\/)[\w.~+%*/-]*[\w.~+%*-]$/

/** @throws INVALID_ARGUMENT */
export function checkReplaceable(scope: PolicyScope, patterns: readonly string[], field: string): void {
  const refuse = (message: string, help: string) =>
    new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
  // A namespace has the paths of its linked folders.
  const mayHavePaths = scope !== undefined && (!isPrefixScope(scope) || isPath({ name: scope }))
  if (patterns.length > 0 && !mayHavePaths)
    throw refuse(
      `${formatPolicyScope(scope)} has no paths, and a published version never changes`,
      'set the rule for a folder of plain files, or for its namespace',
    )
  const wrong = patterns.find((pattern) => !PATH_PATTERN.test(pattern))
  if (wrong !== undefined)
    throw refuse(
      `${quoted(wrong)} is not a pattern of paths`,
      "write paths below the folder as in a URL, with * for any text: 'latest/*,*.json'",
    )
}
