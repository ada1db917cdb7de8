import { DecodeError } from '../../model/codec.js'
import { CLUSTER_VERSION } from '../../model/command.js'
import { clusterVersionOf, decodeCommand, isTick } from '../../model/command-codec.js'
import type { NodeId } from '../../model/node-id.js'
import type { Raft } from '../../raft/raft.js'
import type { Clock } from '../../runtime/clock.js'
import {
  backfillTreeFrom,
  type ClusterVersion,
  membersOutdated,
  raiseTo,
} from '../identity/cluster-version.js'
import { encodeForward, type RefusalReason } from './forward-codec.js'
import type { PendingWrites } from './pending-writes.js'
import { isPassing, refusal } from './proposal-refusal.js'
import type { WriteTraces } from './write-traces.js'

/** The most that one tick adds to a log time that is ahead of the clock. */
export const TICK_STEP_MS_MAX = 10_000

export interface LeaderIntakeParts {
  readonly self: NodeId
  readonly raft: Pick<Raft, 'propose'>
  readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>
  /** Log time of the last entry that this node has applied. */
  logTimeMs(): number
  /** Sends a message on the forward lane. Best effort: it may be lost. */
  send(to: NodeId, message: Uint8Array, traceparent?: string): void
  /** Whether this leader's clock is close enough to the majority's to timestamp entries. */
  mayStamp(): boolean
  /** Whether the other clocks are not known yet. Until they are, nothing is appended. */
  awaitsClocks(): boolean
  /** Whether this leader has applied all entries of earlier leaders. */
  isUpToDate(): boolean
  readonly traces?: WriteTraces | undefined
  /** Says which commands the log may hold. */
  readonly version: Pick<ClusterVersion, 'inForce' | 'agreed' | 'behind' | 'backfillFrom'>
}

/** A write that another member forwarded to this leader. */
interface ForwardedWrite {
  readonly from: NodeId
  readonly ticket: number
  readonly payload: Uint8Array
}

/**
 * What a leader appends next: the writes of its own callers, and those that other members forwarded. Each batch is appended by one
 * `propose`. The leader tells the other members where in the log their writes are, or why it refused them.
 */
export class LeaderIntake {
  #forwarded: ForwardedWrite[] = []
  #forwardedBytes = 0
  /** The cluster version that this leader has appended an entry for. Everything it appends now comes after that entry. */
  #raisedTo = 0
  /** Where the newest portion begins that this leader has appended an entry for, so that it appends each portion once. */
  #backfilledFrom = 0
  /** The last entry that this leader appended for each peer, until the peer was told that it is committed. */
  readonly #awaited = new Map<NodeId, number>()
  /** When this leader last appended a tick while log time was ahead of its clock. */
  #lastTick: { readonly stampMs: number; readonly monotonicMs: number } | undefined

  constructor(
    private readonly parts: LeaderIntakeParts,
    private readonly writes: PendingWrites,
    /** Payload bytes of forwarded writes that wait here at once. */
    private readonly forwardedBytesMax: number,
  ) {}

  take(write: ForwardedWrite): void {
    // An entry that no member can apply would stop all of them permanently.
    if (!isUnderstood(write.payload)) return this.refuse(write, 'not-understood')
    if (this.#forwardedBytes + write.payload.length > this.forwardedBytesMax)
      return this.refuse(write, 'overloaded')
    this.#forwarded.push(write)
    this.#forwardedBytes += write.payload.length
  }

  refuse(
    { from, ticket }: Pick<ForwardedWrite, 'from' | 'ticket'>,
    reason: RefusalReason,
    members: readonly NodeId[] = [],
  ): void {
    this.parts.send(from, encodeForward({ type: 'refused', ticket, reason, members }))
  }

  /** Refuses the forwarded writes that still wait, because this node is no longer the leader or is stopping. */
  close(reason: RefusalReason): void {
    for (const write of this.#takeForwarded()) this.refuse(write, reason)
    this.#raisedTo = 0
    this.#backfilledFrom = 0
    this.#awaited.clear()
  }

  append(): void {
    const raise = this.#versionToRaise()
    const backfill = this.#portionToAdd()
    const waiting = this.writes.unsent.size + this.#forwarded.length
    if ((waiting === 0 && raise === undefined && backfill === undefined) || this.parts.awaitsClocks()) return
    const version = raise ?? this.#version
    // An earlier leader may have raised the version, in an entry that this one has yet to apply.
    if (this.#hasNewer(version) && !this.parts.isUpToDate()) return
    this.#refuseNewer(version)
    const own = [...this.writes.unsent]
    const forwarded = this.#takeForwarded()
    const first = [
      ...(raise === undefined ? [] : [raiseTo(raise)]),
      ...(backfill === undefined ? [] : [backfillTreeFrom(backfill)]),
    ]
    const payloads = [...first, ...own.map((w) => w.payload), ...forwarded.map((w) => w.payload)]
    if (payloads.length === 0) return
    const outcome = this.parts.mayStamp()
      ? this.parts.raft.propose(payloads, this.#stampMs(payloads))
      : ({ ok: false, reason: 'clock-skew' } as const)
    if (!outcome.ok) {
      // If the reason is temporary, this node's own writes wait for the next leader, or until this node can append again.
      if (!isPassing(outcome.reason))
        for (const write of own) this.writes.fail(write, refusal(outcome.reason, this.parts.self))
      for (const write of forwarded) this.refuse(write, outcome.reason)
      return
    }
    this.#raisedTo = raise ?? this.#raisedTo
    this.#backfilledFrom = backfill ?? this.#backfilledFrom
    const { term } = outcome
    let index = outcome.firstIndex + first.length
    const { traces } = this.parts
    if (traces !== undefined)
      for (const [at, { payload }] of [...own, ...forwarded].entries())
        traces.appended(payload, term, index + at)
    for (const write of own) this.writes.placed(write, this.parts.self, { term, index: index++ })
    for (const { from, ticket } of forwarded) {
      this.#awaited.set(from, index)
      this.parts.send(from, encodeForward({ type: 'accepted', ticket, term, index: index++ }))
    }
  }

  /**
   * Whether a caller of this peer waits until the peer knows the commit index. The peer is told now, so the writes up to this
   * index are forgotten.
   */
  takeAwaited(peer: NodeId, commit: number): boolean {
    const last = this.#awaited.get(peer)
    if (last !== undefined && last <= commit) this.#awaited.delete(peer)
    return last !== undefined
  }

  /**
   * Returns the wall clock. If that was set back, log time stands still until the clock has caught up. A takedown cannot
   * wait for that, so its ticks add the time that has passed between them.
   */
  #stampMs(payloads: readonly Uint8Array[]): number {
    const { clock } = this.parts
    const [wallMs, logTimeMs] = [clock.wallMs(), this.parts.logTimeMs()]
    if (logTimeMs <= wallMs || !payloads.some(isTick)) return wallMs
    const monotonicMs = Math.floor(clock.monotonicMs())
    const last = this.#lastTick ?? { stampMs: logTimeMs, monotonicMs }
    const passedMs = Math.min(monotonicMs - last.monotonicMs, TICK_STEP_MS_MAX)
    this.#lastTick = { stampMs: Math.max(logTimeMs, last.stampMs + passedMs), monotonicMs }
    return this.#lastTick.stampMs
  }

  #takeForwarded(): readonly ForwardedWrite[] {
    const taken = this.#forwarded
    this.#forwarded = []
    this.#forwardedBytes = 0
    return taken
  }

  /** The cluster version that applies to what this leader appends next. */
  get #version(): number {
    return Math.max(this.parts.version.inForce, this.#raisedTo)
  }

  #versionToRaise(): number | undefined {
    if (this.#version >= CLUSTER_VERSION) return undefined
    const { agreed } = this.parts.version
    return agreed > this.#version ? agreed : undefined
  }

  /** The next portion begins once this node has applied the one before, so other writes find their way in between. */
  #portionToAdd(): number | undefined {
    const { backfillFrom } = this.parts.version
    return backfillFrom === undefined || backfillFrom <= this.#backfilledFrom ? undefined : backfillFrom
  }

  #hasNewer(version: number): boolean {
    return [...this.writes.unsent, ...this.#forwarded].some((write) => isNewerThan(version, write))
  }

  /** Refuses writes that some member may be unable to apply: that member would stop at such an entry. */
  #refuseNewer(version: number): void {
    const isNewer = (write: Pick<ForwardedWrite, 'payload'>) => isNewerThan(version, write)
    const behind = (payload: Uint8Array) => this.parts.version.behind(clusterVersionOf(payload))
    for (const write of [...this.writes.unsent].filter(isNewer))
      this.writes.fail(write, membersOutdated(this.parts.self, behind(write.payload)))
    for (const write of this.#forwarded.filter(isNewer))
      this.refuse(write, 'members-outdated', behind(write.payload))
    this.#forwarded = this.#forwarded.filter((write) => !isNewer(write))
  }
}

function isNewerThan(version: number, { payload }: Pick<ForwardedWrite, 'payload'>): boolean {
  return clusterVersionOf(payload) > version
}

function isUnderstood(payload: Uint8Array): boolean {
  try {
    decodeCommand(payload)
    return true
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}
