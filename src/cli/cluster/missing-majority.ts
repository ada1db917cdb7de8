import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { answering, toleranceOf } from '../../client/cluster/member-standing.js'
import { type ErrorReason, MarketplaceError } from '../../model/error.js'

/** Reasons with which calls fail in a cluster without a leader. Each is only one node's view, or no answer at all. */
const OF_NO_LEADER: ReadonlySet<ErrorReason> = new Set([
  'NO_LEADER',
  'NO_QUORUM',
  'NOT_PROPOSED',
  'OUTCOME_UNKNOWN',
  'UNREACHABLE',
  'DEADLINE',
])

/** Returns the error. If the cluster had no leader or no majority when it was last seen, returns an error that lists the voters that answer. */
export function toldOfVoters(error: unknown, seen: ClusterStatus): unknown {
  if (!(error instanceof MarketplaceError) || !OF_NO_LEADER.has(error.reason)) return error
  const { voters, up, majority, spare } = toleranceOf(seen)
  if (spare >= 0 && seen.leader !== undefined) return error
  const who = answering(seen).join(', ')
  const answer = up === 1 ? 'answers' : 'answer'
  const unknown = error.reason === 'OUTCOME_UNKNOWN'
  return new MarketplaceError({
    reason: unknown ? 'OUTCOME_UNKNOWN' : spare < 0 ? 'NO_QUORUM' : 'NO_LEADER',
    message: `no leader: ${up} of ${voters} voters ${answer}${who === '' ? '' : ` (${who})`}; a majority is ${majority}`,
    help:
      (spare < 0 ? 'start the voters that do not answer' : 'try again in a moment') +
      (unknown
        ? ', then check `ggen-market cluster status` or run the command again; it is safe to repeat'
        : '; nothing was changed'),
    details: error.details,
    cause: error,
  })
}
