import { assert } from '../../model/assert.js'
import { bytesEqual } from '../../model/codec.js'
import type { Command, RequestId } from '../../model/command.js'
import type { MarketplaceError } from '../../model/error.js'
import type { NodeId } from '../../model/node-id.js'
import type { Clock, Timer } from '../../runtime/clock.js'
import { isDeduplicated, isForGood, requestFingerprint } from '../../state/request-table.js'
import type { AppliedEntry } from '../../state/state-machine.js'
import type { Applied } from '../replicated-state.js'
import { notProposed, outcomeUnknown } from './proposal-refusal.js'

/** Which entry of the log a write became. */
export interface LogPlace {
  readonly term: number
  readonly index: number
}

type Stage =
  | { readonly at: 'unsent' }
  | {
      readonly at: 'sent'
      readonly to: NodeId
      readonly leaderChanged: boolean
      /**
       * The last entry with this request id whose refusal was not final. It is this write or an earlier attempt; its log position will
       * show which.
       */
      readonly candidate?: AppliedEntry
    }
  | { readonly at: 'placed'; readonly to: NodeId; readonly leaderChanged: boolean; readonly place: LogPlace }

export interface PendingWrite {
  readonly requestId: RequestId
  readonly command: Command
  readonly payload: Uint8Array
  readonly promise: Promise<Applied>
  readonly resolve: (applied: Applied) => void
  readonly reject: (error: MarketplaceError) => void
  /** The caller's deadline, on the monotonic clock. */
  readonly endMs: number
  /** Names this attempt to the leader. A declined write gets a new one, so that late answers to the old attempt are ignored. */
  ticket: number
  timer: Timer | undefined
  stage: Stage
}

/**
 * The client writes that callers of this node wait for. Each ends with its result, NOT_PROPOSED or OUTCOME_UNKNOWN.
 *
 * | stage | meaning | what ends or changes it |
 * | --- | --- | --- |
 * | unsent | no leader has it | given to a leader: sent, or placed if this node leads; deadline: NOT_PROPOSED |
 * | sent | leader `to` may have appended it | accepted: placed; declined: unsent; refused: that error; connection lost: OUTCOME_UNKNOWN |
 * | placed | leader `to` appended it as entry `place` | another entry is applied at that index: NOT_PROPOSED |
 *
 * In every stage, the write ends with its result as soon as an entry with its request id is applied here. A sent or placed write that
 * reaches its deadline ends as OUTCOME_UNKNOWN. If the leader changes, that deadline moves up: the next leader usually has the
 * entry, so the write only waits a short time for it. Only unsent writes are ever sent, so no write is proposed twice.
 */
export class PendingWrites {
  readonly #byRequest = new Map<RequestId, PendingWrite>()
  readonly #byTicket = new Map<number, PendingWrite>()
  readonly #unsent = new Set<PendingWrite>()
  /** Placed writes by index. Two can share an index, in different terms. */
  readonly #byIndex = new Map<number, Set<PendingWrite>>()
  #bytes = 0
  #ticket: number

  constructor(
    private readonly clock: Clock,
    /** Tickets start above this, so that answers meant for an earlier process of this node match nothing. */
    ticketsAbove: number,
    /** How long a sent write waits for its entry after the leader changed. */
    private readonly settleMs: number,
  ) {
    this.#ticket = ticketsAbove
  }

  get size(): number {
    return this.#byRequest.size
  }

  /** Payload bytes of all pending writes. */
  get bytes(): number {
    return this.#bytes
  }

  get unsent(): ReadonlySet<PendingWrite> {
    return this.#unsent
  }

  find(requestId: RequestId): PendingWrite | undefined {
    return this.#byRequest.get(requestId)
  }

  add(command: Command, payload: Uint8Array, deadlineMs: number): PendingWrite {
    const { requestId } = command
    let resolve!: PendingWrite['resolve']
    let reject!: PendingWrite['reject']
    const promise = new Promise<Applied>((fulfill, refuse) => {
      resolve = fulfill
      reject = refuse
    })
    const write: PendingWrite = {
      requestId,
      command,
      payload,
      promise,
      resolve,
      reject,
      endMs: this.clock.monotonicMs() + deadlineMs,
      ticket: ++this.#ticket,
      timer: undefined,
      stage: { at: 'unsent' },
    }
    this.#expireAt(write, write.endMs)
    this.#byRequest.set(requestId, write)
    this.#byTicket.set(write.ticket, write)
    this.#unsent.add(write)
    this.#bytes += payload.length
    return write
  }

  /** The write was sent to a leader. */
  sent(write: PendingWrite, to: NodeId): void {
    this.#unsent.delete(write)
    write.stage = { at: 'sent', to, leaderChanged: false }
  }

  /** The write that an answer from a leader is about; undefined if that leader was not asked, or has already answered. */
  awaiting(ticket: number, from: NodeId): PendingWrite | undefined {
    const write = this.#byTicket.get(ticket)
    return write?.stage.at === 'sent' && write.stage.to === from ? write : undefined
  }

  /** A leader appended the write. */
  placed(write: PendingWrite, by: NodeId, place: LogPlace): void {
    const { stage } = write
    this.#unsent.delete(write)
    write.stage = { at: 'placed', to: by, leaderChanged: stage.at !== 'unsent' && stage.leaderChanged, place }
    const there = this.#byIndex.get(place.index)
    if (there === undefined) this.#byIndex.set(place.index, new Set([write]))
    else there.add(write)
    if (stage.at === 'sent' && stage.candidate !== undefined) this.#finish(stage.candidate)
  }

  /** The leader did not append the write. It waits to be sent again, until the caller's deadline. */
  declined(write: PendingWrite): void {
    write.stage = { at: 'unsent' }
    this.#unsent.add(write)
    this.#byTicket.delete(write.ticket)
    write.ticket = ++this.#ticket
    this.#byTicket.set(write.ticket, write)
    this.#expireAt(write, write.endMs)
  }

  onLeader(leader: NodeId | undefined): void {
    const settledMs = this.clock.monotonicMs() + this.settleMs
    for (const write of this.#byRequest.values()) {
      const { stage } = write
      if (stage.at === 'unsent' || stage.leaderChanged || stage.to === leader) continue
      write.stage = { ...stage, leaderChanged: true }
      this.#expireAt(write, Math.min(write.endMs, settledMs))
    }
  }

  onPeerLost(peer: NodeId): void {
    for (const write of [...this.#byRequest.values()])
      if (write.stage.at === 'sent' && write.stage.to === peer)
        this.fail(
          write,
          outcomeUnknown(write.requestId, `the connection to ${peer} broke while it was in flight`),
        )
  }

  onApplied(entry: AppliedEntry): void {
    this.#finish(entry)
    for (const write of this.#byIndex.get(entry.index) ?? [])
      if (!isAt(write.stage, entry))
        this.fail(write, notProposed('the log of the next leader has another entry in its place'))
  }

  fail(write: PendingWrite, error: MarketplaceError): void {
    this.#remove(write)
    write.reject(error)
  }

  /**
   * Ends every wait, because nothing is applied here for now.
   * @param refusal the error for writes that no leader has
   */
  failAll(why: string, refusal: MarketplaceError = notProposed(why)): void {
    for (const write of [...this.#byRequest.values()])
      this.fail(write, write.stage.at === 'unsent' ? refusal : outcomeUnknown(write.requestId, why))
  }

  /** Ends the write that has this entry's request id with the entry's result, even if an earlier attempt made the entry. */
  #finish(entry: AppliedEntry): void {
    const { command, result, index } = entry
    if (command === undefined || result === undefined) return
    const write = this.#byRequest.get(command.requestId)
    // This is a different write with the same id. The entry of the pending write will end as REQUEST_ID_REUSED.
    if (write === undefined || !(isAt(write.stage, entry) || isSameRequest(write.command, command))) return
    if (!isForGood(result) && !isAt(write.stage, entry)) {
      // The refusal may belong to an earlier attempt that named other copies. This attempt gets its own answer.
      if (write.stage.at === 'sent') write.stage = { ...write.stage, candidate: entry }
      return
    }
    this.#remove(write)
    write.resolve({ result, index })
  }

  #expireAt(write: PendingWrite, ms: number): void {
    write.timer?.cancel()
    write.timer = this.clock.after(Math.max(0, ms - this.clock.monotonicMs()), () => this.#expire(write))
  }

  #expire(write: PendingWrite): void {
    const { requestId, stage } = write
    if (stage.at === 'unsent')
      return this.fail(write, notProposed('no leader accepted it before the deadline'))
    const why = stage.leaderChanged
      ? 'the leader changed while it was in flight'
      : 'this node did not apply it before the deadline'
    this.fail(write, outcomeUnknown(requestId, why))
  }

  #remove(write: PendingWrite): void {
    write.timer?.cancel()
    this.#byRequest.delete(write.requestId)
    this.#byTicket.delete(write.ticket)
    this.#unsent.delete(write)
    this.#bytes -= write.payload.length
    assert(this.#bytes >= 0, 'bytes of pending writes are never negative')
    if (write.stage.at !== 'placed') return
    const { index } = write.stage.place
    const there = this.#byIndex.get(index)
    there?.delete(write)
    if (there?.size === 0) this.#byIndex.delete(index)
  }
}

function isAt(stage: Stage, { index, term }: AppliedEntry): boolean {
  return stage.at === 'placed' && stage.place.index === index && stage.place.term === term
}

function isSameRequest(a: Command, b: Command): boolean {
  return isDeduplicated(a) && isDeduplicated(b)
    ? bytesEqual(requestFingerprint(a), requestFingerprint(b))
    : a.type === b.type
}
