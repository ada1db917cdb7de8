// Apply uses this file, so its results and texts never change.
import { MarketplaceError } from '../../../model/error.js'
import type { DependencyRules, RangeScheme } from '../../../model/file-format.js'
import { quoted } from '../../../model/quoted.js'
import { SEMVER_RANGES } from '../../../model/semver-ranges.js'
import { SEMVER, splitVersion, type Version, type VersionScheme } from '../../../model/version.js'
import { majorOfPath } from './module-path.js'

const VERSION_LENGTH_MAX = 128
/** Ends a version from v2 on of a module without a `go.mod`. */
export const INCOMPATIBLE = '+incompatible'
const PSEUDO_VERSION = /^v\d+\.(0\.0-|\d+\.\d+-([^+]*\.)?0\.)\d{14}-[A-Za-z0-9]+(\+incompatible)?$/

/** Whether a text is a version as `go.sum` has it. Others, such as `v1.2` or a branch, are queries. */
export function isCanonical(text: string): text is Version {
  const parts = text.startsWith('v') && text.length <= VERSION_LENGTH_MAX && splitVersion(text.slice(1))
  return Boolean(parts) && (!text.includes('+') || text.slice(text.indexOf('+')) === INCOMPATIBLE)
}

/** Whether a version names a commit. Lists leave those out. */
export function isPseudoVersion(version: string): boolean {
  return PSEUDO_VERSION.test(version)
}

export function isIncompatible(version: string): boolean {
  return version.endsWith(INCOMPATIBLE)
}

/** Says why a module of this path cannot have a version; undefined if it can. */
export function majorProblem(path: string, version: string): string | undefined {
  const [major = ''] = version.split('.')
  const wanted = majorOfPath(path)
  const isFirst = major === 'v0' || major === 'v1'
  if (isIncompatible(version))
    return isFirst || wanted !== undefined ? `${path} cannot have the version ${version}` : undefined
  if (wanted === undefined)
    return isFirst
      ? undefined
      : `${version} needs a module path that ends with /${major}, and this one is ${path}`
  // Early releases of Go made such versions.
  const isOldCommit = path.startsWith('gopkg.in/') && wanted === 'v1' && version.startsWith('v0.0.0-')
  return major === wanted || isOldCommit
    ? undefined
    : `the versions of ${path} begin with ${wanted}, and this one is ${version}`
}

function withV(text: string): string {
  return text.startsWith('v') ? text : `v${text}`
}

/** Semver with a `v` before it. People and advisories may leave that out. */
export const GO_VERSIONS: VersionScheme = {
  parse(text, field = 'version') {
    const version = withV(text)
    if (isCanonical(version)) return version
    throw new MarketplaceError({
      reason: 'INVALID_VERSION',
      field,
      message: `Go version ${quoted(text)} is not valid`,
      help: 'write vMAJOR.MINOR.PATCH, such as v1.2.0 or v2.0.0-rc.1',
    })
  },
  identity: SEMVER.identity,
  compare: (one, other) => SEMVER.compare(one.slice(1) as Version, other.slice(1) as Version),
  isPrerelease: SEMVER.isPrerelease,
}

export const GO_RANGES: RangeScheme = {
  ...SEMVER_RANGES,
  isOnly: (text, version) => withV(text) === version,
  help: "use one such as '<v1.2.3' or v1.x, several versions such as 'v1.0.0 || v1.0.1', or * for all",
}

/** Follows the version of a dependency that only other dependencies import. */
export const INDIRECT = ' // indirect'

/** Go takes the very version that `go.mod` names, unless another module names a higher one. */
export const GO_DEPENDENCIES: DependencyRules = {
  rangeIn: (requirement) => requirement.replace(INDIRECT, ''),
  namesPrerelease: () => true,
}

/** Returns the version that `@latest` stands for: the highest release, else the highest pre-release, else the most recent commit. */
export function latestAmong<T extends { readonly version: string }>(
  lowestFirst: readonly T[],
): T | undefined {
  return (
    lowestFirst.findLast(({ version }) => !GO_VERSIONS.isPrerelease(version as Version)) ??
    lowestFirst.findLast(({ version }) => !isPseudoVersion(version)) ??
    lowestFirst.toSorted((one, other) => commitTimeOf(one.version) - commitTimeOf(other.version)).at(-1)
  )
}

/** Returns the time in a pseudo-version as a number, such as 20260101120000. */
function commitTimeOf(version: string): number {
  return Number(/(\d{14})-[^-]+$/.exec(version)?.[1])
}
