import { assert } from '../model/assert.js'
import { isCheckpoint } from '../model/command-codec.js'
import type { Entry } from '../raft/entry.js'
import type { Clock, Timer } from '../runtime/clock.js'
import type { WriteOperation } from '../state/key-value-store.js'
import type { AppliedEntry, StateMachine, UnflushedGroup } from '../state/state-machine.js'
import type { WriteTraces } from './write/write-traces.js'

export interface ApplierOptions {
  /** Most entries in one group. A group is one synced LevelDB batch. */
  readonly groupEntriesMax: number
  readonly groupBytesMax: number
  /** How long entries wait for others to be applied and to flush with. It never delays anybody: see {@link Applier}. */
  readonly gatherMs: number
}

export const APPLIER_DEFAULTS: ApplierOptions = {
  groupEntriesMax: 256,
  groupBytesMax: 4 * 1024 * 1024,
  gatherMs: 25,
}

export interface ApplierParts {
  readonly clock: Clock
  readonly traces?: Pick<WriteTraces, 'committed'> | undefined
  machine(): StateMachine
  /** False while the store is closed in the middle of a group's write. Entries wait until that write has ended. */
  isStoreOpen(): boolean
  /** Whether anybody on this node waits for the result of an entry, or for one to flush. */
  isAwaited(): boolean
  /** Called when the results of entries are known, but the entries are not flushed yet. */
  onApplied(entries: readonly AppliedEntry[]): void
  /** What the store keeps in the same batch as a group that ends at this index, beside the replicated state. */
  beside?(lastIndex: number): readonly WriteOperation[]
  /** Called when a group is flushed: it is in the store and synced. */
  onLanded(group: UnflushedGroup): void
  /** Called at a checkpoint. Until this returns, the store holds everything up to the checkpoint and nothing after it. */
  onCheckpoint(index: number): void
  /** Called once if the state machine or its store fails. Nothing is applied after that. */
  onFault(error: unknown): void
}

/**
 * Passes committed entries to the state machine, and flushes their writes in groups, one after another. If somebody on this node
 * waits for a result, entries are applied at once. Otherwise they wait for a moment, because many together cost far less than
 * each alone. A group flushes when it is full, when its time is over, or when a read needs it. The log has all of these entries,
 * so a crash loses none. While a group is flushing and the next one is full, entries wait.
 */
export class Applier {
  #queue: Entry[] = []
  /** Entries that are applied, but in no group yet. */
  #open = 0
  #openBytes = 0
  /** The open group flushes right after the one before it. */
  #due = false
  #timer: Timer | undefined
  #flushing: Promise<void> | undefined
  #paused = false
  /** The last applied entry is a checkpoint: no later entry is applied until it is flushed. */
  #checkpoint = false
  #faulty = false

  constructor(
    private readonly parts: ApplierParts,
    private readonly options: ApplierOptions,
  ) {}

  enqueue(entries: readonly Entry[]): void {
    this.parts.traces?.committed(entries)
    for (const entry of entries) this.#queue.push(entry)
    // A verification at another member waits for this node to reach its checkpoint.
    if (this.parts.isAwaited() || entries.some(isCheckpointEntry)) this.#pump()
    else this.#gather()
  }

  /** Applies and flushes what is there without waiting for more, because a read needs it. */
  hurry(): void {
    this.#due = true
    this.#pump()
  }

  /** Stops applying entries. Resolves when everything that was applied is flushed. */
  async pause(): Promise<void> {
    this.#paused = true
    this.hurry()
    while (this.#flushing !== undefined) await this.#flushing
  }

  /** Continues, but skips entries that an installed state already holds. */
  resume(): void {
    this.#paused = false
    const applied = this.parts.machine().appliedIndex
    this.#queue = this.#queue.filter((entry) => entry.index > applied)
    this.hurry()
  }

  get #mayApply(): boolean {
    return !this.#paused && !this.#faulty && !this.#checkpoint && this.parts.isStoreOpen()
  }

  #pump(): void {
    do {
      while (this.#queue.length > 0 && this.#mayApply) {
        const entries = this.#nextEntries()
        if (entries.length === 0) {
          this.#due = true
          break
        }
        this.#apply(entries)
      }
    } while (this.#flush() && this.#queue.length > 0)
  }

  #apply(entries: readonly Entry[]): void {
    const machine = this.parts.machine()
    assert(
      entries[0]?.index === machine.appliedIndex + 1,
      () => `entry ${entries[0]?.index} is next to apply, but the state is at ${machine.appliedIndex}`,
    )
    try {
      const results = machine.compute(entries)
      this.#open += entries.length
      this.#checkpoint = endsInCheckpoint(entries)
      this.parts.onApplied(results)
    } catch (error) {
      this.#fail(error)
    }
  }

  /** Flushes the open group if it is time and no other one is flushing. Returns whether it does. */
  #flush(): boolean {
    if (this.#open === 0) this.#due = false
    if (this.#open === 0 || this.#faulty) return false
    if (!this.#due && !this.#checkpoint) {
      this.#gather()
      return false
    }
    if (this.#flushing !== undefined) return false
    this.#timer?.cancel()
    this.#timer = undefined
    this.#due = false
    this.#open = 0
    this.#openBytes = 0
    const machine = this.parts.machine()
    try {
      const cut = machine.cut()
      const beside = this.parts.beside?.(cut.lastIndex) ?? []
      const group = beside.length === 0 ? cut : { ...cut, operations: [...cut.operations, ...beside] }
      this.#flushing = this.#flushed(machine.land(group), group)
      return true
    } catch (error) {
      this.#fail(error)
      return false
    }
  }

  #gather(): void {
    this.#timer ??= this.parts.clock.after(this.options.gatherMs, () => {
      this.#timer = undefined
      this.hurry()
    })
  }

  async #flushed(flushing: Promise<void>, group: UnflushedGroup): Promise<void> {
    try {
      await flushing
    } catch (error) {
      this.#flushing = undefined
      this.#fail(error)
      return
    }
    this.#flushing = undefined
    if (this.#checkpoint && this.#open === 0) {
      this.#checkpoint = false
      this.parts.onCheckpoint(group.lastIndex)
      this.#due = true
    }
    this.parts.onLanded(group)
    if (this.#due || this.#checkpoint) this.#pump()
    else if (this.#queue.length > 0) this.#gather()
  }

  /** Takes the entries that still fit into the open group, up to a checkpoint. */
  #nextEntries(): Entry[] {
    let count = 0
    for (const entry of this.#queue) {
      const isFirst = this.#open + count === 0
      const bytes = this.#openBytes + entry.payload.length
      const fits = this.#open + count < this.options.groupEntriesMax && bytes <= this.options.groupBytesMax
      if (!fits && !isFirst) break
      this.#openBytes = bytes
      count++
      if (isCheckpointEntry(entry)) break
    }
    return this.#queue.splice(0, count)
  }

  #fail(error: unknown): void {
    if (this.#faulty) return
    this.#faulty = true
    this.#timer?.cancel()
    this.parts.onFault(error)
  }
}

function endsInCheckpoint(entries: readonly Entry[]): boolean {
  const last = entries.at(-1)
  return last !== undefined && isCheckpointEntry(last)
}

function isCheckpointEntry(entry: Entry): boolean {
  return entry.type === 'command' && isCheckpoint(entry.payload)
}
