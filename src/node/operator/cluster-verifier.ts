import { bytesToHex, Encoder } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { decodeMemberMessage } from '../../model/member-message.js'
import type { NodeId } from '../../model/node-id.js'
import { newRequestId } from '../../model/request-id.js'
import type { PeerTransport } from '../../rpc/peer-transport.js'
import { pause } from '../../runtime/clock.js'
import type { Random } from '../../runtime/random.js'
import { membersOf } from '../identity/member-list.js'
import type { Node } from '../node.js'
import { checkNotRemoved, howToHeal, stopping } from '../node-fault.js'
import {
  decodeOrder,
  decodeReport,
  encodeOrder,
  encodeReport,
  type MemberVerification,
  type NodeReport,
  type VerifyOrder,
} from './verification.js'
import { type ClusterVerification, compared } from './verified-states.js'
import { VerifyJob, type VerifyParts } from './verify-job.js'

const PROCEDURE = 'cluster.verify'
const VERDICT = 'cluster.verify.verdict'
const ASK_MS = 3_000
/** The pause between two questions about progress doubles from the first value to the second. */
const ASK_AGAIN_MS_MIN = 50
const ASK_AGAIN_MS_MAX = 500
/** A member that does not answer for this long is no longer asked. */
const AWAY_MS = 8_000
const CHECKPOINT_MS = 10_000
/** Default limit for the speed at which each node reads its disk. */
const BYTES_PER_SECOND_DEFAULT = 64 * 1024 * 1024

export interface ClusterVerifierParts extends Omit<VerifyParts, 'node'> {
  readonly node: Node
  readonly transport: PeerTransport
  readonly random: Random
}

/** Has every member read and check all its data, and compares the members' states at one index of the log. */
export class ClusterVerifier {
  #job: VerifyJob | undefined
  #stopped = false

  constructor(private readonly parts: ClusterVerifierParts) {}

  /** Serves the verifications that other members run. */
  serve(): void {
    this.parts.transport.serve(PROCEDURE, async (_from, call) => ({
      header: encodeReport(this.#ownReport(decodeOrder(call.header))),
    }))
    this.parts.transport.serve(VERDICT, async (_from, call) => {
      const { jobId, agreed } = decodeMemberMessage(VERDICT, call.header, (input) => ({
        jobId: input.hex(16),
        agreed: input.hex(32),
      }))
      this.#heed(jobId, agreed)
      return { header: new Uint8Array() }
    })
  }

  stop(): void {
    this.#stopped = true
  }

  /**
   * Runs one verification. Yields its progress repeatedly, and the result last.
   * @param bytesPerSecond how fast each node reads at most; 0 means the default of 64 MiB
   * @throws MEMBER_REMOVED if this node is not a member, or is removed during the verification; SHUTTING_DOWN
   */
  async *run(bytesPerSecond = 0): AsyncGenerator<ClusterVerification, void, undefined> {
    const { clock, random } = this.parts
    const index = await this.#checkpoint()
    const bytesPerMs = Math.max(1, Math.floor((bytesPerSecond || BYTES_PER_SECOND_DEFAULT) / 1_000))
    const order = { jobId: bytesToHex(random.bytes(16)), index, bytesPerMs }
    const asked = new Map(
      membersOf(this.parts.node.status().raft.configuration).map(({ id }) => [
        id,
        { answer: NOT_YET, heardMs: clock.monotonicMs() },
      ]),
    )
    const verification = (): MemberVerification[] => [...asked].map(([id, { answer }]) => ({ id, ...answer }))
    let pauseMs = ASK_AGAIN_MS_MIN
    for (;;) {
      checkNotRemoved(this.parts.node.status())
      await Promise.all(
        [...asked].map(async ([id, { answer, heardMs }]) => {
          if (answer.report?.done === true || answer.over) return
          const now = await this.#ask(id, order)
          const nowMs = clock.monotonicMs()
          if (now.report !== undefined) asked.set(id, { answer: now, heardMs: nowMs })
          else if (now.over || nowMs - heardMs >= AWAY_MS)
            asked.set(id, { answer: { ...now, over: true }, heardMs })
        }),
      )
      const done = [...asked.values()].every(({ answer }) => answer.report?.done === true || answer.over)
      if (done) {
        const { voters } = this.parts.node.status().raft.configuration
        const result = compared(
          index,
          verification(),
          voters.map(({ id }) => id),
        )
        await this.#tellMinority(order.jobId, result)
        return yield result
      }
      yield { index, done: false, ok: false, members: verification() }
      await pause(clock, pauseMs)
      pauseMs = Math.min(2 * pauseMs, ASK_AGAIN_MS_MAX)
      if (this.#stopped) throw stopping()
    }
  }

  /** Returns the index at which all members freeze their states; 0 if no majority is there to commit a checkpoint. */
  async #checkpoint(): Promise<number> {
    const requestId = newRequestId(this.parts.random)
    try {
      const { index } = await this.parts.node.propose(
        { type: 'checkpoint', requestId },
        { deadlineMs: CHECKPOINT_MS },
      )
      return index
    } catch (error) {
      if (error instanceof MarketplaceError) return 0
      throw error
    }
  }

  async #ask(id: NodeId, order: VerifyOrder): Promise<Answer> {
    try {
      if (id === this.parts.node.nodeId) return { ...NOT_YET, report: this.#ownReport(order) }
      const header = encodeOrder(order)
      const reply = await this.parts.transport.call(id, PROCEDURE, { header }, { deadlineMs: ASK_MS })
      return { ...NOT_YET, report: decodeReport(reply.header) }
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      return { report: undefined, trouble: error.message, over: error.reason === 'OVERLOADED' }
    }
  }

  /** Tells each member whose state differs from that of the majority, so that it stops serving it. */
  async #tellMinority(jobId: string, { members, agreed }: ClusterVerification): Promise<void> {
    if (agreed === undefined) return
    for (const { id, report } of members) {
      if (report?.stateSha256 === undefined || report.stateSha256 === agreed) continue
      if (id === this.parts.node.nodeId) this.#heed(jobId, agreed)
      else {
        const header = new Encoder(48).hex(jobId, 16).hex(agreed, 32).finish()
        await this.parts.transport.call(id, VERDICT, { header }, { deadlineMs: ASK_MS }).catch(() => {})
      }
    }
  }

  /** Stops serving this node's state if this node's own verification confirms that it differs from the majority's. */
  #heed(jobId: string, agreed: string): void {
    const job = this.#job
    const own = job?.report().stateSha256
    if (job?.order.jobId !== jobId || own === undefined || own === agreed) return
    const { node } = this.parts
    node.distrustState(
      new MarketplaceError({
        reason: 'STATE_CORRUPT',
        message: `the state of ${node.nodeId} at index ${job.order.index} hashes to ${own}, but that of the majority to ${agreed}`,
        help: `${howToHeal(node.nodeId)}. Then check its memory, its disk and its release`,
        details: { node: node.nodeId, index: String(job.order.index), own, agreed },
      }),
    )
  }

  /** @throws OVERLOADED if another verification is in progress */
  #ownReport(order: VerifyOrder): NodeReport {
    const job = this.#job
    if (job?.order.jobId === order.jobId) return job.report()
    if (job !== undefined && !job.forgotten && !job.done) throw busy()
    this.#job = new VerifyJob(order, this.parts, () => this.#stopped)
    return this.#job.report()
  }
}

interface Answer {
  readonly report: NodeReport | undefined
  readonly trouble: string | undefined
  /** The member is not asked again. */
  readonly over: boolean
}

const NOT_YET: Answer = { report: undefined, trouble: undefined, over: false }

function busy(): MarketplaceError {
  return new MarketplaceError({
    reason: 'OVERLOADED',
    message: 'another verification is in progress on this node',
    help: 'wait until it is done; a verification whose client is gone ends within a minute',
  })
}
