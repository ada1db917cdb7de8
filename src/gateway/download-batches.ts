import type { Registry } from '../interface/registry.js'
import { LIMITS } from '../model/limit.js'
import type { PackageId } from '../model/package-id.js'
import type { Clock, Timer } from '../runtime/clock.js'

/** The least time between two batches of one caller that are not full. */
export const BATCH_INTERVAL_MS = 25

/**
 * Reports the downloads of one caller that no node has sent. An install has hundreds, and a call for each would cost as much as the download.
 * The first goes at once, and those that follow it closely go together. A count is not worth a failure.
 */
export class DownloadBatches {
  readonly #waiting: PackageId[] = []
  #pause: Timer | undefined

  constructor(
    private readonly registry: () => Pick<Registry, 'recordDownload'>,
    private readonly clock: Pick<Clock, 'after'>,
  ) {}

  add(id: PackageId): void {
    this.#waiting.push(id)
    if (this.#pause === undefined) this.#sendAndPause()
    else if (this.#waiting.length >= LIMITS.downloadsInCallMax) void this.#send()
  }

  /** Sends what waits. Call it before the client is closed. */
  flush(): Promise<void> {
    this.#pause?.cancel()
    this.#pause = undefined
    return this.#send()
  }

  #sendAndPause(): void {
    const isIdle = this.#waiting.length === 0
    this.#pause = isIdle ? undefined : this.clock.after(BATCH_INTERVAL_MS, () => this.#sendAndPause())
    void this.#send()
  }

  async #send(): Promise<void> {
    const [first, ...more] = this.#waiting.splice(0)
    if (first === undefined) return
    await this.registry()
      .recordDownload(first, more)
      .catch(() => {})
  }
}
