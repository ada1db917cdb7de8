import { Range } from 'semver'
import { expandComparator, readPartialVersion } from '../../../archive/version-range.js'
import { LIMITS } from '../../../model/limit.js'

/**
 * Translates an npm version range into the registry's grammar. Supports hyphen ranges, x-ranges, `||`, spaces between
 * an operator and its version, and a leading `v`. A bare version is exact, as in npm. Returns undefined if the text is
 * not a range for node-semver, but a tag, URL, alias or path.
 */
export function translateNpmRange(range: string): string | undefined {
  if (range.length > LIMITS.requirementLengthMax) return undefined
  const parsed = parseRange(range)
  if (parsed === undefined) return undefined
  const text = translateAsWritten(range) ?? translateParsed(parsed)
  return text.length > LIMITS.requirementLengthMax ? undefined : text
}

function parseRange(range: string): Range | undefined {
  try {
    return new Range(range)
  } catch (error) {
    if (error instanceof TypeError) return undefined
    throw error
  }
}

/**
 * Translates a range and keeps the operators before complete versions. This form must not change: clients sign the
 * result, and servers translate the range again and compare.
 */
function translateAsWritten(range: string): string | undefined {
  const alternatives: string[] = []
  for (const alternative of range.split('||')) {
    const comparators = translateAlternative(alternative.trim())
    if (comparators === undefined) return undefined
    alternatives.push(comparators.length === 0 ? '*' : comparators.join(', '))
  }
  return [...new Set(alternatives)].join(' || ')
}

function translateAlternative(text: string): readonly string[] | undefined {
  const words = text.split(/[ \t\r\n]+/).filter((word) => word !== '')
  if (words.length === 3 && words[1] === '-') return translateHyphen(words[0] as string, words[2] as string)
  const comparators: string[] = []
  for (let at = 0; at < words.length; at++) {
    let word = words[at] as string
    // In ">= 1.2.3", the next word is the version of the operator.
    if (splitOperator(word).version === '') word += words[++at] ?? ''
    const { operator, version } = splitOperator(word)
    const partial = readNpmVersion(version)
    const expanded = partial && expandComparator(operator, partial)
    if (expanded === undefined) return undefined
    comparators.push(...expanded)
  }
  return comparators
}

/** Translates the comparators of node-semver, for notations that only node-semver can read: `1.2.x-rc`, `1.2+b`. */
function translateParsed({ set }: Range): string {
  const alternatives = set.map((comparators) =>
    comparators
      .filter(({ value }) => value !== '')
      .map(({ value }) => value.replace(/^(?=\d)/, '=').replace(/^(<\d.*)-0$/, '$1')),
  )
  return alternatives.map((comparators) => comparators.join(', ') || '*').join(' || ')
}

/** Translates a hyphen range. `1.2 - 2.3` means from 1.2.0 to below 2.4.0. Complete versions are part of the range. */
function translateHyphen(from: string, to: string): readonly string[] | undefined {
  const low = readNpmVersion(from)
  const high = readNpmVersion(to)
  const above = low && expandComparator('>=', low)
  const below = high && expandComparator('<=', high)
  return above && below && [...above, ...below]
}

const OPERATORS = ['>=', '<=', '~>', '>', '<', '=', '~', '^']

function splitOperator(word: string): { readonly operator: string; readonly version: string } {
  const operator = OPERATORS.find((each) => word.startsWith(each)) ?? ''
  return { operator, version: word.slice(operator.length) }
}

function readNpmVersion(text: string): ReturnType<typeof readPartialVersion> {
  // npm reads "=v1.2.3" and "v1.2.3" as 1.2.3.
  const plain = text.startsWith('=') ? text.slice(1) : text
  return readPartialVersion(plain.startsWith('v') ? plain.slice(1) : plain)
}
