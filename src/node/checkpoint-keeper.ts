import { MarketplaceError } from '../model/error.js'
import type { Clock, Timer } from '../runtime/clock.js'
import type { KeyValueSnapshot } from '../state/key-value-store.js'

/** A frozen state is released if it is not taken within this time. */
const KEPT_MS = 60_000

interface Frozen {
  readonly index: number
  readonly snapshot: Promise<KeyValueSnapshot>
  readonly timer: Timer
}

/** A frozen state. The caller must dispose of it. */
export interface CheckpointState extends AsyncDisposable {
  readonly snapshot: KeyValueSnapshot
  /** Whether the reader should stop, because a new state is waiting to replace this one or the node stops. */
  readonly givenUp: boolean
}

/**
 * Freezes the state at each checkpoint in the log, before any later entry is applied. So all members can compare their
 * states at the same index, however busy they are. Keeps only the newest frozen state, and only for a short time.
 */
export class CheckpointKeeper {
  #frozen: Frozen | undefined
  #waiting = new Set<() => void>()
  /** Number of calls of {@link giveUp}. */
  #givenUp = 0

  constructor(
    private readonly clock: Clock,
    private readonly snapshot: () => Promise<KeyValueSnapshot>,
  ) {}

  /** Freezes the state. Called when a checkpoint is flushed, and nothing after it. */
  freeze(index: number): void {
    this.#letGo()
    const timer = this.clock.after(KEPT_MS, () => this.#letGo())
    const snapshot = this.snapshot()
    snapshot.catch(() => {})
    this.#frozen = { index, snapshot, timer }
    for (const wake of this.#waiting) wake()
  }

  /**
   * Returns the state that was frozen at a checkpoint. Waits until this node reaches the checkpoint.
   * @throws INDEX_NOT_REACHED if it does not reach it in time, or no longer has the state
   */
  async take(index: number, waitMs: number): Promise<CheckpointState> {
    const deadline = this.clock.monotonicMs() + waitMs
    while ((this.#frozen?.index ?? -1) < index) {
      const leftMs = deadline - this.clock.monotonicMs()
      if (leftMs <= 0) throw notThere(index)
      await this.#next(leftMs)
    }
    const frozen = this.#frozen
    if (frozen === undefined || frozen.index !== index) throw notThere(index)
    this.#frozen = undefined
    frozen.timer.cancel()
    return this.#handedOver(frozen.snapshot)
  }

  /** Freezes and returns the current state, at any index. For use without a checkpoint. */
  now(): Promise<CheckpointState> {
    return this.#handedOver(this.snapshot())
  }

  async #handedOver(frozen: Promise<KeyValueSnapshot>): Promise<CheckpointState> {
    const before = this.#givenUp
    const snapshot = await frozen
    const isGivenUp = () => this.#givenUp !== before
    return {
      snapshot,
      get givenUp() {
        return isGivenUp()
      },
      [Symbol.asyncDispose]: () => snapshot[Symbol.asyncDispose](),
    }
  }

  /** Releases the frozen state and asks readers to stop, because a new state waits to be installed or the node stops. */
  giveUp(): void {
    this.#givenUp++
    this.#letGo()
  }

  #letGo(): void {
    const frozen = this.#frozen
    this.#frozen = undefined
    frozen?.timer.cancel()
    frozen?.snapshot.then(
      (snapshot) => snapshot[Symbol.asyncDispose](),
      () => {},
    )
  }

  /** Waits until a state is frozen, or for `leftMs` at most. */
  #next(leftMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel()
        this.#waiting.delete(wake)
        resolve()
      }
      const timer = this.clock.after(leftMs, wake)
      this.#waiting.add(wake)
    })
  }
}

function notThere(index: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'INDEX_NOT_REACHED',
    message: `this node has no state frozen at checkpoint ${index}: it is behind, restarted since, received a state from another member, or has released it already`,
    help: 'verify again once it has caught up',
  })
}
