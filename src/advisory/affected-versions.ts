import { parse } from 'semver'
import { type AffectedRange, type AffectedVersions, affects } from '../model/advisory.js'
import { compareVersionParts, splitVersion, type VersionParts } from '../model/version.js'

/** A moment in the life of a vulnerability, as OSV writes it. */
export interface RangeEvent {
  readonly introduced?: string
  readonly fixed?: string
  readonly last_affected?: string
  readonly limit?: string
}

/** A version of an event that is not semver. */
export class OddVersion extends Error {
  override readonly name = 'OddVersion'
}

type Kind = 'fixed' | 'introduced' | 'last_affected'

/** The order of events about the same version: one vulnerability ends before another begins, and a single version can be affected. */
const KINDS: readonly Kind[] = ['fixed', 'introduced', 'last_affected']

/** Returns the ranges that the events of one OSV range describe, in ascending order. @throws OddVersion */
export function rangesOf(events: readonly RangeEvent[]): AffectedRange[] {
  const sorted = events
    .flatMap((event) =>
      KINDS.flatMap((kind) => (event[kind] === undefined ? [] : [{ kind, version: boundOf(event[kind]) }])),
    )
    .sort(
      (one, other) =>
        compare(one.version, other.version) || KINDS.indexOf(one.kind) - KINDS.indexOf(other.kind),
    )
  const ranges: AffectedRange[] = []
  let open: { readonly from: string | undefined } | undefined
  for (const { kind, version } of sorted) {
    if (kind === 'introduced') open ??= { from: version === FIRST ? undefined : version }
    else if (open !== undefined) {
      ranges.push({ ...open, [kind === 'fixed' ? 'before' : 'through']: version })
      open = undefined
    }
  }
  if (open !== undefined) ranges.push(open)
  const limits = events.flatMap(({ limit }) => (limit === undefined ? [] : [limit]))
  if (limits.length === 0 || limits.includes('*')) return ranges
  const limit = limits.map(boundOf).reduce((one, other) => (compare(one, other) < 0 ? other : one))
  return ranges.flatMap((range) => limited(range, limit))
}

/** Joins ranges that overlap, and leaves out versions that are inside a range, twice there or not semver. */
export function simplified(ranges: readonly AffectedRange[], versions: readonly string[]): AffectedVersions {
  const sorted = [...ranges].sort((one, other) => compare(one.from ?? FIRST, other.from ?? FIRST))
  const joined: AffectedRange[] = []
  for (const range of sorted) {
    const last = joined.at(-1)
    if (last === undefined || !reaches(last, range.from ?? FIRST)) joined.push(range)
    else if (endsEarlier(last, range)) joined[joined.length - 1] = { ...range, from: last.from }
  }
  const others = new Set(versions.flatMap((text) => semverOf(text) ?? []))
  const outside = [...others].filter(
    (version) => !affects({ ranges: joined, versions: [] }, splitVersion(version) as VersionParts),
  )
  return { ranges: joined, versions: outside.sort(compare) }
}

/** The lowest version of all. */
const FIRST = '0.0.0-0'

function limited(range: AffectedRange, limit: string): AffectedRange[] {
  const { from, before, through } = range
  if (from !== undefined && compare(from, limit) >= 0) return []
  const isInside =
    (before !== undefined && compare(before, limit) <= 0) ||
    (through !== undefined && compare(through, limit) < 0)
  return [isInside ? range : { from, before: limit }]
}

function reaches({ before, through }: AffectedRange, version: string): boolean {
  const end = before ?? through
  return end === undefined || compare(end, version) >= 0
}

function endsEarlier(one: AffectedRange, other: AffectedRange): boolean {
  const [end, next] = [one.before ?? one.through, other.before ?? other.through]
  if (end === undefined) return false
  if (next === undefined) return true
  return (compare(end, next) || (one.before !== undefined && other.through !== undefined ? -1 : 0)) < 0
}

function compare(one: string, other: string): number {
  return compareVersionParts(splitVersion(one) as VersionParts, splitVersion(other) as VersionParts)
}

function boundOf(text: string): string {
  const version = text === '0' ? FIRST : semverOf(text)
  if (version === undefined) throw new OddVersion(`${JSON.stringify(text)} is not a semver version`)
  return version
}

/** Reads also `v1.2.3`, `1.2` and other forms whose meaning is clear. */
function semverOf(text: unknown): string | undefined {
  if (typeof text !== 'string') return undefined
  const [, numbers = '', rest = ''] = /^\s*[v=]*\s*(\d+(?:\.\d+){0,2})(?![.\d])(.*?)\s*$/.exec(text) ?? []
  const missing = numbers === '' ? 0 : 3 - numbers.split('.').length
  return parse(`${numbers}${'.0'.repeat(missing)}${rest}`, { loose: true })?.version
}
