import { inWords } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import { type Clock, pause } from '../runtime/clock.js'
import type { CallOptions } from './context.js'

/** Longest time that the work blocks the event loop at once. */
const SLICE_MS_MAX = 4
/** Number of steps between two readings of the clock. */
const STEPS = 64

/**
 * Work of one call whose length depends on the request and on the amount of data. It runs in short
 * slices, so that the node serves other calls in between, and it has a time limit.
 */
export class LongWork {
  #steps = 0
  #sliceEndMs: number
  readonly #endMs: number
  readonly #signal: AbortSignal | undefined

  /**
   * @param what names the work in the error
   * @param allMs time limit. An earlier deadline of the call shortens it
   */
  constructor(
    private readonly clock: Clock,
    private readonly what: string,
    private readonly allMs: number,
    { deadlineMs = allMs, signal }: CallOptions,
    private readonly sliceMs = SLICE_MS_MAX,
  ) {
    const nowMs = clock.monotonicMs()
    this.#sliceEndMs = nowMs + this.sliceMs
    this.#endMs = nowMs + Math.min(allMs, deadlineMs)
    this.#signal = signal
  }

  /**
   * Call this after each step, and await the result if there is one.
   * @throws DEADLINE, CANCELLED
   */
  step(): Promise<void> | undefined {
    if (++this.#steps < STEPS) return undefined
    this.#steps = 0
    return this.clock.monotonicMs() < this.#sliceEndMs ? undefined : this.#breathe()
  }

  /** Takes one step for each item. @throws as {@link step} */
  async forEach<T>(items: Iterable<T>, visit: (item: T) => unknown): Promise<void> {
    for (const item of items) {
      visit(item)
      const pausing = this.step()
      if (pausing !== undefined) await pausing
    }
  }

  /** Collects what an iterator computes on demand. @throws as {@link step} */
  async collect<T>(items: Iterable<T>): Promise<T[]> {
    const all: T[] = []
    await this.forEach(items, (item) => all.push(item))
    return all
  }

  /** A stable merge sort. @throws as {@link step} */
  async sorted<T>(items: readonly T[], compare: (one: T, other: T) => number): Promise<T[]> {
    if (items.length <= STEPS) return this.collect(items.toSorted(compare))
    const middle = items.length >> 1
    const left = await this.sorted(items.slice(0, middle), compare)
    const right = await this.sorted(items.slice(middle), compare)
    return this.collect(merged(left, right, compare))
  }

  async #breathe(): Promise<void> {
    await pause(this.clock, 0)
    if (this.#signal?.aborted) throw cancelled()
    const nowMs = this.clock.monotonicMs()
    if (nowMs >= this.#endMs) throw tooLong(this.what, this.allMs)
    this.#sliceEndMs = nowMs + this.sliceMs
  }
}

function* merged<T>(
  left: readonly T[],
  right: readonly T[],
  compare: (one: T, other: T) => number,
): Iterable<T> {
  const isInOrder = compare(left.at(-1) as T, right[0] as T) <= 0
  let taken = 0
  for (const item of left) {
    while (!isInOrder && taken < right.length && compare(item, right[taken] as T) > 0)
      yield right[taken++] as T
    yield item
  }
  yield* right.slice(taken)
}

function tooLong(what: string, allMs: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEADLINE',
    message: `${what} took too long: the limit is ${inWords(allMs)}, or the deadline of the call if that is earlier`,
    help: 'name fewer packages in one request, or simplify the requirements',
  })
}

function cancelled(): MarketplaceError {
  return new MarketplaceError({ reason: 'CANCELLED', message: 'the client cancelled the call', help: '' })
}
