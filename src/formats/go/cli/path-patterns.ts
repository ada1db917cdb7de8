// The lists of module paths in GOPRIVATE, GONOPROXY and GONOSUMDB. A pattern covers everything below it.
import { minimatch } from 'minimatch'
import { parentPaths } from '../model/module-path.js'

/** Returns the fewest patterns of Go for some names of the registry. */
export function ownPaths(names: readonly string[]): string[] {
  const paths = [...new Set(names.map((name) => name.replace(/\/\*$/, '')))].sort()
  const known = new Set(paths)
  const wild = paths.filter((path) => path.endsWith('*'))
  const isCovered = (path: string) =>
    parentPaths(path).some((parent) => known.has(parent)) ||
    matchesAny(
      wild.filter((each) => each !== path),
      path,
    )
  return paths.filter((path) => !isCovered(path))
}

export function matchesAny(patterns: readonly string[], path: string): boolean {
  return patterns.some((pattern) =>
    [path, ...parentPaths(path)].some((each) => minimatch(each, pattern.replace(/\/$/, ''), { dot: true })),
  )
}

/** Whether a pattern covers one of some others, or one of them covers it. */
export function overlapsAny(patterns: readonly string[], pattern: string): boolean {
  return patterns.some((each) => matchesAny([pattern], each) || matchesAny([each], pattern))
}
