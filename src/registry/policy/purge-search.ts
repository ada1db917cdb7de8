import { foldedKey, type PackageId, type PackageRef } from '../../model/package-id.js'
import { quietly } from '../../model/quietly.js'
import type { QuotaScope } from '../../model/quota-scope.js'
import { parseRequirement, requirementMatcher } from '../../model/requirement.js'
import type { Version } from '../../model/version.js'
import type { PackageRecord, VersionListing } from '../../state/package/packages.js'
import type { PurgeRule } from '../../state/policy/policies.js'
import { outdatedPrereleases } from '../../state/policy/purge.js'
import type { StateView } from '../../state/state-view.js'
import type { LongWork } from '../long-work.js'

/** Packages and dependents that are read at once. */
const BATCH = 256

/** What to look for. */
export interface PurgeSearch extends Pick<PurgeRule, 'days'> {
  /** Log time, or the clock of this node: log time stands still while nobody writes. */
  readonly nowMs: number
  readonly work: Pick<LongWork, 'step'>
}

/** A version that would go now. */
export interface PurgeableVersion {
  readonly id: PackageId
  readonly publishedAtMs: number
}

/** Lists the packages of a namespace with pre-releases that are old enough to go, after the given one. */
export async function* outdatedPackages(
  view: StateView,
  scope: QuotaScope,
  search: PurgeSearch,
): AsyncGenerator<PackageRecord, void, undefined> {
  for (let after: PackageRef | undefined; ; ) {
    // The packages without a namespace are stored under an empty one.
    const batch = await view.listPackages({ namespace: scope ?? '', after, limit: BATCH })
    for (const record of batch) {
      await search.work.step()
      if (outdatedPrereleases(record, search, search.nowMs).length > 0) yield record
    }
    after = batch.at(-1)?.ref
    if (batch.length < BATCH) return
  }
}

/** Returns the versions of a package that would go now: old pre-releases that no dependency in the registry admits. */
export async function purgeableVersions(
  view: StateView,
  record: PackageRecord,
  search: PurgeSearch,
): Promise<readonly PurgeableVersion[]> {
  let left = outdatedPrereleases(record, search, search.nowMs)
  const seen = new Set<string>()
  for (let after: PackageRef | undefined; left.length > 0; ) {
    const batch = await view.listDependents(record.ref, { after, limit: BATCH })
    for (const dependent of batch)
      for (const listing of dependent.record.versions) {
        await search.work.step()
        left = withoutAdmitted(left, requirementsOn(view, dependent.record.ref, listing, record.ref, seen))
      }
    after = batch.at(-1)?.record.ref
    if (batch.length < BATCH) break
  }
  return left.map(({ version, publishedAtMs }) => ({ id: { ...record.ref, version }, publishedAtMs }))
}

/** The requirements of a version on a package, without those that were seen before. */
function requirementsOn(
  view: StateView,
  ref: PackageRef,
  { version, unpublished }: VersionListing,
  on: PackageRef,
  seen: Set<string>,
): readonly string[] {
  if (unpublished) return []
  const wanted = foldedKey(on)
  const dependencies = view.version({ ...ref, version })?.metadata.dependencies ?? []
  const found = dependencies.flatMap((each) =>
    foldedKey(each) === wanted && !seen.has(each.requirement) ? [each.requirement] : [],
  )
  for (const requirement of found) seen.add(requirement)
  return found
}

function withoutAdmitted(
  versions: readonly VersionListing[],
  requirements: readonly string[],
): readonly VersionListing[] {
  if (requirements.length === 0) return versions
  const matchers = requirements.map(matcherOf)
  return versions.filter(({ version }) => !matchers.some((admits) => admits(version)))
}

/** An imported requirement that nobody can read may mean any version. */
function matcherOf(requirement: string): (version: Version) => boolean {
  return quietly(() => requirementMatcher(parseRequirement(requirement))) ?? (() => true)
}
