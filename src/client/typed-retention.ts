import type { TaggedRetentionRule } from '../access/policy-retention.js'
import {
  checkConditions,
  checkTags,
  type RetentionConditions,
  SNAPSHOT_RETENTION,
  SNAPSHOT_SCOPES,
} from '../access/policy-retention.js'
import type { PolicyScope } from '../access/policy-scope.js'
import { EVERYWHERE } from '../access/policy-scope.js'
import { counted } from '../model/count.js'
import { MarketplaceError, undefinedOn } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { quoted } from '../model/quoted.js'
import { formatBytes } from '../model/size.js'
import type { NamespacePolicy, PurgePreview } from './calls/policy-calls.js'
import type { MarketplaceClient } from './marketplace-client.js'
import { parseDays } from './typed-policy.js'

/** The conditions of a retention rule as people type them into a command or a form. */
export interface ConditionOptions {
  readonly keepLast?: string
  readonly olderThan?: string
  readonly notDownloadedFor?: string
  readonly packages?: string
  readonly versions?: string
  readonly releases?: true
  readonly tags?: string
}

const FLAGS: Readonly<Record<keyof RetentionConditions | 'tags', string>> = {
  keepLast: '--keep-last',
  olderThanDays: '--older-than',
  notDownloadedDays: '--not-downloaded-for',
  packages: '--packages',
  versions: '--versions',
  releases: '--releases',
  tags: '--tags',
}

/** Why versions stay, in the order in which they are shown. */
const KEPT = new Map([
  ['needed', 'admitted by a dependency of a version that stays'],
  ['tagged', 'tagged'],
  ['newest', 'the highest or last published of a package'],
  ['keepLast', 'within --keep-last'],
  ['newestOfMajor', 'the highest release of a major version'],
  ['young', 'published too recently'],
  ['downloaded', 'downloaded too recently'],
  ['downloadsUnknown', 'downloads are not recorded for that long yet'],
  ['release', 'releases, which only --releases purges'],
  ['pattern', 'outside the patterns'],
  ['otherRule', 'left to another rule, which purges them'],
])

/** @throws INVALID_ARGUMENT */
export function conditionsOf(
  options: ConditionOptions,
  scope: PolicyScope,
): Omit<TaggedRetentionRule, 'rule'> {
  const { keepLast, olderThan, notDownloadedFor, packages, versions, tags, releases = false } = options
  const days = (text: string | undefined, flag: string) =>
    text === undefined ? 0 : parseDays(text, flag, LIMITS.purgeDaysMax)
  const list = (text: string | undefined) => text?.split(',').map((entry) => entry.trim()) ?? []
  const conditions = {
    keepLast: parseKeepLast(keepLast),
    olderThanDays: days(olderThan, FLAGS.olderThanDays),
    notDownloadedDays: days(notDownloadedFor, FLAGS.notDownloadedDays),
    packages: list(packages),
    versions: list(versions),
    releases,
    ...(tags !== undefined && { tags: list(tags) }),
  }
  checkConditions(conditions, (name) => FLAGS[name], scope, tags !== undefined)
  checkTags({ ...conditions, rule: '' }, (name) => FLAGS[name], scope)
  return conditions
}

/** @throws INVALID_ARGUMENT */
export function parseKeepLast(keepLast: string | undefined): number {
  if (keepLast !== undefined && !/^[1-9]\d{0,8}$/.test(keepLast))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: FLAGS.keepLast,
      message: `${quoted(keepLast)} is not a number from 1`,
      help: 'write for example --keep-last 5',
    })
  return Number(keepLast ?? 0)
}

/** Such as `pre-releases older than 30 days, beyond the last 5`. */
export function purgedInWords(rule: Omit<TaggedRetentionRule, 'rule'>): string {
  const { keepLast, olderThanDays, notDownloadedDays, packages, versions, tags = [] } = rule
  const conditions = [
    packages.length > 0 && `of the packages ${packages.join(' or ')}`,
    versions.length > 0 && `that fit ${versions.join(' or ')}`,
    olderThanDays > 0 && `older than ${counted(olderThanDays, 'day')}`,
    notDownloadedDays > 0 && `not downloaded for ${counted(notDownloadedDays, 'day')}`,
    keepLast > 0 && `beyond the last ${keepLast}`,
  ].filter((each) => each !== false)
  const ofImages = tags.length === 0 ? '' : `; also image tags that fit ${tags.join(',')}`
  return `${rule.releases ? 'releases and ' : ''}pre-releases ${conditions.join(', ')}${ofImages}`
}

/** Returns the named rules of a policy as they were set: those for versions with their tags, and those that are only for images. */
export function namedRulesOf(policy: NamespacePolicy | undefined) {
  const { retentionRules = [], cleanupRules = [] } = policy ?? {}
  const partOf = ({ rule }: { readonly rule: string }) => cleanupRules.find((each) => each.rule === rule)
  const ofVersions = retentionRules.map((rule) => ({ ...rule, tags: partOf(rule)?.tags ?? [] }))
  const ofImages = cleanupRules.filter(({ rule }) => !retentionRules.some((each) => each.rule === rule))
  return { ofVersions, ofImages }
}

/** The rule of `purgePrereleasesDays` has an empty name. */
export function ruleNamesOf(policy: NamespacePolicy | undefined): string[] {
  const { retentionRules = [], cleanupRules = [], purgePrereleasesDays = 0 } = policy ?? {}
  const named = [...retentionRules, ...cleanupRules].map(({ rule }) => rule)
  return [...new Set(purgePrereleasesDays > 0 ? ['', ...named] : named)]
}

/**
 * Returns the default rules of the registry that would begin to hold in a scope without some of its own rules.
 * @param isRemoved tells the rules that go, by name
 */
export function defaultsAfter(
  policies: readonly NamespacePolicy[],
  scope: PolicyScope,
  isRemoved: (rule: string) => boolean,
  { hasSnapshots, hasLinks }: { readonly hasSnapshots: boolean; readonly hasLinks: boolean },
): string[] {
  const namesIn = (wanted: PolicyScope) => ruleNamesOf(policies.find(({ namespace }) => namespace === wanted))
  const own = scope === EVERYWHERE ? [] : namesIn(scope)
  // The defaults also take over in a linked prefix that the remaining rules do not cover. The rule without a name covers none.
  const { laterLinks = [] } = policies.find(({ namespace }) => namespace === scope) ?? {}
  const named = own.filter((rule) => rule !== '')
  const inPrefixes = laterLinks.map(({ rules }) => named.filter((rule) => !rules.includes(rule)))
  const covering = hasLinks ? [own, named, ...inPrefixes] : [own]
  if (!covering.some((rules) => rules.length > 0 && rules.every(isRemoved))) return []
  return [...namesIn(EVERYWHERE), ...(hasSnapshots ? [SNAPSHOT_RETENTION.rule] : [])]
}

/** Whether the registry has a package that the built-in rule for snapshots is about. */
export async function hasSnapshotFormat({ registry }: MarketplaceClient): Promise<boolean> {
  for (const scope of SNAPSHOT_SCOPES) {
    // An older node does not know the prefix.
    const page = await registry.listPackages(scope, { pageSize: 1 }).catch(undefinedOn('INVALID_NAME'))
    if (page?.entries.length) return true
  }
  return false
}

/** Says why versions stay, such as `3 stay: tagged`. @param words replace those that name a flag */
export function keptLines({ kept }: PurgePreview, words: Readonly<Record<string, string>> = {}): string[] {
  const order = [...KEPT.keys()]
  return kept
    .toSorted((a, b) => order.indexOf(a.reason) - order.indexOf(b.reason))
    .map(
      ({ reason, versionCount: count }) =>
        `${count} ${count === 1 ? 'stays' : 'stay'}: ${words[reason] ?? KEPT.get(reason) ?? reason}`,
    )
}

export function purgeTotal({ versionCount, sizeBytes }: PurgePreview): string {
  if (versionCount === 0) return 'no version would be purged now'
  return `${counted(versionCount, 'version')} would be purged now, ${formatBytes(sizeBytes)}`
}
