import { defined } from '../model/assert.js'
import type { Dependency, DependencyKind } from '../model/metadata.js'
import { foldedKey } from '../model/package-id.js'
import { parseRequirement, requirementMatches } from '../model/requirement.js'
import type { ResolvedPackage } from '../model/resolution.js'
import type { Lock, LockedPackage } from './lock-file.js'
import { isForHere } from './platform.js'

/** Why a package is needed. Packages are identified by their {@link foldedKey}. */
export interface Need {
  /** A package that needs it; undefined for the project itself. */
  readonly by: string | undefined
  /** Whether its optional dependencies are needed too, because a direct requirement that leads to it asks for them. */
  readonly optional: boolean
}

interface Edge {
  readonly to: string
  readonly kind: DependencyKind | undefined
}

interface Asked {
  readonly to: string
  readonly optional: boolean
}

/** Returns the packages in a lock that its requirements need. */
export function neededInLock({ requirements, packages }: Lock): ReadonlyMap<string, Need> {
  const edges = new Map(
    packages.map(({ id, dependencies }) => [
      foldedKey(id),
      dependencies.map((each) => ({ to: foldedKey(each), kind: each.kind })),
    ]),
  )
  return neededBy(
    requirements.map((each) => ({ to: foldedKey(each), optional: each.optional === true })),
    edges,
  )
}

/** Returns whether a lock contains exactly the packages that it needs. After a merge this may not be so. */
export function isWhole(lock: Lock): boolean {
  const { requirements, packages } = lock
  const versions = new Map(packages.map(({ id }) => [foldedKey(id), id.version]))
  const needs = packages.flatMap(({ dependencies }) => dependencies.filter(isHard))
  return (
    lock.isMerged !== true &&
    neededInLock(lock).size === packages.length &&
    [...requirements, ...needs].every((each) => {
      const version = versions.get(foldedKey(each))
      return version !== undefined && requirementMatches(parseRequirement(each.requirement), version)
    })
  )
}

/**
 * Returns the packages of a lock that cannot be used on this platform, by {@link foldedKey}. Each comes with the package that does not support the
 * platform: itself or a required dependency.
 */
export function unusableHere({ packages }: Pick<Lock, 'packages'>): ReadonlyMap<string, LockedPackage> {
  const causes = new Map<string, LockedPackage>()
  for (const each of packages) if (!isForHere(each)) causes.set(foldedKey(each.id), each)
  for (let before = -1; before < causes.size; ) {
    before = causes.size
    for (const { id, dependencies } of packages) {
      const cause = dependencies.filter(isHard).map((each) => causes.get(foldedKey(each)))
      const found = cause.find((each) => each !== undefined)
      if (found !== undefined && !causes.has(foldedKey(id))) causes.set(foldedKey(id), found)
    }
  }
  return causes
}

/** Returns the packages of a lock to install on this platform, without optional packages for other platforms and their own dependencies. */
export function belongingHere(lock: Lock): ReadonlySet<string> {
  const unusable = unusableHere(lock)
  const packages = lock.packages.filter(({ id }) => !unusable.has(foldedKey(id)))
  return new Set(neededInLock({ ...lock, packages }).keys())
}

function isHard({ kind }: Pick<Dependency, 'kind'>): boolean {
  return kind === 'normal' || kind === 'peer'
}

/** Returns the needed packages among those that the registry resolved. Optional ones count only if a root asked for them. */
export function neededOf(
  roots: readonly Asked[],
  packages: readonly ResolvedPackage[],
): ReadonlyMap<string, Need> {
  const edges = new Map(
    packages.map(({ version, dependencies }) => [
      foldedKey(version.id),
      dependencies.flatMap(({ id, kind }) => (id === undefined ? [] : [{ to: foldedKey(id), kind }])),
    ]),
  )
  return neededBy(roots, edges)
}

function neededBy(
  roots: readonly Asked[],
  edges: ReadonlyMap<string, readonly Edge[]>,
): ReadonlyMap<string, Need> {
  const needed = new Map<string, Need>()
  const waiting: (Asked & { readonly by: string | undefined })[] = roots.map((each) => ({
    ...each,
    by: undefined,
  }))
  while (waiting.length > 0) {
    const { to, optional, by } = defined(waiting.pop(), 'one that waits')
    const known = needed.get(to)
    const those = edges.get(to)
    // A package is visited a second time if its optional dependencies are needed now. Then its dependencies are visited again too.
    if (those === undefined || (known !== undefined && (known.optional || !optional))) continue
    needed.set(to, { by: known === undefined ? by : known.by, optional })
    for (const each of those)
      if (each.kind !== 'optional' || optional) waiting.push({ to: each.to, optional, by: to })
  }
  return needed
}
