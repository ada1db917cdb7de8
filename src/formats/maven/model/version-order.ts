// The order of versions that Maven 3.9 has, as "POM Reference: Version Order Specification" describes it.
// Apply uses this file, so its results never change.

/** A number, a qualifier such as `rc`, or the parts after a hyphen. */
type Part = bigint | string | Part[]

/** The known qualifiers, the lowest first. The empty one is a release. All others come after these, in the order of the alphabet. */
const QUALIFIERS = ['alpha', 'beta', 'milestone', 'rc', 'snapshot', '', 'sp']

const ALIASES = new Map([
  ['ga', ''],
  ['final', ''],
  ['release', ''],
  ['cr', 'rc'],
])

/** These count only if a digit follows at once. */
const ABBREVIATIONS = new Map([
  ['a', 'alpha'],
  ['b', 'beta'],
  ['m', 'milestone'],
])

/** Returns a number below 0 if the first version is lower, and 0 for two such as `1` and `1.0`. */
export function compareMavenVersions(one: string, other: string): number {
  return compareLists(partsOf(one), partsOf(other))
}

/** Returns {@link compareMavenVersions} for one sort. It parses each version once. */
export function cachingComparison(): typeof compareMavenVersions {
  const cache = new Map<string, Part[]>()
  const cachedPartsOf = (version: string) => {
    const parts = cache.get(version) ?? partsOf(version)
    cache.set(version, parts)
    return parts
  }
  return (one, other) => compareLists(cachedPartsOf(one), cachedPartsOf(other))
}

/** Whether a version has a qualifier that comes before a release, such as `rc`. */
export function hasEarlyQualifier(version: string): boolean {
  const isEarly = (part: Part): boolean =>
    Array.isArray(part) ? part.some(isEarly) : typeof part === 'string' && compareQualifiers(part, '') < 0
  return isEarly(partsOf(version))
}

function partsOf(version: string): Part[] {
  const tokens = version.toLowerCase().match(/\d+|[.-]|[^\d.-]+/g) ?? []
  let list: Part[] = []
  const lists = [list]
  const descend = () => {
    const inner: Part[] = []
    list.push(inner)
    lists.push(inner)
    list = inner
  }
  for (const [at, token] of tokens.entries()) {
    const next = tokens[at + 1]
    if (isSeparator(token)) {
      if (isSeparator(tokens[at - 1] ?? '.')) list.push(0n)
      if (token === '-') descend()
      continue
    }
    // A change between digits and letters counts as a hyphen.
    const changes = next !== undefined && !isSeparator(next)
    if (/^\d/.test(token)) list.push(BigInt(token))
    else {
      // So does the dot in `1.rc1` and in `1.rc`.
      if (list.length > 0 && (changes || next === undefined)) descend()
      list.push((changes ? ABBREVIATIONS.get(token) : undefined) ?? ALIASES.get(token) ?? token)
    }
    if (changes) descend()
  }
  for (const each of lists.toReversed()) trim(each)
  return lists[0] as Part[]
}

function isSeparator(token: string): boolean {
  return token === '.' || token === '-'
}

/** Removes the parts at the end that say nothing, also those before a hyphen. */
function trim(list: Part[]): void {
  for (let at = list.length - 1; at >= 0; at--) {
    const part = list[at] as Part
    const isEmpty = Array.isArray(part) ? part.length === 0 : part === 0n || part === ''
    if (isEmpty) list.splice(at, 1)
    else if (!Array.isArray(part)) return
  }
}

function compareLists(one: readonly Part[], other: readonly Part[]): number {
  for (let at = 0; at < Math.max(one.length, other.length); at++) {
    const order = compareParts(one[at], other[at])
    if (order !== 0) return order
  }
  return 0
}

/** A missing part counts as 0, or as a release. */
function compareParts(one: Part | undefined, other: Part | undefined): number {
  if (one === undefined) return other === undefined ? 0 : -compareParts(other, one)
  if (other !== undefined && rankOf(one) !== rankOf(other)) return rankOf(one) - rankOf(other)
  if (typeof one === 'string') return compareQualifiers(one, (other ?? '') as string)
  if (Array.isArray(one)) return compareLists(one, (other ?? []) as Part[])
  return Math.sign(Number(one - ((other ?? 0n) as bigint)))
}

/** `1.a` is lower than `1-1`, which is lower than `1.1`. */
function rankOf(part: Part): number {
  if (typeof part === 'string') return 0
  return Array.isArray(part) ? 1 : 2
}

function compareQualifiers(one: string, other: string): number {
  const placeOf = (text: string) => (QUALIFIERS.includes(text) ? QUALIFIERS.indexOf(text) : QUALIFIERS.length)
  return placeOf(one) - placeOf(other) || compareTexts(one, other)
}

export function compareTexts(one: string, other: string): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
