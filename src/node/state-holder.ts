import { assert } from '../model/assert.js'
import type { Clock } from '../runtime/clock.js'
import type { KeyRange, KeyValueSnapshot, KeyValueStore } from '../state/key-value-store.js'
import { StateMachine } from '../state/state-machine.js'
import { StateView } from '../state/state-view.js'
import { stateCorrupt, unseal } from '../state/stored-value.js'
import type { StateFolders } from '../storage/state-folders.js'
import type { DiskWait } from './disk-wait.js'
import { stopping } from './node-fault.js'
import { type Pairs, RevocableSnapshot } from './revocable-snapshot.js'

/** How long a swap waits for open views before it revokes them. New reads wait meanwhile, so it is well below their deadline. */
export const READERS_GRACE_MS = 1_000

/**
 * Holds the state in use, and replaces it with a received one. A swap delays new views, and waits until the open ones are closed
 * or revoked. So no read ever uses a closed store, and no slow reader holds up the node. The same holds when the store is opened
 * again after a full disk.
 */
export class StateHolder {
  /** Undefined while it is closed. */
  #store: KeyValueStore | undefined
  #machine!: StateMachine
  readonly #open = new Set<RevocableSnapshot>()
  /** The newest view. New readers share it as long as a reader has it open and nothing is flushed since. */
  #shared: { readonly view: StateView; readonly index: number; readers: number } | undefined
  #swapping: Promise<void> | undefined
  #drained: (() => void) | undefined
  #onDamage: (error: unknown) => void = () => {}
  #onSwap: () => void = () => {}

  private constructor(
    private readonly folders: StateFolders,
    private readonly disk: DiskWait,
    private readonly clock: Clock,
  ) {}

  /** @throws STATE_CORRUPT if the state must be fetched or replayed. The store is closed then. */
  static async open(folders: StateFolders, disk: DiskWait, clock: Clock): Promise<StateHolder> {
    const holder = new StateHolder(folders, disk, clock)
    await holder.#load()
    return holder
  }

  /** Sets the listener that is called for each failed read of a view or snapshot. */
  onDamage(listener: (error: unknown) => void): void {
    this.#onDamage = listener
  }

  /** Sets the listener that is called when the store is about to be closed, and waits for the open views. */
  onSwap(listener: () => void): void {
    this.#onSwap = listener
  }

  /** Whether the machine can read its store now. */
  get isOpen(): boolean {
    return this.#store !== undefined
  }

  get machine(): StateMachine {
    return this.#machine
  }

  /**
   * Returns a frozen view of all entries that are flushed. The caller must close it exactly once. Readers at the same
   * time share one view, because opening one costs as much as a typical read.
   */
  async view(): Promise<StateView> {
    while (this.#swapping !== undefined) await this.disk.unlessFull(this.#swapping)
    const known = this.#shared
    if (known !== undefined && known.index === this.#machine.landedIndex) {
      known.readers++
      return known.view
    }
    return this.#shareable(this.#machine.landedIndex)
  }

  #shareable(index: number): StateView {
    const snapshot = this.#frozen()
    const close = async () => {
      assert(shared.readers > 0, 'a view is closed once by each of its readers')
      if (--shared.readers > 0) return
      if (this.#shared === shared) this.#shared = undefined
      await snapshot[Symbol.asyncDispose]()
    }
    const forReaders: KeyValueSnapshot = {
      getSync: (key) => snapshot.getSync(key),
      iterate: (range) => snapshot.iterate(range),
      [Symbol.asyncDispose]: close,
    }
    const shared = {
      view: viewOver(snapshot, forReaders, (error) => this.#onDamage(error)),
      index,
      readers: 1,
    }
    this.#shared = shared
    return shared.view
  }

  /** Returns the same frozen state as plain keys and values. The caller must close it. */
  async snapshot(): Promise<KeyValueSnapshot> {
    while (this.#swapping !== undefined) await this.disk.unlessFull(this.#swapping)
    const snapshot = this.#frozen()
    const noticing = <T>(read: () => T): T => {
      try {
        return read()
      } catch (error) {
        this.#onDamage(error)
        throw error
      }
    }
    return {
      getSync: (key) => noticing(() => snapshot.getSync(key)),
      iterate: (range) => this.#checkedPairs(snapshot, range),
      [Symbol.asyncDispose]: () => snapshot[Symbol.asyncDispose](),
    }
  }

  /** Checks each value before it is sent to another member, which could only reject a damaged one. */
  async *#checkedPairs(snapshot: KeyValueSnapshot, range: KeyRange): AsyncGenerator<Pairs> {
    try {
      for await (const pairs of snapshot.iterate(range)) {
        for (const [key, stored] of pairs) unseal(key, stored)
        yield pairs
      }
    } catch (error) {
      this.#onDamage(error)
      throw error
    }
  }

  #frozen(): KeyValueSnapshot {
    const snapshot = new RevocableSnapshot(this.#openStore.snapshot(), () => this.#closed(snapshot))
    this.#open.add(snapshot)
    return snapshot
  }

  /**
   * Replaces the current state with the next one in the folders, which is already complete and closed.
   * @param logFollows durably resets the log, so that it begins after the new state
   */
  swap(logFollows: () => Promise<void>): Promise<void> {
    return this.#whileClosed(async () => {
      await this.disk.retry(() => this.folders.activateNext())
      await logFollows()
      await this.disk.retry(() => this.folders.installed())
      await this.disk.retry(() => this.#load())
    })
  }

  async close(): Promise<void> {
    if (this.#open.size > 0) {
      await new Promise<void>((resolve) => {
        this.#drained = resolve
      })
    }
    const store = this.#store
    this.#store = undefined
    await store?.[Symbol.asyncDispose]()
  }

  get #openStore(): KeyValueStore {
    if (this.#store === undefined) throw this.disk.refusal ?? stopping()
    return this.#store
  }

  /** Opens the current state with a new machine. The machine outlives the store if that has to be opened again. */
  async #load(): Promise<void> {
    const store = await this.folders.openCurrent()
    let isLoaded = false
    const current = () => (isLoaded ? this.#openStore : store)
    this.#machine = await closingOnError(store, () =>
      StateMachine.open({
        getSync: (key) => current().getSync(key),
        snapshot: () => current().snapshot(),
        write: (operations, options) => {
          const write = () => current().write(operations, options)
          return isLoaded ? this.disk.retry(write, () => this.#reopen().then(write)) : write()
        },
        [Symbol.asyncDispose]: () => this.close(),
      }),
    )
    this.#store = store
    isLoaded = true
  }

  /**
   * After a failed write, LevelDB refuses all later ones, or appends them to a torn record and loses them at its next opening.
   * So the store is opened again first. It may hold the failed batch then; writing that once more changes nothing.
   * @throws STATE_CORRUPT if it lacks anything that was durable
   */
  async #reopen(): Promise<void> {
    // Stale reads go on until there is a chance that the store opens.
    await this.folders.checkRoom?.()
    await this.#whileClosed(async () => {
      const store = await this.folders.openCurrent()
      await closingOnError(store, async () => {
        const { appliedIndex } = await StateMachine.open(store)
        const { landedIndex } = this.#machine
        if (appliedIndex < landedIndex)
          throw stateCorrupt(`the state ends at index ${appliedIndex}, but held index ${landedIndex} before`)
      })
      this.#store = store
    })
  }

  /** Closes the store once no view is open, and delays new views until `work` is done. */
  async #whileClosed(work: () => Promise<void>): Promise<void> {
    assert(this.#swapping === undefined, 'one swap at a time')
    let done!: () => void
    this.#swapping = new Promise((resolve) => {
      done = resolve
    })
    try {
      this.#onSwap()
      const grace = this.clock.after(READERS_GRACE_MS, () => this.#revokeViews())
      await this.close().finally(() => grace.cancel())
      await work()
    } finally {
      this.#swapping = undefined
      done()
    }
  }

  #revokeViews(): void {
    this.#shared = undefined
    for (const snapshot of this.#open) void snapshot.revoke()
  }

  #closed(snapshot: RevocableSnapshot): void {
    this.#open.delete(snapshot)
    if (this.#open.size > 0) return
    this.#drained?.()
    this.#drained = undefined
  }
}

/** Creates a view. Closes the snapshot if that fails. */
function viewOver(
  snapshot: KeyValueSnapshot,
  shared: KeyValueSnapshot,
  onDamage: (error: unknown) => void,
): StateView {
  try {
    return StateView.over(shared, onDamage)
  } catch (error) {
    void snapshot[Symbol.asyncDispose]()
    throw error
  }
}

async function closingOnError<T>(store: KeyValueStore, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    await store[Symbol.asyncDispose]()
    throw error
  }
}
