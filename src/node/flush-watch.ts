import { inWords } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import type { Clock } from '../runtime/clock.js'
import type { AppliedChanges } from '../state/change-feed.js'
import type { Flush } from './replicated-state.js'

interface Waiting {
  readonly index: number
  readonly resolve: () => void
  readonly reject: (error: MarketplaceError) => void
  cancel(): void
}

/** Lets callers wait until an index is flushed in the store, and calls listeners after every flush. */
export class FlushWatch {
  #flushed = 0
  readonly #waiting = new Set<Waiting>()
  readonly #listeners = new Set<(flush: Flush) => void>()

  constructor(private readonly clock: Clock) {}

  get flushed(): number {
    return this.#flushed
  }

  /** Waits until index is flushed. @throws INDEX_NOT_REACHED */
  reach(index: number, deadlineMs: number): Promise<void> {
    if (index <= this.#flushed) return Promise.resolve()
    return new Promise((resolve, reject) => {
      const timer = this.clock.after(deadlineMs, () => {
        this.#waiting.delete(waiting)
        reject(this.#notReached(index, deadlineMs))
      })
      const waiting: Waiting = { index, resolve, reject, cancel: () => timer.cancel() }
      this.#waiting.add(waiting)
    })
  }

  /** Whether a caller waits for this index or an earlier one. */
  isAwaited(index: number): boolean {
    for (const waiting of this.#waiting) if (waiting.index <= index) return true
    return false
  }

  /**
   * Called when a group is flushed or a received state was installed.
   * @param changes those of the group; undefined for a received state
   */
  advance(index: number, changes?: readonly AppliedChanges[]): void {
    const after = this.#flushed
    this.#flushed = index
    for (const waiting of this.#waiting) {
      if (waiting.index > index) continue
      this.#waiting.delete(waiting)
      waiting.cancel()
      waiting.resolve()
    }
    for (const listener of this.#listeners) listener({ after, through: index, changes })
  }

  listen(listener: (flush: Flush) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Ends all waits with this error. */
  refuse(error: MarketplaceError): void {
    for (const waiting of this.#waiting) {
      waiting.cancel()
      waiting.reject(error)
    }
    this.#waiting.clear()
  }

  stop(error: MarketplaceError): void {
    this.refuse(error)
    this.#listeners.clear()
  }

  #notReached(index: number, deadlineMs: number): MarketplaceError {
    return new MarketplaceError({
      reason: 'INDEX_NOT_REACHED',
      field: 'min_index',
      message: `this node has applied index ${this.#flushed} and did not reach ${index} within ${inWords(deadlineMs)}`,
      help: 'try again, ask another node, or ask for a lower min_index',
      details: { applied: String(this.#flushed), wanted: String(index) },
    })
  }
}
