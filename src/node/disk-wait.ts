import { diskFull } from '../model/disk-full.js'
import type { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Clock, Timer } from '../runtime/clock.js'
import { isOutOfSpace } from '../runtime/file-system.js'
import type { Logger } from '../runtime/logger.js'

/** Pause before a write that met a full disk is tried again. */
export const DISK_RETRY_MS = 500

export interface DiskListener {
  /** Called when the first write waits. */
  onFull(refusal: MarketplaceError): void
  /** Called when no write waits any more. */
  onRoom(): void
}

/**
 * Repeats the writes that a node cannot do without, until its disk has room. To the writer, a full disk looks like a slow one. The
 * node learns of the wait, so that it can refuse requests instead of letting them time out.
 */
export class DiskWait {
  #listener: DiskListener | undefined
  #refusal: MarketplaceError | undefined
  #waiting = 0
  #resuming: Timer | undefined
  /** Each ends the pause of one write. */
  readonly #pauses = new Set<() => void>()
  /** Each rejects one call of {@link unlessFull}. */
  readonly #guarded = new Set<(refusal: MarketplaceError) => void>()

  constructor(
    private readonly parts: { readonly id: NodeId; readonly clock: Clock; readonly logger: Logger },
  ) {}

  /** The answer to requests while a write waits; otherwise undefined. */
  get refusal(): MarketplaceError | undefined {
    return this.#refusal
  }

  /** Writes wait from now on. Before that they fail, so a node does not start on a full disk. */
  start(listener: DiskListener): void {
    this.#listener = listener
  }

  /** Writes that wait fail with their last error, and later ones do not wait. */
  stop(): void {
    this.#listener = undefined
    this.#resuming?.cancel()
    for (const end of this.#pauses) end()
  }

  /**
   * Runs a write. While the disk is full, runs `again` at intervals.
   * @param again must be safe whatever part of an earlier attempt has reached the disk
   * @throws any other error of an attempt
   */
  async retry<T>(write: () => Promise<T>, again: () => Promise<T> = write): Promise<T> {
    let failure: Error
    try {
      return await write()
    } catch (error) {
      if (!isOutOfSpace(error) || this.#listener === undefined) throw error
      failure = error as Error
    }
    this.#begin(failure)
    try {
      while (await this.#pause()) {
        try {
          return await again()
        } catch (error) {
          if (!isOutOfSpace(error)) throw error
          failure = error as Error
        }
      }
      throw failure
    } finally {
      this.#end()
    }
  }

  /** Waits for something that needs the disk. @throws the refusal as soon as a write waits */
  unlessFull(wait: Promise<void>): Promise<void> {
    if (this.#refusal !== undefined) return Promise.reject(this.#refusal)
    return new Promise((resolve, reject) => {
      this.#guarded.add(reject)
      wait.then(resolve, reject).finally(() => this.#guarded.delete(reject))
    })
  }

  #begin(cause: Error): void {
    this.#waiting++
    this.#resuming?.cancel()
    if (this.#refusal !== undefined) return
    this.#refusal = diskFull([this.parts.id], cause)
    this.parts.logger.error({ error: cause.message }, 'the disk is full: this node waits for free space')
    for (const reject of this.#guarded) reject(this.#refusal)
    this.#listener?.onFull(this.#refusal)
  }

  #end(): void {
    if (--this.#waiting > 0 || this.#listener === undefined) return
    // One turn later: if the write ended with another error, its caller has stopped the node by then.
    this.#resuming = this.parts.clock.after(0, () => {
      this.#refusal = undefined
      this.parts.logger.info({}, 'the disk has free space: this node serves again')
      this.#listener?.onRoom()
    })
  }

  /** Resolves to whether the write should be tried again. */
  #pause(): Promise<boolean> {
    if (this.#listener === undefined) return Promise.resolve(false)
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel()
        this.#pauses.delete(end)
        resolve(this.#listener !== undefined)
      }
      const timer = this.parts.clock.after(DISK_RETRY_MS, end)
      this.#pauses.add(end)
    })
  }
}
