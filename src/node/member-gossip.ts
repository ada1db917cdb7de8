import { assertNever } from '../model/assert.js'
import { bytesToHex } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Raft } from '../raft/raft.js'
import type { Timer } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'
import { ClockWatch } from './clock-watch.js'
import { howToHeal } from './node-fault.js'
import type { NodeOptions } from './node-options.js'
import { type HashVerdict, type OwnHashes, StateHashWatch } from './state-hash-watch.js'
import { encodeForward, type Gossip } from './write/forward-codec.js'

export type MemberGossipOptions = Pick<NodeOptions, 'clockSkewMaxMs' | 'clockGossipMs' | 'hashGraceMs'>

export interface MemberGossipParts extends Omit<Runtime, 'random'> {
  readonly self: NodeId
  readonly raft: Pick<Raft, 'status' | 'transferLeadership'>
  /** All members but this node. */
  peers(): readonly NodeId[]
  send(to: NodeId, message: Uint8Array): void
  machine(): OwnHashes
  schedule(): void
  /** Called in each round in which {@link MemberGossip.isUndecided} is false. */
  onDecided(): void
  /** Called if the members' states differ. `wrong`: this node's state is the wrong one; else it is not known which is. */
  onDiverged(fault: MarketplaceError, wrong: boolean): void
}

/** Pause between two rounds while this node has not heard enough clocks. */
const AWAITING_MS = 250

/** Exchanges clocks and state hashes with the other members, to find members whose clock or state is wrong. */
export class MemberGossip {
  readonly #clocks: ClockWatch
  readonly #hashes: StateHashWatch
  #timer: Timer | undefined
  /** Peers whose clock message this node has answered over the current connection. */
  readonly #answered = new Set<NodeId>()
  #begunMs = 0
  #told: HashVerdict['type'] = 'agree'

  constructor(
    private readonly parts: MemberGossipParts,
    private readonly options: MemberGossipOptions,
  ) {
    this.#clocks = new ClockWatch(options.clockSkewMaxMs, options.clockGossipMs * 4)
    this.#hashes = new StateHashWatch(options.hashGraceMs)
  }

  /** Whether this node's clock is so far from the majority's that it must not stamp entries. */
  get isClockAlone(): boolean {
    const { clock } = this.parts
    return this.#clocks.isAlone(this.parts.peers(), clock.wallMs(), clock.monotonicMs())
  }

  /**
   * Whether this node must not stamp entries yet. After a start it first has to hear enough clocks to know whether its own
   * is right. It waits for silent members no longer than it remembers a clock.
   */
  get awaitsClocks(): boolean {
    const { clock } = this.parts
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#begunMs >= this.options.clockGossipMs * 4) return false
    const peers = this.parts.peers()
    return !this.#clocks.hasHeardAll(peers) && !this.#clocks.isBacked(peers, clock.wallMs(), nowMs)
  }

  /**
   * Whether the members' states differ and no majority shows which one is right. Also true right after a start, before
   * this node could hear of a difference. A difference lasts for `hashGraceMs` at most: then this node stops.
   */
  get isUndecided(): boolean {
    const { clock } = this.parts
    if (this.parts.peers().length === 0) return false
    const isEarly = clock.monotonicMs() - this.#begunMs < this.options.clockGossipMs * 2
    return isEarly || this.#told === 'suspect'
  }

  start(): void {
    this.#begunMs = this.parts.clock.monotonicMs()
    this.#round()
  }

  /**
   * Sends this node's clock to a newly connected peer, which may be waiting for clocks. If the peer is still starting, it
   * may miss the message. So this node answers again when the peer sends its own clock.
   */
  greet(peer: NodeId): void {
    this.#answered.delete(peer)
    this.parts.send(peer, encodeForward(this.#ownClock()))
  }

  stop(): void {
    this.#timer?.cancel()
  }

  heard(from: NodeId, message: Gossip): void {
    const { clock } = this.parts
    switch (message.type) {
      case 'clock':
        this.#clocks.heard(from, message.wallMs, clock.monotonicMs())
        if (this.#answered.has(from)) return
        this.#answered.add(from)
        this.parts.send(from, encodeForward(this.#ownClock()))
        return
      case 'state-hash':
        this.#hashes.heard(from, message)
        return
      default:
        assertNever(message, 'gossip')
    }
  }

  #round(): void {
    const { parts, options } = this
    const pauseMs = this.awaitsClocks ? Math.min(AWAITING_MS, options.clockGossipMs) : options.clockGossipMs
    this.#timer = parts.clock.after(pauseMs, () => this.#round())
    this.#tell(this.#ownClock())
    const report = this.#hashes.report(parts.machine())
    if (report !== undefined) this.#tell({ type: 'state-hash', ...report })
    if (parts.raft.status().role === 'leader' && this.isClockAlone) {
      parts.logger.error(
        {},
        'the clock of this node is far from those of the majority: transferring leadership',
      )
      parts.raft.transferLeadership()
      parts.schedule()
    }
    this.#compareHashes()
    if (!this.isUndecided) this.parts.onDecided()
  }

  #ownClock(): Gossip {
    return { type: 'clock', wallMs: Math.max(0, Math.floor(this.parts.clock.wallMs())) }
  }

  #tell(message: Gossip): void {
    const bytes = encodeForward(message)
    for (const peer of this.parts.peers()) this.parts.send(peer, bytes)
  }

  #compareHashes(): void {
    const { self, raft, clock, logger, metrics } = this.parts
    const own = this.parts.machine()
    const voters = raft.status().configuration.voters.map(({ id }) => id)
    const verdict = this.#hashes.verdict(self, voters, own, clock.monotonicMs())
    const differing = verdict.type === 'agree' ? 0 : verdict.peers.length
    metrics.gauge(
      'state_hash_differing',
      'Voters whose state hash differs from that of this node.',
      differing,
    )
    if (verdict.type === 'agree') {
      if (this.#told !== 'agree') logger.info({}, 'all state hashes are equal again')
    } else if (verdict.type === 'minority' || verdict.type === 'no-majority') {
      this.parts.onDiverged(diverged(self, verdict, own), verdict.type === 'minority')
    } else if (this.#told !== verdict.type) {
      const { peers, index } = verdict
      logger.error({ peers, index }, 'the state hashes of some members differ from that of this node')
    }
    this.#told = verdict.type
  }
}

function diverged(
  self: NodeId,
  verdict: Exclude<HashVerdict, { type: 'agree' }>,
  own: OwnHashes,
): MarketplaceError {
  const { type, peers, index } = verdict
  const hash = bytesToHex(own.hashAt(index) ?? new Uint8Array(0))
  return new MarketplaceError({
    reason: 'STATE_CORRUPT',
    message: `the state of ${self} has hash ${hash} at index ${index}, but that of ${peers.join(', ')} has another one`,
    help:
      type === 'minority'
        ? `${howToHeal(self)}. Then check its memory, its disk and its release`
        : 'no majority agrees on a state, so none of these members may serve. Compare their releases and disks, and switch off those whose state you do not trust. The others continue without them, and send them a good state when they are back',
    details: { node: self, index: String(index), hash, others: peers.join(',') },
  })
}
