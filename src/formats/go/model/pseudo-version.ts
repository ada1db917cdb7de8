// A pseudo-version names a commit: https://go.dev/ref/mod#pseudo-versions.
import type { Version } from '../../../model/version.js'
import { isPseudoVersion } from './go-versions.js'

/** How many digits of a commit's hash a pseudo-version has. */
export const REVISION_LENGTH = 12

/** The hash of a commit, from git's shortest abbreviation to a whole SHA-256. */
const COMMIT_HASH = /^[0-9a-f]{7,64}$/
const PARTS = /^(v\d+\.\d+)\.(\d+)-(?:(?:(.+)\.)?(0)\.)?(\d{14})-([A-Za-z0-9]+)(?:\+incompatible)?$/

export interface PseudoVersion {
  /** Such as `v2`. */
  readonly major: string
  /** The version of a tag before the commit; undefined if there is none. */
  readonly base: string | undefined
  /** When the commit was made, in UTC, such as `20260101120000`. */
  readonly time: string
  /** The beginning of the commit's hash. */
  readonly revision: string
}

/** Returns a version that sorts directly above its base. */
export function formatPseudoVersion({ major, base, time, revision }: PseudoVersion): Version {
  const commit = `${time}-${revision}`
  if (base === undefined) return `${major}.0.0-${commit}` as Version
  if (base.includes('-')) return `${base}.0.${commit}` as Version
  const nextPatch = base.replace(/\d+$/, (patch) => String(BigInt(patch) + 1n))
  return `${nextPatch}-0.${commit}` as Version
}

/** Returns undefined for any other version. */
export function parsePseudoVersion(version: string): PseudoVersion | undefined {
  const match = isPseudoVersion(version) ? PARTS.exec(version) : null
  if (match === null) return undefined
  const [, minor = '', patch = '', prerelease, hasBase, time = '', revision = ''] = match
  const major = majorOf(version)
  if (hasBase === undefined) return { major, base: undefined, time, revision }
  const base = prerelease === undefined ? `${minor}.${BigInt(patch) - 1n}` : `${minor}.${patch}-${prerelease}`
  return { major, base, time, revision }
}

/** Returns the first part of a version, such as `v2`. */
export function majorOf(version: string): string {
  return version.slice(0, version.indexOf('.'))
}

export function isCommitHash(text: string): boolean {
  return COMMIT_HASH.test(text)
}

/** Whether a version is a pseudo-version of a commit. @param hash whole, or its beginning */
export function namesCommit(version: string, hash: string): boolean {
  return parsePseudoVersion(version)?.revision.startsWith(hash.slice(0, REVISION_LENGTH)) ?? false
}
