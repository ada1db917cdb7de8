import { MarketplaceError } from '../model/error.js'
import { versionsOf } from '../model/name-prefix.js'
import { type PackageId, type PackageRef, packageKey } from '../model/package-id.js'
import { quietly } from '../model/quietly.js'
import { quoted } from '../model/quoted.js'
import type { Version } from '../model/version.js'
import { rangesOf } from '../model/version-ranges.js'

/** A version, with the message of its deprecation if it has one. */
export interface DeprecatedVersion {
  readonly id: PackageId
  readonly deprecated?: string | undefined
}

/** Reads a range as `npm deprecate` does: pre-releases count, and a whole version is only itself. @throws INVALID_REQUIREMENT */
export function rangeMatcher(text: string, ref: PackageRef): (version: string) => boolean {
  const { parse, identity } = versionsOf(ref)
  const whole = quietly(() => identity(parse(text)))
  if (whole !== undefined) return (version) => identity(version as Version) === whole
  const ranges = rangesOf(ref)
  const matches = ranges.parse(text || '*')
  if (matches !== undefined) return matches
  throw new MarketplaceError({
    reason: 'INVALID_REQUIREMENT',
    field: 'RANGE',
    message: `${quoted(text)} is not a range of versions`,
    help: ranges.help,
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
