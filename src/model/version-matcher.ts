import { MarketplaceError } from './error.js'
import type { Dependency } from './metadata.js'
import { hasFiles } from './name-prefix.js'
import type { PackageRef } from './package-id.js'
import { PEP_440 } from './pep440.js'
import { isSpecifier, matchesSpecifier } from './pep440-specifier.js'
import { quietly } from './quietly.js'
import { quoted } from './quoted.js'
import { parseRequirement, type RequirementOptions, requirementMatcher } from './requirement.js'
import type { Version } from './version.js'

export type VersionMatcher = (version: Version) => boolean

const NAMES_PRERELEASE = /\d[-_.]?(?:a|b|c|rc|pre|dev)/i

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
  if (!hasFiles(ref)) return requirementMatcher(parseRequirement(text, options))
  // Extras and markers do not narrow the versions.
  const specifier = text.replace(/^\[[^\]]*\]|;.*/g, '').replace(/^\s*\*\s*$/, '')
  if (!isSpecifier(specifier))
    throw new MarketplaceError({
      reason: 'INVALID_REQUIREMENT',
      field: options.field ?? 'requirement',
      message: `${quoted(text)} is not a PEP 440 specifier`,
      help: 'write it like >=1.2,<2 or ==1.4.*',
    })
  const fits: VersionMatcher = (version) => matchesSpecifier(specifier, version)
  const isRelease: VersionMatcher = (version) => !PEP_440.isPrerelease(version) && fits(version)
  return NAMES_PRERELEASE.test(specifier) || available?.some(isRelease) === false ? fits : isRelease
}

/** Returns the requirement of a dependency as {@link versionMatcher} reads it. */
export function requirementOf(dependency: Dependency): string {
  return (hasFiles(dependency) && dependency.originalRequirement) || dependency.requirement
}

/** Tells which versions a dependency admits. A requirement that nobody can read may mean any. */
export function admittedBy(dependency: Dependency, available?: readonly Version[]): VersionMatcher {
  return quietly(() => versionMatcher(dependency, requirementOf(dependency), { available })) ?? (() => true)
}
