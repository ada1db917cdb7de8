import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { quoted } from '../model/quoted.js'
import type { JsonFields } from './json-fields.js'
import { type NamePattern, toNamePattern } from './upstream/upstream.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** What a rule can require of every version. Apply uses this list, so it may change only with a new cluster version. */
export const REQUIRABLE = [
  'authors',
  'categories',
  'description',
  'homepage',
  'keywords',
  'license',
  'readme',
  'repository',
] as const
export type Requirable = (typeof REQUIRABLE)[number]

/** What new versions must be like. An empty list, and 0, stand for no rule. */
export interface PublishRules {
  /** SPDX identifiers. One of them must be enough to use the version. */
  readonly licenses: readonly string[]
  /** The name of a new package must fit one of these, without its namespace. */
  readonly names: readonly NamePattern[]
  readonly required: readonly Requirable[]
  /** For each dependency, a version of this age must fit. */
  readonly minDependencyAgeDays: number
}

export const NO_PUBLISH_RULES: PublishRules = {
  licenses: [],
  names: [],
  required: [],
  minDependencyAgeDays: 0,
}

/** Changes some of the rules. */
export type PublishRuleChange = { readonly [Rule in keyof PublishRules]?: PublishRules[Rule] | undefined }

/** Returns the arguments to sign. An empty text removes a rule. */
export function publishRuleArguments(rules: PublishRuleChange) {
  const { licenses, names, required, minDependencyAgeDays } = rules
  return {
    licenses: licenses?.join(','),
    names: names?.join(','),
    required: required?.join(','),
    minDependencyAgeDays,
  }
}

/** Reads the rules that a change names. @throws INVALID_ARGUMENT, INVALID_NAME */
export function readPublishRules(fields: JsonFields): PublishRuleChange {
  const [licenses, names] = [listOf(fields, 'licenses'), listOf(fields, 'names')]
  const required = listOf(fields, 'required')
  const minDependencyAgeDays = fields.optionalCount('minDependencyAgeDays')
  if (minDependencyAgeDays !== undefined && minDependencyAgeDays > LIMITS.ruleDaysMax)
    throw fields.refused('minDependencyAgeDays', `is more than ${LIMITS.ruleDaysMax}`)
  return {
    ...(licenses && { licenses }),
    ...(names && { names: names.map((name) => toNameRule(name, 'arguments.names')) }),
    ...(required && { required: required.map((name) => toRequirable(name, fields)) }),
    ...(minDependencyAgeDays !== undefined && { minDependencyAgeDays }),
  }
}

/** Reads the begin of names, such as `web-*`, or a whole one. @throws INVALID_NAME */
export function toNameRule(text: string, field: string): NamePattern {
  if (!text.includes('/')) return toNamePattern(text, field)
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `${quoted(text)} has a namespace, and a rule about names has none`,
    help: 'name the namespace as the place where the rule holds',
  })
}

function toRequirable(text: string, fields: JsonFields): Requirable {
  const found = REQUIRABLE.find((each) => each === text)
  if (found !== undefined) return found
  throw fields.refused('required', `has an entry that is not one of ${REQUIRABLE.join(', ')}`)
}

/** Reads a list with commas, in a fixed order, so that the same rules are always the same bytes. */
export function listOf(fields: JsonFields, name: string): readonly string[] | undefined {
  const text = fields.optionalText(name)
  if (text === undefined) return undefined
  if (text === '') return []
  const entries = fields.shortText(name, LIMITS.ruleTextLengthMax).split(',')
  if (entries.includes('')) throw fields.refused(name, 'has an empty entry')
  return [...new Set(entries)].sort()
}
