import { checkPatterns } from '../access/image-rules.js'
import type { PolicyChange } from '../access/policy-change.js'
import type { PolicyScope } from '../access/policy-scope.js'
import { parsePolicyScope } from '../access/policy-scope.js'
import { REQUIRABLE, type Requirable, toNameRule } from '../access/publish-rules.js'
import { checkLicenseId } from '../archive/license-id.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { bareNamespace } from '../model/typed-namespace.js'

/** Removes a rule. */
export const OFF = 'off'
export const NEVER = 'never'

/** Rules as people type them into a command or a form. */
export interface PolicyOptions {
  readonly licenses?: string
  readonly names?: string
  readonly require?: string
  readonly minDependencyAge?: string
  readonly signers?: string
  readonly immutableTags?: string
  readonly replaceable?: string
  readonly purgePrereleases?: string
}

/** Returns the rules that the options name. @throws INVALID_ARGUMENT, INVALID_NAME */
export function newPolicyOf(options: PolicyOptions): Omit<PolicyChange, 'action' | 'namespace'> {
  const { licenses, names, require: required, minDependencyAge, signers, purgePrereleases } = options
  const immutableTags = options.immutableTags === undefined ? undefined : listOf(options.immutableTags)
  checkPatterns('immutableTags', immutableTags ?? [], '--immutable-tags')
  return {
    ...(immutableTags && { immutableTags }),
    ...(options.replaceable !== undefined && {
      replaceable: listOf(options.replaceable).map(withoutEndingSlash),
    }),
    licenses: licenses === undefined ? undefined : listOf(licenses).map(checkedLicense),
    names: names === undefined ? undefined : listOf(names).map((name) => toNameRule(name, '--names')),
    required: required === undefined ? undefined : listOf(required).map(checkedField),
    minDependencyAgeDays:
      minDependencyAge === undefined
        ? undefined
        : parseDays(minDependencyAge, '--min-dependency-age', LIMITS.ruleDaysMax, OFF),
    signersMin: signers === undefined ? undefined : parseSigners(signers),
    purgePrereleasesDays: purgePrereleases === undefined ? undefined : parsePurge(purgePrereleases, NEVER),
  }
}

/** A folder stands for everything in it. */
function withoutEndingSlash(pattern: string): string {
  return pattern.replace(/\/$/, '/*')
}

function listOf(text: string): readonly string[] {
  return text === OFF ? [] : text.split(',').map((entry) => entry.trim())
}

function checkedField(text: string): Requirable {
  const found = REQUIRABLE.find((each) => each === text)
  if (found !== undefined) return found
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--require',
    message: `${JSON.stringify(text.slice(0, 40))} is nothing that a rule can require`,
    help: `use some of ${REQUIRABLE.join(', ')}`,
  })
}

/** Reads the days of `--purge-prereleases`. @param none a word that stands for 0, if that is allowed */
export function parsePurge(text: string, none?: string): number {
  return parseDays(text, '--purge-prereleases', LIMITS.purgeDaysMax, none)
}

/** Reads `90d` or `90`. */
export function parseDays(text: string, option: string, daysMax: number, none?: string): number {
  if (text === none) return 0
  const days = Number(/^(\d{1,5})d?$/.exec(text)?.[1])
  if (days >= 1 && days <= daysMax) return days
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: option,
    message: `${JSON.stringify(text.slice(0, 40))} is not a number of days from 1 to ${daysMax}`,
    help: `write for example ${option} 90d${none === undefined ? '' : `, or ${none}`}`,
  })
}

function parseSigners(text: string): number {
  if (text === '1' || text === '2') return Number(text)
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--signers',
    message: `--signers ${JSON.stringify(text.slice(0, 40))} is neither 1 nor 2`,
    help: 'use 2 if a second person must sign each version, or else 1',
  })
}

/** Reads an entry of `--licenses`. @throws INVALID_ARGUMENT */
export function checkedLicense(text: string): string {
  const license = text.trim()
  checkLicenseId(license, '--licenses')
  return license
}

/** Reads the scope of a rule in any of its spellings. @throws INVALID_NAME */
export function typedPolicyScope(text: string): PolicyScope {
  return parsePolicyScope(bareNamespace(text), 'NAMESPACE')
}
