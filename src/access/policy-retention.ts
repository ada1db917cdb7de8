import { MarketplaceError } from '../model/error.js'
import { FILE_FORMATS } from '../model/file-formats.js'
import { LIMITS } from '../model/limit.js'
import { hasSlashes } from '../model/name-prefix.js'
import type { Namespace } from '../model/package-id.js'
import { isPrefixScope } from '../model/prefix-scope.js'
import { parseQuotaScope } from '../model/quota-scope.js'
import { quoted } from '../model/quoted.js'
import {
  type CleanupRule,
  checkCleanupConditions,
  cleanupArguments,
  readCleanupConditions,
} from './image-rules.js'
import type { JsonFields } from './json-fields.js'
import type { PolicyScope } from './policy-scope.js'
import { formatPolicyScope, parsePolicyScope } from './policy-scope.js'
import { listOf } from './publish-rules.js'
import { toUpstreamName } from './upstream/upstream.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The first cluster version with named retention rules, and with the day of the last download. */
export const RETENTION_CLUSTER_VERSION = 4
/** The first one in which a retention rule can cover tags of images, and the registry can have default rules. */
export const DEFAULT_RETENTION_CLUSTER_VERSION = 5

/** Which versions a retention rule purges: those for which all conditions hold. 0 and an empty list stand for no condition. */
export interface RetentionConditions {
  /** It is neither among this many highest versions, nor among this many last published. Releases and pre-releases count separately. */
  readonly keepLast: number
  readonly olderThanDays: number
  readonly notDownloadedDays: number
  /** Its name without the namespace fits one of these. `*` stands for any text. */
  readonly packages: readonly string[]
  /** Its version without build metadata fits one of these. */
  readonly versions: readonly string[]
  /** Whether releases go too. Only an admin sets such a rule. */
  readonly releases: boolean
}

export const NO_CONDITIONS: RetentionConditions = {
  keepLast: 0,
  olderThanDays: 0,
  notDownloadedDays: 0,
  packages: [],
  versions: [],
  releases: false,
}

export interface RetentionRule extends RetentionConditions {
  /** Empty for the rule that `purgePrereleasesDays` sets. */
  readonly rule: string
}

/** The built-in rule for the builds of snapshots. Apply uses it, so it may change only with a new cluster version. */
export const SNAPSHOT_RETENTION: RetentionRule = {
  ...NO_CONDITIONS,
  rule: 'snapshots',
  versions: ['*-SNAPSHOT'],
  keepLast: 5,
  olderThanDays: 30,
}

/** The prefix for all packages of each format that has snapshots. */
export const SNAPSHOT_SCOPES: readonly Namespace[] = Object.values(FILE_FORMATS)
  .filter(({ versions }) => versions.snapshotOf !== undefined)
  .map(({ prefix }) => `${prefix}*` as Namespace)

/** A retention rule as it is set. With `tags`, it is stored together with a cleanup rule of the same name. */
export interface TaggedRetentionRule extends RetentionRule {
  /** The tags of images that it covers too. `*` stands for any text, and `!` excludes. Absent or empty: none. */
  readonly tags?: readonly string[] | undefined
}

/** Returns what a retention rule does to images; undefined if it covers no tags. */
export function cleanupPartOf(given: TaggedRetentionRule): CleanupRule | undefined {
  const { rule, keepLast, olderThanDays, notDownloadedDays, packages, tags = [] } = given
  if (tags.length === 0) return undefined
  return {
    rule,
    untagged: false,
    keepLast,
    olderThanDays,
    notPulledDays: notDownloadedDays,
    repositories: packages,
    tags,
  }
}

/**
 * Adds, replaces or removes a named rule: a retention rule, or a cleanup rule, which is only for images. One action removes either.
 * The rules of `*` are the defaults of the registry.
 */
export type RetentionChange = { readonly namespace: PolicyScope } & (
  | ({ readonly action: 'setRetentionRule' } & TaggedRetentionRule)
  | ({ readonly action: 'setCleanupRule' } & CleanupRule)
  | { readonly action: 'removeRetentionRule'; readonly rule: string }
)

export const RETENTION_ACTIONS = ['setRetentionRule', 'setCleanupRule', 'removeRetentionRule'] as const

export function isRetentionChange(change: { readonly action: string }): change is RetentionChange {
  return RETENTION_ACTIONS.some((action) => action === change.action)
}

export function retentionArguments(change: RetentionChange) {
  const named = { namespace: formatPolicyScope(change.namespace), rule: change.rule }
  if (change.action === 'removeRetentionRule') return named
  if (change.action === 'setCleanupRule') return { ...named, ...cleanupArguments(change) }
  return {
    ...named,
    keepLast: change.keepLast || undefined,
    olderThanDays: change.olderThanDays || undefined,
    notDownloadedDays: change.notDownloadedDays || undefined,
    packages: change.packages.join(',') || undefined,
    versions: change.versions.join(',') || undefined,
    releases: change.releases || undefined,
    tags: change.tags?.join(',') || undefined,
  }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME */
export function readRetentionChange(action: RetentionChange['action'], fields: JsonFields): RetentionChange {
  const { namespaceRule } = fields
  const { clusterVersion = Number.POSITIVE_INFINITY } = namespaceRule ?? {}
  const hasDefaults = clusterVersion >= DEFAULT_RETENTION_CLUSTER_VERSION
  const parseScope = hasDefaults ? parsePolicyScope : parseQuotaScope
  const namespace = parseScope(fields.text('namespace'), 'arguments.namespace', namespaceRule)
  const rule = toUpstreamName(fields.text('rule'), 'arguments.rule')
  if (action === 'removeRetentionRule') return { action, namespace, rule }
  if (action === 'setCleanupRule') {
    if (namespace && isPrefixScope(namespace)) throw fields.refused('namespace', 'has no images')
    return { action, namespace, rule, ...readCleanupConditions(fields) }
  }
  const conditions = {
    keepLast: fields.optionalCount('keepLast') ?? 0,
    olderThanDays: fields.optionalCount('olderThanDays') ?? 0,
    notDownloadedDays: fields.optionalCount('notDownloadedDays') ?? 0,
    packages: listOf(fields, 'packages') ?? [],
    versions: listOf(fields, 'versions') ?? [],
    releases: fields.flag('releases') ?? false,
  }
  const tags = hasDefaults ? listOf(fields, 'tags') : undefined
  checkConditions(conditions, (name) => `arguments.${name}`, namespace, Boolean(tags?.length))
  checkTags({ ...conditions, rule, tags }, (name) => `arguments.${name}`, namespace)
  return { action, namespace, rule, ...conditions, ...(tags && { tags }) }
}

/** The conditions of a retention rule that those of its part for images come from. */
const SOURCES = {
  untagged: 'tags',
  keepLast: 'keepLast',
  olderThanDays: 'olderThanDays',
  notPulledDays: 'notDownloadedDays',
  repositories: 'packages',
  tags: 'tags',
} as const

/** Checks what a retention rule does to images. @param fieldOf returns what the caller calls a condition @throws INVALID_ARGUMENT */
export function checkTags(
  rule: TaggedRetentionRule,
  fieldOf: (name: keyof RetentionConditions | 'tags') => string,
  scope: PolicyScope,
): void {
  const part = cleanupPartOf(rule)
  if (part === undefined) return
  if (isPrefixScope(scope))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: fieldOf('tags'),
      message: `${scope} has no images`,
      help: `leave out ${fieldOf('tags')}, or name a namespace`,
    })
  checkCleanupConditions(part, (name) => fieldOf(SOURCES[name]))
}

export function hasCondition(conditions: RetentionConditions): boolean {
  const { keepLast, olderThanDays, notDownloadedDays, packages, versions } = conditions
  const narrows = (patterns: readonly string[]) =>
    patterns.length > 0 && patterns.every((pattern) => /[^*]/.test(pattern))
  return keepLast + olderThanDays + notDownloadedDays > 0 || narrows(packages) || narrows(versions)
}

const NUMBERS_MAX = [
  ['keepLast', LIMITS.versionsPerPackageMax],
  ['olderThanDays', LIMITS.purgeDaysMax],
  ['notDownloadedDays', LIMITS.purgeDaysMax],
] as const
const PATTERN = /^[A-Za-z0-9._*-]+$/
/** For repositories, and for a format whose names have slashes. */
const PATH_PATTERN = /^[\w.~+%*/-]+$/

/** @param fieldOf returns what the caller calls a condition @throws INVALID_ARGUMENT */
export function checkConditions(
  conditions: RetentionConditions,
  fieldOf: (name: keyof RetentionConditions) => string,
  scope: PolicyScope,
  coversImages = false,
): void {
  const refused = (name: keyof RetentionConditions, message: string, help: string) =>
    new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: fieldOf(name), message, help })
  for (const [name, max] of NUMBERS_MAX)
    if (!(conditions[name] >= 0 && conditions[name] <= max))
      throw refused(name, `${fieldOf(name)} is ${conditions[name]}`, `use a number from 1 to ${max}`)
  for (const name of ['packages', 'versions'] as const) {
    const valid = name === 'packages' && (coversImages || hasSlashes(scope ?? '')) ? PATH_PATTERN : PATTERN
    const wrong = conditions[name].find((pattern) => !valid.test(pattern))
    const help = "use patterns such as 'web-*' without the namespace, or '*-nightly.*'. Ranges do not work"
    if (wrong !== undefined) throw refused(name, `${quoted(wrong)} is not a pattern of ${name}`, help)
    if (conditions[name].join(',').length > LIMITS.ruleTextLengthMax)
      throw refused(name, `the patterns have more than ${LIMITS.ruleTextLengthMax} characters`, help)
  }
  if (hasCondition(conditions)) return
  const some = NUMBERS_MAX.map(([name]) => fieldOf(name)).join(', ')
  throw refused('keepLast', 'the rule has no condition', `name a pattern, or one of ${some}`)
}
