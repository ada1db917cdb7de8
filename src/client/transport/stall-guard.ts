import type { Clock, Timer } from '../../runtime/clock.js'

/** Calls `onStall` if `moved` is not called again in time. */
export class StallGuard {
  readonly #clock: Clock
  readonly #onStall: () => void
  #timer: Timer | undefined
  #stalled = false

  constructor(clock: Clock, onStall: () => void) {
    this.#clock = clock
    this.#onStall = onStall
  }

  /** Restarts the timer: the next call must come within `idleMs`. */
  moved(idleMs: number): void {
    this.#timer?.cancel()
    this.#timer = this.#clock.after(idleMs, () => {
      this.#stalled = true
      this.#onStall()
    })
  }

  get stalled(): boolean {
    return this.#stalled
  }

  stop(): void {
    this.#timer?.cancel()
  }
}
