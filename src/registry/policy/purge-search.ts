import { retentionReaches } from '../../access/authority.js'
import { linkOf, linksOf } from '../../access/people/namespace-links.js'
import type { RetentionRule } from '../../access/policy-retention.js'
import type { PolicyScope } from '../../access/policy-scope.js'
import { EVERYWHERE } from '../../access/policy-scope.js'
import { foldedKey, type PackageId, type PackageRef } from '../../model/package-id.js'
import { totalBytes } from '../../model/release-file.js'
import type { Version } from '../../model/version.js'
import { admittedBy, requirementOf } from '../../model/version-matcher.js'
import type { PackageRecord } from '../../state/package/packages.js'
import type { SignedRule } from '../../state/policy/policies.js'
import { type KeptReason, keptBy } from '../../state/policy/retention.js'
import { builtInRulesOf } from '../../state/policy/snapshot-rule.js'
import type { StateView } from '../../state/state-view.js'
import type { LongWork } from '../long-work.js'

/** Packages and dependents that are read at once. */
const BATCH = 256

/** What to look for. */
export interface PurgeSearch {
  /** Whose rules they are. */
  readonly scope: PolicyScope
  /** A version goes if one of them purges it. */
  readonly rules: readonly (RetentionRule & Pick<SignedRule, 'setIndex' | 'isBuiltIn'>)[]
  /** Log time, or the clock of this node: log time stands still while nobody writes. */
  readonly nowMs: number
  readonly work: Pick<LongWork, 'step'>
}

/** A version that goes unless something needs it. */
export interface PurgeableVersion {
  readonly id: PackageId
  readonly publishedAtMs: number
  /** Names of the rules that purge it. */
  readonly rules: readonly string[]
}

/** One requirement on a package, and the versions that have it. */
interface Need {
  readonly admits: (version: Version) => boolean
  readonly dependents: string[]
}

/**
 * Lists the packages of a scope, linked prefixes included, with versions that the rules purge, needed or not.
 * @param onKept is told of each other version
 */
export async function* outdatedPackages(
  view: StateView,
  search: PurgeSearch,
  onKept?: (reasons: readonly KeptReason[]) => void,
): AsyncGenerator<{ readonly ref: PackageRef; readonly versions: readonly PurgeableVersion[] }> {
  for await (const record of packagesIn(view, search.scope)) {
    await search.work.step()
    if (!search.rules.some((rule) => holdsFor(view, search.scope, rule, record.ref))) continue
    const versions = await outdatedVersions(view, record, search, onKept)
    if (versions.length > 0) yield { ref: record.ref, versions }
  }
}

function holdsFor(
  view: StateView,
  scope: PolicyScope,
  rule: Pick<SignedRule, 'setIndex' | 'isBuiltIn'>,
  ref: PackageRef,
): boolean {
  if (rule.isBuiltIn && builtInRulesOf(ref).length === 0) return false
  if (scope === EVERYWHERE || rule.isBuiltIn) return view.policies.followsDefaults(ref)
  return retentionReaches(view.accessFacts().book, scope, rule, ref)
}

async function* packagesIn(view: StateView, scope: PolicyScope): AsyncIterable<PackageRecord> {
  if (scope === EVERYWHERE) return yield* recordsIn(view, undefined)
  // The packages without a namespace are stored under an empty one. So are those of prefixes, which its rules do not cover.
  yield* recordsIn(view, scope ?? '')
  const { settings } = view.accessFacts().book
  // A package in two linked prefixes is found with the longer one.
  for (const { prefix } of linksOf(settings, scope))
    for await (const record of recordsIn(view, prefix))
      if (linkOf(settings, record.ref)?.prefix === prefix) yield record
}

/** @param namespace undefined for all packages */
async function* recordsIn(view: StateView, namespace: string | undefined): AsyncIterable<PackageRecord> {
  for (let after: PackageRef | undefined; ; ) {
    const batch = await view.listPackages({ namespace, after, limit: BATCH })
    yield* batch
    if (batch.length < BATCH) return
    after = batch.at(-1)?.ref
  }
}

/** Returns the versions of a package that would go now: outdated ones that no dependency in the registry admits. */
export async function purgeableVersions(
  view: StateView,
  record: PackageRecord,
  search: PurgeSearch,
): Promise<readonly PurgeableVersion[]> {
  const versions = await outdatedVersions(view, record, search)
  return unneeded(versions, await needsOf(view, record.ref, versions, search), search)
}

/**
 * Returns what the rules purge in a namespace. That includes versions that only purged ones need, which follow in the leader's next rounds.
 * @param onKept is told why each other version stays, once for each rule
 */
export async function planPurge(
  view: StateView,
  search: PurgeSearch,
  onKept?: (reasons: readonly KeptReason[]) => void,
): Promise<readonly (PurgeableVersion & { readonly sizeBytes: number })[]> {
  const packages = []
  for await (const { ref, versions } of outdatedPackages(view, search, onKept))
    packages.push({ versions, needs: await needsOf(view, ref, versions, search) })
  const gone = new Set<string>()
  for (let before = -1; before < gone.size; ) {
    before = gone.size
    for (const { versions, needs } of packages) {
      const standing = needs.filter(({ dependents }) => dependents.some((key) => !gone.has(key)))
      for (const { id } of await unneeded(versions, standing, search)) gone.add(keyOf(id))
    }
  }
  const found = []
  for (const each of packages.flatMap(({ versions }) => versions)) {
    await search.work.step()
    if (!gone.has(keyOf(each.id))) onKept?.(['needed'])
    else found.push({ ...each, sizeBytes: totalBytes(view.contents(each.id)) })
  }
  return found
}

async function outdatedVersions(
  view: StateView,
  record: PackageRecord,
  { scope, rules, nowMs, work }: PurgeSearch,
  onKept?: (reasons: readonly KeptReason[]) => void,
): Promise<readonly PurgeableVersion[]> {
  const facts = view.downloads.retentionFacts(nowMs)
  const judges = rules.map((rule) =>
    holdsFor(view, scope, rule, record.ref) ? keptBy(rule, record, facts) : () => 'pattern' as const,
  )
  const found: PurgeableVersion[] = []
  for (const listing of record.versions) {
    await work.step()
    const { version, publishedAtMs, unpublished } = listing
    if (unpublished) continue
    const reasons = judges.map((judge) => judge(listing))
    const names = rules.filter((_, at) => reasons[at] === undefined).map(({ rule }) => rule)
    if (names.length > 0) found.push({ id: { ...record.ref, version }, publishedAtMs, rules: names })
    else onKept?.(reasons.filter((reason) => reason !== undefined))
  }
  return found
}

/** Reads what the versions in the registry require of a package. Reads nothing if it has no outdated version. */
async function needsOf(
  view: StateView,
  on: PackageRef,
  versions: readonly PurgeableVersion[],
  { work }: PurgeSearch,
): Promise<readonly Need[]> {
  const needs = new Map<string, Need>()
  const wanted = foldedKey(on)
  const available =
    versions.length === 0 ? [] : view.versions(on)?.flatMap(({ version, yanked }) => (yanked ? [] : version))
  for (let after: PackageRef | undefined; versions.length > 0; ) {
    const batch = await view.listDependents(on, { after, limit: BATCH })
    for (const { record } of batch)
      for (const { version, unpublished } of record.versions) {
        await work.step()
        const id = { ...record.ref, version }
        for (const dependency of unpublished ? [] : (view.version(id)?.metadata.dependencies ?? [])) {
          if (foldedKey(dependency) !== wanted) continue
          const requirement = requirementOf(dependency)
          const need = needs.get(requirement) ?? { admits: admittedBy(dependency, available), dependents: [] }
          need.dependents.push(keyOf(id))
          needs.set(requirement, need)
        }
      }
    after = batch.at(-1)?.record.ref
    if (batch.length < BATCH) break
  }
  return [...needs.values()]
}

async function unneeded(
  versions: readonly PurgeableVersion[],
  needs: readonly Need[],
  { work }: PurgeSearch,
): Promise<readonly PurgeableVersion[]> {
  let left = versions
  for (const { admits } of needs) {
    await work.step()
    left = left.filter(({ id }) => !admits(id.version))
  }
  return left
}

function keyOf(id: PackageId): string {
  return `${foldedKey(id)}@${id.version}`
}
