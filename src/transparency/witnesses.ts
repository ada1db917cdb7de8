import { MarketplaceError } from '../model/error.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import type { Outbound } from '../runtime/outbound/outbound.js'
import type { Runtime } from '../runtime/runtime.js'
import type { StoredCheckpoint } from '../state/transparency/log-signers.js'
import type { SignatureVerifier } from '../trust/public-key.js'
import { type Checkpoint, parseCheckpoint } from '../trust/transparency/checkpoint.js'
import { cosignaturesBy } from '../trust/transparency/cosignature.js'
import { RemoteWitness, type WitnessPlace } from './remote-witness.js'

/** Least time between two checkpoints for the witnesses. */
export const ROUND_MS = 3_000
/** A witness that did not sign is left alone for so long. */
export const RETRY_MS = 10_000

export interface WitnessesParts extends Omit<Runtime, 'random'> {
  readonly state: Pick<ReplicatedState, 'view'>
  readonly outbound: Outbound
  readonly verifier: SignatureVerifier
}

interface AskedWitness {
  readonly remote: RemoteWitness
  /** Not before. */
  nextMs: number
  /** Why it did not sign the last time. Empty: it did. */
  trouble: string
}

/** The outside witnesses that the leader asks to sign the transparency log. */
export class Witnesses {
  readonly #asked: readonly AskedWitness[]
  #nextMs = 0
  #isClosed = false

  constructor(
    places: readonly WitnessPlace[],
    private readonly parts: WitnessesParts,
  ) {
    const { outbound, verifier } = parts
    this.#asked = places.map((place) => ({
      remote: new RemoteWitness(place, outbound, verifier),
      nextMs: 0,
      trouble: '',
    }))
  }

  /**
   * Returns the checkpoint with the signatures of the witnesses, after a few seconds at most. Undefined if there is no new one, or if it is
   * too early to ask again.
   */
  async sign({ size, note }: StoredCheckpoint): Promise<StoredCheckpoint | undefined> {
    const { clock, verifier } = this.parts
    const nowMs = clock.monotonicMs()
    if (nowMs < this.#nextMs) return undefined
    const signed = await this.#signedBefore(note)
    const checkpoint = parseCheckpoint(signed)
    if (checkpoint === undefined) return undefined
    const missing = this.#asked.filter(
      ({ remote, nextMs }) =>
        nowMs >= nextMs && cosignaturesBy([remote.place], checkpoint, verifier).length === 0,
    )
    if (missing.length === 0) return undefined
    this.#nextMs = nowMs + ROUND_MS
    const lines = await Promise.all(missing.map((each) => this.#ask(each, checkpoint)))
    return lines.some((line) => line !== '') ? { size, note: signed + lines.join('') } : undefined
  }

  /** Ends requests that wait for an answer. */
  close(): void {
    this.#isClosed = true
    this.parts.outbound.close()
  }

  /** Some witnesses may have signed this tree already, when others were away. */
  async #signedBefore(note: string): Promise<string> {
    // Stale is enough: at worst, a witness is asked again.
    await using view = await this.parts.state.view({ consistency: 'stale' })
    const before = view.tree.witnessed?.note
    return before !== undefined && isSameTree(before, note) ? before : note
  }

  /** Returns the line with the signature. Empty: the witness did not sign. */
  async #ask(witness: AskedWitness, checkpoint: Checkpoint): Promise<string> {
    const { state, clock, logger, metrics } = this.parts
    const { name } = witness.remote.place
    try {
      const line = await witness.remote.sign(checkpoint, async (olderSize) => {
        // Stale is enough: the checkpoint was made from this node's tree.
        await using view = await state.view({ consistency: 'stale' })
        return view.tree.consistencyProof(olderSize, checkpoint.head.size)
      })
      if (witness.trouble !== '') logger.info({ witness: name }, 'a witness signs the log again')
      witness.trouble = ''
      return line
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      if (this.#isClosed) return ''
      const { message, help } = error
      witness.nextMs = clock.monotonicMs() + RETRY_MS
      const metricHelp = 'Checkpoints of the transparency log that an outside witness did not sign.'
      metrics.counter('log_witness_failures_total', metricHelp, 1, { witness: name })
      if (witness.trouble !== message)
        logger.warn({ witness: name, error: message, help }, 'a witness does not sign the log')
      witness.trouble = message
      return ''
    }
  }
}

/** Whether two notes are about the same tree, whoever signed them. */
export function isSameTree(one: string, other: string): boolean {
  return one.split('\n\n', 1)[0] === other.split('\n\n', 1)[0]
}
