import type { RetentionConditions } from '../../access/policy-retention.js'
import { groupBy } from '../../model/group-by.js'
import { hasFiles, isPath, prefixOf, versionsOf, withoutPrefix } from '../../model/name-prefix.js'
import { foldName, type PackageId } from '../../model/package-id.js'
import type { PackageRecord, VersionListing } from '../package/packages.js'
import { changedAtMsOf } from '../package/packages.js'
import type { PublishOrder } from '../package/publish-order.js'
import { tagsOf } from '../package/tags.js'
import { DAY_MS, dayOf } from '../statistics/download-days.js'

/** Why a rule leaves a version. Only the leader can tell `needed`. Apply cannot list dependents. */
export type KeptReason =
  | ('pattern' | 'release' | 'tagged' | 'newest' | 'newestOfMajor' | 'keepLast')
  | ('young' | 'downloaded' | 'downloadsUnknown' | 'needed')

/** What a rule depends on, beside the record of the package. */
export interface RetentionFacts {
  readonly nowMs: number
  /** The day since which all downloads are recorded. Undefined: none yet. */
  readonly recordedSinceDay: number | undefined
  /** The last day on which a version was downloaded. Undefined: on none that was recorded. */
  lastDownloadDay(id: PackageId): number | undefined
  /** When a version gained its newest file. Undefined if it has an archive instead. */
  lastFileAtMs(id: PackageId): number | undefined
  /** The names of the files of a version. */
  fileNames(id: PackageId): readonly string[]
  /** Whether a version came from another registry. */
  isImported(id: PackageId): boolean
  /** Each version is in one of these orders. A rule keeps the last published versions of each order. */
  publishOrders(record: PackageRecord): readonly PublishOrder[]
}

/**
 * Returns the function that says why a rule leaves a version of a package, or undefined if it purges it. Preview, leader and apply all use
 * it. Purging a version never makes the same rule purge another one.
 */
export function keptBy(
  rule: RetentionConditions & { readonly isBuiltIn?: true },
  record: PackageRecord,
  facts: RetentionFacts,
): (listing: VersionListing) => KeptReason | undefined {
  const { ref } = record
  if (isPath(ref)) return contentKeptBy(rule, record, facts)
  const { identity, isPrerelease, snapshotOf } = versionsOf(ref)
  const name = ref.name.slice(prefixOf(ref.name)?.length)
  if (!fitsAny(rule.packages.map(foldName), foldName(name))) return () => 'pattern'
  // The identity of Python's 1.0.dev1 is 1.dev1, which nobody would write in a pattern.
  const fits = ({ version }: VersionListing) =>
    fitsAny(rule.versions, snapshotOf?.(version) ?? (hasFiles(ref) ? version : identity(version)))
  const there = record.versions.filter(({ unpublished }) => !unpublished)
  const orders = facts.publishOrders(record)
  const newest = new Set(inEachOrder(there, orders).map((versions) => versions.at(-1)))
  const tagged = new Set(tagsOf(record).map(({ version }) => identity(version)))
  const releases = rule.releases ? there.filter(({ version }) => !isPrerelease(version)) : []
  const majors = new Map(releases.filter(({ yanked }) => !yanked).map((each) => [majorOf(each), each]))
  // The builds of each snapshot count by themselves.
  const prereleases = groupBy(
    there.filter(({ version }) => isPrerelease(version)),
    ({ version }) => snapshotOf?.(version),
  )
  for (const [snapshot, builds] of prereleases)
    if (snapshot !== undefined) for (const build of currentBuilds(record, builds, facts)) newest.add(build)
  const kinds = rule.keepLast === 0 ? [] : [releases, ...prereleases.values()]
  const last = new Set(kinds.flatMap((kind) => lastOf(kind.filter(fits), orders, rule.keepLast)))
  return (listing) => {
    const { version } = listing
    if (!fits(listing) || (rule.isBuiltIn && facts.isImported({ ...ref, version }))) return 'pattern'
    if (!rule.releases && !isPrerelease(version)) return 'release'
    if (tagged.has(identity(version))) return 'tagged'
    if (newest.has(listing)) return 'newest'
    if (last.has(listing)) return 'keepLast'
    // The builds of one release, such as 2.0+cpu and 2.0+gpu, do not replace each other.
    if (majors.get(majorOf(listing))?.version.split('+')[0] === version.split('+')[0]) return 'newestOfMajor'
    const publishedAtMs = facts.lastFileAtMs({ ...ref, version }) ?? listing.publishedAtMs
    return keptByUse(rule, { ...ref, version }, listing, publishedAtMs, facts)
  }
}

/** Returns the builds that a snapshot is served from: for each kind of file, the newest one that has it. */
function currentBuilds(
  { ref }: PackageRecord,
  ascending: readonly VersionListing[],
  facts: RetentionFacts,
): Iterable<VersionListing> {
  const byKind = new Map<string, VersionListing>()
  for (const build of ascending.filter(({ yanked }) => !yanked))
    for (const name of facts.fileNames({ ...ref, version: build.version }))
      byKind.set(name.replace(build.version, ''), build)
  return byKind.values()
}

/**
 * The same for a path. Earlier and deleted contents count as pre-releases, whose age begins when they were replaced or deleted. The
 * present content counts as a release.
 */
function contentKeptBy(
  rule: RetentionConditions,
  record: PackageRecord,
  facts: RetentionFacts,
): (listing: VersionListing) => KeptReason | undefined {
  const { ref, versions } = record
  if (!fitsAny(rule.packages, withoutPrefix(ref.name))) return () => 'pattern'
  const standing = versions.filter(({ yanked }) => !yanked)
  const last = new Set(rule.keepLast === 0 ? [] : standing.slice(-rule.keepLast))
  const successors = new Map(versions.map((listing, at) => [listing, versions[at + 1]]))
  return (listing) => {
    const { version, yanked, publishedAtMs } = listing
    const successor = successors.get(listing)
    const isPresent = successor === undefined && !yanked
    if (!fitsAny(rule.versions, version)) return 'pattern'
    if (isPresent && !rule.releases) return 'release'
    if (last.has(listing)) return 'keepLast'
    // A rule that only counts or names contents is about earlier ones.
    if (isPresent && rule.olderThanDays + rule.notDownloadedDays === 0) return 'newest'
    const sinceMs = isPresent ? publishedAtMs : (successor?.publishedAtMs ?? changedAtMsOf(record))
    return keptByUse(rule, { ...ref, version }, listing, sinceMs, facts)
  }
}

/** Says why the age or the downloads of a version keep it. @param sinceMs when its age began */
function keptByUse(
  rule: RetentionConditions,
  id: PackageId,
  { hasContent }: VersionListing,
  sinceMs: number,
  facts: RetentionFacts,
): KeptReason | undefined {
  if (rule.olderThanDays > 0 && facts.nowMs - sinceMs <= rule.olderThanDays * DAY_MS) return 'young'
  if (rule.notDownloadedDays === 0) return undefined
  // Only whole days count.
  const firstDay = dayOf(facts.nowMs) - rule.notDownloadedDays
  if (dayOf(sinceMs) >= firstDay) return 'young'
  if ((facts.lastDownloadDay(id) ?? -1) >= firstDay) return 'downloaded'
  // A version without content is used without any download.
  const isKnown = hasContent && (facts.recordedSinceDay ?? firstDay) < firstDay
  return isKnown ? undefined : 'downloadsUnknown'
}

/** The highest versions, and the last published ones, so that a backport stays. Yanked ones among them take no place. */
function lastOf(
  ascending: readonly VersionListing[],
  orders: readonly PublishOrder[],
  count: number,
): readonly VersionListing[] {
  return inEachOrder(ascending, orders).flatMap((versions) => {
    const first = versions.filter(({ yanked }) => !yanked).at(-count)
    return first === undefined ? versions : versions.slice(versions.indexOf(first))
  })
}

/** Returns the versions by number, and then those of each order in that order. */
function inEachOrder(
  ascending: readonly VersionListing[],
  orders: readonly PublishOrder[],
): (readonly VersionListing[])[] {
  const byIndex = new Map(ascending.map((listing) => [listing.publishedIndex, listing]))
  return [ascending, ...orders.map((order) => order.flatMap((index) => byIndex.get(index) ?? []))]
}

/** `2` for 2.1.0. Below 1.0.0, each minor version is incompatible with the others, so `0.3` for 0.3.1. An epoch stays: `1!2`. */
function majorOf({ version }: VersionListing): string {
  return /^(?:\d+!|v)?(?:0\.\d+|\d+)/.exec(version)?.[0] ?? version
}

function fitsAny(patterns: readonly string[], text: string): boolean {
  return patterns.length === 0 || patterns.some((pattern) => fitsPattern(pattern, text))
}

/** Without a regular expression, whose time would grow with the power of the number of stars. */
export function fitsPattern(pattern: string, text: string): boolean {
  const [first = '', ...inner] = pattern.split('*')
  const last = inner.pop()
  if (last === undefined) return text === first
  if (!text.startsWith(first)) return false
  let at = first.length
  for (const part of inner) {
    at = text.indexOf(part, at)
    if (at < 0) return false
    at += part.length
  }
  return text.slice(at).endsWith(last)
}
