import { LRUCache } from 'lru-cache'
import { inWords } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import type { Clock } from './clock.js'
import { entriesAtMost } from './lru-limit.js'

export interface RateOptions {
  readonly perSecond: number
  /** How many can happen at once after a pause. */
  readonly burst: number
  /** What happens too often, for the error, such as `calls`. */
  readonly what: string
}

/** Callers whose rates are remembered. The one that was quiet for longest is forgotten first. */
const CALLERS_MAX = 10_000

/** Limits how often each caller does something: a token bucket for each. */
export class CallRate {
  readonly #buckets = new LRUCache<string, { readonly left: number; readonly atMs: number }>(
    entriesAtMost(CALLERS_MAX),
  )

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly options: RateOptions,
  ) {}

  /** Counts one more. @throws OVERLOADED if there were too many */
  take(caller: string): void {
    this.check(caller)
    this.#set(caller, this.#left(caller) - 1)
  }

  /**
   * Counts some more even if there were too many, or takes back a negative number.
   * @param waitMsMax what would make the caller wait longer is not counted
   * @returns how long the caller has to wait to keep to the rate
   */
  borrow(caller: string, count: number, waitMsMax: number): number {
    const { perSecond } = this.options
    const left = Math.max(this.#left(caller) - count, (-waitMsMax / 1_000) * perSecond)
    this.#set(caller, left)
    return left >= 0 ? 0 : Math.ceil((-left / perSecond) * 1_000)
  }

  #set(caller: string, left: number): void {
    this.#buckets.set(caller, { left, atMs: this.clock.monotonicMs() })
  }

  /** @throws OVERLOADED if one more would be too many */
  check(caller: string): void {
    const left = this.#left(caller)
    if (left >= 1) return
    const { perSecond, what } = this.options
    const waitMs = Math.ceil(((1 - left) / perSecond) * 1_000)
    throw new MarketplaceError({
      reason: 'OVERLOADED',
      message: `too many ${what} by ${caller}`,
      help: `wait ${inWords(Math.max(1_000, waitMs))}, then try again`,
      details: { waitMs: String(waitMs) },
    })
  }

  #left(caller: string): number {
    const { perSecond, burst } = this.options
    const bucket = this.#buckets.peek(caller)
    if (bucket === undefined) return burst
    const seconds = (this.clock.monotonicMs() - bucket.atMs) / 1_000
    return Math.min(burst, bucket.left + seconds * perSecond)
  }
}
