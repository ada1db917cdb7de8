import { assert } from '../model/assert.js'
import { inWords } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import { RoundRobin } from '../model/round-robin.js'
import { Shares } from '../model/shares.js'
import type { Clock } from './clock.js'

/** Limits on the tasks that wait for a permit. */
export interface QueueLimits {
  readonly clock: Pick<Clock, 'after'>
  readonly waitingMax: number
  /** What errors call one task. */
  readonly what: string
}

/** Options of one task. Only a queue with limits heeds `waitMs` and `signal`. */
export interface TaskOptions {
  /** Whose share the task uses. All tasks without a caller have one share, so they never exceed the permits. */
  readonly caller?: string | undefined
  /** Longest time in the queue. */
  readonly waitMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** Limits how many tasks run at once. The others wait. Callers take turns, and have {@link Shares} of the permits and of the queue. */
export class Semaphore {
  readonly #permits: Shares
  /** Each function takes a permit and starts its task. Invariant: no caller waits that can take a permit. */
  readonly #waiting: RoundRobin<() => void>

  /** @param limits without them, any number of tasks wait for any time, and none is cancelled */
  constructor(
    permits: number,
    private readonly limits?: QueueLimits,
  ) {
    assert(Number.isInteger(permits) && permits > 0, () => `a semaphore with ${permits} permits`)
    this.#permits = new Shares(permits)
    this.#waiting = new RoundRobin(limits?.waitingMax ?? Number.POSITIVE_INFINITY)
  }

  /** Runs the task as soon as its caller gets a permit, and returns its result. @throws OVERLOADED, DEADLINE, CANCELLED */
  async run<T>(task: () => Promise<T>, options: TaskOptions = {}): Promise<T> {
    const { limits } = this
    const { caller = '', signal } = options
    // A signal that is already aborted fires no event.
    if (limits !== undefined && signal?.aborted === true) throw cancelled(limits.what)
    if (this.#permits.canTake(caller)) this.#permits.take(caller)
    else if (limits === undefined) await new Promise<void>((resolve) => this.#enqueue(caller, resolve))
    else await this.#wait(caller, limits, options)
    try {
      return await task()
    } finally {
      this.#permits.release(caller)
      this.#startWaiting()
    }
  }

  #startWaiting(): void {
    for (;;) {
      const start = this.#waiting.shift((caller) => this.#permits.canTake(caller))
      if (start === undefined) return
      start()
    }
  }

  /** Returns the entry in the queue. */
  #enqueue(caller: string, onPermit: () => void): () => void {
    const start = () => {
      this.#permits.take(caller)
      onPermit()
    }
    this.#waiting.push(caller, start)
    return start
  }

  #wait(caller: string, { clock, what }: QueueLimits, { waitMs, signal }: TaskOptions): Promise<void> {
    if (this.#waiting.isFullFor(caller)) throw overloaded(what)
    return new Promise((resolve, reject) => {
      const leave = (error?: MarketplaceError) => {
        timer?.cancel()
        signal?.removeEventListener('abort', onAbort)
        if (error === undefined) return resolve()
        this.#waiting.remove(caller, entry)
        reject(error)
      }
      const onAbort = () => leave(cancelled(what))
      const timer = waitMs === undefined ? undefined : clock.after(waitMs, () => leave(tooLate(what, waitMs)))
      signal?.addEventListener('abort', onAbort)
      const entry = this.#enqueue(caller, leave)
    })
  }
}

function overloaded(what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'OVERLOADED',
    message: `the queue of this node has no place for another ${what} of this caller`,
    help: 'retry after a short wait, or use another node',
  })
}

function tooLate(what: string, waitMs: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEADLINE',
    message: `the ${what} waited ${inWords(waitMs)} in the queue of this node and did not start`,
    help: 'use another node, or set a longer deadline',
  })
}

/** Returns the error for a task that its caller has cancelled. */
export function cancelled(what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'CANCELLED',
    message: `the caller cancelled the ${what}`,
    help: 'call again if you still need the result',
  })
}
