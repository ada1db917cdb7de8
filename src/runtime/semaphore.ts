import { assert } from '../model/assert.js'
import { inWords } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import type { Clock } from './clock.js'

/** Limits on the tasks that wait for a permit. */
export interface QueueLimits {
  readonly clock: Pick<Clock, 'after'>
  readonly waitingMax: number
  /** What errors call one task. */
  readonly what: string
}

/** Limits how many tasks run at once. The others wait in a queue, first in, first out. */
export class Semaphore {
  readonly #waiting: (() => void)[] = []

  /** @param limits without them, any number of tasks wait for any time, and none is cancelled */
  constructor(
    private permits: number,
    private readonly limits?: QueueLimits,
  ) {
    assert(Number.isInteger(permits) && permits > 0, () => `a semaphore with ${permits} permits`)
  }

  /**
   * Runs the task as soon as a permit is free, and returns its result.
   * @param waitMs longest time in a queue with limits
   * @throws OVERLOADED, DEADLINE, CANCELLED
   */
  async run<T>(task: () => Promise<T>, waitMs?: number, signal?: AbortSignal): Promise<T> {
    const { limits } = this
    // A signal that is already aborted fires no event.
    if (limits !== undefined && signal?.aborted === true) throw cancelled(limits.what)
    if (this.permits > 0) this.permits--
    else if (limits === undefined) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else await this.#wait(limits, waitMs, signal)
    try {
      return await task()
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.permits++
      else next()
    }
  }

  #wait({ clock, waitingMax, what }: QueueLimits, waitMs?: number, signal?: AbortSignal): Promise<void> {
    if (this.#waiting.length >= waitingMax) throw overloaded(what, this.#waiting.length)
    return new Promise((resolve, reject) => {
      const leave = (error?: MarketplaceError) => {
        timer?.cancel()
        signal?.removeEventListener('abort', onAbort)
        if (error === undefined) return resolve()
        this.#waiting.splice(this.#waiting.indexOf(leave), 1)
        reject(error)
      }
      const onAbort = () => leave(cancelled(what))
      const timer = waitMs === undefined ? undefined : clock.after(waitMs, () => leave(tooLate(what, waitMs)))
      signal?.addEventListener('abort', onAbort)
      this.#waiting.push(leave)
    })
  }
}

function overloaded(what: string, waiting: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'OVERLOADED',
    message: `this node already has ${waiting} ${what}s in its queue, and that is the limit`,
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
