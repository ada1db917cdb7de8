import type { Collected } from '../../blob/blob-message.js'
import type { Digest } from '../../model/content-hash.js'
import type { ReplicatedState } from '../../node/replicated-state.js'
import type { Clock, Timer } from '../../runtime/clock.js'
import type { Logger } from '../../runtime/logger.js'

/** The pause after a sweep doubles from the first to the second. */
const PAUSE_MS_MIN = 250
const PAUSE_MS_MAX = 60_000
/** The longest pause while a lease holds a file. */
const LEASED_PAUSE_MS = 5_000

export interface TakedownSweeperParts {
  readonly state: Pick<ReplicatedState, 'view' | 'onLanded' | 'applied'>
  /** Removes a blob that no version refers to. It must keep one that a later version may rely on. */
  remove(digest: Digest): Promise<{ readonly collected: Collected } | undefined>
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * Removes the files of versions that were taken down: when this node starts, and as soon as it has applied a takedown. It keeps looking,
 * because a copy may have been on its way here, and a store may have failed.
 */
export class TakedownSweeper implements AsyncDisposable {
  #accessIndex: number | undefined
  #pauseMs = PAUSE_MS_MIN
  #timer: Timer | undefined
  #sweeping: Promise<void> = Promise.resolve()
  #unlisten: (() => void) | undefined

  constructor(private readonly parts: TakedownSweeperParts) {}

  start(): void {
    const { state } = this.parts
    const check = () => {
      // A takedown counts as a change to access. Its index may be ahead of what is flushed.
      const index = state.applied.access?.changedIndex
      if (index === this.#accessIndex) return
      this.#accessIndex = index
      this.#pauseMs = PAUSE_MS_MIN
      void this.sweep()
    }
    this.#unlisten = state.onLanded(check)
    check()
  }

  /** Resolves after a sweep that began after the call, even if that failed. */
  sweep(): Promise<void> {
    this.#sweeping = this.#sweeping.then(() => this.#sweep())
    return this.#sweeping
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#unlisten?.()
    this.#unlisten = undefined
    this.#timer?.cancel()
    await this.#sweeping
  }

  async #sweep(): Promise<void> {
    const { clock, remove } = this.parts
    if (this.#unlisten === undefined) return
    this.#timer?.cancel()
    try {
      const digests = await this.#unreferenced()
      if (digests === undefined) return
      for (const digest of digests) {
        if (this.#unlisten === undefined) return
        const outcome = await remove(digest).catch((error) => this.#failed(error, digest))
        if (outcome?.collected.state === 'leased') this.#pauseMs = Math.min(this.#pauseMs, LEASED_PAUSE_MS)
      }
    } catch (error) {
      this.#failed(error)
    }
    if (this.#unlisten === undefined) return
    this.#timer = clock.after(this.#pauseMs, () => void this.sweep())
    this.#pauseMs = Math.min(PAUSE_MS_MAX, this.#pauseMs * 2)
  }

  /** Undefined if nothing was ever taken down. Otherwise a file may come to be among them without another takedown. */
  async #unreferenced(): Promise<Digest[] | undefined> {
    await using view = await this.parts.state.view({ consistency: 'stale', minIndex: this.#accessIndex ?? 0 })
    if (await view.takedowns.isEmpty()) return undefined
    return (await view.takedowns.blobs()).filter((digest) => !view.blobs.isReferenced(digest))
  }

  #failed(error: unknown, digest?: Digest): undefined {
    if (this.#unlisten === undefined) return
    const facts = { digest, error: String(error) }
    this.parts.logger.warn(facts, 'could not remove a file that was taken down; trying again')
  }
}
