// Chooses the checks of one run of CI.
import type { Check, CheckRun } from './check.js'

/** The listed times of one run add up to at most this. The build and the installs come on top. */
export const BUDGET_SECONDS = 29 * 60

export interface Candidate {
  readonly check: Check
  readonly lastRun: CheckRun | undefined
  /** As {@link CheckRun.guardedHash}, for the present commit. */
  readonly guardedHash: string
}

/** Why a check is due, most urgent first. */
export const REASONS = ['always', 'failed', 'never run', 'changed', 'unchanged'] as const
export type Reason = (typeof REASONS)[number]

export function reasonOf({ check, lastRun, guardedHash }: Candidate): Reason {
  if (check.always) return 'always'
  if (lastRun === undefined) return 'never run'
  if (lastRun.outcome === 'failed') return 'failed'
  return lastRun.guardedHash === guardedHash ? 'unchanged' : 'changed'
}

/**
 * Returns the checks that fit the budget, in the order to run them: by their reason, and then those that have waited longest.
 * @param commitCount decides among checks that never ran
 */
export function choose(
  candidates: readonly Candidate[],
  commitCount: number,
  budgetSeconds = BUDGET_SECONDS,
): Candidate[] {
  const chosen = candidates.filter(({ check }) => check.always)
  const optional = candidates.filter(({ check }) => !check.always)
  let leftSeconds = budgetSeconds - secondsOf(chosen)
  const queue = rotate(optional, commitCount, leftSeconds).sort(byUrgency)
  for (const candidate of queue) {
    if (candidate.check.seconds > leftSeconds) continue
    chosen.push(candidate)
    leftSeconds -= candidate.check.seconds
  }
  return chosen
}

function byUrgency(one: Candidate, other: Candidate): number {
  const byReason = REASONS.indexOf(reasonOf(one)) - REASONS.indexOf(reasonOf(other))
  const byAge = (one.lastRun?.endedMs ?? 0) - (other.lastRun?.endedMs ?? 0)
  return byReason || byAge
}

/** Packs the checks into batches that each fit one run, and puts the next batch first with each commit. */
function rotate(candidates: readonly Candidate[], commitCount: number, batchSeconds: number): Candidate[] {
  const batches: Candidate[][] = []
  for (const candidate of candidates) {
    const withRoom = batches.find((batch) => secondsOf([...batch, candidate]) <= batchSeconds)
    if (withRoom === undefined) batches.push([candidate])
    else withRoom.push(candidate)
  }
  const first = commitCount % batches.length
  return [...batches.slice(first), ...batches.slice(0, first)].flat()
}

function secondsOf(candidates: readonly Candidate[]): number {
  return candidates.reduce((sum, { check }) => sum + check.seconds, 0)
}
