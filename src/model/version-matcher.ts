import { MarketplaceError } from './error.js'
import type { Dependency } from './metadata.js'
import { fileFormatOf, hasFiles, versionsOf } from './name-prefix.js'
import type { PackageRef } from './package-id.js'
import { quietly } from './quietly.js'
import { quoted } from './quoted.js'
import { parseRequirement, type RequirementOptions, requirementMatcher } from './requirement.js'
import type { Version } from './version.js'

export type VersionMatcher = (version: Version) => boolean

/**
 * Reads a requirement in the grammar of its package's format. `*` admits all releases.
 * @param options.available the versions that are not yanked. If no release among them fits, pip and uv take a pre-release
 * @throws INVALID_REQUIREMENT
 */
export function versionMatcher(
  ref: PackageRef,
  text: string,
  {
    available,
    ...options
  }: RequirementOptions & { readonly available?: readonly Version[] | undefined } = {},
): VersionMatcher {
  const format = fileFormatOf(ref.name)
  if (format === undefined) return requirementMatcher(parseRequirement(text, options))
  const { dependencies, ranges, versions } = format
  const range = dependencies === undefined ? text : dependencies.rangeIn(text)
  const fits = range === undefined ? undefined : ranges.parse(range)
  if (range === undefined || fits === undefined)
    throw new MarketplaceError({
      reason: 'INVALID_REQUIREMENT',
      field: options.field ?? 'requirement',
      message: `${quoted(text)} is not a ${ranges.noun}`,
      help: ranges.help,
    })
  const isRelease: VersionMatcher = (version) => !versions.isPrerelease(version) && fits(version)
  return dependencies?.namesPrerelease(range) || available?.some(isRelease) === false ? fits : isRelease
}

/** Returns the requirement of a dependency as {@link versionMatcher} reads it. */
export function requirementOf(dependency: Dependency): string {
  return (hasFiles(dependency) && dependency.originalRequirement) || dependency.requirement
}

/** Tells which versions a dependency admits. A requirement that nobody can read may mean any. */
export function admittedBy(dependency: Dependency, available?: readonly Version[]): VersionMatcher {
  const requirement = requirementOf(dependency)
  const admits = quietly(() => versionMatcher(dependency, requirement, { available })) ?? (() => true)
  const { snapshotOf } = versionsOf(dependency)
  // A snapshot stands for its newest build, so an older one is needed only by its own name.
  return (version) => (snapshotOf?.(version) === undefined ? admits(version) : version === requirement)
}
