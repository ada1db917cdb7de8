import type { ClusterMember, MembersAnswer } from '../../client/cluster/cluster-members.js'
import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { lossOf } from '../../client/cluster/member-standing.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { counted } from '../../model/count.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import type { CommandContext } from '../command-context.js'
import { CHANGE_SECONDS_DEFAULT } from '../time-limit.js'
import { whileWaiting } from '../while-waiting.js'
import { toldOfVoters } from './missing-majority.js'

/**
 * Reads the status of the cluster, starts a change and shows what it is waiting for. The time limit covers all of this, except the
 * time that the user takes to answer a question.
 */
export async function changed<Answer>(
  context: CommandContext,
  change: (client: MarketplaceClient, before: ClusterStatus) => Promise<Answer>,
  waitsFor: (status: ClusterStatus) => string,
  check: (status: ClusterStatus) => void | Promise<void> = () => {},
): Promise<{ before: ClusterStatus; answer: Answer }> {
  const allMs = context.timeoutMs(CHANGE_SECONDS_DEFAULT)
  const beganMs = performance.now()
  const before = await context.withClusterFor(allMs, (client) => client.clusterStatus())
  const leftMs = Math.max(1, allMs - (performance.now() - beganMs))
  await check(before)
  let seen = before
  const look = (status: ClusterStatus) => {
    seen = status
    return waitsFor(status)
  }
  const answer = await context.withClusterFor(leftMs, async (client) => {
    const work = change(client, before).catch(toldOfChange)
    return whileWaiting(context.output.waitingLine(), client, work, look).catch((error: unknown) => {
      throw toldOfVoters(error, seen)
    })
  })
  return { before, answer }
}

/** Replaces the help of an unknown outcome. A membership change has no request id, because repeating it is safe. */
function toldOfChange(error: unknown): never {
  if (!hasReason(error, 'OUTCOME_UNKNOWN')) throw error
  // The last answer says that nothing is done yet, so the outcome of earlier attempts does not matter.
  if (hasReason(error.cause, 'NOT_CAUGHT_UP')) throw error.cause
  const { reason, message, field, details } = error
  const help = 'check `ggen-market cluster status`, or run the command again; it is safe to repeat'
  throw new MarketplaceError({ reason, message, help, field, details, cause: error })
}

/** @param changed according to the status before the command. After a retry, the answer itself says that nothing changed */
export function tell(
  context: CommandContext,
  answer: MembersAnswer,
  changed: boolean,
  what: Readonly<Record<string, string | number>>,
  lines: readonly string[],
): void {
  const { index, historyId, members } = answer
  context.output.result({ ...what, changed: changed || answer.changed, index, historyId, members }, lines)
}

export function votersLine(members: readonly ClusterMember[]): string {
  const voters = members.filter((member) => member.voter)
  const loss = lossOf(Math.floor((voters.length - 1) / 2))
  return `${counted(voters.length, 'voter')} (${voters.map(({ id }) => id).join(', ')}): the cluster ${loss}`
}

export function refused(why: string, help = ''): MarketplaceError {
  return new MarketplaceError({
    reason: 'MEMBERSHIP_REFUSED',
    message: `the members were not changed: ${why}`,
    help,
  })
}

/**
 * Returns the error of a command that has made changes before it failed. Nodes, also released ones, speak only of the step that failed, so
 * their words for "unchanged" are corrected.
 */
export function afterSteps(error: unknown, done: readonly string[], command: string): unknown {
  if (done.length === 0 || !(error instanceof MarketplaceError)) return error
  const { reason, field, details } = error
  const why = error.message.replace(/^the members (were not changed|stay as they are( for now)?): /, '')
  const help = error.help.replace('nothing was changed', 'that step was not made')
  return new MarketplaceError({
    reason,
    field,
    message: `${done.join('; ')}; but the next step is not done: ${why}`,
    help: [help, `to continue, run: ggen-market ${command}`].filter((each) => each !== '').join('; '),
    details: { ...details, done: done.join('; ') },
    cause: error,
  })
}
