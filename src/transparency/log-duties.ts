import type { NodeId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { LeaderTask } from '../runtime/leader-task.js'
import type { Runtime } from '../runtime/runtime.js'
import { isSameSigners, type SignerSet, type StoredCheckpoint } from '../state/transparency/log-signers.js'
import { TREE_CLUSTER_VERSION } from '../state/transparency/record-event.js'
import type { TransparencyLog } from './transparency-log.js'
import type { Witnesses } from './witnesses.js'

/** Pause between two looks at what there is to do. */
const DUTY_MS = 1_000
/** While packages are published, a checkpoint is stored this often. */
const STORE_MS = 60_000
/** How long the leader waits for members that were replaced to sign their successors. */
const HAND_OVER_MS = 5 * 60_000
/** A change of members that was announced and has not come after this long is no longer expected. */
const EXPECTED_MS = 30_000

export interface LogDutiesParts extends Omit<Runtime, 'metrics'> {
  readonly state: ReplicatedState
  readonly log: TransparencyLog
  /** Absent if nobody outside signs the log. */
  readonly witnesses?: Pick<Witnesses, 'sign' | 'close'> | undefined
}

/**
 * What the leader does for the transparency log: it names the members that sign it, asks outside witnesses to sign it too, and stores a
 * checkpoint now and then.
 */
export class LogDuties implements AsyncDisposable {
  #storedMs = 0
  /** Since when a change of members waits for the signatures of the old ones. */
  #changedMs: number | undefined
  #expectedUntilMs = 0
  readonly #task: LeaderTask
  /** Why the last run failed. The log has each cause once. */
  #trouble = ''
  #witnessing: Promise<void> | undefined

  constructor(private readonly parts: LogDutiesParts) {
    const what = 'keep the transparency log'
    this.#task = new LeaderTask(parts, { what, run: () => this.#runAndReport(), everyMs: DUTY_MS })
  }

  start(): void {
    this.#task.runIn()
  }

  /**
   * Has the members sign for those that come after them, before they change: who has left signs nothing any more. If they cannot, the change
   * goes on, and clients are told that nobody handed over.
   */
  async handOver(next: readonly NodeId[]): Promise<void> {
    const { state, log, clock, logger } = this.parts
    const signers = log.signers(next)
    if (signers === undefined || state.applied.clusterVersion < TREE_CLUSTER_VERSION) return
    this.#expectedUntilMs = clock.monotonicMs() + EXPECTED_MS
    try {
      const { index } = await state.propose({
        type: 'signers',
        requestId: newRequestId(this.parts.random),
        signers,
      })
      const { isHandedOver, ...checkpoint } = await log.checkpoint(await this.#sizeAt(index))
      if (isHandedOver) await this.#store(checkpoint)
    } catch (error) {
      logger.warn({ error: String(error) }, 'the members did not sign for the ones after them')
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ending = this.#task[Symbol.asyncDispose]()
    this.parts.witnesses?.close()
    await ending
    await this.#witnessing
  }

  async #runAndReport(): Promise<void> {
    try {
      await this.#run()
      this.#trouble = ''
    } catch (error) {
      const { message } = error as Error
      if (message !== this.#trouble) this.parts.logger.warn({ error: message }, 'the transparency log waits')
      this.#trouble = message
    }
  }

  async #run(): Promise<void> {
    const { state, log, clock } = this.parts
    const [voters, ...others] = state.voterSets()
    if (voters === undefined || others.length > 0 || clock.monotonicMs() < this.#expectedUntilMs) return
    if (state.applied.clusterVersion < TREE_CLUSTER_VERSION) return
    const signers = log.signers(voters)
    if (signers === undefined) return
    let last: SignerSet | undefined
    let storedSize: number
    {
      // Stale is enough: apply ignores signers that it has already, and the next round sees the rest.
      await using view = await state.view({ consistency: 'stale' })
      last = view.tree.signerSets().at(-1)
      storedSize = view.tree.checkpoint?.size ?? 0
    }
    if (last?.historyId !== state.historyId || !isSameSigners(last.signers, signers)) {
      await state.propose({ type: 'signers', requestId: newRequestId(this.parts.random), signers })
      return
    }
    const isChanged = last.note === undefined
    // Signed every time, so that members verify publishes as they come, and nobody has to wait for it.
    const { isHandedOver, ...checkpoint } = await log.checkpoint()
    const nowMs = clock.monotonicMs()
    this.#changedMs = isChanged ? (this.#changedMs ?? nowMs) : undefined
    const isWaiting = isChanged && !isHandedOver && nowMs - (this.#changedMs ?? nowMs) < HAND_OVER_MS
    // What witnesses have signed is stored, and the first stored checkpoint is the one by which clients learn of new members.
    if (!isWaiting) this.#askWitnesses(checkpoint)
    const isDue = isChanged ? !isWaiting : nowMs - this.#storedMs >= STORE_MS
    if (isDue && checkpoint.size > storedSize) await this.#store(checkpoint)
  }

  /** Nothing waits for them: they may be slow, or gone. */
  #askWitnesses(checkpoint: StoredCheckpoint): void {
    const { witnesses, logger } = this.parts
    if (witnesses === undefined) return
    const ask = async () => {
      const signed = await witnesses.sign(checkpoint)
      if (signed !== undefined) await this.#store(signed)
    }
    this.#witnessing ??= ask()
      .catch((error) => logger.warn({ error: String(error) }, 'the signatures of witnesses were not stored'))
      .finally(() => {
        this.#witnessing = undefined
      })
  }

  async #store(checkpoint: StoredCheckpoint): Promise<void> {
    await this.parts.state.propose({
      type: 'checkpointNote',
      requestId: newRequestId(this.parts.random),
      ...checkpoint,
    })
    this.#storedMs = this.parts.clock.monotonicMs()
  }

  /** Number of leaves once this entry is flushed: a checkpoint without it names no new members. */
  async #sizeAt(minIndex: number): Promise<number> {
    await using view = await this.parts.state.view({ consistency: 'stale', minIndex })
    return view.tree.size
  }
}
