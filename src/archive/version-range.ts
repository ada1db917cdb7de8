import { splitVersion } from '../model/version.js'

/** A version that may be incomplete: `1.2`, `1.x`, `1.2.3-rc.1`. After a missing part, all further ones are missing. */
export interface PartialVersion {
  readonly major: bigint | undefined
  readonly minor: bigint | undefined
  readonly patch: bigint | undefined
  /** Includes the hyphen; empty if there is none. Build metadata is dropped, because it does not affect precedence. */
  readonly prerelease: string
}

const NUMBER = /^(0|[1-9][0-9]{0,29})$/

/** Reads a version that may be incomplete, which npm calls an x-range. Returns undefined if the text is not one. */
export function readPartialVersion(text: string): PartialVersion | undefined {
  if (splitVersion(text) !== undefined) {
    const [core = ''] = text.split('+')
    const dash = core.indexOf('-')
    const [major = '', minor = '', patch = ''] = (dash < 0 ? core : core.slice(0, dash)).split('.')
    if (![major, minor, patch].every((part) => NUMBER.test(part))) return undefined
    const prerelease = dash < 0 ? '' : core.slice(dash)
    return { major: BigInt(major), minor: BigInt(minor), patch: BigInt(patch), prerelease }
  }
  const parts = text.split('.')
  if (parts.length > 3) return undefined
  const numbers: (bigint | undefined)[] = []
  for (const part of parts) {
    if (part === 'x' || part === 'X' || part === '*') numbers.push(undefined)
    else if (NUMBER.test(part)) numbers.push(BigInt(part))
    else return undefined
  }
  const [major, minor, patch] = numbers
  // The meaning of 1.x.3 is not defined.
  if ((major === undefined && minor !== undefined) || (minor === undefined && patch !== undefined))
    return undefined
  return { major, minor, patch, prerelease: '' }
}

/**
 * Returns the comparators of the registry's grammar for an operator and a version. An incomplete version becomes a
 * range: `=1.2` means all versions that begin with 1.2. An empty list means any version. Returns undefined for an
 * unknown operator.
 */
export function expandComparator(operator: string, version: PartialVersion): readonly string[] | undefined {
  const { major, minor, patch } = version
  if (major === undefined) return operator === '<' || operator === '>' ? ['<0.0.0'] : []
  const low = lowest(version)
  const full = minor !== undefined && patch !== undefined
  switch (operator) {
    case '':
    case '=':
      return full ? [`=${low}`] : [`>=${low}`, `<${above(version)}`]
    case '>':
      return full ? [`>${low}`] : [`>=${above(version)}`]
    case '>=':
      return [`>=${low}`]
    case '<':
      return [`<${low}`]
    case '<=':
      return full ? [`<=${low}`] : [`<${above(version)}`]
    case '~':
    case '~>':
      return full ? [`~${low}`] : [`>=${low}`, `<${above(version)}`]
    case '^':
      return full ? [`^${low}`] : [`>=${low}`, `<${caretEnd(version)}`]
    default:
      return undefined
  }
}

function lowest(version: PartialVersion): string {
  return `${version.major ?? 0n}.${version.minor ?? 0n}.${version.patch ?? 0n}${version.prerelease}`
}

/** Returns the first version after all those that begin with an incomplete one. */
function above({ major = 0n, minor }: PartialVersion): string {
  return minor === undefined ? `${major + 1n}.0.0` : `${major}.${minor + 1n}.0`
}

function caretEnd({ major = 0n, minor }: PartialVersion): string {
  return major > 0n || minor === undefined ? `${major + 1n}.0.0` : `0.${minor + 1n}.0`
}
