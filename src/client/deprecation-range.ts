import Range from 'semver/classes/range.js'
import { MarketplaceError } from '../model/error.js'
import { PYPI_PREFIX, prefixOf } from '../model/name-prefix.js'
import { type PackageId, type PackageRef, packageKey } from '../model/package-id.js'
import { PEP_440 } from '../model/pep440.js'
import { isSpecifier, matchesSpecifier } from '../model/pep440-specifier.js'
import { quietly } from '../model/quietly.js'
import { quoted } from '../model/quoted.js'
import type { Version } from '../model/version.js'

/** A version, with the message of its deprecation if it has one. */
export interface DeprecatedVersion {
  readonly id: PackageId
  readonly deprecated?: string | undefined
}

/** How the formats in names write ranges. @returns undefined if the text is none */
const RANGES: Readonly<Record<string, (text: string) => ((version: string) => boolean) | undefined>> = {
  [PYPI_PREFIX](text) {
    const whole = quietly(() => PEP_440.identity(PEP_440.parse(text)))
    // `==1.0` also takes `1.0+cpu`.
    if (whole !== undefined) return (version) => PEP_440.identity(version as Version) === whole
    if (text === '*') return () => true
    return isSpecifier(text) ? (version) => matchesSpecifier(text, version) : undefined
  },
}

/** Reads a range as `npm deprecate` does: pre-releases count, and a whole version is only itself. @throws INVALID_REQUIREMENT */
export function rangeMatcher(text: string, ref: PackageRef): (version: string) => boolean {
  const read = RANGES[prefixOf(ref.name) ?? '']
  const own = read?.(text)
  if (own !== undefined) return own
  const range = read ? undefined : quietly(() => new Range(text, { includePrerelease: true }))
  if (range !== undefined) return (version) => range.test(version)
  throw new MarketplaceError({
    reason: 'INVALID_REQUIREMENT',
    field: 'RANGE',
    message: `${quoted(text)} is not a range of versions`,
    help: `use one such as 1.2.3, ${read ? '==1.*' : '1.x'}, <2.0.0, or * for all`,
  })
}

/**
 * Returns the versions of a range that do not have a message yet. So a second try goes on where the first one ended.
 * @param message empty to undo a deprecation
 * @throws INVALID_REQUIREMENT, VERSION_NOT_FOUND
 */
export function versionsToDeprecate(
  ref: PackageRef,
  versions: readonly DeprecatedVersion[],
  range: string,
  message: string,
): PackageId[] {
  const matches = rangeMatcher(range, ref)
  const found = versions.filter(({ id }) => matches(id.version))
  if (found.length > 0)
    return found.filter(({ deprecated = '' }) => deprecated !== message).map(({ id }) => id)
  throw new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'RANGE',
    message: `no version of ${packageKey(ref)} is in the range ${quoted(range)}`,
    help: `\`ggen-market info ${packageKey(ref)} --versions\` lists all versions`,
  })
}
