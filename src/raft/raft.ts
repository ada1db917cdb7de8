import { assert, assertNever } from '../model/assert.js'
import type { NodeId } from '../model/node-id.js'
import { type Breach, breachOf, breachOfSnapshot, isFatal, TERM_LEAP_MAX } from './breach.js'
import { ChangeReporter } from './change-reporter.js'
import type { Effect } from './effect.js'
import {
  answerPreVote,
  answerVote,
  Ballot,
  drawTimeoutTicks,
  requestVotes,
  suspicionTicks,
} from './election.js'
import type { Entry, SnapshotMark } from './entry.js'
import { acceptAppend, judgeSnapshot } from './follower.js'
import { Leader } from './leader.js'
import { entryBytes, type RecoveredState, sameMark } from './log.js'
import { RaftMember } from './member.js'
import type { MembershipChange } from './membership-change.js'
import { isFromLeader, isQuestionAboutLater, type Message } from './message.js'
import { completeRaftOptions, type RaftOptions } from './options.js'
import type { ChangeResult, ProposeResult } from './proposal-result.js'
import { ForwardedReads, type ReadWish } from './read-index.js'
import { type RaftStatus, statusOf } from './status.js'

export type { ChangeResult, ProposeResult } from './proposal-result.js'
export type { PeerStatus, RaftStatus } from './status.js'

/**
 * The consensus of one member, as a deterministic object. Inputs change private state, and {@link drain} returns what is to
 * be done. It has no clock, no I/O, and no randomness but the injected one. {@link Effect} states the duties of the caller.
 */
export class Raft {
  readonly #member: RaftMember
  readonly #forwarded: ForwardedReads
  #leader: Leader | undefined
  #ballot: Ballot | undefined
  /** Ticks since this member last heard a leader, gave a vote or started an election. */
  #elapsed = 0
  #timeoutTicks = 0
  /** Ticks since this member last heard a leader of any term. */
  #sinceLeader: number
  /** The connection to the leader was lost, and the leader has not been heard since. */
  #suspects = false
  #installing: SnapshotMark | undefined
  /** A fatal breach was found: every input is ignored from then on. */
  #broken = false
  readonly #reporter: ChangeReporter

  constructor(options: RaftOptions, recovered: RecoveredState) {
    const complete = completeRaftOptions(options)
    this.#member = new RaftMember(complete, recovered)
    this.#forwarded = new ForwardedReads(complete.random(2 ** 31) * 2 ** 21)
    // With leases, a start counts as having just heard a leader: this node may have heard one right before it stopped.
    this.#sinceLeader = complete.lease === undefined ? complete.electionTicks : 0
    this.#reporter = new ChangeReporter(this.#member)
    this.#restartTimer()
  }

  /** Advances time by one step. After a stall the caller handles queued messages first, and then ticks at most once. */
  tick(): void {
    if (this.#broken) return
    const { options } = this.#member
    for (const context of this.#forwarded.tick(options.electionTicks)) this.#failRead(context)
    this.#sinceLeader++
    if (this.#leader !== undefined) {
      if (!this.#leader.tick()) this.#becomeFollower(this.#member.term, undefined)
      return
    }
    if (++this.#elapsed >= this.#timeoutTicks) this.campaign()
  }

  /** Handles a member's message. It may come late or repeatedly, and be wrong in any way: see {@link ./breach.js!Breach}. */
  step(message: Message): void {
    const member = this.#member
    assert(message.to === member.id, () => `message to ${message.to} at ${member.id}`)
    if (this.#broken) return
    const breach = breachOf(message, member, this.#leader, this.#installing !== undefined)
    if (breach !== undefined) {
      this.#meet(breach)
      if (breach.rule === 'term-leap' && !isQuestionAboutLater(message)) {
        this.#becomeFollower(member.term + TERM_LEAP_MAX, undefined)
      }
      return
    }
    if (this.#refusesElection(message)) return
    if (message.term > member.term && !isQuestionAboutLater(message)) {
      this.#becomeFollower(message.term, isFromLeader(message) ? message.from : undefined)
    }
    if (message.term < member.term) {
      this.#answerOlderTerm(message)
      return
    }
    if (isFromLeader(message)) this.#hearLeader(message.from)
    this.#dispatch(message)
  }

  /** Appends commands to the log, all or none. Each is later applied or replaced; (term, index) shows the caller which. */
  propose(payloads: readonly Uint8Array[], stampMs: number): ProposeResult {
    const { term, leader } = this.#member
    if (this.#leader === undefined || this.#broken) return { ok: false, reason: 'not-leader', leader }
    if (this.#leader.transferring !== undefined) {
      return { ok: false, reason: 'transferring', leader: this.#leader.transferring }
    }
    const bytes = payloads.reduce((sum, payload) => sum + entryBytes({ payload }), 0)
    if (!this.#leader.hasRoom(bytes)) return { ok: false, reason: 'overloaded', leader }
    return { ok: true, term, firstIndex: this.#leader.append('command', payloads, stampMs) }
  }

  /** Changes the members. Done once the configuration in force is committed and not joint: see {@link status}. */
  changeMembership(changes: readonly MembershipChange[]): ChangeResult {
    const { term, leader } = this.#member
    if (this.#leader === undefined || this.#broken)
      return { ok: false, reason: 'not-leader', id: undefined, leader }
    if (this.#leader.transferring !== undefined) {
      return { ok: false, reason: 'transferring', id: this.#leader.transferring, leader }
    }
    const result = this.#leader.changeMembership(changes)
    return typeof result === 'number' ? { ok: true, term, index: result } : { ok: false, ...result, leader }
  }

  /** Asks for a read index. The answer is one `read-ready` or `read-failed` effect that carries the context. */
  readIndex(context: number): void {
    const { leader, options } = this.#member
    if (this.#broken) {
      this.#failRead(context)
      return
    }
    if (this.#leader !== undefined) {
      if (!this.#leader.read({ from: undefined, id: context })) this.#failRead(context)
      return
    }
    if (leader === undefined || this.#forwarded.count >= options.readContextsMax) {
      this.#failRead(context)
      return
    }
    this.#member.send({ type: 'read-request', to: leader, id: this.#forwarded.add(context) })
  }

  /** Called when all persists up to sequence are durable. */
  persisted(sequence: number): void {
    const { log } = this.#member
    log.durability.confirm(sequence)
    if (this.#member.role === 'candidate') this.#countOwnVote()
    this.#leader?.persisted()
  }

  /** The state machine has applied everything up to index. */
  applied(index: number): void {
    // An installed snapshot may already have overtaken entries that were still being applied.
    if (index > this.#member.log.applied) this.#member.log.appliedTo(index)
  }

  /** Drops the log up to index. The durable state holds the effects of these entries, and the log store a mark for them. */
  compact(index: number): void {
    this.#member.log.compact(index)
  }

  /** The index up to which a compaction may cut, so that a tail within both limits stays for slow followers. */
  beforeTail(entriesMax: number, bytesMax: number): number {
    return this.#member.log.beforeTail(entriesMax, bytesMax)
  }

  /** Returns the mark for a snapshot or a compaction at index, which must lie between the log's mark and its end. */
  markAt(index: number): SnapshotMark {
    return this.#member.log.markAt(index)
  }

  /** Takes a complete, checked snapshot from the leader of that term. Leads to `install-snapshot` or `discard-snapshot`. */
  snapshotReceived(from: NodeId, term: number, mark: SnapshotMark): void {
    const member = this.#member
    const breach = breachOfSnapshot(from, term, mark, member)
    if (breach !== undefined) this.#meet(breach)
    if (breach !== undefined || this.#broken) {
      member.outbox.push({ type: 'discard-snapshot', mark })
      return
    }
    if (term > member.term) this.#becomeFollower(term, from)
    // If the mark has a later term, its sender was deposed before it read its state.
    const stale = term < member.term || mark.term > term
    if (stale || this.#leader !== undefined || this.#installing !== undefined) {
      member.outbox.push({ type: 'discard-snapshot', mark })
      return
    }
    this.#hearLeader(from)
    if (judgeSnapshot(member, mark)) {
      this.#installing = mark
      member.outbox.push({ type: 'install-snapshot', mark, from })
      return
    }
    member.promise({ type: 'append-accepted', to: from, index: member.log.commit })
  }

  /** Called when the state was replaced and the log store was reset to the mark. */
  installed(mark: SnapshotMark): void {
    const member = this.#member
    const { log } = member
    assert(
      this.#installing !== undefined && sameMark(this.#installing, mark),
      () => `installed ${mark.index}, in progress ${this.#installing?.index}`,
    )
    this.#installing = undefined
    if (log.lastIndex > mark.index) member.outbox.push({ type: 'truncated', fromIndex: mark.index + 1 })
    log.reset(mark)
    if (member.leader !== undefined) {
      member.promise({ type: 'append-accepted', to: member.leader, index: mark.index })
    }
  }

  /** Ends a `send-snapshot`. `index` is that of the snapshot sent. */
  snapshotFinished(to: NodeId, ok: boolean, index: number): void {
    this.#leader?.snapshotFinished(to, ok, index)
  }

  /** Called when the connection to a member was lost, probably with the last messages. If it is the leader, it may be dead. */
  peerUnreachable(id: NodeId): void {
    this.#leader?.unreachable(id)
    const suspectTicks = this.#member.leader === id ? suspicionTicks(this.#member) : undefined
    if (suspectTicks === undefined || this.#broken) return
    this.#suspects = true
    this.#sinceLeader = this.#member.options.electionTicks
    this.#timeoutTicks = Math.min(this.#timeoutTicks, this.#elapsed + suspectTicks)
  }

  /** Starts a leadership transfer. Proposals are refused until it has succeeded or an election timeout has passed. */
  transferLeadership(to?: NodeId): { readonly ok: boolean; readonly to: NodeId | undefined } {
    const target = this.#leader?.transferTo(to)
    return { ok: target !== undefined, to: target }
  }

  /** Starts an election now, as a timeout would. */
  campaign(): void {
    if (this.#leader !== undefined || this.#broken) return
    this.#restartTimer()
    if (!this.#mayLead()) return
    if (this.#member.options.preVote) this.#becomePreCandidate()
    else this.#becomeCandidate(false)
  }

  /** Returns everything that is to be done since the last drain, in the order in which to do it. */
  drain(): Effect[] {
    const { log, outbox, options } = this.#member
    this.#leader?.flush()
    if (this.#leader?.hasLeft) {
      this.#leader.bidFarewell()
      this.#becomeFollower(this.#member.term, undefined)
    }
    const effects: Effect[] = []
    this.#reporter.tellRole(this.#member, effects)
    effects.push(...outbox.drain(this.#member.hardState, log))
    for (;;) {
      const entries = this.#installing === undefined ? log.deliver(options.applyBytesMax) : []
      if (entries.length === 0) break
      effects.push({ type: 'apply', entries })
    }
    // Last, because a node that finds itself removed takes no part after this effect.
    this.#reporter.tellMembers(this.#member, this.#leader, effects)
    return effects
  }

  status(): RaftStatus {
    return statusOf(this.#member, this.#leader, this.#installing !== undefined)
  }

  /** Retained entries from index on, up to bytesMax; at least one if there is any. */
  entriesFrom(index: number, bytesMax: number): readonly Entry[] {
    return this.#member.log.slice(index, bytesMax)
  }

  /** Undefined if index is outside of the retained log. */
  termAt(index: number): number | undefined {
    return this.#member.log.termAt(index)
  }

  #dispatch(message: Message): void {
    const member = this.#member
    switch (message.type) {
      case 'pre-vote-request':
        return answerPreVote(member, message)
      case 'pre-vote-answer':
        return this.#countPreVote(message.from, message.term, message.granted)
      case 'vote-request':
        if (answerVote(member, message)) this.#elapsed = 0
        return
      case 'vote-answer':
        if (member.role === 'candidate') this.#countVote(message.from, message.granted)
        return
      case 'append':
        // While a snapshot replaces the log, nothing may be appended to the entries that are about to go.
        if (this.#installing === undefined) acceptAppend(member, message)
        return
      case 'append-accepted':
        return this.#leader?.accepted(message.from, message.index)
      case 'append-rejected':
        return this.#leader?.rejected(message.from, message)
      case 'heartbeat':
        this.#learnCommit(message.commit)
        return member.send({ type: 'heartbeat-answer', to: message.from, round: message.round })
      case 'heartbeat-answer':
        return this.#leader?.heartbeatAnswered(message.from, message.round)
      case 'commit':
        return this.#learnCommit(message.commit)
      case 'newer-term':
        return
      case 'timeout-now':
        if (this.#mayLead() && this.#leader === undefined) this.#becomeCandidate(true)
        return
      case 'read-request':
        if (this.#leader?.read({ from: message.from, id: message.id }) !== true) {
          member.send({ type: 'read-answer', to: message.from, id: message.id, index: undefined })
        }
        return
      case 'read-answer':
        return this.#readAnswered(message.id, message.index)
      default:
        assertNever(message, 'message')
    }
  }

  /** Leader stickiness (thesis §4.2.3): a member that hears a leader ignores other candidates. */
  #refusesElection(message: Message): boolean {
    const { term, leader, options } = this.#member
    if (message.type !== 'pre-vote-request' && message.type !== 'vote-request') return false
    if (message.term < term || (message.type === 'vote-request' && message.transfer)) return false
    if (!options.checkQuorum || this.#leader !== undefined) return options.checkQuorum
    // A lease lasts longer than the follower's knowledge of its holder.
    return this.#sinceLeader < options.electionTicks && (leader !== undefined || options.lease !== undefined)
  }

  #answerOlderTerm(message: Message): void {
    switch (message.type) {
      case 'pre-vote-request':
        return this.#member.send({ type: 'pre-vote-answer', to: message.from, granted: false })
      case 'vote-request':
      case 'append':
      case 'heartbeat':
      case 'read-request':
        return this.#member.send({ type: 'newer-term', to: message.from })
    }
  }

  #meet(breach: Breach): void {
    if (isFatal(breach)) {
      this.#broken = true
      this.#becomeFollower(this.#member.term, undefined)
    }
    this.#member.outbox.push({ type: 'breach', breach })
  }

  /** {@link breachOf} has checked before that no other member leads this term. */
  #hearLeader(from: NodeId): void {
    const member = this.#member
    assert(
      member.leader === undefined || member.leader === from,
      () => `${from} and ${member.leader} both lead term ${member.term}`,
    )
    if (member.role !== 'follower' || member.leader === undefined) this.#becomeFollower(member.term, from)
    if (this.#suspects) this.#restartTimer()
    this.#elapsed = 0
    this.#sinceLeader = 0
  }

  /** The commit index from the leader is not above what this member acknowledged: {@link breachOf} has checked that. */
  #learnCommit(commit: number): void {
    const { log } = this.#member
    if (this.#installing === undefined) log.commitTo(Math.max(log.commit, commit))
  }

  #becomeFollower(term: number, leader: NodeId | undefined): void {
    const member = this.#member
    assert(term >= member.term, () => `term ${term} after ${member.term}`)
    this.#stepOut()
    if (term > member.term) {
      member.term = term
      member.vote = undefined
      member.outbox.forgetAcknowledgements()
    }
    // A follower that only learns of a new term keeps its timer: it may be the one whose log can win.
    if (member.role !== 'follower') this.#restartTimer()
    member.role = 'follower'
    member.leader = leader
  }

  #becomePreCandidate(): void {
    const member = this.#member
    this.#stepOut()
    member.role = 'pre-candidate'
    member.leader = undefined
    this.#ballot = new Ballot()
    requestVotes(member, 'pre-vote', false)
    this.#countPreVote(member.id, member.term + 1, true)
  }

  #becomeCandidate(transfer: boolean): void {
    const member = this.#member
    this.#stepOut()
    member.term++
    member.vote = member.id
    member.role = 'candidate'
    member.leader = undefined
    member.outbox.forgetAcknowledgements()
    this.#restartTimer()
    this.#ballot = new Ballot()
    requestVotes(member, 'vote', transfer)
  }

  #becomeLeader(): void {
    const member = this.#member
    this.#stepOut()
    member.role = 'leader'
    member.leader = member.id
    this.#leader = new Leader(member)
  }

  /** Leaves the current role: drops its state, and refuses the reads that waited for it. */
  #stepOut(): void {
    for (const wish of this.#leader?.abandonReads() ?? []) this.#refuseRead(wish)
    for (const context of this.#forwarded.abandon()) this.#failRead(context)
    this.#leader = undefined
    this.#ballot = undefined
  }

  #countPreVote(from: NodeId, term: number, granted: boolean): void {
    const member = this.#member
    if (member.role !== 'pre-candidate' || (granted && term !== member.term + 1)) return
    this.#ballot?.record(from, granted)
    const result = this.#ballot?.result(member)
    if (result === 'won') this.#becomeCandidate(false)
    if (result === 'lost') this.#becomeFollower(member.term, undefined)
  }

  /** This member's own vote counts like any other, but only once it would survive a crash. */
  #countOwnVote(): void {
    const { hardState } = this.#member.log.durability
    if (hardState.term === this.#member.term && hardState.vote === this.#member.id) {
      this.#countVote(this.#member.id, true)
    }
  }

  #countVote(from: NodeId, granted: boolean): void {
    this.#ballot?.record(from, granted)
    const result = this.#ballot?.result(this.#member)
    if (result === 'won') this.#becomeLeader()
    if (result === 'lost') this.#becomeFollower(this.#member.term, undefined)
  }

  #mayLead(): boolean {
    const { id, term, log, options } = this.#member
    if (!options.mayCampaign(log.membership.current)) return false
    return this.#installing === undefined && term < TERM_MAX && log.membership.mayStand(id, log.commit)
  }

  #restartTimer(): void {
    this.#elapsed = 0
    this.#suspects = false
    this.#timeoutTicks = drawTimeoutTicks(this.#member)
  }

  #readAnswered(id: number, index: number | undefined): void {
    const context = this.#forwarded.take(id)
    if (context === undefined) return
    if (index === undefined) this.#failRead(context)
    else this.#member.outbox.push({ type: 'read-ready', context, index })
  }

  #refuseRead(wish: ReadWish): void {
    if (wish.from === undefined) this.#failRead(wish.id)
    else this.#member.send({ type: 'read-answer', to: wish.from, id: wish.id, index: undefined })
  }

  #failRead(context: number): void {
    this.#member.outbox.push({ type: 'read-failed', context, leader: this.#member.leader })
  }
}

/** The highest possible term. No member starts an election after it. */
const TERM_MAX = Number.MAX_SAFE_INTEGER
