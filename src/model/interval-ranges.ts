// Apply uses this file, so its results never change.

type Test = (version: string) => boolean

/** What ranges need to know of a version scheme. */
interface Bounds {
  isVersion(text: string): boolean
  /** Compares a version with a bound. */
  compare(version: string, bound: string): number
  /** Whether a version is the one that a range of one version names. */
  isNamed(version: string, named: string): boolean
}

/**
 * Reads ranges in interval notation, such as `[1.0,2.0)` or `(,1.0],[1.2,)`. A version alone stands for itself, `*` for all, and `||` joins
 * several. Returns undefined if the text is no range.
 */
export function parseIntervals(text: string, bounds: Bounds): Test | undefined {
  return anyOf(text.split('||').map((each) => testOf(each.replace(/\s+/g, ''), bounds)))
}

function anyOf(tests: readonly (Test | undefined)[]): Test | undefined {
  if (!tests.every((test) => test !== undefined)) return undefined
  return (version) => tests.some((test) => test(version))
}

function testOf(text: string, bounds: Bounds): Test | undefined {
  if (text === '*') return () => true
  if (bounds.isVersion(text)) return (version) => bounds.isNamed(version, text)
  return anyOf(text.split(/(?<=[\])]),/).map((each) => intervalOf(each, bounds)))
}

function intervalOf(text: string, { isVersion, compare }: Bounds): Test | undefined {
  const [, open, low = '', high = low, close] = /^([[(])([^,]*)(?:,([^,]*))?([\])])$/.exec(text) ?? []
  const isBound = (bound: string) => (bound === '' ? text.includes(',') : isVersion(bound))
  if (open === undefined || !isBound(low) || !isBound(high)) return undefined
  return (version) => {
    const aboveLow = low === '' ? 1 : compare(version, low)
    const belowHigh = high === '' ? 1 : -compare(version, high)
    return (open === '[' ? aboveLow >= 0 : aboveLow > 0) && (close === ']' ? belowHigh >= 0 : belowHigh > 0)
  }
}
