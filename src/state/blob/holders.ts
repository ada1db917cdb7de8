import type { RegisterCommand } from '../../model/command.js'
import type { NodeId } from '../../model/node-id.js'
import type { Member } from '../../raft/configuration.js'
import type { ApplyContext } from '../apply-context.js'
import { type CommandResult, type RefusedResult, refused } from '../command-result.js'
import { readLeasesEndedUntilMs } from './ended-leases.js'

/** Where blobs are. */
type Copies = Pick<RegisterCommand, 'holders' | 'leaseEndMs'>

/**
 * Checks that the blobs of a new version are safe. A majority of the voters must hold them, in each half of a joint
 * configuration: then every later majority includes a holder. Their leases must not have ended: then no holder can have
 * collected them.
 */
export function checkHolders(
  { configuration, counters, writer }: Pick<ApplyContext, 'configuration' | 'counters' | 'writer'>,
  command: Copies,
): RefusedResult | undefined {
  const halves = configuration === undefined ? [] : [configuration.voters, configuration.outgoing]
  const held =
    configuration !== undefined &&
    halves.every((half, at) => (at === 1 && half.length === 0) || holdsMajority(half, command.holders))
  if (!held) {
    const voters = halves
      .map((half) => half.map((member) => member.id).join(', '))
      .filter((each) => each !== '')
    return refused({
      reason: 'BLOB_MISSING',
      field: 'holders',
      message: `the uploaded files are not on a majority of ${voters.join(' and of ') || 'an unknown configuration'}, but on ${command.holders.join(', ') || 'no member'}`,
      help: 'upload the package again',
      details: { holders: command.holders.join(', ') },
    })
  }
  if (command.leaseEndMs <= readLeasesEndedUntilMs(writer))
    return refused({
      reason: 'LEASE_EXPIRED',
      field: 'lease_end',
      message: 'the lease of the uploaded files was ended early, because an admin collected garbage',
      help: 'upload the package again',
    })
  if (command.leaseEndMs > counters.logTimeMs) return undefined
  return refused({
    reason: 'LEASE_EXPIRED',
    field: 'lease_end',
    message: `the lease of the uploaded files ended at ${command.leaseEndMs}, and log time is ${counters.logTimeMs}`,
    help: 'upload the package again',
  })
}

/**
 * Whether a refusal is about the copies of the blobs only: the members changed after the holders were named, or the
 * leases ran out. Such a refusal is not remembered, because a retry of the same request may name other copies.
 */
export function isAboutCopies(result: CommandResult): boolean {
  return result.type === 'refused' && (result.field === 'holders' || result.field === 'lease_end')
}

function holdsMajority(members: readonly Member[], holders: readonly NodeId[]): boolean {
  const holding = members.filter((member) => holders.includes(member.id)).length
  return holding * 2 > members.length
}
