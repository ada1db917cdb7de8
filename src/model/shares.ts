/** A caller gets another place if it holds at most this many times the places that then stay free. */
const HELD_PER_FREE_MAX = 8

/**
 * Counts the places that each caller holds of a limit. A caller that is alone gets the whole limit, and a reserve of an eighth on top is
 * for the others. A caller's share shrinks with the free places, so busy callers end up with equal shares, and the last place goes only to a
 * caller that has none (a dynamic threshold, as in the buffers of network switches).
 */
export class Shares {
  readonly #held = new Map<string, number>()
  #free: number

  /** @param placesMax what one caller can hold. Nobody is refused while all together hold fewer */
  constructor(placesMax: number) {
    this.#free = placesMax + Math.ceil(placesMax / HELD_PER_FREE_MAX)
  }

  heldBy(caller: string): number {
    return this.#held.get(caller) ?? 0
  }

  canTake(caller: string): boolean {
    return this.heldBy(caller) <= HELD_PER_FREE_MAX * (this.#free - 1)
  }

  take(caller: string): void {
    this.#held.set(caller, this.heldBy(caller) + 1)
    this.#free--
  }

  release(caller: string): void {
    const held = this.heldBy(caller) - 1
    if (held === 0) this.#held.delete(caller)
    else this.#held.set(caller, held)
    this.#free++
  }
}
