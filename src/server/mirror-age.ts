import type { ReplicatedState } from '../node/replicated-state.js'
import { type Clock, pause } from '../runtime/clock.js'
import { nodeClock } from '../runtime/node-clock.js'
import type { StartupContext } from './startup.js'

/** Pause between two questions to the leader. */
const ASK_MS = 2_000

/** Knows how old the answers of a mirror can be: since then, it has heard of everything that the cluster accepted. */
export class MirrorAge implements AsyncDisposable {
  #currentMs: number | undefined
  readonly #stop = new AbortController()
  #asking: Promise<void> = Promise.resolve()
  readonly #beganEmpty: boolean

  constructor(
    private readonly state: Pick<ReplicatedState, 'view' | 'status'>,
    private readonly clock: Clock,
  ) {
    this.#beganEmpty = state.status().appliedIndex === 0
  }

  start(): void {
    this.#asking = this.#askForEver()
  }

  /** Infinity if it has never been up to date since its start. */
  ageMs(): number {
    return this.clock.monotonicMs() - (this.#currentMs ?? Number.NEGATIVE_INFINITY)
  }

  /** Whether it is still new, and would say of existing packages that there are none. */
  get isFilling(): boolean {
    return this.#beganEmpty && this.#currentMs === undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#asking
  }

  async #askForEver(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      const askedMs = this.clock.monotonicMs()
      try {
        await using _ = await this.state.view({ deadlineMs: ASK_MS })
        this.#currentMs = askedMs
      } catch {
        // It is cut off. The age says so.
      }
      await pause(this.clock, ASK_MS, this.#stop.signal)
    }
  }
}

export function startMirror({ closers }: StartupContext, state: ReplicatedState): MirrorAge {
  const age = new MirrorAge(state, nodeClock)
  age.start()
  closers.use('age of the mirror', age)
  return age
}
