import { Encoder } from '../../model/codec.js'
import { type ErrorReason, hasReason, MarketplaceError } from '../../model/error.js'
import { decodeMemberMessage } from '../../model/member-message.js'
import type { NodeId } from '../../model/node-id.js'
import type { Configuration, Member } from '../../raft/configuration.js'
import type { RaftStatus } from '../../raft/raft.js'
import { pause, type Timer } from '../../runtime/clock.js'
import { membersOf } from '../identity/member-list.js'
import type { Node } from '../node.js'
import type { NodeParts } from '../node-parts.js'
import { checkAddress } from './member-address.js'
import { notReady, type ReadinessParts } from './member-readiness.js'
import { busy, noLeader, notCaughtUp, obstacleOf, outcomeUnknown, refused } from './membership-refusal.js'
import {
  changesFor,
  decodeOutcome,
  decodeRequest,
  describeRequest,
  encodeOutcome,
  encodeRequest,
  type MembershipOutcome,
  type MembershipRequest,
  memberUnknown,
} from './membership-request.js'

const CHANGE = 'membership.change'
const TRANSFER = 'membership.transfer'
/** Default deadline of a request. */
const DEADLINE_MS = 10_000
/** Pause between two checks of the node's status. */
const LOOK_MS = 20
/** Pause before a change that has to wait is tried again. */
const OBSTACLE_LOOK_MS = 200
/** A forwarded request times out earlier than its caller by a tenth, but at most by this, so that the answer arrives in time. */
const FORWARD_MARGIN_MS_MAX = 1_000
/** How long this node watches its own log for the effect of a request whose answer was lost. */
const SEEN_HERE_MS = 2_000

export interface MembershipParts extends ReadinessParts, Pick<NodeParts, 'transport' | 'clock' | 'logger'> {
  readonly node: Pick<Node, 'nodeId' | 'status' | 'changeMembership' | 'transferLeadership'>
  /**
   * Resolves to the key that the member shows at its address; undefined for plain text.
   * @throws CLUSTER_MISMATCH if another node answers; UNREACHABLE or DEADLINE if none does; the member's own error if it
   *   refuses this node
   */
  meet(member: Member, deadlineMs: number): Promise<Uint8Array | undefined>
  /** Whether this node has ever known a node with this id. */
  isRemembered(id: NodeId): boolean
}

/** The leader after a transfer. `changed` is false if it was already the leader. */
export interface TransferOutcome {
  readonly changed: boolean
  readonly leader: NodeId
  readonly term: number
}

/**
 * Carries out the membership requests of an operator. A node that is not the leader forwards a request to the leader,
 * which never forwards it again. Each request waits until the change is possible, and then until it is in force. All
 * requests are idempotent: if nothing is left to change, they succeed with `changed: false`.
 */
export class MembershipChanger {
  constructor(private readonly parts: MembershipParts) {}

  /** Serves the requests that other members forward to this node. */
  serve(): void {
    const { transport, clock } = this.parts
    transport.serve(CHANGE, async (_from, call) => {
      const { request, deadlineMs } = decodeRequest(call.header)
      return { header: encodeOutcome(await this.#change(request, clock.monotonicMs() + deadlineMs)) }
    })
    transport.serve(TRANSFER, async (_from, call) => {
      const { deadlineMs, to } = decodeMemberMessage(TRANSFER, call.header, (input) => ({
        deadlineMs: input.uint(),
        to: input.optional(() => input.text() as NodeId),
      }))
      const { changed, leader, term } = await this.#handOver(to, clock.monotonicMs() + deadlineMs)
      return { header: new Encoder().bool(changed).text(leader).uint(term).finish() }
    })
  }

  /**
   * Changes the members, and resolves once the change is in force.
   * @throws MEMBER_UNKNOWN, MEMBER_EXISTS or MEMBERSHIP_REFUSED if a retry cannot help; NOT_CAUGHT_UP, NOT_PROPOSED or
   *   NO_LEADER if the change was not possible before the deadline; OUTCOME_UNKNOWN if it may be done: retry, or check
   *   the status
   */
  async change(request: MembershipRequest, deadlineMs = DEADLINE_MS): Promise<MembershipOutcome> {
    const endMs = this.#endMs(deadlineMs)
    const leader = await this.#leader(endMs)
    if (leader === this.parts.node.nodeId) return this.#change(request, endMs)
    const before = this.parts.node.status().raft
    const header = encodeRequest(request, this.#forwardMs(endMs))
    try {
      return decodeOutcome(await this.#forward(leader, CHANGE, header, endMs, describeRequest(request)))
    } catch (error) {
      // A removed leader stops answering once this node knows of the removal. Then this node's own log shows the effect
      // of the request, now or soon.
      const unknown = hasReason(error, 'OUTCOME_UNKNOWN')
      if (!unknown || isDone(request, before)) throw error
      return this.#seenHere(request, error, Math.min(endMs, this.parts.clock.monotonicMs() + SEEN_HERE_MS))
    }
  }

  /** Does the same, but fails instead of forwarding the request. @throws NOT_PROPOSED if this node does not lead */
  changeHere(request: MembershipRequest, deadlineMs: number): Promise<MembershipOutcome> {
    return this.#change(request, this.#endMs(deadlineMs))
  }

  async #seenHere(
    request: MembershipRequest,
    lost: MarketplaceError,
    endMs: number,
  ): Promise<MembershipOutcome> {
    for (;;) {
      const status = this.parts.node.status().raft
      if (isSettled(status) && isDone(request, status)) return outcome(status, true)
      if (this.parts.clock.monotonicMs() >= endMs) throw lost
      await this.#pause(LOOK_MS, endMs)
    }
  }

  /**
   * Transfers leadership to the given voter, or to the most caught-up one.
   * @throws MEMBER_UNKNOWN, MEMBERSHIP_REFUSED, NOT_PROPOSED, NO_LEADER, OUTCOME_UNKNOWN
   */
  async transfer(to: NodeId | undefined, deadlineMs = DEADLINE_MS): Promise<TransferOutcome> {
    const endMs = this.#endMs(deadlineMs)
    const leader = await this.#leader(endMs)
    if (leader === this.parts.node.nodeId) return this.#handOver(to, endMs)
    const header = new Encoder().uint(this.#forwardMs(endMs))
    header.optional(to, (id) => header.text(id))
    const what = 'the leadership transfer'
    const answer = await this.#forward(leader, TRANSFER, header.finish(), endMs, what)
    return decodeMemberMessage(TRANSFER, answer, (input) => ({
      changed: input.bool(),
      leader: input.text() as NodeId,
      term: input.uint(),
    }))
  }

  // — on the leader —

  async #change(asked: MembershipRequest, endMs: number): Promise<MembershipOutcome> {
    let request = asked
    // The end of the log, not the commit index: that of a newly elected leader may lag behind what was acknowledged.
    let atIndex = this.#leading().lastIndex
    let begun = false
    let told: ErrorReason | undefined
    let met = false
    let obstacle = notCaughtUp(
      [],
      'the members that were asked which packages they hold did not answer in time',
    )
    for (;;) {
      const status = this.#leading()
      const { configuration } = status
      if (!isSettled(status)) obstacle = busy('another membership change is in progress')
      else {
        const changes = changesFor(request, configuration)
        if (changes.length === 0) return outcome(status, false)
        this.#refuseUsedName(request, configuration)
        if (request.type === 'add' && !met) {
          const publicKey = await this.#until(endMs, checkAddress(this.parts, request), undefined)
          request = { ...request, member: { ...request.member, publicKey } }
          met = true
          continue
        }
        const missing = await this.#until(
          endMs,
          notReady(this.parts, configuration, changes, atIndex),
          obstacle,
        )
        // The members' answers are valid for one term only.
        if (missing === undefined && this.#leading().term !== status.term) continue
        if (missing === undefined) {
          const result = this.parts.node.changeMembership(changes)
          if (result.ok) {
            const done = await this.#settled(request, result, endMs)
            if (done !== undefined) return done
            begun = true
            atIndex = this.#leading().lastIndex
            continue
          }
          obstacle = obstacleOf(result, this.parts.node.status().raft)
        } else obstacle = missing
      }
      if (this.parts.clock.monotonicMs() >= endMs)
        throw begun ? outcomeUnknown(describeRequest(request), obstacle.message) : obstacle
      if (told !== obstacle.reason)
        this.parts.logger.info(
          { change: describeRequest(request), why: obstacle.message },
          'a membership change has to wait',
        )
      told = obstacle.reason
      await this.#pause(OBSTACLE_LOOK_MS, endMs)
    }
  }

  /**
   * Waits until the requested configuration is in force, committed and not joint. By then this node may no longer be the
   * leader, or even a member.
   * @returns undefined if this was only the first of two steps
   */
  async #settled(
    request: MembershipRequest,
    { term, index }: { readonly term: number; readonly index: number },
    endMs: number,
  ): Promise<MembershipOutcome | undefined> {
    for (;;) {
      const status = this.parts.node.status().raft
      if (isSettled(status) && isDone(request, status)) return outcome(status, true)
      if (status.role !== 'leader' || status.term !== term)
        throw outcomeUnknown(
          describeRequest(request),
          `${status.id} lost its leadership before the change was done`,
        )
      if (isSettled(status) && status.configurationIndex >= index) return undefined
      if (this.parts.clock.monotonicMs() >= endMs)
        throw outcomeUnknown(describeRequest(request), 'it was not committed in time')
      await this.#pause(LOOK_MS, endMs)
    }
  }

  #refuseUsedName(request: MembershipRequest, { voters, learners }: Configuration): void {
    if (request.type !== 'add') return
    const { id } = request.member
    if ([...voters, ...learners].some((member) => member.id === id) || !this.parts.isRemembered(id)) return
    throw new MarketplaceError({
      reason: 'MEMBER_EXISTS',
      field: 'id',
      message: `${id} was a member of this cluster before, and node ids are never reused`,
      help: 'give the new node another id and an empty data folder',
      details: { node: id },
    })
  }

  async #handOver(to: NodeId | undefined, endMs: number): Promise<TransferOutcome> {
    const { node } = this.parts
    const { configuration, term, id } = this.#leading()
    if (to === id) return { changed: false, leader: id, term }
    if (to !== undefined) refuseNoVoter(to, configuration)
    if (!node.transferLeadership(to)) throw busy('no other voter is reachable')
    for (;;) {
      const status = node.status()
      if (status.role !== 'leader' && status.leader !== undefined)
        return { changed: true, leader: status.leader, term: status.term }
      if (status.role === 'leader' && status.raft.transferring === undefined)
        throw busy(`${to ?? 'the next leader'} did not take over within an election timeout`)
      if (this.parts.clock.monotonicMs() >= endMs)
        throw outcomeUnknown('the leadership transfer', 'no new leader is known yet')
      await this.#pause(LOOK_MS, endMs)
    }
  }

  #leading(): RaftStatus {
    const { raft, fault } = this.parts.node.status()
    if (fault !== undefined) throw fault
    if (raft.role !== 'leader') throw busy(`${raft.id} is no longer the leader`)
    return raft
  }

  // — through the leader —

  async #leader(endMs: number): Promise<NodeId> {
    for (;;) {
      const { leader, fault } = this.parts.node.status()
      if (fault !== undefined) throw fault
      if (leader !== undefined) return leader
      if (this.parts.clock.monotonicMs() >= endMs) throw noLeader(this.parts.node.nodeId)
      await this.#pause(LOOK_MS, endMs)
    }
  }

  async #forward(
    leader: NodeId,
    procedure: string,
    header: Uint8Array,
    endMs: number,
    what: string,
  ): Promise<Uint8Array> {
    try {
      const deadlineMs = Math.max(1, endMs - this.parts.clock.monotonicMs())
      return (await this.parts.transport.call(leader, procedure, { header }, { deadlineMs })).header
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      const { reason, message } = error
      // These errors concern the leader itself, not the request. Another node will become leader.
      if (reason === 'MEMBER_REMOVED' || reason === 'IDENTITY_LOST') throw busy(message)
      if (reason !== 'UNREACHABLE' && reason !== 'DEADLINE') throw error
      throw outcomeUnknown(what, `the leader, ${leader}, did not answer: ${message}`)
    }
  }

  /** Resolves to the result of `work`, or to `instead` if it is not there by `endMs`. */
  async #until<T>(endMs: number, work: Promise<T>, instead: T): Promise<T> {
    const { clock } = this.parts
    let timer: Timer | undefined
    const late = new Promise<T>((resolve) => {
      timer = clock.after(Math.max(1, endMs - clock.monotonicMs()), () => resolve(instead))
    })
    try {
      return await Promise.race([work, late])
    } finally {
      timer?.cancel()
    }
  }

  #endMs(deadlineMs: number): number {
    return this.parts.clock.monotonicMs() + deadlineMs
  }

  #forwardMs(endMs: number): number {
    const leftMs = Math.max(0, endMs - this.parts.clock.monotonicMs())
    return Math.floor(leftMs - Math.min(FORWARD_MARGIN_MS_MAX, leftMs / 10))
  }

  #pause(ms: number, endMs: number): Promise<void> {
    return pause(this.parts.clock, Math.max(1, Math.min(ms, endMs - this.parts.clock.monotonicMs())))
  }
}

function isSettled({ configuration, configurationIndex, commit }: RaftStatus): boolean {
  return configuration.outgoing.length === 0 && configurationIndex <= commit
}

function isDone(request: MembershipRequest, { configuration }: RaftStatus): boolean {
  if (request.type === 'promote' && !membersOf(configuration).some(({ id }) => id === request.id))
    return false
  return changesFor(request, configuration).length === 0
}

function outcome({ configuration, configurationIndex }: RaftStatus, changed: boolean): MembershipOutcome {
  return { changed, index: configurationIndex, members: membersOf(configuration) }
}

function refuseNoVoter(id: NodeId, { voters, learners }: Configuration): void {
  if (voters.some((voter) => voter.id === id)) return
  if (!learners.some((learner) => learner.id === id)) throw memberUnknown(id)
  throw refused(`${id} does not vote`, `promote it first: \`ggen-market cluster promote ${id}\``, id)
}
