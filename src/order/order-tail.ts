import { assert } from '../model/assert.js'
import type { Entry } from '../raft/entry.js'
import type { CommandOrder, OrderedEntry, OrderMark } from './command-order.js'
import { markOf } from './order-hash.js'

/** Hands on the entries of an order: each once, and without a gap. */
export class OrderTail {
  #end: OrderMark
  /** The places of entries that are not flushed yet, oldest first. */
  #places: OrderMark[] = []
  #reading: Promise<void> | undefined
  #due = false
  #stopped = false

  constructor(
    private readonly order: Pick<CommandOrder, 'read'>,
    /** Where the state ends. */
    flushed: OrderMark,
    /** The term of all entries: nobody is elected. A registry that moved in keeps the one that it had. */
    readonly term: number,
    private readonly deliver: (entries: readonly Entry[]) => void,
    /** Resolves once there is room for more entries. */
    private readonly room: (end: number) => Promise<void>,
  ) {
    this.#end = flushed
  }

  /** The place of the last entry that was handed on. */
  get end(): OrderMark {
    return this.#end
  }

  /** Takes entries that are known without reading them. Does nothing if others are missing before them. */
  take(after: OrderMark, entries: readonly OrderedEntry[]): void {
    if (after.index <= this.#end.index) this.#add(entries)
  }

  /** Reads all entries that are in the order now. @throws HISTORY_MISMATCH, COMPACTED, UNREACHABLE */
  catchUp(): Promise<void> {
    this.#due = true
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined
    })
    return this.#reading
  }

  /** Returns the place of an entry that is flushing, and forgets those before it. */
  flushing(index: number): OrderMark {
    const at = this.#places.findIndex((place) => place.index === index)
    const place = this.#places[at]
    assert(place !== undefined, () => `entry ${index} was handed on and is not flushed`)
    this.#places.splice(0, at + 1)
    return place
  }

  stop(): void {
    this.#stopped = true
  }

  async #read(): Promise<void> {
    while (this.#due && !this.#stopped) {
      this.#due = false
      const entries = await this.order.read(this.#end)
      if (entries.length === 0) continue
      this.#due = true
      this.#add(entries)
      await this.room(this.#end.index)
    }
  }

  #add(entries: readonly OrderedEntry[]): void {
    if (this.#stopped) return
    const fresh = entries.filter(({ index }) => index > this.#end.index)
    for (const entry of fresh) {
      assert(entry.index === this.#end.index + 1, () => `entry ${entry.index} follows ${this.#end.index}`)
      this.#end = markOf(this.#end, entry)
      this.#places.push(this.#end)
    }
    if (fresh.length > 0) this.deliver(fresh.map((entry) => ({ ...entry, term: this.term })))
  }
}
