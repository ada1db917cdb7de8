import { assert } from '../model/assert.js'
import type { NodeId } from '../model/node-id.js'
import type { Configuration } from './configuration.js'

/**
 * Lets the leader serve reads without a round of heartbeats (thesis §6.4.1). Unlike ReadIndex, this depends on clocks: on
 * no member may `electionTicks` ticks pass in less than `leaseMs` of the leader's clock, however much the two clocks drift.
 * Ticks that come late or are skipped after a stall are harmless; ticks that come early are not.
 *
 * To choose `leaseMs`, take the election timeout without one tick, because the first tick may come at once. Then leave a
 * margin for drift: nine tenths of the rest is enough for good clocks.
 *
 * Either all members must have a lease, or none. Members that have one ignore candidates for an election timeout after they
 * heard a leader, even if they have restarted or heard of a later term since.
 */
export interface ReadLease {
  /** Returns milliseconds that never go back, and that keep counting while the process is stopped. */
  readonly monotonicMs: () => number
  readonly leaseMs: number
}

/** Settings of one member. The limits bound its memory. The caller decides how long a tick is. */
export interface RaftOptions {
  readonly id: NodeId
  /**
   * Returns a random whole number from 0 to limit − 1, for election timeouts and request ids. The core has no other
   * randomness.
   */
  readonly random: (limit: number) => number
  /**
   * Ticks without a leader before an election. Each timeout is drawn from `electionTicks + 1` to `2 × electionTicks − 1`. At
   * least 2. Default 10.
   */
  readonly electionTicks?: number
  /** Ticks between heartbeats. Must be less than `electionTicks`. Default 1. */
  readonly heartbeatTicks?: number
  /** Whether to ask for pre-votes before raising the term (thesis §9.6). Default true. */
  readonly preVote?: boolean
  /**
   * Whether a leader steps down if it hears no majority for an election timeout, and members that hear a leader ignore
   * candidates (thesis §6.2, §4.2.3). Default true.
   */
  readonly checkQuorum?: boolean
  /** Lets the leader serve reads under a lease. Needs `checkQuorum`. Default: none, so a round confirms each read. */
  readonly lease?: ReadLease | undefined
  /**
   * Preference for this member as leader, 1 to 10. Each step below 10 adds half an election timeout to its timeouts.
   * Default 10.
   */
  readonly priority?: number
  /** Most unanswered append messages to one peer. Default 128. */
  readonly inflightMessagesMax?: number
  /** Most bytes of unanswered entries to one peer. Default 8 MiB. */
  readonly inflightBytesMax?: number
  /** Most bytes of entries in one append message. One entry always fits. Default 1 MiB. */
  readonly appendBytesMax?: number
  /** Most bytes that are proposed but not committed. Further proposals are refused as `overloaded`. Default 64 MiB. */
  readonly uncommittedBytesMax?: number
  /** Most bytes of entries that the state machine has received but not applied. One entry always fits. Default 8 MiB. */
  readonly applyBytesMax?: number
  /** Most reads that may wait at once, this member's and those of followers. Default 16,384. */
  readonly readContextsMax?: number
  /** A learner that lacks more entries than this is not promoted. Default 1,000. */
  readonly promotionLagEntriesMax?: number
  /**
   * Whether the members may change like this, as far as the applied state says. A member appends no other change, whoever leads. A change
   * that is allowed must stay so, and every correct leader must know that it is allowed before it proposes it. Default: always.
   */
  readonly mayMembersChange?: (before: Configuration, next: Configuration) => boolean
  /**
   * Whether a command may change what `mayMembersChange` says. The leader changes no members until it has applied all such commands of its
   * log: the other members may have applied them already, and would never append the change. Default: none does.
   */
  readonly decidesMembers?: (command: Uint8Array) => boolean
  /** Whether this member may start an election while this configuration is in force. Default: always. */
  readonly mayCampaign?: (configuration: Configuration) => boolean
}

export type CompleteRaftOptions = Required<Omit<RaftOptions, 'lease'>> & Pick<RaftOptions, 'lease'>

const DEFAULTS = {
  electionTicks: 10,
  heartbeatTicks: 1,
  preVote: true,
  checkQuorum: true,
  lease: undefined,
  priority: 10,
  inflightMessagesMax: 128,
  inflightBytesMax: 8 << 20,
  appendBytesMax: 1 << 20,
  uncommittedBytesMax: 64 << 20,
  applyBytesMax: 8 << 20,
  readContextsMax: 16_384,
  promotionLagEntriesMax: 1_000,
  mayMembersChange: () => true,
  decidesMembers: () => false,
  mayCampaign: () => true,
} as const

const WHOLE_NUMBERS = [
  'electionTicks',
  'heartbeatTicks',
  'priority',
  'inflightMessagesMax',
  'inflightBytesMax',
  'appendBytesMax',
  'uncommittedBytesMax',
  'applyBytesMax',
  'readContextsMax',
  'promotionLagEntriesMax',
] as const

export function completeRaftOptions(options: RaftOptions): CompleteRaftOptions {
  const complete = { ...DEFAULTS, ...options }
  for (const name of WHOLE_NUMBERS) {
    assert(Number.isSafeInteger(complete[name]) && complete[name] > 0, () => `${name} ${complete[name]}`)
  }
  assert(complete.lease === undefined || complete.checkQuorum, 'a read lease needs checkQuorum')
  assert(complete.electionTicks > 1, 'electionTicks must be at least 2')
  assert(complete.priority <= 10, () => `priority ${complete.priority} above 10`)
  assert(
    complete.heartbeatTicks < complete.electionTicks,
    () => `heartbeatTicks ${complete.heartbeatTicks} not below electionTicks ${complete.electionTicks}`,
  )
  return complete
}
