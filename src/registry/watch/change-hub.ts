import { MarketplaceError } from '../../model/error.js'
import type { Flush, ReplicatedState } from '../../node/replicated-state.js'
import type { Clock } from '../../runtime/clock.js'
import type { ChangesAtIndex } from '../../state/change-feed.js'
import type { StateView } from '../../state/state-view.js'

/** Most log indexes that one read of the feed returns. */
const READ_INDEXES_MAX = 500
/** Most log indexes kept in memory. They let any number of watches share one read of the state. */
const CACHED_INDEXES_MAX = 4_096

/** The next part of the feed. */
export interface FeedPart {
  readonly changes: readonly ChangesAtIndex[]
  /** All changes up to this index are in this part or in earlier ones. */
  readonly through: number
}

/**
 * Provides flushed changes to all watches: the newest from memory, as the state hands them on, and
 * older ones from the state. There is no queue per watch. A slow watch continues to read from its
 * own position, and gets COMPACTED if the feed no longer contains it.
 */
export class ChangeHub {
  /** The newest changes. Kept only while there are watches. */
  #window: Window | undefined
  #reading = false
  #behind = false
  #stopped = false
  #unlisten: (() => void) | undefined
  #readers = 0
  readonly #waiting = new Set<() => void>()

  constructor(private readonly parts: { readonly state: ReplicatedState; readonly clock: Clock }) {}

  /** Registers a watch. Call {@link leave} when it ends. Without watches, the hub reads nothing. */
  enter(): void {
    this.#readers++
    this.#unlisten ??= this.parts.state.onLanded((flush) => this.#flushed(flush))
  }

  leave(): void {
    this.#readers--
    if (this.#readers > 0) return
    this.#unlisten?.()
    this.#unlisten = undefined
    this.#window = undefined
  }

  /**
   * Returns changes after a log index as soon as there are any. After `waitMs` without changes,
   * returns an empty part.
   * @throws COMPACTED, SHUTTING_DOWN, CANCELLED
   */
  async next(after: number, waitMs: number, gone: AbortSignal): Promise<FeedPart> {
    const endMs = this.parts.clock.monotonicMs() + waitMs
    for (let position = after; ; ) {
      if (this.#stopped) throw shuttingDown()
      if (gone.aborted) throw cancelled()
      const known = fromMemory(this.#window, position)
      const part = known ?? (await this.#read(position))
      const leftMs = endMs - this.parts.clock.monotonicMs()
      if (part.changes.length > 0 || leftMs <= 0) return part
      // Changes flushed during the read woke nobody. So memory is checked again first, in the
      // same turn as the wait starts.
      if (known === undefined) position = Math.max(position, part.through)
      else await this.#wait(leftMs, gone)
    }
  }

  /** Ends all watches. */
  stop(): void {
    this.#stopped = true
    this.#wake()
  }

  async #read(after: number): Promise<FeedPart> {
    // Stale is enough: each later flush wakes the watches.
    await using view = await this.parts.state.view({ consistency: 'stale' })
    if (this.#window === undefined) {
      this.#window = { kept: [], after: view.appliedIndex, through: view.appliedIndex }
      // Changes may have flushed since the view was opened, when there was no window to add them to.
      this.#catchUp()
    }
    // The await is needed: the view closes when this function returns.
    return await readPart(view, after)
  }

  #wait(waitMs: number, gone: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel()
        this.#waiting.delete(end)
        gone.removeEventListener('abort', end)
        resolve()
      }
      const timer = this.parts.clock.after(waitMs, end)
      this.#waiting.add(end)
      gone.addEventListener('abort', end)
    })
  }

  #wake(): void {
    for (const wake of [...this.#waiting]) wake()
  }

  #flushed({ after, through, changes }: Flush): void {
    const window = this.#window
    if (window === undefined || through <= window.through) return
    if (this.#reading || changes === undefined || after !== window.through) return this.#catchUp()
    add(window, changes, through)
    this.#wake()
  }

  #catchUp(): void {
    this.#behind = true
    if (this.#reading) return
    this.#reading = true
    this.#takeUp()
      .catch(() => {
        // The node itself reports errors of its state. The watches get the error from their next
        // read.
        this.#window = undefined
      })
      .finally(() => {
        this.#reading = false
        this.#wake()
        if (this.#behind && this.#unlisten !== undefined) this.#catchUp()
      })
  }

  async #takeUp(): Promise<void> {
    this.#behind = false
    const window = this.#window
    if (window === undefined) return
    // Stale is enough: this runs after a flush, and reads what was flushed.
    await using view = await this.parts.state.view({ consistency: 'stale' })
    while (window.through < view.appliedIndex) {
      const { changes, through } = await readPart(view, window.through)
      add(window, changes, through)
    }
  }
}

/** The newest changes in memory: all after the index `after`, up to `through`. */
interface Window {
  readonly kept: ChangesAtIndex[]
  after: number
  through: number
}

function add(window: Window, changes: readonly ChangesAtIndex[], through: number): void {
  // Versions of upstream registries are kept without a change to any package.
  for (const { index, logTimeMs, records } of changes)
    if (records.length > 0) window.kept.push({ index, logTimeMs, records })
  window.through = through
  const excess = window.kept.length - CACHED_INDEXES_MAX
  if (excess <= 0) return
  const dropped = window.kept.splice(0, excess)
  window.after = dropped.at(-1)?.index ?? window.after
}

/** Returns changes from memory, or undefined if the window starts after this index. */
function fromMemory(window: Window | undefined, after: number): FeedPart | undefined {
  if (window === undefined || after < window.after) return undefined
  // Most watches need only the last one or two, so the search starts at the end.
  const first = window.kept.findLastIndex((changes) => changes.index <= after) + 1
  const changes = window.kept.slice(first, first + READ_INDEXES_MAX)
  const whole = first + changes.length === window.kept.length
  return { changes, through: whole ? Math.max(after, window.through) : (changes.at(-1)?.index ?? after) }
}

/** @throws COMPACTED */
async function readPart(view: StateView, after: number): Promise<FeedPart> {
  const changes = await view.changes.after(after, READ_INDEXES_MAX)
  if (changes === undefined) throw compacted(after, view.changes.firstRetainedIndex)
  const whole = changes.length < READ_INDEXES_MAX
  return { changes, through: whole ? Math.max(after, view.appliedIndex) : (changes.at(-1)?.index ?? after) }
}

export function compacted(after: number, firstRetained: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'COMPACTED',
    field: 'after_index',
    message: `the changes after index ${after} are no longer kept; the first index that is kept is ${firstRetained}`,
    help: 'start again with include_existing: it sends all existing versions, then continues with changes',
    details: { firstRetained: String(firstRetained) },
  })
}

function shuttingDown(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this node is shutting down',
    help: 'watch from another node, after the last index that you received',
  })
}

function cancelled(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CANCELLED',
    message: 'the client cancelled the call',
    help: 'call again',
  })
}
