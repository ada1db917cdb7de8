import { defined } from '../model/assert.js'
import { bytesToHex } from '../model/codec.js'
import type { Command } from '../model/command.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { Applier } from '../node/applier.js'
import type { DiskWait } from '../node/disk-wait.js'
import { FlushWatch } from '../node/flush-watch.js'
import { backfillTreeFrom, membersOutdated, raiseTo } from '../node/identity/cluster-version.js'
import { nodeFault, stopping } from '../node/node-fault.js'
import { NODE_DEFAULTS } from '../node/node-options.js'
import type { NodeStatus } from '../node/node-status.js'
import type { Applied, Flush, ReplicatedState, ViewOptions } from '../node/replicated-state.js'
import { soleStatus } from '../node/sole-status.js'
import type { StateHolder } from '../node/state-holder.js'
import { type Configuration, encodeConfiguration } from '../raft/configuration.js'
import { inTime, type Timer } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'
import type { StateView } from '../state/state-view.js'
import type { CommandOrder, OrderMark } from './command-order.js'
import { LastPlace } from './last-place.js'
import { OrderTail } from './order-tail.js'
import { OrderWriter, STORE } from './order-writer.js'
import { placeRecord } from './place-record.js'
import type { Presence } from './presence.js'
import { StateSaver } from './state-saver.js'

/** News of the store may get lost, so this node also looks by itself. */
const LOOK_MS = 1_000
/** Entries that wait here to be applied. The store keeps the others until there is room. */
const QUEUED_MAX = 5_000
const ROOM_MS = 10 * 60_000
/** How long a new node may read and apply what the order holds. */
const CATCH_UP_MS = 60 * 60_000

export interface OrderedStateParts extends Omit<Runtime, 'metrics'> {
  readonly id: NodeId
  readonly order: CommandOrder
  /** Holds everything up to `flushed`. */
  readonly holder: StateHolder
  /** The holder waits in it while the disk is full. */
  readonly disk: DiskWait
  readonly flushed: OrderMark
  readonly presence: Presence
  /** Called once if this node cannot go on with its state. Opened again, it makes a new one. */
  readonly onFault?: ((fault: MarketplaceError) => void) | undefined
}

/** The state of a registry whose commands a shared store puts in order. Any number of nodes can have one. */
export class OrderedState implements ReplicatedState {
  readonly #flushWatch: FlushWatch
  readonly #applier: Applier
  readonly #tail: OrderTail
  readonly #writer: OrderWriter
  readonly #lastPlace: LastPlace
  readonly #saver: StateSaver
  #timer: Timer | undefined
  #forget: () => void = () => {}
  /** Names the registry. Undefined until this node has caught up for the first time. */
  #configuration: Configuration | undefined
  #isStoreHere = true
  #stopped = false
  #fault: MarketplaceError | undefined

  constructor(private readonly parts: OrderedStateParts) {
    const { order, holder, clock, logger, presence } = parts
    this.#flushWatch = new FlushWatch(clock)
    this.#flushWatch.advance(parts.flushed.index)
    this.#applier = new Applier(
      {
        clock,
        machine: () => holder.machine,
        isStoreOpen: () => holder.isOpen,
        isAwaited: () => this.#writer.waiting > 0 || this.#flushWatch.isAwaited(Number.POSITIVE_INFINITY),
        onApplied: (entries) => {
          for (const entry of entries) this.#writer.onApplied(entry)
          if (this.#flushWatch.isAwaited(entries.at(-1)?.index ?? 0)) this.#applier.hurry()
        },
        beside: (index) => [placeRecord(this.#tail.flushing(index))],
        onLanded: ({ lastIndex, changes }) => {
          this.#flushWatch.advance(lastIndex, changes)
          this.#checkHistory()
        },
        onCheckpoint: () => {},
        onFault: (error) => this.#fail('the state machine stopped', error),
      },
      NODE_DEFAULTS.apply,
    )
    this.#tail = new OrderTail(
      order,
      parts.flushed,
      Math.max(1, holder.machine.appliedTerm),
      (entries) => this.#applier.enqueue(entries),
      (end) => this.#flushWatch.reach(end - QUEUED_MAX, ROOM_MS),
    )
    this.#writer = new OrderWriter({
      order,
      tail: this.#tail,
      clock,
      logger,
      clusterVersion: () => holder.machine.clusterVersion,
      tooNew: (version) =>
        membersOutdated(
          STORE,
          presence.nodes.filter((node) => (node.version ?? 0) < version).map(({ id }) => id),
        ),
      reach: (index) => this.#flushWatch.reach(index, ROOM_MS),
    })
    this.#lastPlace = new LastPlace(order)
    this.#saver = new StateSaver({ order, holder, logger })
    holder.onDamage((error) => this.#fail('the state is damaged', error))
  }

  get nodeId(): NodeId {
    return this.parts.id
  }

  get clusterId(): ClusterId {
    return this.#known.clusterId
  }

  get historyId(): HistoryId {
    return this.#known.historyId
  }

  get #known(): Configuration {
    return defined(this.#configuration, 'the state has caught up')
  }

  get applied(): ReplicatedState['applied'] {
    return this.parts.holder.machine
  }

  /**
   * Begins to follow the order, and catches up with it.
   * @param lostHistory the history of a copy that the order no longer continues. If it is still the one in force, a new one begins, so that
   *   clients learn that entries are gone.
   */
  async start(lostHistory?: HistoryId): Promise<void> {
    this.#forget = this.parts.order.onNews(() => void this.#look())
    this.parts.presence.start()
    this.#lookAgain()
    let configuration = await this.#caughtUp()
    if (configuration.historyId === lostHistory) {
      const historyId = bytesToHex(this.parts.random.bytes(16)) as HistoryId
      const payload = encodeConfiguration({ ...configuration, historyId })
      await this.parts.order.append([{ type: 'configuration', payload }])
      configuration = await this.#caughtUp()
    }
    this.#configuration = configuration
    this.parts.disk.start({
      onFull: (refusal) => {
        this.#writer.refuse(refusal)
        this.#flushWatch.refuse(refusal)
      },
      onRoom: () => void this.#look(),
    })
  }

  /** Why this node does not serve; undefined if it does. */
  get #refusal(): MarketplaceError | undefined {
    return this.#fault ?? this.parts.disk.refusal
  }

  propose(command: Command, options: { readonly deadlineMs?: number | undefined } = {}): Promise<Applied> {
    if (this.#refusal !== undefined) return Promise.reject(this.#refusal)
    return this.#writer.submit(command, options.deadlineMs)
  }

  async view(options: ViewOptions = {}): Promise<StateView> {
    if (this.#fault !== undefined) throw this.#fault
    const { clock, holder } = this.parts
    const endMs = clock.monotonicMs() + (options.deadlineMs ?? LIMITS.indexWaitMs)
    let wanted = options.minIndex ?? 0
    if (options.consistency !== 'stale') {
      if (this.#refusal !== undefined) throw this.#refusal
      const leftMs = Math.max(0, endMs - clock.monotonicMs())
      const last = await inTime(clock, leftMs, this.#lastPlace.ask(), tooSlow)
      wanted = Math.max(wanted, last.index)
    }
    if (wanted > this.#flushWatch.flushed) {
      if (this.#refusal !== undefined) throw this.#refusal
      if (wanted > this.#tail.end.index) void this.#look()
      this.#applier.hurry()
      await this.#flushWatch.reach(wanted, Math.max(0, endMs - clock.monotonicMs()))
    }
    return holder.view()
  }

  voterSets(): readonly (readonly NodeId[])[] {
    return [[STORE]]
  }

  status(): NodeStatus {
    const { id, presence } = this.parts
    const leader = this.#isStoreHere ? presence.first : undefined
    const isFine = this.#refusal === undefined && !this.#stopped
    return {
      ...soleStatus(id, this.#flushWatch.flushed, this.#known),
      role: isFine && leader === id ? 'leader' : 'follower',
      leader,
      commitIndex: Math.max(this.#tail.end.index, this.#flushWatch.flushed),
      fault: this.#refusal,
      hasQuorum: isFine && this.#isStoreHere,
    }
  }

  onLanded(listener: (flush: Flush) => void): () => void {
    return this.#flushWatch.listen(listener)
  }

  /** Ends every wait, and lets the last group flush. The caller closes the order and the state. */
  async stop(): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    this.#quiet()
    await this.#applier.pause()
    await this.#saver.stop()
    this.#flushWatch.stop(stopping())
  }

  async #caughtUp(): Promise<Configuration> {
    await using _ = await this.view({ deadlineMs: CATCH_UP_MS })
    return defined(this.parts.holder.machine.configuration, 'the first entry')
  }

  /** Search indexes and answers of this node belong to one history. */
  #checkHistory(): void {
    const before = this.#configuration?.historyId
    const now = this.parts.holder.machine.configuration?.historyId
    if (before !== undefined && before !== now) this.#fail('a new history has begun', newHistory())
  }

  #lookAgain(): void {
    this.#timer = this.parts.clock.after(LOOK_MS, async () => {
      await this.#look()
      if (this.#stopped || this.#fault !== undefined) return
      this.#doDuties()
      this.#lookAgain()
    })
  }

  async #look(): Promise<void> {
    if (this.#stopped || this.#refusal !== undefined) return
    try {
      await this.#tail.catchUp()
      if (!this.#isStoreHere) this.parts.logger.info({}, 'the order of the commands is back')
      this.#isStoreHere = true
    } catch (error) {
      if (this.#stopped || error === this.parts.disk.refusal) return
      if (hasReason(error, 'HISTORY_MISMATCH', 'COMPACTED'))
        return this.#fail('this state no longer fits the order of the commands', error)
      if (this.#isStoreHere)
        this.parts.logger.warn({ error: String(error) }, 'the order of the commands cannot be read')
      this.#isStoreHere = false
    }
  }

  /** One node is enough for these. If two do them for a moment, nothing is wrong. */
  #doDuties(): void {
    const { presence, holder, order, logger } = this.parts
    if (this.#configuration === undefined || this.status().role !== 'leader') return
    this.#saver.consider()
    const { agreedVersion } = presence
    const { clusterVersion, backfillFrom } = holder.machine
    const payload =
      agreedVersion > clusterVersion
        ? raiseTo(agreedVersion)
        : backfillFrom !== undefined && backfillTreeFrom(backfillFrom)
    if (!payload) return
    order
      .append([{ type: 'command', payload }])
      .catch((error: unknown) => logger.warn({ error: String(error) }, 'could not go on with the upgrade'))
  }

  #quiet(): void {
    this.#timer?.cancel()
    this.#forget()
    this.parts.disk.stop()
    this.parts.presence.stop()
    this.#tail.stop()
    this.#writer.stop()
  }

  #fail(what: string, cause: unknown): void {
    if (this.#fault !== undefined || this.#stopped) return
    this.#fault = nodeFault(what, cause)
    this.parts.logger.error({ reason: this.#fault.reason, error: this.#fault.message }, what)
    this.#quiet()
    this.parts.onFault?.(this.#fault)
  }
}

function tooSlow(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NO_LEADER',
    message: 'the store that orders the commands did not answer in time',
    help: 'try again. If this persists, check that store; reads with consistency STALE still work',
  })
}

function newHistory(): MarketplaceError {
  return new MarketplaceError({
    reason: 'HISTORY_MISMATCH',
    message: 'the shared store lost entries, so a new history of this registry has begun',
    help: 'restart this program. Publish again what is missing',
  })
}
