import { bytesToBase64 } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import type { Outbound, OutboundAnswer } from '../runtime/outbound/outbound.js'
import type { SignatureVerifier } from '../trust/public-key.js'
import { type Checkpoint, parseSignature } from '../trust/transparency/checkpoint.js'
import { cosignaturesBy, type Witness } from '../trust/transparency/cosignature.js'

/** A witness has so long to answer. */
export const ANSWER_MS_MAX = 5_000
/** Room for signatures of several kinds, of which one counts. */
const ANSWER_BYTES_MAX = 64 * 1024

/** A witness that this cluster asks. */
export interface WitnessPlace extends Witness {
  /** Where its interface for logs begins, without a slash at the end. */
  readonly url: string
  /** Whether the address may be in a private network, and use plain HTTP. */
  readonly mayBePrivate: boolean
}

/** Proves that the log grew from an older size to that of the checkpoint. */
export type ProofSince = (olderSize: number) => Promise<readonly Uint8Array[]>

/** Asks one outside witness to sign checkpoints (c2sp.org/tlog-witness). */
export class RemoteWitness {
  /** Leaves of the last checkpoint that it signed, as far as this node knows. */
  #signedSize = 0

  constructor(
    readonly place: WitnessPlace,
    private readonly outbound: Pick<Outbound, 'send'>,
    private readonly verifier: SignatureVerifier,
  ) {}

  /**
   * Returns the line with its signature, for the end of the note.
   * @throws UPSTREAM_FAILED if it does not sign, UNREACHABLE, DEADLINE, NOT_ALLOWED
   */
  async sign(checkpoint: Checkpoint, proofSince: ProofSince): Promise<string> {
    const { size } = checkpoint.head
    let answer = await this.#ask(checkpoint, proofSince)
    if (answer.status === 409) {
      // It tells what it signed last, perhaps when another member asked.
      this.#signedSize = this.#sizeIn(answer)
      if (this.#signedSize > size)
        throw this.#failed(
          `has signed this log with ${this.#signedSize} entries, and now it has ${size}`,
          'if the registry was restored or recovered, ask the operator of the witness to forget this log',
        )
      answer = await this.#ask(checkpoint, proofSince)
    }
    if (answer.status !== 200) throw this.#refused(answer.status)
    const line = this.#lineIn(answer, checkpoint)
    this.#signedSize = size
    return line
  }

  async #ask({ head, text, signatures }: Checkpoint, proofSince: ProofSince): Promise<OutboundAnswer> {
    const older = this.#signedSize > head.size ? 0 : this.#signedSize
    const proof = await proofSince(older)
    const lines = [`old ${older}`, ...proof.map(bytesToBase64), '', text]
    for (const { name, keyHash, signature } of signatures)
      lines.push(`— ${name} ${bytesToBase64(Buffer.concat([keyHash, signature]))}`)
    return this.outbound.send({
      method: 'POST',
      url: `${this.place.url}/add-checkpoint`,
      headers: { 'content-type': 'text/plain; charset=utf-8', 'user-agent': 'ggen-market' },
      body: `${lines.join('\n')}\n`,
      timeoutMs: ANSWER_MS_MAX,
      answerBytesMax: ANSWER_BYTES_MAX,
      mayBePrivate: this.place.mayBePrivate,
    })
  }

  #sizeIn({ body }: OutboundAnswer): number {
    const text = new TextDecoder().decode(body)
    if (/^(0|[1-9][0-9]{0,14})\n?$/.test(text)) return Number(text)
    throw this.#failed('answers with something that is no size', 'check its address')
  }

  /** Its answer may have signatures of other keys and kinds. */
  #lineIn({ body }: OutboundAnswer, checkpoint: Checkpoint): string {
    for (const line of new TextDecoder().decode(body).split('\n')) {
      const signature = parseSignature(line)
      if (signature === undefined) continue
      const signed = { ...checkpoint, signatures: [signature] }
      if (cosignaturesBy([this.place], signed, this.verifier).length > 0) return `${line}\n`
    }
    throw this.#failed('answers without a valid signature of its key', 'compare its key with the settings')
  }

  #refused(status: number): MarketplaceError {
    const tellIt = 'give its operator the name of the log and the keys that `ggen-market log show` prints'
    if (status === 404) return this.#failed('does not know this log', tellIt)
    if (status === 403)
      return this.#failed(
        'accepts none of the keys that signed the log',
        `${tellIt}. It must accept the keys of all members, since any majority may sign`,
      )
    if (status === 422)
      return this.#failed(
        'says that this log does not continue the one that it signed before',
        'if the registry was restored or recovered, ask the operator of the witness to forget this log; otherwise, compare the members with `ggen-market cluster verify`',
      )
    return this.#failed(`answers with status ${status}`, 'check its address, or ask its operator')
  }

  #failed(what: string, help: string): MarketplaceError {
    return new MarketplaceError({
      reason: 'UPSTREAM_FAILED',
      message: `the witness ${this.place.name} ${what}`,
      help,
    })
  }
}
