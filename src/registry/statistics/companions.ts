import type { Dependency, DependencyKind } from '../../model/metadata.js'
import { foldedKey, type PackageRef } from '../../model/package-id.js'

/** A package that others use together with a given one. */
export interface Companion {
  readonly ref: PackageRef
  /** How many of the dependents use both. */
  readonly shared: number
}

/** How many of some packages depend on each package. */
export interface Usage {
  readonly packages: number
  /** By folded key. */
  readonly users: ReadonlyMap<string, number>
}

/** Fewest dependents that must use both: one alone may do so by chance. */
const SHARED_MIN = 2

/**
 * Returns the packages that dependents of a package also depend on, best recommendation first. Counts are compared with those of packages
 * in general, so that one which everybody uses does not always win. What dependents use only for development is kept apart from the rest:
 * a test runner is recommended beside a linter, but not beside a web server.
 * @param dependents the dependencies of each package that depends on the given one
 */
export function companionsOf(
  to: PackageRef,
  dependents: readonly (readonly Dependency[])[],
  usual: Usage,
): readonly Companion[] {
  const own = foldedKey(to)
  const found = new Map<string, { ref: PackageRef; shared: number }>()
  for (const dependencies of dependents) {
    const uses = new Set(
      dependencies.filter((each) => foldedKey(each) === own).map(({ kind }) => isTool(kind)),
    )
    const together = byKey(dependencies.filter(({ kind }) => uses.has(isTool(kind))))
    for (const [key, { namespace, name }] of together) {
      if (key === own) continue
      const known = found.get(key)
      if (known !== undefined) known.shared++
      else found.set(key, { ref: namespace === undefined ? { name } : { namespace, name }, shared: 1 })
    }
  }
  return [...found]
    .filter(([, { shared }]) => shared >= SHARED_MIN)
    .map(([key, each]) => {
      const usualShare = ((usual.users.get(key) ?? 0) + 1) / (usual.packages + 1)
      return { key, each, weight: surprise(each.shared / dependents.length, usualShare) }
    })
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight || b.each.shared - a.each.shared || (a.key < b.key ? -1 : 1))
    .map(({ each }) => each)
}

/** @param packages the dependencies of each package */
export function usageOf(packages: readonly (readonly Dependency[])[]): Usage {
  const users = new Map<string, number>()
  for (const dependencies of packages)
    for (const key of byKey(dependencies).keys()) users.set(key, (users.get(key) ?? 0) + 1)
  return { packages: packages.length, users }
}

/** How much more often dependents use a package than others do, as in a chi-squared test. 0 if they do not. */
function surprise(share: number, usualShare: number): number {
  return share > usualShare ? (share - usualShare) ** 2 / usualShare : 0
}

function byKey(dependencies: readonly Dependency[]): Map<string, Dependency> {
  return new Map(dependencies.map((each) => [foldedKey(each), each]))
}

function isTool(kind: DependencyKind): boolean {
  return kind === 'dev' || kind === 'build'
}
