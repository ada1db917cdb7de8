import { assert } from '../../model/assert.js'
import { isDiskFull } from '../../model/disk-full.js'
import { type ErrorReason, MarketplaceError } from '../../model/error.js'
import { isOutOfService } from '../../model/out-of-service.js'
import { type Clock, pause } from '../../runtime/clock.js'
import type { Random } from '../../runtime/random.js'

/** Back-off between attempts: full jitter below a bound that doubles each time. */
export const BACKOFF = { firstMs: 50, maxMs: 1_000 } as const

/**
 * Reasons for which a retry can succeed, on the same node or another one. All other reasons are refusals, which a retry
 * would only repeat. Retrying a write is safe, since it carries its request id.
 */
const CURABLE: ReadonlySet<ErrorReason> = new Set([
  'NOT_PROPOSED',
  'OUTCOME_UNKNOWN',
  'NO_LEADER',
  'NO_QUORUM',
  'UNREACHABLE',
  'SHUTTING_DOWN',
  'OVERLOADED',
  'REQUEST_TABLE_FULL',
  'CLOCK_SKEW',
  'STORAGE_FAILED',
  'STORAGE_CORRUPT',
  'STATE_CORRUPT',
  'BLOB_CORRUPT',
  'SEARCH_REBUILD_NEEDED',
  'INDEX_NOT_REACHED',
  'DEADLINE',
  'UPLOAD_INCOMPLETE',
  'NOT_CAUGHT_UP',
  'RULES_CHANGED',
])

export function isCurable(error: MarketplaceError): boolean {
  return CURABLE.has(error.reason) || isOutOfService(error)
}

/** Upper bound of the wait before a retry; `attempt` is 1 for the first retry. */
export function backoffBoundMs(attempt: number): number {
  return Math.min(BACKOFF.maxMs, BACKOFF.firstMs * 2 ** Math.min(attempt - 1, 20))
}

export interface RetryOptions {
  readonly clock: Clock
  readonly random: Random
  /** Number of nodes. After an unreachable node the next one is tried at once, until all have been tried. */
  readonly nodes: number
  /** Whether the next attempt at the same address can reach another node, as behind a load balancer. Default: false. */
  readonly mayBeBalanced?: boolean
  /** No attempt starts after this time. */
  readonly totalMs: number
  /** Up to this much of the longest attempt does not count towards `totalMs`. Default 0. */
  readonly uncountedMsMax?: number
}

/** Thrown by an attempt that certainly sent nothing. */
export class NothingSent extends Error {
  /** @param isLasting whether another attempt at the same node would fail too, until somebody changes a setting */
  constructor(
    readonly reason: MarketplaceError,
    readonly isLasting = false,
  ) {
    super(reason.message)
  }
}

/**
 * Repeats an attempt until it succeeds, is refused or runs out of time. The attempt itself switches to another node.
 * @throws the refusal, or the last error; OUTCOME_UNKNOWN if a write may have taken effect
 */
export async function withRetry<T>(
  options: RetryOptions & { readonly kind: 'read' | 'write' },
  attempt: () => Promise<T>,
): Promise<T> {
  const { clock, random, uncountedMsMax = 0 } = options
  const endMs = clock.monotonicMs() + options.totalMs
  let longestMs = 0
  /** How long the latest attempt took that a node answered. */
  let answerMs = 0
  let maybeDone = false
  /** Consecutive attempts on nodes where another one cannot succeed. */
  let out = 0
  /** Errors of the latest attempts, one for each node. */
  const latest: MarketplaceError[] = []
  for (let attempts = 1; ; attempts++) {
    const beganMs = clock.monotonicMs()
    let trouble: MarketplaceError
    try {
      return await attempt()
    } catch (error) {
      trouble = error instanceof NothingSent ? error.reason : asTrouble(error)
      const isLasting = error instanceof NothingSent && error.isLasting
      const isNodeOut = isOutOfService(trouble) && options.mayBeBalanced !== true
      out = isLasting || isNodeOut ? out + 1 : 0
      if (!isCurable(trouble) || out >= options.nodes) {
        // This attempt changed nothing, but one before it may have.
        throw out > 0 && maybeDone && options.kind === 'write' ? givenUp(trouble, attempts, true) : trouble
      }
      maybeDone ||=
        !(error instanceof NothingSent) && trouble.reason !== 'NOT_PROPOSED' && mayHaveActed(trouble)
    }
    const tookMs = clock.monotonicMs() - beganMs
    // The last attempt gets only the time that is left. If that is too little, the answer before it says more.
    const isCutShort = trouble.reason === 'DEADLINE' && tookMs < answerMs
    if (!isCutShort) latest.push(trouble)
    const isAnswer = trouble.reason !== 'DEADLINE' && trouble.reason !== 'UNREACHABLE'
    if (isAnswer) answerMs = tookMs
    longestMs = Math.max(longestMs, tookMs)
    if (latest.length > options.nodes) latest.shift()
    // A full disk waits for an operator, so the caller hears of it as soon as no other node is left to try.
    if (latest.length === options.nodes && isOutOfRoom(latest))
      throw givenUp(mostTelling(latest), attempts, options.kind === 'write' && maybeDone)
    const passOver =
      out > 0 ||
      (isDiskFull(trouble) && attempts < options.nodes) ||
      (trouble.reason === 'UNREACHABLE' && attempts < options.nodes)
    const waitMs = passOver ? 0 : random.below(backoffBoundMs(attempts)) + 1
    // Rate limits say when they end.
    const limitedMs = latest.length < options.nodes ? 0 : Math.min(...latest.map(rateLimitedMs))
    if (clock.monotonicMs() + Math.max(waitMs, limitedMs) >= endMs + Math.min(longestMs, uncountedMsMax))
      throw givenUp(mostTelling(latest), attempts, options.kind === 'write' && maybeDone)
    if (waitMs > 0) await pause(clock, waitMs)
  }
}

function rateLimitedMs({ reason, details }: MarketplaceError): number {
  return (reason === 'OVERLOADED' && Number(details.waitMs)) || 0
}

/** Returns the last error that a node answered with. That another node is down says less, unless none answered. */
function mostTelling(troubles: readonly MarketplaceError[]): MarketplaceError {
  const told = troubles.findLast(({ reason }) => reason !== 'UNREACHABLE') ?? troubles.at(-1)
  assert(told !== undefined, 'there was an attempt')
  return told
}

/** Whether a write may have taken effect despite this error. */
function mayHaveActed(trouble: MarketplaceError): boolean {
  return (
    trouble.reason === 'OUTCOME_UNKNOWN' || trouble.reason === 'UNREACHABLE' || trouble.reason === 'DEADLINE'
  )
}

/** Whether a node answered, and all that did spoke of a full disk. */
function isOutOfRoom(troubles: readonly MarketplaceError[]): boolean {
  const answers = troubles.filter(({ reason }) => reason !== 'UNREACHABLE')
  return answers.length > 0 && answers.every(isDiskFull)
}

function asTrouble(error: unknown): MarketplaceError {
  assert(error instanceof MarketplaceError, () => `an attempt failed with ${String(error)}`)
  return error
}

function givenUp(trouble: MarketplaceError, attempts: number, maybeDone: boolean): MarketplaceError {
  const times = attempts === 1 ? '1 attempt' : `${attempts} attempts`
  return new MarketplaceError({
    reason: maybeDone ? 'OUTCOME_UNKNOWN' : trouble.reason,
    message: `gave up after ${times}: ${trouble.message}`,
    help: maybeDone
      ? 'the write may have taken effect: check, or send it again with the same request id'
      : trouble.help || 'try again later',
    details: trouble.details,
    cause: trouble,
  })
}
