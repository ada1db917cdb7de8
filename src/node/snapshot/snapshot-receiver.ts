import type { NodeId } from '../../model/node-id.js'
import type { SnapshotMark } from '../../raft/entry.js'
import type { Timer } from '../../runtime/clock.js'
import type { KeyValueStore } from '../../state/key-value-store.js'
import { SnapshotReception } from '../../state/snapshot/snapshot.js'
import { snapshotCorrupt } from '../../state/snapshot/snapshot-header.js'
import type { NodeParts } from '../node-parts.js'
import { isNewer, type PartAnswer, type PartHeader, type TransferId } from './snapshot-part.js'

export interface SnapshotReceiverParts extends Pick<NodeParts, 'folders' | 'clock' | 'logger'> {
  /**
   * Called once a complete and checked state lies beside the current one. Resolves to true once it is installed, or to
   * false if it is not needed.
   */
  onReceived(from: NodeId, term: number, mark: SnapshotMark): Promise<boolean>
}

/** A snapshot that this node is receiving. */
interface Incoming {
  readonly id: TransferId
  readonly from: NodeId
  readonly store: KeyValueStore
  readonly reception: SnapshotReception
  /** Bytes of the stream that are checked and in the store. */
  offset: number
  /** Number of the newest call for this snapshot. Bytes from an older call that is still running are ignored. */
  turn: number
  closed: boolean
  /** Set once the snapshot is complete. Resolves to whether it was installed. */
  outcome: Promise<boolean> | undefined
}

/** Receives snapshots in parts, one snapshot at a time. A newer one replaces an older one, whose data is discarded. */
export class SnapshotReceiver {
  #incoming: Incoming | undefined
  #idle: Timer | undefined
  /** The last operation on the folder of the next state. These operations run one at a time. */
  #last: Promise<unknown> = Promise.resolve()
  #stopped = false

  constructor(
    private readonly parts: SnapshotReceiverParts,
    /** An unfinished snapshot is discarded after this time without a call. */
    private readonly idleMs: number,
  ) {}

  /**
   * Takes one part of a snapshot.
   * @throws STATE_CORRUPT if the bytes are not a valid snapshot; the errors of the store
   */
  async part(
    from: NodeId,
    part: PartHeader,
    body: AsyncIterable<Uint8Array> | undefined,
  ): Promise<PartAnswer> {
    const found = await this.#inTurn(() => this.#find(from, part))
    if ('type' in found) return found
    const turn = found.turn
    try {
      if (part.offset === found.offset && body !== undefined) {
        for await (const chunk of body) {
          if (!(await this.#inTurn(() => this.#take(found, turn, chunk)))) return { type: 'superseded' }
        }
      }
    } finally {
      this.#waitIdle(found)
    }
    if (!found.reception.isComplete) return { type: 'go-on', offset: found.offset }
    found.outcome ??= this.#conclude(found)
    return { type: 'done', installed: await found.outcome }
  }

  /** Discards an unfinished snapshot, and accepts no more. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#idle?.cancel()
    await this.#inTurn(() => this.#discard())
  }

  async #find(from: NodeId, part: PartHeader): Promise<Incoming | PartAnswer> {
    const known = this.#incoming
    if (this.#stopped) return { type: 'unknown' }
    if (known !== undefined && isNewer(known.id, part)) return { type: 'superseded' }
    if (known === undefined || isNewer(part, known.id)) {
      if (part.offset > 0) return { type: 'unknown' }
      await this.#begin(from, part)
    }
    const incoming = this.#incoming as Incoming
    incoming.turn++
    this.#idle?.cancel()
    return incoming
  }

  async #begin(from: NodeId, { term, sequence }: TransferId): Promise<void> {
    const older = this.#incoming
    // The older snapshot uses the same folder, and may be in the middle of its installation.
    await older?.outcome?.catch(() => {})
    await this.#discard()
    this.parts.logger.info({ from, insteadOf: older?.from }, 'receiving a snapshot')
    const store = await this.parts.folders.createNext()
    const reception = new SnapshotReception(store)
    const id = { term, sequence }
    this.#incoming = { id, from, store, reception, offset: 0, turn: 0, closed: false, outcome: undefined }
  }

  /** @returns false if a newer call or another snapshot has taken over */
  async #take(incoming: Incoming, turn: number, chunk: Uint8Array): Promise<boolean> {
    if (this.#incoming !== incoming || incoming.turn !== turn) return false
    try {
      await incoming.reception.take(chunk)
    } catch (error) {
      await this.#discard()
      throw error
    }
    incoming.offset += chunk.length
    return true
  }

  async #conclude(incoming: Incoming): Promise<boolean> {
    const mark = await this.#inTurn(async () => {
      if (this.#incoming !== incoming) throw snapshotCorrupt('it was discarded for another one')
      try {
        const { index, term, configuration } = await incoming.reception.finish()
        await close(incoming)
        await this.parts.folders.syncNext?.()
        return { index, term, configuration }
      } catch (error) {
        await this.#discard()
        throw error
      }
    })
    return this.parts.onReceived(incoming.from, incoming.id.term, mark)
  }

  #waitIdle(incoming: Incoming): void {
    if (this.#incoming !== incoming || this.#stopped || incoming.reception.isComplete) return
    this.#idle?.cancel()
    this.#idle = this.parts.clock.after(this.idleMs, () => {
      void this.#inTurn(async () => {
        if (this.#incoming !== incoming) return
        this.parts.logger.warn(
          { from: incoming.from, bytes: incoming.offset },
          'discarding an unfinished snapshot: its sender went silent',
        )
        await this.#discard()
      }).catch((error: unknown) => {
        this.parts.logger.warn({ error: String(error) }, 'an unfinished snapshot could not be closed')
      })
    })
  }

  async #discard(): Promise<void> {
    const incoming = this.#incoming
    this.#incoming = undefined
    this.#idle?.cancel()
    if (incoming !== undefined) await close(incoming)
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work)
    this.#last = done.catch(() => {})
    return done
  }
}

async function close(incoming: Incoming): Promise<void> {
  if (incoming.closed) return
  incoming.closed = true
  await incoming.store[Symbol.asyncDispose]()
}
