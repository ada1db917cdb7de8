import type { Command } from '../model/command.js'
import { clusterVersionOf, encodeCommand } from '../model/command-codec.js'
import { hasReason, type MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Applied } from '../node/replicated-state.js'
import { type PendingWrite, PendingWrites } from '../node/write/pending-writes.js'
import { notProposed, overloaded } from '../node/write/proposal-refusal.js'
import { type Clock, pause } from '../runtime/clock.js'
import type { Logger } from '../runtime/logger.js'
import type { AppliedEntry } from '../state/state-machine.js'
import type { CommandOrder, NewEntry } from './command-order.js'
import type { OrderTail } from './order-tail.js'

/** The one voter of a registry whose order is in a shared store: that store. */
export const STORE = 'store' as NodeId

const WAITERS_MAX = 20_000
const WAITING_BYTES_MAX = 64 * 1024 * 1024
/** Default wait for the outcome of a write. */
const WRITE_MS = 10_000
/** Appended at once, unless one entry alone is larger. */
const APPEND_ENTRIES_MAX = 1_000
const APPEND_BYTES_MAX = 4 * 1024 * 1024
/** Pause before the store is asked again. */
const RETRY_MS = 250

export interface OrderWriterParts {
  readonly order: Pick<CommandOrder, 'append' | 'settle'>
  readonly tail: Pick<OrderTail, 'take' | 'catchUp' | 'term'>
  readonly clock: Clock
  readonly logger: Logger
  /** The cluster version in force. */
  clusterVersion(): number
  /** The error for a command that some nodes do not know yet. */
  tooNew(version: number): MarketplaceError
  /** Resolves once this node has applied an index. */
  reach(index: number): Promise<void>
}

/**
 * Brings the writes of this node's callers into a shared order. Those that arrive while an append is under way go together into the next one.
 * If the answer to an append is lost, the writer waits until the store has settled it, and then looks: what is in the order has its result,
 * and what is not is appended again.
 */
export class OrderWriter {
  readonly #writes: PendingWrites
  #running = false
  #stopped = false

  constructor(private readonly parts: OrderWriterParts) {
    this.#writes = new PendingWrites(parts.clock, 0, WRITE_MS)
  }

  get waiting(): number {
    return this.#writes.size
  }

  /** @throws NOT_PROPOSED, OUTCOME_UNKNOWN, OVERLOADED, MEMBERS_OUTDATED */
  submit(command: Command, deadlineMs = WRITE_MS): Promise<Applied> {
    const first = this.#writes.find(command.requestId)
    if (first !== undefined) {
      // As in Raft's proposal queue: the state machine decides whether both are the same write.
      const again = () => this.submit(command, deadlineMs)
      return first.promise.then(again, again)
    }
    if (this.#stopped) return Promise.reject(notProposed('this node is stopping'))
    const payload = encodeCommand(command)
    const version = clusterVersionOf(payload)
    if (version > this.parts.clusterVersion()) return Promise.reject(this.parts.tooNew(version))
    const { size, bytes } = this.#writes
    if (size >= WAITERS_MAX || bytes + payload.length > WAITING_BYTES_MAX)
      return Promise.reject(overloaded(size))
    const { promise } = this.#writes.add(command, payload, deadlineMs)
    if (!this.#running) {
      this.#running = true
      // Callers of the same moment share an append.
      queueMicrotask(() => void this.#run())
    }
    return promise
  }

  onApplied(entry: AppliedEntry): void {
    this.#writes.onApplied(entry)
  }

  /** Ends every wait with this error, or with OUTCOME_UNKNOWN and its message if the store may have the write. */
  refuse(error: MarketplaceError): void {
    this.#writes.failAll(error.message, error)
  }

  stop(): void {
    this.#stopped = true
    this.#writes.failAll('this node is stopping')
  }

  async #run(): Promise<void> {
    while (!this.#stopped && this.#writes.unsent.size > 0) await this.#append(this.#nextBatch())
    this.#running = false
  }

  #nextBatch(): readonly PendingWrite[] {
    const batch: PendingWrite[] = []
    let bytes = 0
    for (const write of this.#writes.unsent) {
      bytes += write.payload.length
      if (batch.length === APPEND_ENTRIES_MAX || (batch.length > 0 && bytes > APPEND_BYTES_MAX)) break
      batch.push(write)
    }
    return batch
  }

  async #append(batch: readonly PendingWrite[]): Promise<void> {
    const { order, tail } = this.parts
    const entries = batch.map(({ payload }): NewEntry => ({ type: 'command', payload }))
    const tickets = batch.map((write) => write.ticket)
    for (const write of batch) this.#writes.sent(write, STORE)
    try {
      const { after, stampMs } = await order.append(entries)
      for (const [at, ticket] of tickets.entries()) {
        const write = this.#writes.awaiting(ticket, STORE)
        if (write) this.#writes.placed(write, STORE, { term: tail.term, index: after.index + 1 + at })
      }
      tail.take(
        after,
        entries.map((entry, at) => ({ ...entry, index: after.index + 1 + at, stampMs })),
      )
      // Entries of other nodes may be missing before these.
      tail.catchUp().catch(() => {})
    } catch (error) {
      await this.#settle(error)
      for (const ticket of tickets) {
        const write = this.#writes.awaiting(ticket, STORE)
        if (write) this.#writes.declined(write)
      }
      if (!this.#stopped) await pause(this.parts.clock, RETRY_MS)
    }
  }

  /** Returns once everything that an append may have left in the order is applied here. */
  async #settle(failure: unknown): Promise<void> {
    if (hasReason(failure, 'NOT_PROPOSED')) return
    const { order, tail, clock, logger, reach } = this.parts
    for (let told = false; !this.#stopped; told = true) {
      try {
        const { index } = await order.settle()
        await tail.catchUp()
        await reach(index)
        return
      } catch (error) {
        if (!told) logger.warn({ error: String(error) }, 'the outcome of an append is not known yet')
        await pause(clock, RETRY_MS)
      }
    }
  }
}
