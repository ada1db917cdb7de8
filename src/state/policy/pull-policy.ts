import { formatAccessScope, parseAccessScope } from '../../access/access-scope.js'
import {
  type Acceptance,
  NO_PULL_RULES,
  type PullRuleChange,
  type PullRules,
} from '../../access/pull-rules.js'
import { type Decoder, Encoder } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The part of a namespace's rules that is about pulls and vulnerabilities. */
export interface PullPolicy {
  readonly pull: PullRules
  /** Some may have expired. */
  readonly accepted: readonly SignedAcceptance[]
  /** Whether nodes record who downloads what. Only that of the whole registry counts. */
  readonly downloadHistory: boolean
}

export interface SignedAcceptance extends Acceptance {
  readonly keyId: KeyId
}

export const NO_PULL_POLICY: PullPolicy = { pull: NO_PULL_RULES, accepted: [], downloadHistory: true }

/** @throws LIMIT_EXCEEDED */
export function changedPullPolicy(
  before: PullPolicy,
  { pull, accept, downloadHistory }: PullRuleChange,
  keyId: KeyId,
  nowMs: number,
): PullPolicy {
  return {
    pull: {
      signedBy: pull?.signedBy ?? before.pull.signedBy,
      scanned: pull?.scanned ?? before.pull.scanned,
      severityMax: pull?.severityMax ?? before.pull.severityMax,
    },
    accepted:
      accept === undefined ? before.accepted : withAcceptance(before.accepted, { ...accept, keyId }, nowMs),
    downloadHistory: downloadHistory ?? before.downloadHistory,
  }
}

/** Replaces the one for the same advisory and package, and drops those that have expired. */
function withAcceptance(
  before: readonly SignedAcceptance[],
  added: SignedAcceptance,
  nowMs: number,
): SignedAcceptance[] {
  const isReplaced = (each: Acceptance) =>
    each.advisory === added.advisory && packageOf(each) === packageOf(added)
  const all = [...before.filter((each) => !isReplaced(each)), added].filter(({ untilMs }) => untilMs > nowMs)
  if (all.length <= LIMITS.acceptancesMax) return all
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.accept',
    message: `the namespace has ${LIMITS.acceptancesMax} accepted vulnerabilities, the limit`,
    help: 'withdraw one first, or accept one for the whole namespace instead of each package',
    details: { limit: String(LIMITS.acceptancesMax) },
  })
}

function packageOf(acceptance: Acceptance): string | undefined {
  return acceptance.package && formatAccessScope(acceptance.package)
}

export function isSamePullPolicy(one: PullPolicy, other: PullPolicy): boolean {
  const bytesOf = (policy: PullPolicy) => encodePullPolicy(new Encoder(), policy).view()
  return Buffer.compare(bytesOf(one), bytesOf(other)) === 0
}

export function encodePullPolicy(out: Encoder, { pull, accepted, downloadHistory }: PullPolicy): Encoder {
  out.list(pull.signedBy, (key) => out.text(key))
  out.bool(pull.scanned).text(pull.severityMax).bool(downloadHistory)
  return out.list(accepted, (each) => {
    out.text(each.advisory).optional(packageOf(each), (name) => out.text(name))
    out.text(each.reason).uint(each.untilMs).hex(each.keyId, 8)
  })
}

export function decodePullPolicy(input: Decoder): PullPolicy {
  return {
    pull: {
      signedBy: input.list(() => input.text()),
      scanned: input.bool(),
      severityMax: input.text() as PullRules['severityMax'],
    },
    downloadHistory: input.bool(),
    accepted: input.list(() => ({
      advisory: input.text(),
      package: input.optional(() => parseAccessScope(input.text())),
      reason: input.text(),
      untilMs: input.uint(),
      keyId: input.hex(8) as KeyId,
    })),
  }
}
