import { LRUCache } from 'lru-cache'
import type { Clock } from '../../../runtime/clock.js'

/** Downloads move packages up and down without a change of any package. */
const TTL_MS = 10_000
const ANSWERS_MAX = 512
const TEXT_CHARS_MAX = 64 * 1024

interface KnownAnswer {
  readonly text: string
  readonly untilMs: number
}

/** Answers to searches, for those who ask the same and see the same packages. A change of any package makes all of them worthless. */
export class KnownSearches {
  readonly #answers = new LRUCache<string, KnownAnswer>({ max: ANSWERS_MAX })
  #generation = -1

  constructor(private readonly clock: Clock) {}

  /** @param generation of the change feed now */
  get(search: string, generation: number): string | undefined {
    if (generation !== this.#generation) return undefined
    const known = this.#answers.get(search)
    return known !== undefined && known.untilMs >= this.clock.monotonicMs() ? known.text : undefined
  }

  /** @param generation of the change feed before the registry was asked */
  put(search: string, generation: number, text: string): void {
    if (generation < this.#generation || text.length > TEXT_CHARS_MAX) return
    if (generation > this.#generation) this.#answers.clear()
    this.#generation = generation
    this.#answers.set(search, { text, untilMs: this.clock.monotonicMs() + TTL_MS })
  }
}
