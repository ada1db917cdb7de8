import semver from 'semver'
import type { PackageManager } from '../format/format.js'
import { PEP_440 } from '../model/pep440.js'
import { matchesSpecifier, ruleSpecifiers } from '../model/pep440-specifier.js'
import { quietly } from '../model/quietly.js'
import type { Version } from '../model/version.js'

/** How rules name versions. Pre-releases are not left out. */
interface VersionRanges {
  /** Undefined if the text is no range. */
  includes(range: string, version: string): boolean | undefined
  /** Whether the range is just this version. */
  isOnly(range: string, version: string): boolean
}

const SEMVER_RANGES: VersionRanges = {
  includes(range, version) {
    if (version === range) return true
    const options = { includePrerelease: true, loose: true }
    return semver.validRange(range, options) === null ? undefined : semver.satisfies(version, range, options)
  },
  isOnly: (range, version) => range === version,
}

const PEP_440_RANGES: VersionRanges = {
  includes: (range, version) =>
    range.trim() === '*' || ruleSpecifiers(range)?.some((each) => matchesSpecifier(each, version)),
  isOnly: (range, version) =>
    quietly(() => PEP_440.identity(PEP_440.parse(range.replace(/^==/, '')))) ===
    PEP_440.identity(version as Version),
}

export const VERSION_RANGES: Readonly<Record<PackageManager, VersionRanges>> = {
  npm: SEMVER_RANGES,
  cargo: SEMVER_RANGES,
  pypi: PEP_440_RANGES,
}
