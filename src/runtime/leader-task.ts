import { MarketplaceError } from '../model/error.js'
import type { Clock, Timer } from './clock.js'
import type { Logger } from './logger.js'

export interface LeaderTaskParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly state: { status(): { readonly role: string } }
}

export interface LeaderTaskOptions {
  /** Completes "could not …" in the log. */
  readonly what: string
  /** One run. It begins only while this node leads, and should ask {@link LeaderTask.leads} after each long wait. */
  run(): Promise<void>
  /** Called in place of `run` while another node leads. */
  onFollower?(): void
  /** From the start, or from the end of a run, to the next one. Absent: it runs only on request. */
  readonly everyMs?: number
  /** From a failed run to the next one. Default: `everyMs`. */
  readonly retryMs?: number
  /** Least time between two runs. Default 0. */
  readonly restMs?: number
}

/**
 * Work that only the leader does, one run at a time. A run that fails with a `MarketplaceError` is tried again. Any other error is our
 * mistake, and is not caught.
 */
export class LeaderTask implements AsyncDisposable {
  readonly #ended = new AbortController()
  /** When the next run is wanted, on the monotonic clock. */
  #dueMs = Number.POSITIVE_INFINITY
  #timer: Timer | undefined
  #running: Promise<void> | undefined

  constructor(
    private readonly parts: LeaderTaskParts,
    private readonly options: LeaderTaskOptions,
  ) {}

  /** Aborts when the task is disposed of. */
  get signal(): AbortSignal {
    return this.#ended.signal
  }

  /** Whether this node leads, and the task goes on. */
  get leads(): boolean {
    return !this.signal.aborted && this.parts.state.status().role === 'leader'
  }

  /** Asks for a run after this time, unless an earlier one is due. Default: after `everyMs`. */
  runIn(delayMs = this.options.everyMs ?? Number.POSITIVE_INFINITY): void {
    const dueMs = this.parts.clock.monotonicMs() + delayMs
    if (dueMs >= this.#dueMs) return
    this.#dueMs = dueMs
    if (this.#running === undefined) this.#setTimer(delayMs)
  }

  /** Waits for the run that has begun. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort()
    this.#timer?.cancel()
    await this.#running
  }

  #setTimer(delayMs: number): void {
    this.#timer?.cancel()
    if (this.signal.aborted || delayMs === Number.POSITIVE_INFINITY) return
    this.#timer = this.parts.clock.after(Math.ceil(delayMs), () => {
      this.#dueMs = Number.POSITIVE_INFINITY
      this.#running = this.#run().finally(() => this.#afterRun())
    })
  }

  async #run(): Promise<void> {
    const { what, run, onFollower, retryMs } = this.options
    if (!this.leads) return onFollower?.()
    try {
      await run()
    } catch (error) {
      if (this.signal.aborted) return
      if (!(error instanceof MarketplaceError)) throw error
      this.parts.logger.debug({ reason: error.reason }, `could not ${what}; trying again`)
      this.runIn(retryMs)
    }
  }

  #afterRun(): void {
    const { everyMs = Number.POSITIVE_INFINITY, restMs = 0 } = this.options
    const nowMs = this.parts.clock.monotonicMs()
    const delayMs = Math.max(restMs, Math.min(everyMs, this.#dueMs - nowMs))
    this.#running = undefined
    this.#dueMs = nowMs + delayMs
    this.#setTimer(delayMs)
  }
}
