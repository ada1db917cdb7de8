import type { Clock, Timer } from '../../runtime/clock.js'

/** Calls `onStall` if `moved` is not called again in time. */
export class StallGuard {
  #timer: Timer | undefined
  #stalled = false

  constructor(
    private readonly clock: Clock,
    private readonly onStall: () => void,
  ) {}

  /** Restarts the timer: the next call must come within `idleMs`. */
  moved(idleMs: number): void {
    this.#timer?.cancel()
    this.#timer = this.clock.after(idleMs, () => {
      this.#stalled = true
      this.onStall()
    })
  }

  get stalled(): boolean {
    return this.#stalled
  }

  stop(): void {
    this.#timer?.cancel()
  }
}
