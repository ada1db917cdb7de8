/** Combines what words find, as the patterns of native/core/src/pattern.rs do. */
import type { PackageKey } from '../model/package-id.js'

/** The packages that match, and how well. */
export type Scores = ReadonlyMap<PackageKey, number>

/** Packages that are in all, with the sum of their scores. None for an empty list. */
export function all(list: readonly Scores[]): Scores {
  const [rarest = new Map<PackageKey, number>()] = [...list].sort((a, b) => a.size - b.size)
  if (list.length < 2) return rarest
  const keys = [...rarest.keys()].filter((key) => list.every((each) => each.has(key)))
  return new Map(keys.map((key) => [key, list.reduce((sum, each) => sum + (each.get(key) ?? 0), 0)]))
}

/** Packages that are in any, with the sum of their scores. */
export function any(list: readonly Scores[]): Scores {
  return union(list, (a, b) => a + b)
}

/** Packages that are in any, with the best of their scores. */
export function best(list: readonly Scores[]): Scores {
  return union(list, Math.max)
}

/** The same packages, each with the score that `change` returns. */
export function rescored(scores: Scores, change: (score: number, key: PackageKey) => number): Scores {
  const changed = new Map<PackageKey, number>()
  for (const [key, score] of scores) changed.set(key, change(score, key))
  return changed
}

export function filtered(scores: Scores, keeps: (key: PackageKey) => boolean): Scores {
  return new Map([...scores].filter(([key]) => keeps(key)))
}

function union(list: readonly Scores[], combine: (a: number, b: number) => number): Scores {
  const found = new Map<PackageKey, number>()
  for (const each of list)
    for (const [key, score] of each) found.set(key, combine(found.get(key) ?? 0, score))
  return found
}
