import { MarketplaceError } from '../model/error.js'
import type { NodeParts } from './node-parts.js'

export type CompactorParts = Pick<NodeParts, 'raft' | 'log' | 'folders' | 'holder' | 'logger' | 'options'>

/** The outcome of a requested compaction. */
export interface LogCut {
  /** The state durably holds all entries up to this one. */
  readonly index: number
  /** Index of the first entry that the log still holds, or of the next one if it holds none. */
  readonly firstIndex: number
  /** 0 if the log was no longer than its tail. */
  readonly entriesDropped: number
}

/**
 * Removes the beginning of the log once the state durably holds it. LevelDB does not sync a log file that it rotates away
 * from, so every file of the state is synced before a segment of the log is deleted.
 */
export class LogCompactor {
  #running: Promise<void> | undefined
  #held = false

  constructor(
    private readonly parts: CompactorParts,
    private readonly onFault: (error: unknown) => void,
    /** Whether the members' states may differ and it is not known which is right: see MemberGossip. */
    private readonly isUndecided: () => boolean,
  ) {}

  /**
   * Starts a compaction if the log is long enough and none is running. Called after every flush, and at intervals.
   * Does nothing while it is undecided whose state is right. A member that is behind can decide that by applying the
   * entries, but a snapshot would only bring it one of the states.
   */
  consider(): void {
    if (this.#running !== undefined || this.#held || this.isUndecided()) return
    const { raft, options } = this.parts
    const { firstIndex, lastIndex, logBytes } = raft.status()
    const tooLong = lastIndex - firstIndex + 1 > options.compactEntries + options.tailEntries
    const tooLarge = logBytes > options.compactBytes + options.tailBytes
    if (!tooLong && !tooLarge) return
    const index = this.#cutAt()
    if (index < firstIndex) return
    this.#start(index).catch((error: unknown) => this.onFault(error))
  }

  /**
   * Makes the state durable and cuts the log down to its tail, even if the log is short.
   * @throws SHUTTING_DOWN if the node stops or has failed, and while it installs a received state
   */
  async now(): Promise<LogCut> {
    const { raft, folders } = this.parts
    while (this.#running !== undefined) await this.#running.catch(() => {})
    if (this.#held) throw held()
    const before = raft.status().firstIndex
    const index = this.#cutAt()
    if (index >= before) {
      try {
        await this.#start(index)
      } catch (error) {
        this.onFault(error)
        throw error
      }
    } else await folders.syncCurrent()
    const { firstIndex } = raft.status()
    return { index: this.parts.holder.machine.landedIndex, firstIndex, entriesDropped: firstIndex - before }
  }

  /** Prevents compactions until {@link release}. Resolves when none is running. */
  async hold(): Promise<void> {
    this.#held = true
    await this.#running?.catch(() => {})
  }

  release(): void {
    this.#held = false
  }

  /** Returns the index up to which the log may be cut, so that the tail for slow followers stays. */
  #cutAt(): number {
    const { raft, options, holder } = this.parts
    return Math.min(holder.machine.landedIndex, raft.beforeTail(options.tailEntries, options.tailBytes))
  }

  #start(index: number): Promise<void> {
    this.#running = this.#compact(index).finally(() => {
      this.#running = undefined
    })
    return this.#running
  }

  async #compact(index: number): Promise<void> {
    const { folders, log, raft, logger } = this.parts
    await folders.syncCurrent()
    const mark = raft.markAt(index)
    await log.compact(mark)
    raft.compact(index)
    logger.debug({ index }, 'log compacted')
  }
}

function held(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message:
      'this node is stopping, has failed or is installing a received state, so its log cannot be cut now',
    help: 'check `ggen-market cluster status`, and try again in a moment',
  })
}
