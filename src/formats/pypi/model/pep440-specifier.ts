import type { DependencyRules, RangeScheme } from '../../../model/file-format.js'
import { quietly } from '../../../model/quietly.js'
import type { Version } from '../../../model/version.js'
import { comparePep440, PEP_440, type Pep440Parts, splitPep440 } from './pep440.js'

type Clause = (version: Pep440Parts, text: string) => boolean

export const PEP_440_RANGES: RangeScheme = {
  parse(text) {
    if (text.trim() === '*') return () => true
    const specifiers = ruleSpecifiers(text)
    return specifiers && ((version) => specifiers.some((each) => matchesSpecifier(each, version)))
  },
  isOnly(text, version) {
    const named = quietly(() => PEP_440.identity(PEP_440.parse(text.replace(/^==/, ''))))
    return named === PEP_440.identity(version as Version)
  },
  noun: 'PEP 440 specifier',
  help: "use one such as '>=1.2,<2' or '==1.4.*', several versions such as '1.0 || 1.0.post1', or * for all",
}

export const PEP_508_DEPENDENCIES: DependencyRules = {
  rangeIn(requirement) {
    // Extras come before the versions or the address, and markers after them.
    const specifier = requirement.replace(/^\[[^\]]*\]|;.*/g, '').trim()
    return specifier.startsWith('@') ? undefined : specifier || '*'
  },
  namesPrerelease: (range) => /\d[-_.]?(?:a|b|c|rc|pre|dev)/i.test(range),
}

/**
 * Whether a version satisfies a specifier such as `>=1.2, !=1.5.*` (PEP 440). Pre-releases match like other versions, and an empty specifier
 * matches all. False if either is not valid.
 */
export function matchesSpecifier(specifier: string, version: string): boolean {
  const parts = splitPep440(version)
  return parts !== undefined && clausesOf(specifier).every((clause) => clause?.(parts, version))
}

export function isSpecifier(text: string): boolean {
  return !clausesOf(text).includes(undefined)
}

/** Reads the versions of a rule: specifiers or plain versions, joined by `||`. A blank may stand for a comma. Undefined if one is not valid. */
function ruleSpecifiers(text: string): string[] | undefined {
  const all = text.split('||').map((each) =>
    each
      .trim()
      .replace(/^(?=v?\d)/, '==')
      .replace(/(?<=[\w*]) +(?=[<>=!~])/g, ','),
  )
  return all.every((each) => each !== '' && isSpecifier(each)) ? all : undefined
}

function clausesOf(specifier: string): (Clause | undefined)[] {
  return specifier
    .split(',')
    .map((text) => text.trim())
    .filter((text) => text !== '')
    .map(clauseOf)
}

const isEqual = (a: Pep440Parts, b: Pep440Parts) => comparePep440(a, b) === 0
const publicOf = (version: Pep440Parts): Pep440Parts => ({ ...version, local: [] })

function startsWith({ epoch, release }: Pep440Parts, bound: Pep440Parts, length: number): boolean {
  return (
    epoch === bound.epoch && bound.release.slice(0, length).every((part, at) => part === (release[at] ?? '0'))
  )
}

function clauseOf(text: string): Clause | undefined {
  const [, operator, written = ''] = /^(===|[=!~<>]=|[<>])\s*([^\s;)]*)$/.exec(text) ?? []
  if (operator === '===') return (_, version) => version.toLowerCase() === written.toLowerCase()
  const isPrefix = written.endsWith('.*')
  const bound = splitPep440(isPrefix ? written.slice(0, -2) : written)
  if (bound === undefined) return undefined
  const { release, pre, post, dev, local } = bound
  if (operator === '==' || operator === '!=') {
    if (isPrefix && (pre || post || dev || local.length > 0)) return undefined
    const matches = (version: Pep440Parts) =>
      isPrefix
        ? startsWith(version, bound, release.length)
        : isEqual(local.length > 0 ? version : publicOf(version), bound)
    return (version) => matches(version) === (operator === '==')
  }
  if (isPrefix || local.length > 0) return undefined
  const order = (version: Pep440Parts) => comparePep440(publicOf(version), bound)
  switch (operator) {
    case '~=':
      if (release.length < 2) return undefined
      return (version) => order(version) >= 0 && startsWith(version, bound, release.length - 1)
    case '>=':
      return (version) => order(version) >= 0
    case '<=':
      return (version) => order(version) <= 0
    case '<':
      // `<2` excludes the pre-releases of 2.
      return (version) => comparePep440(version, pre || dev ? bound : { ...bound, dev: '0' }) < 0
    default:
      // `>2` excludes the post-releases of 2.
      return (version) =>
        order(version) > 0 && !isEqual({ ...version, post: undefined, dev: undefined, local: [] }, bound)
  }
}
