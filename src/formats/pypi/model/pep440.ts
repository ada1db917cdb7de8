import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'
import { compareNumeric, type Version, type VersionScheme } from '../../../model/version.js'

// Apply uses this file, so its results and texts never change.

/** The parts of a version (PEP 440). Numbers are text without leading zeros, because they have no limit. */
export interface Pep440Parts {
  readonly epoch: string
  readonly release: readonly string[]
  readonly pre: readonly [phase: 'a' | 'b' | 'rc', number: string] | undefined
  readonly post: string | undefined
  readonly dev: string | undefined
  readonly local: readonly string[]
}

/** White space as Python has it. */
const SPACE = '(?:[^\\S\\ufeff]|[\\x1c-\\x1f\\x85])*'
const SPELLING = new RegExp(
  [
    `^${SPACE}`,
    'v?(?:(\\d+)!)?(\\d+(?:\\.\\d+)*)',
    '(?:[-_.]?(alpha|a|beta|b|preview|pre|c|rc)[-_.]?(\\d*))?',
    '(?:-(\\d+)|[-_.]?(?:post|rev|r)[-_.]?(\\d*))?',
    '(?:[-_.]?dev[-_.]?(\\d*))?',
    '(?:\\+([a-z0-9]+(?:[-_.][a-z0-9]+)*))?',
    `${SPACE}$`,
  ].join(''),
  'i',
)
const DIGITS = /^\d+$/

const number = (digits: string) => digits.replace(/^0+/, '') || '0'

/** Returns the parts of a version in any spelling, or undefined if the text is not one. */
export function splitPep440(text: string): Pep440Parts | undefined {
  const found = text.length > LIMITS.versionLengthMax ? null : SPELLING.exec(text)
  if (found === null) return undefined
  const [, epoch = '', release = '', phase, pre = '', bare, post = bare, dev, local] = found
  const letter = phase?.[0]?.toLowerCase()
  return {
    epoch: number(epoch),
    release: release.split('.').map(number),
    pre: letter === undefined ? undefined : [letter === 'a' || letter === 'b' ? letter : 'rc', number(pre)],
    post: post === undefined ? undefined : number(post),
    dev: dev === undefined ? undefined : number(dev),
    local: (local?.toLowerCase().split(/[-_.]/) ?? []).map((part) =>
      DIGITS.test(part) ? number(part) : part,
    ),
  }
}

function format({ epoch, release, pre, post, dev, local }: Pep440Parts): string {
  const suffix = (mark: string, value: string | undefined) => (value ? mark + value : '')
  const head = `${epoch === '0' ? '' : `${epoch}!`}${release.join('.')}${pre?.join('') ?? ''}`
  return head + suffix('.post', post) + suffix('.dev', dev) + suffix('+', local.join('.'))
}

/** Returns the normal form of a version in any spelling, or undefined if the text is not one. */
export function normalPep440(text: string): Version | undefined {
  const parts = splitPep440(text)
  const normal = parts && format(parts)
  return normal !== undefined && normal.length <= LIMITS.versionLengthMax ? (normal as Version) : undefined
}

function withoutTrailingZeros(release: readonly string[]): readonly string[] {
  return release.slice(0, Math.max(1, release.findLastIndex((part) => part !== '0') + 1))
}

const PHASES = { a: 1, b: 2, rc: 3 } as const

/** A development release of a final version precedes its pre-releases. */
function phaseOf({ pre, post, dev }: Pep440Parts): number {
  return pre ? PHASES[pre[0]] : post === undefined && dev !== undefined ? 0 : 4
}

/** @param absent 1 if a missing number is the highest, -1 if it is the lowest */
function compareOptional(a: string | undefined, b: string | undefined, absent: 1 | -1): number {
  if (a !== undefined && b !== undefined) return compareNumeric(a, b)
  return a === b ? 0 : a === undefined ? absent : -absent
}

/** Numbers rank above words. */
function compareSegments(a: readonly string[], b: readonly string[]): number {
  for (let at = 0; at < Math.min(a.length, b.length); at++) {
    const [one, other] = [a[at] as string, b[at] as string]
    if (one === other) continue
    const isNumber = DIGITS.test(one)
    if (isNumber !== DIGITS.test(other)) return isNumber ? 1 : -1
    return isNumber ? compareNumeric(one, other) : one < other ? -1 : 1
  }
  return Math.sign(a.length - b.length)
}

export function comparePep440(a: Pep440Parts, b: Pep440Parts): number {
  return (
    compareNumeric(a.epoch, b.epoch) ||
    compareSegments(withoutTrailingZeros(a.release), withoutTrailingZeros(b.release)) ||
    Math.sign(phaseOf(a) - phaseOf(b)) ||
    compareOptional(a.pre?.[1], b.pre?.[1], 1) ||
    compareOptional(a.post, b.post, -1) ||
    compareOptional(a.dev, b.dev, 1) ||
    compareSegments(a.local, b.local)
  )
}

const partsOf = (version: Version) => splitPep440(version) as Pep440Parts

/** Versions of Python packages. They are stored in their normal form. `1.0` is `1.0.0`, and `1.0+cpu` is not `1.0`. */
export const PEP_440: VersionScheme = {
  parse(text, field = 'version') {
    const normal = normalPep440(text)
    if (normal !== undefined) return normal
    throw new MarketplaceError({
      reason: 'INVALID_VERSION',
      field,
      message: `version ${quoted(text)} is not a PEP 440 version`,
      help: 'write it like 1.2, 2.0rc1, 1.0.post1 or 2.1+cpu',
    })
  },
  identity(version) {
    const parts = splitPep440(version)
    return parts ? format({ ...parts, release: withoutTrailingZeros(parts.release) }) : version
  },
  compare: (a, b) => comparePep440(partsOf(a), partsOf(b)),
  isPrerelease(version) {
    const { pre, dev } = partsOf(version)
    return pre !== undefined || dev !== undefined
  },
}
