import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { quoted } from '../model/quoted.js'
import type { JsonFields } from './json-fields.js'
import { listOf } from './publish-rules.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** What a cleanup rule removes from repositories of images: that for which all conditions hold. 0 and an empty list stand for no condition. */
export interface CleanupConditions {
  /** The rule is about manifests without a tag. Otherwise it is about tags. */
  readonly untagged: boolean
  /** At least this many tags of the repository were pushed later. */
  readonly keepLast: number
  readonly olderThanDays: number
  readonly notPulledDays: number
  /** Patterns for the name without the namespace. `*` stands for any text, and a pattern that begins with `!` excludes. */
  readonly repositories: readonly string[]
  readonly tags: readonly string[]
}

export const NO_CLEANUP: CleanupConditions = {
  untagged: false,
  keepLast: 0,
  olderThanDays: 0,
  notPulledDays: 0,
  repositories: [],
  tags: [],
}

export interface CleanupRule extends CleanupConditions {
  readonly rule: string
}

/** Only the name and the conditions, always in the same order. */
export function cleanupRuleOf(given: CleanupRule): CleanupRule {
  const { rule, untagged, keepLast, olderThanDays, notPulledDays, repositories, tags } = given
  return { rule, untagged, keepLast, olderThanDays, notPulledDays, repositories, tags }
}

export function cleanupArguments(conditions: CleanupConditions) {
  return {
    untagged: conditions.untagged || undefined,
    keepLast: conditions.keepLast || undefined,
    olderThanDays: conditions.olderThanDays || undefined,
    notPulledDays: conditions.notPulledDays || undefined,
    repositories: conditions.repositories.join(',') || undefined,
    tags: conditions.tags.join(',') || undefined,
  }
}

/** @throws INVALID_ARGUMENT */
export function readCleanupConditions(fields: JsonFields): CleanupConditions {
  const conditions = {
    untagged: fields.flag('untagged') ?? false,
    keepLast: fields.optionalCount('keepLast') ?? 0,
    olderThanDays: fields.optionalCount('olderThanDays') ?? 0,
    notPulledDays: fields.optionalCount('notPulledDays') ?? 0,
    repositories: listOf(fields, 'repositories') ?? [],
    tags: listOf(fields, 'tags') ?? [],
  }
  checkCleanupConditions(conditions, (name) => `arguments.${name}`)
  return conditions
}

const NUMBERS_MAX = [
  ['keepLast', LIMITS.keptTagsMax],
  ['olderThanDays', LIMITS.purgeDaysMax],
  ['notPulledDays', LIMITS.purgeDaysMax],
] as const

const PATTERNS = {
  repositories: [/^!?[a-z0-9._/*-]+$/, "'web' or 'tools/*', without the namespace"],
  tags: [/^!?[\w.*-]+$/, "'pr-*', or '!v*' to exclude some"],
  immutableTags: [
    /^!?(?:[a-z0-9._/*-]+:)?[\w.*-]+$/,
    "'v*' or 'tools/*:stable', or '!latest' to exclude some",
  ],
} as const

/** @param fieldOf returns what the caller calls a condition @throws INVALID_ARGUMENT */
export function checkCleanupConditions(
  conditions: CleanupConditions,
  fieldOf: (name: keyof CleanupConditions) => string,
): void {
  const { untagged, keepLast, olderThanDays, notPulledDays, tags } = conditions
  for (const [name, max] of NUMBERS_MAX)
    if (!(conditions[name] >= 0 && conditions[name] <= max))
      throw invalid(fieldOf(name), `${fieldOf(name)} is ${conditions[name]}`, `use a number from 1 to ${max}`)
  for (const name of ['repositories', 'tags'] as const) checkPatterns(name, conditions[name], fieldOf(name))
  if (untagged && keepLast + tags.length > 0) {
    const other = fieldOf(keepLast > 0 ? 'keepLast' : 'tags')
    throw invalid(other, `${other} is about tags, and ${fieldOf('untagged')} is not`, 'set two rules')
  }
  const included = tags.filter((pattern) => !pattern.startsWith('!'))
  const narrows = included.length > 0 && included.every((pattern) => /[^*]/.test(pattern))
  if (untagged || narrows || keepLast + olderThanDays + notPulledDays > 0) return
  const some = (['untagged', 'keepLast', 'olderThanDays', 'notPulledDays'] as const).map(fieldOf).join(', ')
  throw invalid(fieldOf('keepLast'), 'the rule has no condition', `name some tags, or one of ${some}`)
}

/** @throws INVALID_ARGUMENT */
export function checkPatterns(kind: keyof typeof PATTERNS, patterns: readonly string[], field: string): void {
  const [form, examples] = PATTERNS[kind]
  const help = `use patterns such as ${examples}`
  const wrong = patterns.find((pattern) => !form.test(pattern))
  if (wrong !== undefined) throw invalid(field, `${quoted(wrong)} is not a pattern for ${field}`, help)
  if (patterns.join(',').length > LIMITS.ruleTextLengthMax)
    throw invalid(field, `the patterns have more than ${LIMITS.ruleTextLengthMax} characters`, help)
}

function invalid(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
