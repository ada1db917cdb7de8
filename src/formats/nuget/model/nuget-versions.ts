// Apply uses this file, so its results and texts never change.
import { MarketplaceError } from '../../../model/error.js'
import type { DependencyRules, RangeScheme } from '../../../model/file-format.js'
import { parseIntervals } from '../../../model/interval-ranges.js'
import { quoted } from '../../../model/quoted.js'
import type { Version, VersionScheme } from '../../../model/version.js'

const VERSION_LENGTH_MAX = 128
/** Up to four numbers, then labels, then build metadata. */
const VERSION = /^(\d+(?:\.\d+){0,3})(?:-([0-9A-Za-z.-]+))?(?:\+[0-9A-Za-z-]+(?:\.[0-9A-Za-z-]+)*)?$/
/** NuGet holds numbers in 32 bits. A larger label is a text. */
const NUMBER_MAX = 2 ** 31 - 1

interface Parts {
  /** Always four. */
  readonly numbers: readonly number[]
  readonly labels: readonly string[]
}

function split(text: string): Parts | undefined {
  const [, digits, release] = (text.length <= VERSION_LENGTH_MAX && VERSION.exec(text)) || []
  if (digits === undefined) return undefined
  const numbers = [...digits.split('.').map(Number), 0, 0, 0].slice(0, 4)
  const labels = release?.split('.') ?? []
  const isValid =
    numbers.every((each) => each <= NUMBER_MAX) && !labels.some((each) => /^(0\d+)?$/.test(each))
  return isValid ? { numbers, labels } : undefined
}

/** Returns the normal form: three numbers or four, without leading zeros and build metadata. Undefined if the text is no version. */
export function normalVersion(text: string): Version | undefined {
  const parts = split(text)
  if (parts === undefined) return undefined
  const { numbers, labels } = parts
  const digits = numbers.slice(0, numbers[3] === 0 ? 3 : 4).join('.')
  return (labels.length === 0 ? digits : `${digits}-${labels.join('.')}`) as Version
}

function compare(one: string, other: string): number {
  const [a, b] = [split(one) as Parts, split(other) as Parts]
  const differing = a.numbers.findIndex((number, at) => number !== b.numbers[at])
  if (differing >= 0) return Math.sign((a.numbers[differing] ?? 0) - (b.numbers[differing] ?? 0))
  if (a.labels.length === 0 || b.labels.length === 0) return Math.sign(b.labels.length - a.labels.length)
  for (const [at, label] of a.labels.slice(0, b.labels.length).entries()) {
    const order = compareLabels(label, b.labels[at] ?? '')
    if (order !== 0) return order
  }
  return Math.sign(a.labels.length - b.labels.length)
}

/** Numbers come before texts. */
function compareLabels(one: string, other: string): number {
  const [a, b] = [numberIn(one), numberIn(other)]
  if (a !== undefined && b !== undefined) return Math.sign(a - b)
  if (a !== undefined || b !== undefined) return a === undefined ? 1 : -1
  const [first, second] = [one.toLowerCase(), other.toLowerCase()]
  return Number(first > second) - Number(first < second)
}

/** NuGet also reads a label such as `-1` as a number. */
function numberIn(label: string): number | undefined {
  const number = /^-?\d+$/.test(label) ? Number(label) : Number.NaN
  return number >= -NUMBER_MAX - 1 && number <= NUMBER_MAX ? number : undefined
}

/** A version is stored in its normal form. Case does not count. */
export const NUGET_VERSIONS: VersionScheme = {
  parse(text, field = 'version') {
    const version = normalVersion(text)
    if (version !== undefined) return version
    throw new MarketplaceError({
      reason: 'INVALID_VERSION',
      field,
      message: `NuGet version ${quoted(text)} is not valid`,
      help: 'write up to four numbers, perhaps with labels, such as 1.2.0 or 2.0.0-rc.1',
    })
  },
  identity: (version) => version.toLowerCase(),
  compare,
  isPrerelease: (version) => version.includes('-'),
}

function isVersion(text: string): boolean {
  return split(text) !== undefined
}

/** NuGet's ranges, such as `[1.0,2.0)`. A version alone stands for itself, unlike in a project. */
export const NUGET_RANGES: RangeScheme = {
  parse(text) {
    const fits = parseIntervals(text, {
      isVersion,
      compare,
      isNamed: (version, named) => compare(version, named) === 0,
    })
    return fits && ((version) => isVersion(version) && fits(version))
  },
  isOnly: (text, version) =>
    normalVersion(text.replace(/^\[(.*)\]$/, '$1'))?.toLowerCase() === version.toLowerCase(),
  noun: 'range of NuGet versions',
  help: "use a version, a range such as '[1.0,2.0)' or '(,1.4]', or * for all",
}

/** NuGet takes the lowest version that fits. So a dependency needs the one that its range begins with. */
export const NUGET_DEPENDENCIES: DependencyRules = {
  rangeIn(requirement) {
    const lowest = normalVersion(/^\[?\s*([^\s,\]]*)/.exec(requirement)?.[1] ?? '')
    return lowest ?? (NUGET_RANGES.parse(requirement) === undefined ? '*' : requirement)
  },
  namesPrerelease: () => true,
}
