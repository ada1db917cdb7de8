import { assert } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { blobMissing } from '../model/missing-blob.js'
import type { NodeId } from '../model/node-id.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { Clock } from '../runtime/clock.js'
import { type Logger, silentLogger } from '../runtime/logger.js'
import { type MetricsCollector, silentMetrics } from '../runtime/metrics.js'
import type { Random } from '../runtime/random.js'
import { blobNotFound, boundsOf, type Expectation } from './blob-error.js'
import { BlobPeers, saysNotHeld } from './blob-peers.js'
import { BlobService } from './blob-service.js'
import type { BlobInfo, BlobRange, BlobStore, OpenedBlob } from './blob-store.js'
import { ByteChannel } from './byte-channel.js'
import type { KeptBlobStore } from './kept-blob-store.js'
import { BEHIND, firstDefined, PeerRead, silentIn } from './peer-read.js'
import { QUORUM_LIMITS, type QuorumLimits } from './quorum-limits.js'
import { QuorumWrite } from './quorum-write.js'
import { type HeldBlob, type Holding, Replication } from './replication.js'
import { type Signal, TaskScope } from './task-scope.js'
import { isMajority, type VoterHalves, votersBut } from './voter-sets.js'

export type { HeldBlob, Holding } from './replication.js'

export interface QuorumBlobStoreOptions {
  readonly self: NodeId
  readonly ownDisk: KeptBlobStore
  readonly transport: PeerTransport
  /** Holds what no node keeps any more. */
  readonly behind?: Pick<BlobStore, 'info' | 'read'> | undefined
  /** Brings a blob that no node gives to the own disk, from elsewhere. Returns whether it is there. */
  bring?(digest: Digest): Promise<boolean>
  readonly clock: Clock
  readonly random: Random
  /** Returns the voters of each half of the current configuration. Called for each blob. */
  readonly quorum: { voters(): VoterHalves }
  /** Returns the log time that this node has applied. New leases start from it. */
  logTimeMs(): number
  /** Duration of a lease, in log time. Default LIMITS.blobLeaseMs. It must be the same on all members. */
  readonly leaseMs?: number
  readonly logger?: Logger
  readonly metrics?: MetricsCollector
  readonly limits?: Partial<QuorumLimits>
}

/**
 * The cluster's blobs, as seen from one node. Once `write` resolves, the blob and a lease for it are on the disks of a
 * majority of each half of the configuration, including this node. `read` uses the own disk, or else a peer, or else tiered
 * storage, if there is any; a whole blob that it reads from there is also stored here. `list`, `stats`, `verify` and `delete` concern only this node's own disk.
 */
export class QuorumBlobStore implements BlobStore, AsyncDisposable {
  readonly #limits: QuorumLimits
  readonly #scope: TaskScope
  readonly #peers: BlobPeers
  readonly #service: BlobService
  readonly #peerRead: PeerRead
  readonly #logger: Logger
  readonly #metrics: MetricsCollector
  readonly #missing: ((digest: Digest) => void)[] = []
  readonly #used: ((digest: Digest) => void)[] = []
  readonly #writes = new Set<QuorumWrite>()
  /** Peers to which the last copy failed. */
  readonly #troubled = new Set<NodeId>()

  constructor(private readonly options: QuorumBlobStoreOptions) {
    this.#limits = { ...QUORUM_LIMITS, ...options.limits }
    this.#scope = new TaskScope(options.clock)
    this.#peers = new BlobPeers(options.transport, this.#limits)
    this.#peerRead = new PeerRead(
      this.#peers,
      () => votersBut(options.quorum.voters(), options.self),
      options.random,
      options.behind,
    )
    this.#service = new BlobService(
      options.ownDisk,
      () => options.logTimeMs(),
      options.leaseMs ?? LIMITS.blobLeaseMs,
      (digest) => this.#isMissing(digest),
    )
    this.#service.serveOn(options.transport)
    this.#logger = options.logger ?? silentLogger
    this.#metrics = options.metrics ?? silentMetrics
  }

  /**
   * Streams a blob to the own disk and to the other voters at the same time. A large blob goes only to as many voters as
   * a majority needs.
   * @throws as {@link BlobStore.write}; NO_QUORUM if no majority holds it in time; SHUTTING_DOWN
   */
  async write(source: AsyncIterable<Uint8Array>, expect: Expectation = {}): Promise<HeldBlob> {
    this.#scope.check()
    const { self, ownDisk, clock } = this.options
    const beganMs = clock.monotonicMs()
    const halves = this.#voters()
    const write = new QuorumWrite({
      self,
      ownDisk,
      halves,
      recipients: this.#recipients(halves, expect),
      peers: this.#peers,
      patience: this.#scope,
      clock,
      limits: this.#limits,
      leaseEndMs: () => this.#service.leaseEndMs(),
      dropped: (peer, why) => this.#dropped(peer, why),
      ended: (peer, well) => (well ? this.#troubled.delete(peer) : this.#troubled.add(peer)),
    })
    this.#writes.add(write)
    try {
      const held = await write.run(source, expect)
      this.#observe(held, clock.monotonicMs() - beganMs)
      return held
    } finally {
      this.#writes.delete(write)
    }
  }

  /**
   * Stores a blob on the own disk alone. {@link ensure} brings it to the others.
   * @throws as {@link BlobStore.write}
   */
  async hold(source: AsyncIterable<Uint8Array>, expect: Expectation = {}): Promise<BlobInfo> {
    this.#scope.check()
    return this.options.ownDisk.write(source, expect, { keepUntilMs: () => this.#service.leaseEndMs() })
  }

  /**
   * Ensures that a majority holds a blob that was uploaded before, and sends it to the voters that lack it.
   * @throws BLOB_MISSING if a majority lacks it and no node in reach has it; UNREACHABLE if too few peers reply; NO_QUORUM
   */
  async ensure(digest: Digest): Promise<HeldBlob> {
    this.#scope.check()
    const { self, ownDisk } = this.options
    const halves = this.#voters()
    try {
      await this.fetch(digest)
    } catch (error) {
      // An upload ends on a majority, which shares a node with every other one. So a node that is down need not be waited for.
      const silent = silentIn(error)
      const isLacking = silent !== undefined && isMajority(halves, (voter) => !silent.includes(voter))
      if (!isLacking && !hasReason(error, 'BLOB_NOT_FOUND')) throw error
      throw blobMissing(digest)
    }
    const leaseEndMs = this.#service.leaseEndMs()
    const info = await ownDisk.keep(digest, leaseEndMs)
    if (info === undefined) throw blobMissing(digest)
    const replication = this.#replication(halves)
    replication.holds(self, leaseEndMs)
    for (const peer of votersBut(halves, self)) this.#scope.run(() => replication.push(peer, [info]))
    return await replication.majority(info)
  }

  /** @throws NO_QUORUM on a joining node whose log does not name the voters yet */
  #voters(): VoterHalves {
    const halves = this.options.quorum.voters()
    if (halves.length > 0) return halves
    throw new MarketplaceError({
      reason: 'NO_QUORUM',
      message: `${this.options.self} is still joining the cluster and does not know its voters yet`,
      help: 'send the blob to another node, or retry when this one has caught up',
    })
  }

  /**
   * Returns one majority that holds all of these blobs, since each blob may have reached a different one. If there is
   * none yet, the voters are sent the blobs that they lack.
   * @throws BLOB_MISSING if a blob is no longer on this node; NO_QUORUM
   */
  async findCommonHolders(blobs: readonly HeldBlob[]): Promise<Holding> {
    this.#scope.check()
    const { self, ownDisk } = this.options
    const halves = this.#voters()
    const [first, ...others] = blobs
    assert(first !== undefined, 'findCommonHolders needs at least one blob')
    const holders = first.holders.filter((holder) => others.every((blob) => blob.holders.includes(holder)))
    if (isMajority(halves, (voter) => holders.includes(voter)))
      return { holders, leaseEndMs: Math.min(...blobs.map((blob) => blob.leaseEndMs)) }
    const leaseEndMs = this.#service.leaseEndMs()
    for (const { digest } of blobs)
      if ((await ownDisk.keep(digest, leaseEndMs)) === undefined) throw blobMissing(digest)
    const replication = this.#replication(halves)
    replication.holds(self, leaseEndMs)
    for (const peer of votersBut(halves, self)) this.#scope.run(() => replication.push(peer, blobs))
    const sizeBytes = blobs.reduce((sum, blob) => sum + blob.sizeBytes, 0)
    return await replication.majority({ digest: first.digest, sizeBytes })
  }

  /**
   * Returns the blob's size, or undefined if no node has it.
   * @throws UNREACHABLE if it is not here and some peers do not reply
   */
  async info(digest: Digest): Promise<BlobInfo | undefined> {
    const held = await this.options.ownDisk.info(digest)
    if (held !== undefined) return held
    const found = await this.#locate(digest)
    return found === undefined ? undefined : { digest, sizeBytes: found.sizeBytes }
  }

  /** Whether no node in reach has a blob that the state refers to, and a majority says so. Repair is told of it. */
  async isLost(digest: Digest): Promise<boolean> {
    try {
      if ((await this.info(digest)) !== undefined) return false
    } catch (error) {
      const silent = silentIn(error)
      if (silent === undefined) throw error
      if (silent.includes(BEHIND)) return false
      if (!isMajority(this.#voters(), (voter) => !silent.includes(voter))) return false
    }
    this.#isMissing(digest)
    return true
  }

  /**
   * Reads from the own disk, or else from a peer. A whole blob that comes from a peer is also stored here.
   * @throws BLOB_NOT_FOUND if no node has it; BLOB_CORRUPT; UNREACHABLE
   */
  async read(digest: Digest, range?: BlobRange): Promise<OpenedBlob> {
    this.#scope.check()
    const held = await this.options.ownDisk.info(digest)
    if (held !== undefined) {
      for (const handler of this.#used) handler(digest)
      const { start, end } = boundsOf(range, held.sizeBytes)
      return { info: held, body: this.#ownBody(held, start, end) }
    }
    const found = await this.#locate(digest)
    if (found === undefined) throw blobNotFound(digest)
    const info: BlobInfo = { digest, sizeBytes: found.sizeBytes }
    const { start, end } = boundsOf(range, info.sizeBytes)
    const { holder } = found
    const isHere = holder === this.options.self
    return {
      info,
      body: isHere ? this.#ownBody(info, start, end) : this.#peerBody(info, start, end, holder),
    }
  }

  /**
   * Copies a blob from a peer to the own disk. If that fails, it tries to restore an own copy that was set aside as
   * unreadable. That may be the only copy, for example after no node could read its disk for a while.
   * @returns whether the blob came from a peer; false if it was already here or was restored
   * @throws BLOB_NOT_FOUND if no node has it; UNREACHABLE; BLOB_CORRUPT; STORAGE_FAILED
   */
  async fetch(digest: Digest): Promise<boolean> {
    this.#scope.check()
    const { ownDisk } = this.options
    if ((await ownDisk.info(digest)) !== undefined) return false
    try {
      const found = await this.#locate(digest)
      if (found === undefined) throw blobNotFound(digest)
      const { holder, ...info } = found
      if (holder === this.options.self) return true
      await ownDisk.write(this.#peerRead.stream(info, 0, info.sizeBytes, holder), info)
      return true
    } catch (error) {
      if (await ownDisk.takeBack(digest)) return false
      throw error
    }
  }

  /**
   * Ensures that one member holds a blob and a lease for it, and sends the blob there if necessary.
   * @throws BLOB_NOT_FOUND if no node has it; UNREACHABLE; STORAGE_FAILED
   */
  async copyTo(digest: Digest, member: NodeId): Promise<BlobInfo> {
    await this.fetch(digest)
    const { self, ownDisk } = this.options
    const info = await ownDisk.keep(digest, this.#service.leaseEndMs())
    if (info === undefined) throw blobNotFound(digest)
    if (member === self) return info
    const { found } = await this.#peers.info(member, digest, true)
    if (found === undefined) await this.#peers.store(member, info, (await ownDisk.read(digest)).body)
    return info
  }

  list(after?: Digest): AsyncIterable<BlobInfo> {
    return this.options.ownDisk.list(after)
  }

  /** Verifies this node's own copy. */
  async verify(digest: Digest): Promise<boolean> {
    const good = await this.options.ownDisk.verify(digest)
    if (!good) this.#isMissing(digest)
    return good
  }

  stats(): Promise<{ readonly blobs: number; readonly bytes: number }> {
    return this.options.ownDisk.stats()
  }

  /** Deletes this node's own copy. Each node decides for itself, based on the state that it has applied. */
  delete(digest: Digest): Promise<void> {
    return this.options.ownDisk.delete(digest)
  }

  /** Registers a handler that is called with each blob whose own copy turns out to be missing or damaged. */
  onMissing(handler: (digest: Digest) => void): void {
    this.#missing.push(handler)
  }

  /** Registers a handler that is called with each blob that is read from the own disk. */
  onUsed(handler: (digest: Digest) => void): void {
    this.#used.push(handler)
  }

  /** Whether a peer is sending this blob right now. */
  isArriving(digest: Digest): boolean {
    return this.#service.isArriving(digest)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const write of this.#writes) write.stop()
    await this.#scope.close()
  }

  /** Finds a blob that is not here. If no node gives it soon, it may come to the own disk from elsewhere. */
  async #locate(digest: Digest): ReturnType<PeerRead['locate']> {
    const { self, ownDisk, bring } = this.options
    const located = this.#peerRead.locate(digest)
    if (bring === undefined) return located
    const soon = this.#scope.within(this.#limits.elsewhereMs, 'the other nodes', located)
    const found = await soon.catch(() => undefined)
    if (found !== undefined) return found
    const brought = bring(digest).then(async (isHere) => {
      const info = isHere ? await ownDisk.info(digest) : undefined
      return info && { ...info, holder: self }
    })
    const both = [located, brought].map((each) => each.catch(() => undefined))
    return (await firstDefined(both)) ?? located
  }

  /**
   * Returns the peers to stream to: all of them for a small or a huge blob, or else a random majority that prefers peers without a
   * recent failure.
   */
  #recipients(halves: VoterHalves, { sizeBytes = 0 }: Expectation): readonly NodeId[] {
    const { self, random } = this.options
    const peers = votersBut(halves, self)
    if (sizeBytes < this.#limits.fewestFromBytes || sizeBytes >= this.#limits.allFromBytes) return peers
    const left = [...peers]
    const shuffled = peers.flatMap(() => left.splice(random.below(left.length), 1))
    const sound = shuffled.filter((peer) => !this.#troubled.has(peer))
    const chosen: NodeId[] = []
    for (const peer of [...sound, ...shuffled.filter((peer) => this.#troubled.has(peer))]) {
      if (isMajority(halves, (voter) => voter === self || chosen.includes(voter))) break
      chosen.push(peer)
    }
    return chosen
  }

  #replication(halves: VoterHalves): Replication {
    return new Replication(
      halves,
      this.#peers,
      this.options.ownDisk,
      this.#scope,
      this.options.clock,
      this.#limits,
    )
  }

  async *#ownBody(info: BlobInfo, start: number, end: number): AsyncGenerator<Uint8Array> {
    const { ownDisk } = this.options
    let given = 0
    try {
      const { body } = await ownDisk.read(info.digest, { offset: start, lengthBytes: end - start })
      for await (const piece of body) {
        given += piece.length
        yield piece
      }
    } catch (error) {
      if (!saysNotHeld(error)) throw error
      this.#isMissing(info.digest)
      // The reader already has some bytes, which may be wrong. Only a new read can succeed.
      if (given > 0) throw error
      yield* this.#peerBody(info, start, end)
    }
  }

  /** Streams from peers. A whole blob is also written to the own disk, at the speed of its reader. */
  async *#peerBody(
    info: BlobInfo,
    start: number,
    end: number,
    holder?: NodeId | typeof BEHIND,
  ): AsyncGenerator<Uint8Array> {
    this.#metrics.counter('blob_remote_reads_total', 'Reads of blobs that this node did not hold.')
    const stream = this.#peerRead.stream(info, start, end, holder)
    if (start > 0 || end < info.sizeBytes) {
      this.#isMissing(info.digest)
      yield* stream
      return
    }
    const taken = this.#scope.signal()
    const keeper = new ByteChannel(() => taken.wake())
    this.#scope.run(() => this.#keep(info, keeper))
    let given = 0
    try {
      for await (const piece of stream) {
        keeper.push(piece)
        given += piece.length
        // End it before the last piece is yielded: a reader that knows the size may stop right after that piece.
        if (given === info.sizeBytes) keeper.end()
        yield piece
        await this.#roomIn(keeper, taken)
      }
      if (info.sizeBytes === 0) keeper.end()
    } finally {
      // A copy that was cut to zero bytes has its size without any piece. A channel that has ended ignores this.
      if (given !== info.sizeBytes || given === 0) keeper.fail(new Error('the read ended early'))
    }
  }

  /** Makes the reader wait for the own disk, unless the disk has stalled. */
  async #roomIn(keeper: ByteChannel, taken: Signal): Promise<void> {
    while (!keeper.over && keeper.queuedBytes >= this.#limits.windowBytes) {
      const before = keeper.queuedBytes
      await taken.wait(this.#limits.stallMs)
      if (keeper.queuedBytes === before) keeper.fail(new Error('the own disk has stalled'))
    }
  }

  async #keep(info: BlobInfo, keeper: ByteChannel): Promise<void> {
    try {
      await this.options.ownDisk.write(keeper, info)
    } catch (error) {
      keeper.leave()
      this.#logger.debug(
        { digest: info.digest, error: String(error) },
        'a blob read from a peer could not be stored',
      )
      this.#isMissing(info.digest)
    }
  }

  #dropped(peer: NodeId, why: string): void {
    this.#logger.warn({ peer, why }, 'a peer was too slow to receive a blob and will fetch it later')
    this.#metrics.counter(
      'blob_stragglers_total',
      'Peers dropped from the write of a blob because they were too slow.',
    )
  }

  #isMissing(digest: Digest): void {
    for (const handler of this.#missing) handler(digest)
  }

  #observe(held: HeldBlob, durationMs: number): void {
    this.#metrics.histogram(
      'blob_write_seconds',
      'From the first byte of a blob until a majority holds it.',
      durationMs / 1000,
    )
    this.#metrics.counter(
      'blob_written_bytes_total',
      'Bytes of blobs written through this node.',
      held.sizeBytes,
    )
  }
}
