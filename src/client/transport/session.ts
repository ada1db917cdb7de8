import type { MarketplaceError } from '../../model/error.js'
import type { ReadDemand } from '../../model/read-demand.js'

/** Remembers the position of a client's last write, so that its later reads reflect it on every node. */
export class Session {
  #historyId: string | undefined
  #index = 0

  /** Records an acknowledged write. */
  wrote(historyId: string, index: number): void {
    if (this.#historyId !== historyId) {
      this.#historyId = historyId
      this.#index = 0
    }
    this.#index = Math.max(this.#index, index)
  }

  /** Returns the read demand to send: the caller's own, or one that covers this session's writes. */
  demand(asked: ReadDemand = {}): ReadDemand {
    if (asked.minIndex !== undefined || this.#historyId === undefined) return asked
    return { ...asked, minIndex: this.#index, historyId: this.#historyId }
  }

  /** Handles an error. HISTORY_MISMATCH means that the registry was restored: earlier positions are no longer valid. */
  met(error: MarketplaceError): void {
    if (error.reason !== 'HISTORY_MISMATCH') return
    this.#historyId = undefined
    this.#index = 0
  }

  get index(): number {
    return this.#index
  }

  get historyId(): string | undefined {
    return this.#historyId
  }
}
