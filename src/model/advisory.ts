import { FORMATS, PACKAGE_MANAGERS } from '../format/format.js'
import { compareVersionParts, splitVersion, type VersionParts } from './version.js'

/** The ecosystems of OSV whose packages this registry serves. The order is part of stored formats. */
export const ECOSYSTEMS = PACKAGE_MANAGERS.map((id) => FORMATS[id].osvEcosystem)
export type Ecosystem = (typeof ECOSYSTEMS)[number]

/** From harmless to dangerous. The order is part of stored formats. */
export const SEVERITIES = ['low', 'moderate', 'high', 'critical'] as const
export type Severity = (typeof SEVERITIES)[number]

/** Versions without a gap. Absent bounds are open. */
export interface AffectedRange {
  /** The first affected version. */
  readonly from?: string | undefined
  /** The first version after them that is not affected. */
  readonly before?: string | undefined
  /** The last affected version, if `before` is not known. */
  readonly through?: string | undefined
}

/** The versions of one package that an advisory is about. */
export interface AffectedVersions {
  /** In ascending order. */
  readonly ranges: readonly AffectedRange[]
  /** Further versions, outside the ranges. */
  readonly versions: readonly string[]
}

/** A package as its ecosystem writes it, such as `@acme/web`. */
export interface EcosystemPackage {
  readonly ecosystem: Ecosystem
  readonly name: string
}

/** What an advisory says, whatever the package. */
export interface AdvisoryText {
  /** Such as `GHSA-29mw-wpgm-hmr9`. */
  readonly id: string
  /** When its source changed it last. */
  readonly modifiedMs: number
  /** Ids of the same advisory elsewhere, such as a CVE. */
  readonly aliases: readonly string[]
  readonly summary: string
  readonly severity: Severity
  readonly url: string
  /** Kinds of weaknesses, such as `CWE-79`. */
  readonly cwes: readonly string[]
}

/** An advisory as it is imported. Without affected packages, it is withdrawn. */
export interface Advisory extends AdvisoryText {
  readonly affected: readonly (EcosystemPackage & AffectedVersions)[]
}

/** An advisory about one package. */
export interface PackageAdvisory extends AdvisoryText, AffectedVersions {}

/** The last complete import of an ecosystem. */
export interface AdvisoryImport {
  readonly ecosystem: Ecosystem
  /** Advisories that it contained. */
  readonly advisories: number
  /** When the newest of them was changed by its source. */
  readonly newestMs: number
}

/** Returns whether an advisory is about a version. Build metadata does not count. */
export function affects({ ranges, versions }: AffectedVersions, version: VersionParts): boolean {
  const compared = (text: string) => compareVersionParts(version, splitVersion(text) as VersionParts)
  return (
    ranges.some(
      ({ from, before, through }) =>
        (from === undefined || compared(from) >= 0) &&
        (before === undefined || compared(before) < 0) &&
        (through === undefined || compared(through) <= 0),
    ) || versions.some((each) => compared(each) === 0)
  )
}

/** Returns the affected versions as a range that npm reads. */
export function affectedRange({ ranges, versions }: AffectedVersions): string {
  const parts = ranges.map(({ from, before, through }) => {
    const bounds = [
      from === undefined ? '' : `>=${from}`,
      before === undefined ? '' : `<${before}`,
      through === undefined ? '' : `<=${through}`,
    ].filter((bound) => bound !== '')
    return bounds.length === 0 ? '*' : bounds.join(' ')
  })
  return [...parts, ...versions].join(' || ')
}

/** Returns the versions that repair the package as a range that npm reads; empty if none is known. */
export function patchedRange({ ranges }: AffectedVersions): string {
  return ranges
    .flatMap(({ before }, at) => {
      if (before === undefined) return []
      const next = ranges[at + 1]?.from
      return next === undefined ? `>=${before}` : `>=${before} <${next}`
    })
    .join(' || ')
}
