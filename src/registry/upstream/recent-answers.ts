import { LRUCache } from 'lru-cache'
import type { Clock } from '../../runtime/clock.js'

/** An answer of an upstream, or how it failed. */
export type Outcome<T> = { readonly answer: T } | { readonly failure: unknown }

export function outcomeOf<T>(asking: Promise<T>): Promise<Outcome<T>> {
  return asking.then(
    (answer) => ({ answer }),
    (failure: unknown) => ({ failure }),
  )
}

interface Entry<T> {
  readonly outcome: Promise<Outcome<T>>
  readonly untilMs: number
  readonly size: number
}

/** Lets callers share a question to an upstream while it runs, and its outcome for a TTL. */
export class RecentAnswers<T> {
  readonly #entries: LRUCache<string, Entry<T>>

  /** @param sizeOf in the unit of `sizeMax` */
  constructor(
    private readonly clock: Clock,
    sizeMax: number,
    private readonly ttlMsOf: (outcome: Outcome<T>) => number,
    private readonly sizeOf: (answer: T) => number = () => 1,
  ) {
    this.#entries = new LRUCache({ maxSize: sizeMax, sizeCalculation: ({ size }) => size })
  }

  get(key: string, ask: () => Promise<T>): Promise<Outcome<T>> {
    const known = this.#entries.get(key)
    if (known !== undefined && known.untilMs > this.clock.monotonicMs()) return known.outcome
    const outcome: Promise<Outcome<T>> = outcomeOf(ask()).then((found) => {
      const [ttlMs, size] = [this.ttlMsOf(found), 'answer' in found ? this.sizeOf(found.answer) : 1]
      if (ttlMs === 0) this.#entries.delete(key)
      else this.#entries.set(key, { outcome, untilMs: this.clock.monotonicMs() + ttlMs, size })
      return found
    })
    this.#entries.set(key, { outcome, untilMs: Number.POSITIVE_INFINITY, size: 1 })
    return outcome
  }
}
