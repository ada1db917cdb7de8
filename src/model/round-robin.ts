import { Shares } from './shares.js'

/** A queue in which callers take turns, and each has a share of the places. The items of one caller are first in, first out. */
export class RoundRobin<Item> {
  /** The caller whose turn is next comes first. No list is empty. */
  readonly #items = new Map<string, Item[]>()
  readonly #places: Shares

  constructor(itemsMax: number) {
    this.#places = new Shares(itemsMax)
  }

  isFullFor(caller: string): boolean {
    return !this.#places.canTake(caller)
  }

  push(caller: string, item: Item): void {
    const items = this.#items.get(caller) ?? []
    items.push(item)
    this.#items.set(caller, items)
    this.#places.take(caller)
  }

  /** Removes and returns the oldest item of the next caller that is eligible. */
  shift(isEligible: (caller: string) => boolean = () => true): Item | undefined {
    for (const [caller, items] of this.#items) {
      if (!isEligible(caller)) continue
      const item = items.shift()
      this.#items.delete(caller)
      if (items.length > 0) this.#items.set(caller, items)
      this.#places.release(caller)
      return item
    }
    return undefined
  }

  /** Removes an item that is still in the queue. */
  remove(caller: string, item: Item): void {
    const items = this.#items.get(caller) ?? []
    items.splice(items.indexOf(item), 1)
    if (items.length === 0) this.#items.delete(caller)
    this.#places.release(caller)
  }
}
