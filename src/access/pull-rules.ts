import { SEVERITIES, type Severity } from '../model/advisory.js'
import { LIMITS } from '../model/limit.js'
import { type AccessScope, formatAccessScope, parseAccessScope } from './access-scope.js'
import type { JsonFields } from './json-fields.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** Which images of a namespace can be pulled. */
export interface PullRules {
  /** Public keys, as DER in base64. cosign must have signed the image with one of them. Empty: no such rule. */
  readonly signedBy: readonly string[]
  /** Whether the image needs an SBOM from a scanner. */
  readonly scanned: boolean
  /** The highest severity that its vulnerabilities may have, unless they are accepted. It needs such an SBOM too. Empty: any. */
  readonly severityMax: Severity | ''
}

export const NO_PULL_RULES: PullRules = { signedBy: [], scanned: false, severityMax: '' }

export function hasPullRules(rules: PullRules): boolean {
  return rules.signedBy.length > 0 || needsScan(rules)
}

export function needsScan({ scanned, severityMax }: PullRules): boolean {
  return scanned || severityMax !== ''
}

/** A vulnerability that an owner has decided to live with for a time. */
export interface Acceptance {
  /** The id of an advisory, or a CVE. */
  readonly advisory: string
  /** A package or a repository. Absent: all in the namespace. */
  readonly package?: AccessScope | undefined
  readonly reason: string
  /** 0 withdraws it. */
  readonly untilMs: number
}

/** The part of a change of rules that is about pulls and vulnerabilities. What is absent stays as it is. */
export interface PullRuleChange {
  readonly pull?: { readonly [Rule in keyof PullRules]?: PullRules[Rule] | undefined } | undefined
  readonly accept?: Acceptance | undefined
  /** Whether nodes record who downloads what. Only for the whole registry. */
  readonly downloadHistory?: boolean | undefined
}

/** The signed arguments that an earlier cluster version does not know. The others only come with `accept`. */
export const PULL_RULE_ARGUMENTS = [
  'pullSignedBy',
  'pullScanned',
  'pullSeverityMax',
  'accept',
  'downloadHistory',
]

export function pullRuleArguments({ pull, accept, downloadHistory }: PullRuleChange) {
  return {
    pullSignedBy: pull?.signedBy?.join(','),
    pullScanned: switchText(pull?.scanned),
    pullSeverityMax: pull?.severityMax,
    accept: accept?.advisory,
    package: accept?.package && formatAccessScope(accept.package),
    reason: accept?.untilMs ? accept.reason : undefined,
    until: accept?.untilMs ? new Date(accept.untilMs).toISOString() : undefined,
    downloadHistory: switchText(downloadHistory),
  }
}

/** Returns only the fields that are given. @throws INVALID_ARGUMENT, INVALID_NAME */
export function readPullRuleChange(fields: JsonFields): PullRuleChange {
  const pull = {
    signedBy: readKeys(fields),
    scanned: readSwitch(fields, 'pullScanned'),
    severityMax:
      fields.optionalText('pullSeverityMax') === undefined
        ? undefined
        : fields.oneOf<Severity | ''>('pullSeverityMax', ['', ...SEVERITIES]),
  }
  const accept = readAcceptance(fields)
  const downloadHistory = readSwitch(fields, 'downloadHistory')
  return {
    ...(Object.values(pull).some((rule) => rule !== undefined) && { pull }),
    ...(accept && { accept }),
    ...(downloadHistory !== undefined && { downloadHistory }),
  }
}

function readKeys(fields: JsonFields): string[] | undefined {
  const text = fields.optionalText('pullSignedBy')
  if (text === undefined) return undefined
  const keys = text === '' ? [] : text.split(',')
  const isKey = (key: string) => key.length <= LIMITS.pullKeyLengthMax && /^[A-Za-z0-9+/]+=*$/.test(key)
  if (keys.length <= LIMITS.pullKeysMax && keys.every(isKey)) return keys
  throw fields.refused('pullSignedBy', `is not a list of at most ${LIMITS.pullKeysMax} public keys in base64`)
}

function readAcceptance(fields: JsonFields): Acceptance | undefined {
  if (fields.optionalText('accept') === undefined) return undefined
  const advisory = fields.shortText('accept', LIMITS.advisoryIdLengthMax)
  const name = fields.optionalText('package')
  const scope =
    name === undefined ? undefined : parseAccessScope(name, 'arguments.package', fields.namespaceRule)
  if (scope !== undefined && scope.name === undefined) throw fields.refused('package', 'is no package')
  const untilMs = fields.optionalTime('until') ?? 0
  const reason = untilMs === 0 ? '' : fields.shortText('reason', LIMITS.acceptanceReasonLengthMax)
  return { advisory, package: scope, reason, untilMs }
}

function switchText(isOn: boolean | undefined): string | undefined {
  if (isOn === undefined) return undefined
  return isOn ? 'on' : 'off'
}

function readSwitch(fields: JsonFields, name: string): boolean | undefined {
  return fields.optionalText(name) === undefined ? undefined : fields.oneOf(name, ['on', 'off']) === 'on'
}

/** Whether these accepted ids cover an advisory. One about several CVEs needs its own id, or all of those. */
export function isAccepted(
  { id, aliases }: { readonly id: string; readonly aliases: readonly string[] },
  accepted: (id: string) => boolean,
): boolean {
  if (accepted(id)) return true
  const cves = aliases.filter((alias) => alias.startsWith('CVE-'))
  return cves.length > 1 ? cves.every(accepted) : aliases.some(accepted)
}
