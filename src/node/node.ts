import { assertNever, coreStep, defined } from '../model/assert.js'
import type { Command } from '../model/command.js'
import type { MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { type Breach, isFatal } from '../raft/breach.js'
import type { Effect } from '../raft/effect.js'
import type { MembershipChange } from '../raft/membership-change.js'
import type { Message } from '../raft/message.js'
import type { ChangeResult } from '../raft/raft.js'
import type { Lane } from '../rpc/peer-transport.js'
import { encodeMessage } from '../rpc/raft-codec.js'
import { isOutOfSpace } from '../runtime/file-system.js'
import type { AppliedEntry, UnflushedGroup } from '../state/state-machine.js'
import type { StateView } from '../state/state-view.js'
import { Applier } from './applier.js'
import { BreachReport, faultOf } from './breach-report.js'
import { CheckpointKeeper } from './checkpoint-keeper.js'
import { CommitNotices } from './commit-notices.js'
import { CoreLoop } from './core-loop.js'
import { FlushWatch } from './flush-watch.js'
import { FullPeers } from './full-peers.js'
import { handOver } from './hand-over.js'
import { changeWithKeys, recordKeys } from './identity/key-recorder.js'
import { removed } from './identity/member-list.js'
import { Inbox } from './inbox.js'
import { LogCompactor } from './log-compactor.js'
import { MemberConnections } from './member-connections.js'
import { MemberGossip } from './member-gossip.js'
import { condemnState, isDamage, nodeFault, stopping } from './node-fault.js'
import type { NodeParts } from './node-parts.js'
import { type NodeStatus, nodeStatus } from './node-status.js'
import { ReadBarrier } from './read-barrier.js'
import type { Applied, Flush, ReplicatedState, ViewOptions } from './replicated-state.js'
import { SnapshotTransfer } from './snapshot/snapshot-transfer.js'
import { StateConfirmation } from './snapshot/state-confirmation.js'
import { StateCheck } from './state-check.js'
import { StateInstaller } from './state-installer.js'
import { ViewOpener } from './view-opener.js'
import { ProposalQueue } from './write/proposal-queue.js'

/**
 * Runs the core: passes inputs to it and carries out the effects that it returns. Safety depends on the order "persist,
 * then send", and `#persist` is the only place that keeps it. While the disk is full the core stands still, as in a
 * suspended process, and its messages are lost.
 */
export class Node implements ReplicatedState {
  readonly #parts: NodeParts
  readonly #loop: CoreLoop
  readonly #proposals: ProposalQueue
  readonly #reads: ReadBarrier
  readonly #applier: Applier
  readonly #flushWatch: FlushWatch
  readonly #breaches: BreachReport
  readonly #gossip: MemberGossip
  readonly #notices: CommitNotices
  readonly #confirmation: StateConfirmation
  readonly #transfer: SnapshotTransfer
  readonly #installer: StateInstaller
  readonly #connections: MemberConnections
  readonly #inbox: Inbox
  readonly #fullPeers: FullPeers
  readonly #views: ViewOpener
  /** States frozen at checkpoints of the log. */
  readonly checkpoints: CheckpointKeeper
  readonly compactor: LogCompactor
  readonly stateCheck: StateCheck
  #stopped = false
  #fault: MarketplaceError | undefined

  constructor(parts: NodeParts) {
    this.#parts = parts
    const { clock, options, raft, transport } = parts
    this.#loop = new CoreLoop({
      raft,
      clock,
      tickMs: options.tickMs,
      isHalted: () => this.#isStill,
      flush: () => {
        recordKeys(parts)
        this.#proposals.flush()
        this.#reads.flush()
      },
      carryOut: (effect) => this.#carryOut(effect),
    })
    const schedule = () => this.#loop.schedule()
    this.#proposals = new ProposalQueue(
      {
        self: parts.id,
        ticketsAbove: Math.max(0, Math.floor(clock.wallMs())) * 1_000,
        raft,
        clock,
        send: (to, message, traceparent) => transport.send(to, 'forward', message, traceparent),
        traces: parts.traces,
        schedule,
        logTimeMs: () => parts.holder.machine.logTimeMs,
        mayStamp: () => !this.#gossip.isClockAlone,
        awaitsClocks: () => this.#gossip.awaitsClocks,
        isUpToDate: () => parts.holder.machine.appliedTerm === raft.status().term,
        version: parts.members.version,
      },
      options.proposals,
    )
    this.#reads = new ReadBarrier({ raft, clock, schedule }, options.reads)
    this.#flushWatch = new FlushWatch(clock)
    this.#breaches = new BreachReport(parts)
    this.#gossip = new MemberGossip(
      {
        self: parts.id,
        raft,
        clock,
        logger: parts.logger,
        metrics: parts.metrics,
        peers: () => parts.members.others.map((member) => member.id),
        send: (to, message) => transport.send(to, 'forward', message),
        machine: () => parts.holder.machine,
        schedule,
        onDecided: () => this.compactor.consider(),
        onDiverged: (fault, wrong) =>
          wrong ? this.distrustState(fault) : this.#fail('the states of the members differ', fault),
      },
      options,
    )
    this.#notices = new CommitNotices({
      clock,
      // A member that is being removed must learn of it before its connection ends.
      isUrgent: ({ to, commit }) =>
        this.#proposals.takeAwaited(to, commit) || !parts.members.others.some(({ id }) => id === to),
      send: (message) => transport.send(message.to, 'raft', encodeMessage(message)),
    })
    this.checkpoints = new CheckpointKeeper(clock, () => parts.holder.snapshot())
    parts.holder.onSwap(() => this.checkpoints.giveUp())
    this.#applier = new Applier(
      {
        clock,
        traces: parts.traces,
        machine: () => parts.holder.machine,
        isStoreOpen: () => parts.holder.isOpen,
        isAwaited: () => this.#proposals.waiting > 0 || this.#flushWatch.isAwaited(Number.POSITIVE_INFINITY),
        onApplied: (entries) => this.#onApplied(entries),
        onLanded: (group) => coreStep(() => this.#onLanded(group)),
        onCheckpoint: (index) => this.checkpoints.freeze(index),
        onFault: (error) => this.#stateFailed('the state machine stopped', error),
      },
      options.apply,
    )
    parts.holder.onDamage((error) => {
      if (isDamage(error)) this.#stateFailed('the state is damaged', error)
    })
    // After a full disk, the next compaction tries again.
    const uncut = (error: unknown) =>
      isOutOfSpace(error) || this.#fail('the log could not be compacted', error)
    this.compactor = new LogCompactor(parts, uncut, () => this.#gossip.isUndecided)
    this.#installer = new StateInstaller({
      ...parts,
      applier: this.#applier,
      compactor: this.compactor,
      halted: () => this.#fault ?? (this.#stopped ? stopping() : undefined),
      onInstalled: (index) => this.#flushWatch.advance(index),
      onFault: (error) => this.#fail('a received snapshot could not be installed', error),
      schedule,
    })
    this.stateCheck = new StateCheck(parts, options.stateCheckMs, (error) => {
      if (isDamage(error)) this.#stateFailed('the state is damaged', error)
      else parts.logger.warn({ error: String(error) }, 'the files of the state could not be checked')
    })
    this.#connections = new MemberConnections(parts)
    this.#inbox = new Inbox(parts.id, raft, this.#proposals, this.#gossip, this.#breaches)
    this.#fullPeers = new FullPeers(parts, (refusal) => this.#refuseWaiting(refusal))
    this.#views = new ViewOpener(parts, this.#reads, this.#applier, this.#flushWatch, () => this.#refusal)
    this.#confirmation = new StateConfirmation(parts)
    this.#transfer = new SnapshotTransfer(
      {
        transport,
        folders: parts.folders,
        clock,
        logger: parts.logger,
        snapshot: () =>
          this.#fault?.reason === 'STATE_CORRUPT' ? Promise.reject(this.#fault) : parts.holder.snapshot(),
        confirm: (isWanted) => this.#confirmation.confirm(isWanted),
        onReceived: (from, term, mark) => this.#installer.received(from, term, mark),
      },
      options.snapshots,
    )
  }

  get nodeId(): NodeId {
    return this.#parts.id
  }

  get clusterId(): ClusterId {
    return this.#origin.clusterId
  }

  get historyId(): HistoryId {
    return this.#origin.historyId
  }

  get #origin(): { readonly clusterId: ClusterId; readonly historyId: HistoryId } {
    const { configuration, configurationIndex } = this.#parts.raft.status()
    const ofLog = configurationIndex === 0 ? undefined : configuration
    return defined(this.#parts.origin ?? ofLog, 'the cluster to join')
  }

  /** Starts taking part in the cluster. */
  start({ campaignsAlone = false } = {}): void {
    const { transport, holder } = this.#parts
    this.#flushWatch.advance(holder.machine.appliedIndex)
    this.#followMembers()
    this.#confirmation.serve()
    this.#transfer.serve()
    this.#fullPeers.serve()
    this.#parts.disk.start({ onFull: (refusal) => this.#onDiskFull(refusal), onRoom: () => this.#run() })
    transport.onMessage((from, lane, message, trace) => this.#onMessage(from, lane, message, trace))
    transport.onConnection((peer, connected) => this.#onConnection(peer, connected))
    // The only voter has no leader to wait for.
    if (campaignsAlone && this.voterSets().join() === this.nodeId) coreStep(() => this.#parts.raft.campaign())
    this.#run()
    this.stateCheck.start()
  }

  propose(command: Command, options: { readonly deadlineMs?: number | undefined } = {}): Promise<Applied> {
    const refusal = this.#refusal
    return refusal ? Promise.reject(refusal) : this.#proposals.submit(command, options.deadlineMs)
  }

  view(options: ViewOptions = {}): Promise<StateView> {
    return this.#views.open(options)
  }

  /** Asks the core for a membership change. It is done once the configuration in force holds it, is committed and is not joint. */
  changeMembership(changes: readonly MembershipChange[]): ChangeResult {
    const result = coreStep(() => changeWithKeys(this.#parts, changes))
    this.#loop.schedule()
    return result
  }

  /** Starts a leadership transfer to the given voter, or to the most caught-up one; see `status().raft.transferring`. */
  transferLeadership(to: NodeId | undefined): boolean {
    const { ok } = coreStep(() => this.#parts.raft.transferLeadership(to))
    this.#loop.schedule()
    return ok
  }

  voterSets(): readonly (readonly NodeId[])[] {
    const { voters, outgoing } = this.#parts.raft.status().configuration
    return [voters, outgoing].filter((half) => half.length > 0).map((half) => half.map((member) => member.id))
  }

  /** Whether this machine's clock is far from the majority's. */
  get isClockAlone(): boolean {
    return this.#gossip.isClockAlone
  }

  get applied(): ReplicatedState['applied'] {
    return this.#parts.holder.machine
  }

  onLanded(listener: (flush: Flush) => void): () => void {
    return this.#flushWatch.listen(listener)
  }

  /** State hash at an index, if this node still remembers it. */
  hashAt(index: number): Uint8Array | undefined {
    return this.#parts.holder.isOpen ? this.#parts.holder.machine.hashAt(index) : undefined
  }

  status(): NodeStatus {
    const { id, raft, disk } = this.#parts
    return nodeStatus(id, raft.status(), this.#flushWatch.flushed, this.#fault ?? disk.refusal, this.#stopped)
  }

  /** This node's state is known to be wrong: the node stops serving, and its next start fetches another state. */
  distrustState(fault: MarketplaceError): void {
    this.#stateFailed('the state of this node differs from that of the majority', fault)
  }

  /** The other members do not accept this node as the one they know: it stops taking part. */
  halt(refusal: MarketplaceError): void {
    this.#fail('the cluster refuses this node', refusal)
  }

  /** Transfers leadership if it can, then ends every wait and lets the last group flush. The caller closes the parts. */
  async stop(): Promise<void> {
    if (this.#stopped) return
    const isOver = () => this.#isStill
    if (!isOver() && this.#parts.members.others.length > 0)
      await handOver(this.#parts, () => this.#loop.schedule(), isOver)
    this.#stopped = true
    this.#end()
    this.#connections.stop()
    await this.#transfer.stop()
    await this.#applier.pause()
    await this.compactor.hold()
    await this.stateCheck.stop()
    this.checkpoints.giveUp()
    this.#flushWatch.stop(stopping())
  }

  // — inputs —

  #onMessage(from: NodeId, lane: Lane, bytes: Uint8Array, traceparent: string | undefined): void {
    if (lane === 'raft') this.#fullPeers.heard(from)
    if (!this.#isStill && this.#inbox.receive(from, lane, bytes, traceparent)) this.#loop.schedule()
  }

  #onConnection(peer: NodeId, connected: boolean): void {
    if (this.#halted) return
    this.#connections.onConnection(peer, connected)
    this.#fullPeers.onConnection(peer, connected)
    if (connected) {
      this.#proposals.onPeerFound(peer)
      this.#gossip.greet(peer)
    } else {
      this.#parts.raft.peerUnreachable(peer)
      this.#proposals.onPeerLost(peer)
    }
    this.#loop.schedule()
  }

  // — effects —

  get #halted(): boolean {
    return this.#stopped || this.#fault !== undefined
  }

  get #isStill(): boolean {
    return this.#halted || this.#parts.disk.refusal !== undefined
  }

  /** Why writes and fresh reads are refused at once; undefined if they are not. */
  get #refusal(): MarketplaceError | undefined {
    return this.#fault ?? this.#parts.disk.refusal ?? this.#fullPeers.refusal
  }

  #carryOut(effect: Effect): void {
    switch (effect.type) {
      case 'persist':
        return this.#persist(effect)
      case 'send':
        return this.#send(effect.messages)
      case 'apply':
        return this.#applier.enqueue(effect.entries)
      case 'read-ready':
        return this.#reads.onReady(effect.context, effect.index)
      case 'read-failed':
        return this.#reads.onFailed(effect.context)
      case 'role':
        return this.#onRole(effect)
      case 'members':
        return this.#followMembers()
      case 'truncated':
        // This does not settle the writes that wait for these entries: another member's copy may still be committed.
        // Their wait was limited when the leader changed.
        this.#parts.logger.debug({ from: effect.fromIndex }, 'entries of an earlier leader were replaced')
        return
      case 'send-snapshot':
        return this.#sendSnapshot(effect.to, effect.term)
      case 'install-snapshot':
        void this.#installer.install(effect.mark)
        return
      case 'discard-snapshot':
        this.#installer.discard()
        return
      case 'breach':
        return this.#onBreach(effect.breach)
      default:
        assertNever(effect, 'effect')
    }
  }

  /** Persist, then send: a message that promises something about this disk leaves only once the disk has it. */
  #persist(effect: Extract<Effect, { type: 'persist' }>): void {
    this.#parts.log.append(effect.hardState, effect.entries).then(
      () =>
        coreStep(() => {
          if (this.#halted) return
          this.#send(effect.release)
          this.#parts.raft.persisted(effect.sequence)
          this.#loop.schedule()
        }),
      (error: unknown) => this.#fail('the log could not be written', error),
    )
  }

  #send(messages: readonly Message[]): void {
    for (const message of messages) this.#notices.send(message)
  }

  #onRole(effect: Extract<Effect, { type: 'role' }>): void {
    this.#proposals.onLeader(effect.leader)
    if (effect.role !== 'leader') this.#transfer.giveUp()
    this.#parts.logger.info({ role: effect.role, term: effect.term, leader: effect.leader }, 'role')
  }

  #followMembers(): void {
    const { id, members, raft } = this.#parts
    this.#connections.follow()
    if (members.leftOut)
      this.#fail('this node is no longer a member', removed(id, id, raft.status().configurationIndex))
  }

  #onBreach(breach: Breach): void {
    this.#breaches.dropped(breach.from, breach.rule, breach.what)
    if (isFatal(breach)) this.#fail('two members contradict each other', faultOf(this.#parts.id, breach))
  }

  #onApplied(entries: readonly AppliedEntry[]): void {
    for (const entry of entries) this.#proposals.onApplied(entry)
    if (this.#flushWatch.isAwaited(entries.at(-1)?.index ?? 0)) this.#applier.hurry()
  }

  #onLanded({ lastIndex, changes }: UnflushedGroup): void {
    if (this.#stopped) return
    this.#flushWatch.advance(lastIndex, changes)
    if (this.#fault !== undefined) return
    this.#parts.raft.applied(lastIndex)
    this.compactor.consider()
    this.#loop.schedule()
  }

  // — snapshots —

  #sendSnapshot(to: NodeId, term: number): void {
    const { raft } = this.#parts
    void this.#transfer.send(to, term, (ok, index) => {
      if (this.#halted || raft.status().term !== term) return
      raft.snapshotFinished(to, ok, index)
      this.#loop.schedule()
    })
  }

  // — running, waiting and ending —

  #run(): void {
    this.#fullPeers.stop()
    this.#loop.start()
    this.#gossip.start()
    this.#loop.schedule()
  }

  #onDiskFull(refusal: MarketplaceError): void {
    this.#loop.stop()
    this.#gossip.stop()
    this.#refuseWaiting(refusal)
    this.#fullPeers.announce()
  }

  #refuseWaiting(refusal: MarketplaceError): void {
    for (const waits of [this.#proposals, this.#reads, this.#flushWatch]) waits.refuse(refusal)
  }

  #end(): void {
    for (const part of [this.#parts.disk, this.#loop, this.#notices, this.#gossip]) part.stop()
    for (const part of [this.#fullPeers, this.#proposals, this.#reads]) part.stop()
    this.#installer.discard()
  }

  /** Stops the node because its state failed. If the state is damaged, the next start fetches another one. */
  #stateFailed(what: string, cause: unknown): void {
    if (this.#fault !== undefined || this.#stopped) return
    if (isDamage(cause)) void condemnState(this.#parts)
    this.#fail(what, cause)
  }

  #fail(what: string, cause: unknown): void {
    if (this.#fault !== undefined || this.#stopped) return
    this.#fault = nodeFault(what, cause)
    this.#parts.logger.error({ reason: this.#fault.reason, error: this.#fault.message }, what)
    this.#end()
    void this.compactor.hold()
    this.#parts.onFault?.(this.#fault)
    if (this.#fault.reason === 'MEMBER_REMOVED') {
      const { tickMs, electionTicks } = this.#parts.options
      this.#connections.partWithAll(tickMs * electionTicks)
    }
  }
}
