import type { StateHolder } from '../node/state-holder.js'
import type { Logger } from '../runtime/logger.js'
import { writeSnapshot } from '../state/snapshot/snapshot.js'
import type { CommandOrder } from './command-order.js'
import { readPlace } from './place-record.js'

/** A new state is saved when this many entries came after the saved one. Reading them takes a new node a few seconds. */
const SAVE_ENTRIES = 20_000
/** Entries that stay before the saved state, for nodes that were away for a while. */
const TAIL_ENTRIES = 20_000

export interface StateSaverParts {
  readonly order: Pick<CommandOrder, 'saveState' | 'savedState' | 'compact'>
  readonly holder: Pick<StateHolder, 'machine' | 'snapshot'>
  readonly logger: Logger
}

/** Saves the state in the shared store from time to time, so that the order does not grow for ever and new nodes start soon. */
export class StateSaver {
  #savedIndex: number | undefined
  #saving: Promise<void> | undefined

  constructor(private readonly parts: StateSaverParts) {}

  /** Saves the state now if it is time, in the background. */
  consider(): void {
    if (this.#savedIndex !== undefined && this.#isRecent(this.#savedIndex)) return
    this.#saving ??= this.#save()
      .catch((error: unknown) =>
        this.parts.logger.warn({ error: String(error) }, 'the state could not be saved; it is tried again'),
      )
      .finally(() => {
        this.#saving = undefined
      })
  }

  async stop(): Promise<void> {
    await this.#saving
  }

  #isRecent(index: number): boolean {
    return this.parts.holder.machine.landedIndex < index + SAVE_ENTRIES
  }

  async #save(): Promise<void> {
    const { order, holder, logger } = this.parts
    this.#savedIndex = (await order.savedState())?.mark.index ?? 0
    if (this.#isRecent(this.#savedIndex)) return
    await using snapshot = await holder.snapshot()
    const mark = readPlace(snapshot)
    await order.saveState(mark, writeSnapshot(snapshot))
    this.#savedIndex = mark.index
    await order.compact(mark.index - TAIL_ENTRIES)
    logger.info({ index: mark.index }, 'saved the state for new nodes')
  }
}
