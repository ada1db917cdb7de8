import type { Command } from 'commander'
import { REQUIRABLE, type Requirable, toNameRule } from '../../access/publish-rules.js'
import type { NewPolicy } from '../../client/calls/policy-calls.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { checkedLicense } from './upstream-rule.js'

/** Removes a rule. */
const OFF = 'off'
const NEVER = 'never'

export interface PolicyOptions {
  readonly licenses?: string
  readonly names?: string
  readonly require?: string
  readonly minDependencyAge?: string
  readonly signers?: string
  readonly purgePrereleases?: string
}

/** Adds one option for each rule. */
export function withPolicyOptions(command: Command): Command {
  return command
    .option('--licenses <list>', `Licenses that new versions can have: MIT,Apache-2.0, or ${OFF}`)
    .option('--names <list>', `Names that new packages can have, without namespace: 'web-*,kit', or ${OFF}`)
    .option('--require <list>', `What new versions must have, or ${OFF}: ${REQUIRABLE.join(', ')}`)
    .option(
      '--min-dependency-age <days>',
      `For each dependency, a version of this age must fit: 3d, or ${OFF}`,
    )
    .option('--signers <n>', 'How many people must sign each new version: 1 or 2; needs an admin')
    .option(
      '--purge-prereleases <days>',
      `Purge pre-releases that nothing needs after this time: 90d, or ${NEVER}`,
    )
}

/** Returns the rules that the options name. @throws INVALID_ARGUMENT, INVALID_NAME */
export function newPolicyOf(options: PolicyOptions): Omit<NewPolicy, 'namespace'> {
  const { licenses, names, require: required, minDependencyAge, signers, purgePrereleases } = options
  return {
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
