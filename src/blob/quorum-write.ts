import type { NodeId } from '../model/node-id.js'
import type { Clock } from '../runtime/clock.js'
import type { Expectation } from './blob-error.js'
import type { BlobPeers } from './blob-peers.js'
import type { BlobInfo } from './blob-store.js'
import { BlobTee, type TeeLimits, type TeeReader } from './blob-tee.js'
import type { KeptBlobStore } from './kept-blob-store.js'
import { type HeldBlob, Replication, type ReplicationLimits } from './replication.js'
import { shuttingDown, type TaskScope } from './task-scope.js'
import { isMajority, type VoterHalves, votersBut } from './voter-sets.js'

export interface QuorumWriteParts {
  readonly self: NodeId
  readonly ownDisk: KeptBlobStore
  readonly halves: VoterHalves
  readonly peers: BlobPeers
  readonly patience: TaskScope
  readonly clock: Clock
  readonly limits: TeeLimits & ReplicationLimits & { readonly stepInMs: number }
  /** The peers to stream to. If there is no majority in time, the blob is sent to the other voters too. */
  readonly recipients: readonly NodeId[]
  /** Returns the end of a lease that is taken out now, in log time. */
  leaseEndMs(): number
  /** Called with a peer that was dropped for being too slow. */
  dropped(peer: NodeId, why: string): void
  /** Called with each recipient once its copy succeeded (`well`) or failed. */
  ended(peer: NodeId, well: boolean): void
}

/** Writes one blob to the own disk and to its recipients at the same time. */
export class QuorumWrite {
  readonly #tee: BlobTee
  readonly #main: TeeReader
  readonly #peerOf: ReadonlyMap<TeeReader, NodeId>
  readonly #replication: Replication

  constructor(private readonly parts: QuorumWriteParts) {
    const { ownDisk, halves, peers, patience, clock, limits, recipients } = parts
    this.#replication = new Replication(halves, peers, ownDisk, patience, clock, limits)
    this.#tee = new BlobTee(clock, limits, (reader, why) => {
      const peer = this.#peerOf.get(reader)
      if (peer !== undefined) parts.dropped(peer, why)
    })
    this.#main = this.#tee.reader()
    this.#peerOf = new Map(recipients.map((peer) => [this.#tee.reader(), peer]))
  }

  /** Resolves once a majority of each half, including this node, holds the blob and a lease for it. Call it only once. */
  async run(source: AsyncIterable<Uint8Array>, expect: Expectation): Promise<HeldBlob> {
    const { self, ownDisk, patience, halves, recipients } = this.parts
    const readers = [...this.#peerOf.keys()]
    let leaseEndMs = 0
    // A peer stores whatever ends properly, so its stream ends only once the bytes are known to be right.
    const check = (info: BlobInfo) => {
      expect.check?.(info)
      leaseEndMs = this.parts.leaseEndMs()
      for (const reader of readers) reader.channel.end()
    }
    const storing = ownDisk.write(this.#main.channel, { ...expect, check }, { keepUntilMs: () => leaseEndMs })
    storing.catch(() => this.#main.channel.leave())
    const sending = [...this.#peerOf].map(([reader, peer]) => this.#send(peer, reader, expect, storing))
    await this.#tee.run(source, this.#main, readers, (keepUp) => this.#mayGoOn(keepUp))
    const info = await storing.catch((error) => {
      for (const reader of readers) reader.channel.fail(error)
      throw error
    })
    this.#replication.holds(self, leaseEndMs)
    for (const seeThrough of sending) patience.run(() => seeThrough(info))
    for (const peer of votersBut(halves, self))
      if (!recipients.includes(peer)) patience.run(() => this.#stepIn(peer, info))
    return await this.#replication.majority(info).catch(async (error) => {
      if (!patience.closed) await ownDisk.withdraw?.(info.digest).catch(() => {})
      throw error
    })
  }

  /** Fails the stream for all readers with SHUTTING_DOWN. */
  stop(): void {
    this.#tee.stop([this.#main, ...this.#peerOf.keys()], shuttingDown())
  }

  /**
   * Starts to stream to a peer. Call the returned function once the own disk has the blob: it retries from there if the
   * stream failed.
   */
  #send(
    peer: NodeId,
    reader: TeeReader,
    expect: Expectation,
    storing: Promise<BlobInfo>,
  ): (info: BlobInfo) => Promise<void> {
    const sending = this.#replication.send(peer, expect, reader.channel).then(
      async (reply) => {
        this.#replication.answered(peer, await storing, reply)
        this.parts.ended(peer, !this.#replication.hasFailed(peer))
      },
      (error) => {
        this.#replication.failed(peer, error)
        this.parts.ended(peer, false)
      },
    )
    sending.catch(() => {})
    void sending.finally(() => reader.channel.leave()).catch(() => {})
    return async (info) => {
      await this.parts.patience.orClosed(sending).catch((error) => this.#replication.failed(peer, error))
      if (this.#replication.hasFailed(peer)) await this.#replication.push(peer, [info])
    }
  }

  /** Sends the blob to a voter that is not a recipient, unless a majority holds it after `stepInMs`. */
  async #stepIn(peer: NodeId, info: BlobInfo): Promise<void> {
    await this.parts.patience.sleep(this.parts.limits.stepInMs)
    await this.#replication.push(peer, [info])
  }

  /**
   * Whether to pull more from the source: a majority keeps up, or there are too few peers left for a majority.
   * @throws STORAGE_FAILED if that is because of full disks
   */
  #mayGoOn(keepUp: (reader: TeeReader) => boolean): boolean {
    this.#replication.checkRoom()
    const { halves, self } = this.parts
    const alive = new Set([self])
    const quick = new Set([self])
    for (const [reader, peer] of this.#peerOf) {
      if (reader.channel.over) continue
      alive.add(peer)
      if (keepUp(reader)) quick.add(peer)
    }
    return isMajority(halves, (voter) => quick.has(voter)) || !isMajority(halves, (voter) => alive.has(voter))
  }
}
