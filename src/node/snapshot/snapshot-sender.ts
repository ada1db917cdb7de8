import { hasReason, MarketplaceError } from '../../model/error.js'
import type { NodeId } from '../../model/node-id.js'
import { pause } from '../../runtime/clock.js'
import { partsOf } from '../../runtime/streams.js'
import type { KeyValueSnapshot } from '../../state/key-value-store.js'
import { writeSnapshot } from '../../state/snapshot/snapshot.js'
import { snapshotHeader } from '../../state/snapshot/snapshot-header.js'
import type { NodeParts } from '../node-parts.js'
import type { Bandwidth } from './bandwidth.js'
import type { SnapshotTransferOptions } from './snapshot-options.js'
import { decodePartAnswer, encodePartHeader, type PartAnswer, type TransferId } from './snapshot-part.js'

export const PART = 'snapshot.part'

export interface SnapshotSenderParts extends Pick<NodeParts, 'transport' | 'clock' | 'logger'> {
  /** Returns a frozen view of the current state. The caller closes it. */
  snapshot(): Promise<KeyValueSnapshot>
  /** Resolves once the state may be sent to others. @throws UNREACHABLE if it may not: see StateConfirmation */
  confirm(isWanted: () => boolean): Promise<void>
}

/** One transfer of a snapshot to one peer. */
interface Sending {
  readonly to: NodeId
  readonly id: TransferId
  /** Another transfer replaces this one, or this node is no longer the leader. */
  givenUp: boolean
  /** How often the connection broke during this transfer. */
  cuts: number
  readonly ended: Promise<void>
}

/**
 * Sends snapshots to followers that need entries which the log no longer holds. Each follower gets one snapshot at a time,
 * and a newer one replaces an older one. Memory holds one part of the stream for each transfer.
 * If the connection breaks, the transfer resumes after the last byte that the follower kept. If it stays broken for too
 * long, the transfer fails, and the next one starts from the beginning.
 */
export class SnapshotSender {
  readonly #sending = new Map<NodeId, Sending>()
  #sequence = 0

  constructor(
    private readonly parts: SnapshotSenderParts,
    private readonly options: SnapshotTransferOptions,
    private readonly bandwidth: Bandwidth,
  ) {}

  /**
   * Sends the current state. Resolves to the index of that state, or to undefined if a later push replaced this one.
   * @throws UNREACHABLE, and the errors with which the follower rejects the snapshot
   */
  async push(to: NodeId, term: number): Promise<number | undefined> {
    let end: () => void = () => {}
    const ended = new Promise<void>((resolve) => {
      end = resolve
    })
    const sending: Sending = { to, id: { term, sequence: ++this.#sequence }, givenUp: false, cuts: 0, ended }
    const older = this.#sending.get(to)
    this.#sending.set(to, sending)
    try {
      if (older !== undefined) {
        older.givenUp = true
        await older.ended
      }
      const index = await this.#send(sending)
      return this.#sending.get(to) === sending ? index : undefined
    } catch (error) {
      if (this.#sending.get(to) !== sending) return undefined
      throw error
    } finally {
      if (this.#sending.get(to) === sending) this.#sending.delete(to)
      end()
    }
  }

  /** Stops all transfers, because this node is no longer the leader. The new leader sends what is needed. */
  giveUp(): void {
    for (const sending of this.#sending.values()) sending.givenUp = true
  }

  async #send(sending: Sending): Promise<number> {
    const { logger, snapshot: freeze } = this.parts
    await using snapshot = await freeze()
    const { index } = snapshotHeader(snapshot)
    await this.parts.confirm(() => !sending.givenUp)
    logger.info({ to: sending.to, index }, 'sending a snapshot')
    let offset = 0
    for await (const part of partsOf(writeSnapshot(snapshot), this.options.partBytes)) {
      if (await this.#deliver(sending, part, offset)) {
        logger.info({ to: sending.to, index, cuts: sending.cuts }, 'sent a snapshot')
        return index
      }
      offset += part.length
    }
    throw unreachable(sending.to, 'it got the whole snapshot but does not report it as complete')
  }

  /**
   * Sends one part, and retries if the connection breaks. Fails if there is no progress for `resumeMs`.
   * @returns whether the follower now has the complete snapshot
   */
  async #deliver(sending: Sending, part: Uint8Array, offset: number): Promise<boolean> {
    const { clock, logger } = this.parts
    let kept = 0
    let movedMs = clock.monotonicMs()
    while (!sending.givenUp) {
      let answer: PartAnswer
      try {
        answer = await this.#call(sending, part.subarray(kept), offset + kept)
      } catch (error) {
        if (
          !hasReason(error, 'UNREACHABLE', 'DEADLINE') ||
          clock.monotonicMs() - movedMs >= this.options.resumeMs
        )
          throw error
        sending.cuts++
        logger.info(
          { to: sending.to, offset, error: error.message },
          'the connection broke while sending a snapshot: retrying',
        )
        await pause(clock, this.options.retryMs)
        continue
      }
      if (answer.type === 'done') return true
      if (answer.type === 'unknown') throw unreachable(sending.to, 'it has discarded what it had received')
      if (answer.type === 'superseded') throw unreachable(sending.to, 'it is receiving a newer one')
      if (answer.offset === offset + part.length) return false
      if (answer.offset < offset || answer.offset > offset + part.length)
        throw unreachable(sending.to, `it asks for byte ${answer.offset}, but this part starts at ${offset}`)
      if (answer.offset > offset + kept) movedMs = clock.monotonicMs()
      kept = answer.offset - offset
    }
    throw unreachable(sending.to, 'it is no longer needed')
  }

  async #call(sending: Sending, bytes: Uint8Array, offset: number): Promise<PartAnswer> {
    const { header } = await this.parts.transport.call(
      sending.to,
      PART,
      { header: encodePartHeader({ ...sending.id, offset }), body: this.#body(sending, bytes) },
      { deadlineMs: this.options.answerMs },
    )
    return decodePartAnswer(header)
  }

  async *#body(sending: Sending, bytes: Uint8Array): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
      const chunk = bytes.subarray(at, at + CHUNK_BYTES)
      await this.bandwidth.take(chunk.length)
      if (sending.givenUp) throw unreachable(sending.to, 'it is no longer needed')
      yield chunk
    }
  }
}

/** Bytes that are sent, checked and stored as one unit. */
const CHUNK_BYTES = 256 * 1024

function unreachable(to: NodeId, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    message: `the snapshot could not be sent to ${to}: ${why}`,
    help: 'no action is needed: the leader starts another one',
  })
}
