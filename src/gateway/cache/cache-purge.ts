import type { Clock, Timer } from '../../runtime/clock.js'
import type { SharedCache } from '../../runtime/shared-cache.js'

/** Requests that were under way at a takedown, here or at other gateways, have ended after this long. */
export const IN_FLIGHT_MS = 60_000
/** Pause before a shared cache that did not answer is asked again. */
export const RETRY_MS = 1_000
/** A shared cache keeps entries for a day, so it has nothing of an older takedown. The second day is for clocks that differ. */
const SHARED_MS = 2 * 24 * 60 * 60_000

interface Purge {
  /** The next try of each of the two rounds. */
  readonly timers: (Timer | undefined)[]
}

/**
 * Empties the caches after a takedown: at once, and again when the requests of that moment have ended. In between, nothing goes into the
 * shared cache. Takedowns are rare and caches fill again, so nobody has to track which entries hold a file or a readme.
 */
export class CachePurge implements Disposable {
  readonly #clears: (() => void)[] = []
  /** Set while a purge is under way. */
  #purge: Purge | undefined

  constructor(
    private readonly clock: Clock,
    private readonly shared: SharedCache | undefined,
  ) {}

  /** Adds a cache in memory. */
  add(clear: () => void): void {
    this.#clears.push(clear)
  }

  async get(key: string): Promise<Buffer | undefined> {
    return this.shared?.get(key)
  }

  put(key: string, value: Buffer): void {
    if (this.#purge === undefined) this.shared?.put(key, value)
  }

  /** @param atMs log time of the takedown */
  begin(atMs: number): void {
    this.#clearMemory()
    if (this.clock.wallMs() - atMs > SHARED_MS) return
    this[Symbol.dispose]()
    const purge: Purge = { timers: [] }
    this.#purge = purge
    void this.#clearShared(purge, 0)
    purge.timers[1] = this.clock.after(IN_FLIGHT_MS, () => {
      this.#clearMemory()
      void this.#clearShared(purge, 1)
    })
  }

  [Symbol.dispose](): void {
    for (const timer of this.#purge?.timers ?? []) timer?.cancel()
    this.#purge = undefined
  }

  async #clearShared(purge: Purge, round: 0 | 1): Promise<void> {
    const isCleared = (await this.shared?.clear?.()) ?? true
    if (this.#purge !== purge) return
    if (!isCleared)
      purge.timers[round] = this.clock.after(RETRY_MS, () => void this.#clearShared(purge, round))
    else if (round === 1) this[Symbol.dispose]()
  }

  #clearMemory(): void {
    for (const clear of this.#clears) clear()
  }
}
