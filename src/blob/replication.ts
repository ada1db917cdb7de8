import { assert, defined } from '../model/assert.js'
import { diskFull, isDiskFull } from '../model/disk-full.js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Clock } from '../runtime/clock.js'
import type { StoreReply, StoreRequest } from './blob-message.js'
import type { BlobPeers } from './blob-peers.js'
import type { BlobInfo } from './blob-store.js'
import type { KeptBlobStore } from './kept-blob-store.js'
import type { Signal, TaskScope } from './task-scope.js'
import { isMajority, type VoterHalves } from './voter-sets.js'

/** The nodes that hold a blob, and the time until which their leases last. */
export interface Holding {
  /** Voters that have it on disk: a majority. During a change of members, of both the old and the new voters. */
  readonly holders: readonly NodeId[]
  /** Earliest log time at which one of the holders may delete it, if no version refers to it. */
  readonly leaseEndMs: number
}

/** A blob and its holders. */
export interface HeldBlob extends BlobInfo, Holding {}

export interface ReplicationLimits {
  /** How long to wait for a majority, once the own disk has the blob, while no copy moves. */
  readonly majorityMs: number
  /** Failed copies of one peer after which its further ones no longer prolong that wait. */
  readonly brokenCopiesMax: number
  /** First pause before a failed peer is retried. It doubles with each failure. */
  readonly retryMinMs: number
  readonly retryMaxMs: number
}

/** Replicates one blob until a majority of each half holds it with a lease. */
export class Replication {
  readonly #leaseEnds = new Map<NodeId, number>()
  readonly #failures = new Map<NodeId, string>()
  /** Nodes whose last attempt met a full disk. */
  readonly #full = new Set<NodeId>()
  readonly #change: Signal
  readonly #brokenCopies = new Map<NodeId, number>()
  /** Peers that have taken bytes since their last failure. */
  readonly #moving = new Set<NodeId>()
  #movedMs = 0
  #over = false

  constructor(
    private readonly halves: VoterHalves,
    private readonly peers: BlobPeers,
    private readonly ownDisk: KeptBlobStore,
    private readonly patience: TaskScope,
    private readonly clock: Clock,
    private readonly limits: ReplicationLimits,
  ) {
    this.#change = patience.signal()
  }

  /** Records that a node holds the blob, with a lease until `leaseEndMs` (log time). */
  holds(node: NodeId, leaseEndMs: number): void {
    this.#leaseEnds.set(node, leaseEndMs)
    this.#failures.delete(node)
    this.#full.delete(node)
    this.#change.wake()
  }

  failed(node: NodeId, error: unknown): void {
    this.#failures.set(
      node,
      error instanceof MarketplaceError
        ? error.reason
        : error instanceof Error
          ? error.message
          : String(error),
    )
    if (this.#moving.delete(node)) this.#brokenCopies.set(node, (this.#brokenCopies.get(node) ?? 0) + 1)
    if (isDiskFull(error)) this.#full.add(node)
    else this.#full.delete(node)
    if (this.#full.size > 0) this.#change.wake()
  }

  hasFailed(node: NodeId): boolean {
    return this.#failures.has(node)
  }

  /** Records a peer's reply: as a failure if the peer stored another blob. */
  answered(peer: NodeId, info: BlobInfo, reply: StoreReply): void {
    if (isAbout(info, reply)) this.holds(peer, reply.leaseEndMs)
    else this.failed(peer, `stored ${reply.digest} instead`)
  }

  /** Sends one copy, however long it takes. The call fails if the peer falls silent. */
  send(peer: NodeId, request: StoreRequest, body: AsyncIterable<Uint8Array>): Promise<StoreReply> {
    return this.peers.store(peer, request, this.#watched(peer, body))
  }

  /** Sends blobs from the own disk, with retries, until the peer holds them all or the replication is over. */
  async push(peer: NodeId, blobs: readonly BlobInfo[]): Promise<void> {
    for (let pauseMs = 0; !this.#over && !this.patience.closed; ) {
      try {
        let leaseEndMs = Number.POSITIVE_INFINITY
        for (const info of blobs) {
          const reply = await this.#pushOnce(peer, info)
          if (!isAbout(info, reply)) throw new Error(`stored ${reply.digest} instead`)
          leaseEndMs = Math.min(leaseEndMs, reply.leaseEndMs)
        }
        this.holds(peer, leaseEndMs)
        return
      } catch (error) {
        this.failed(peer, error)
      }
      pauseMs = Math.min(this.limits.retryMaxMs, Math.max(this.limits.retryMinMs, pauseMs * 2))
      if (!this.#over) await this.patience.sleep(pauseMs)
    }
  }

  /**
   * Resolves once a majority of each half holds the blob.
   * @throws STORAGE_FAILED at once if full disks leave no majority; NO_QUORUM if no copy moves for too long; SHUTTING_DOWN
   */
  async majority(info: BlobInfo): Promise<HeldBlob> {
    const { majorityMs } = this.limits
    this.#movedMs = this.clock.monotonicMs()
    try {
      while (!isMajority(this.halves, (voter) => this.#leaseEnds.has(voter))) {
        this.checkRoom()
        const leftMs = this.#movedMs + majorityMs - this.clock.monotonicMs()
        if (leftMs <= 0) throw this.#noQuorum(info)
        await this.#change.wait(leftMs)
        this.patience.check()
      }
    } finally {
      this.#over = true
    }
    const holders = this.#votersThatHold()
    assert(holders.length > 0, 'a majority has members')
    const leaseEndMs = Math.min(...holders.map((holder) => defined(this.#leaseEnds.get(holder), 'lease')))
    return { ...info, holders, leaseEndMs }
  }

  async #pushOnce(peer: NodeId, info: BlobInfo): Promise<StoreReply> {
    // An earlier attempt may have succeeded, and only its reply may have been lost.
    const { found } = await this.peers.info(peer, info.digest, true)
    if (found !== undefined) return { digest: info.digest, ...found }
    const { body } = await this.ownDisk.read(info.digest)
    return this.send(peer, info, body)
  }

  async *#watched(peer: NodeId, body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const counts = (this.#brokenCopies.get(peer) ?? 0) < this.limits.brokenCopiesMax
    for await (const chunk of body) {
      this.#moving.add(peer)
      if (counts) this.#movedMs = this.clock.monotonicMs()
      yield chunk
    }
  }

  /** @throws STORAGE_FAILED if a disk is full, and the voters that have not failed are no majority */
  checkRoom(): void {
    const mayHold = (voter: NodeId) => this.#leaseEnds.has(voter) || !this.#failures.has(voter)
    if (this.#full.size > 0 && !isMajority(this.halves, mayHold)) throw diskFull([...this.#full])
  }

  #votersThatHold(): readonly NodeId[] {
    const voters = new Set(this.halves.flat())
    return [...this.#leaseEnds.keys()].filter((node) => voters.has(node)).sort()
  }

  #noQuorum(info: BlobInfo): MarketplaceError {
    const voters = new Set(this.halves.flat())
    const holders = this.#votersThatHold()
    const failures = [...this.#failures].map(([node, why]) => `${node}: ${why}`).sort()
    const why = failures.length === 0 ? '' : `. Failed copies: ${failures.join('; ')}`
    return new MarketplaceError({
      reason: 'NO_QUORUM',
      message: `blob ${info.digest} is on ${holders.length} of ${voters.size} voters (${holders.join(', ')}), which is not a majority${why}`,
      help: 'retry when more nodes are reachable; it is safe to send the same blob again',
      details: { holders: holders.join(','), failures: failures.join('; ') },
    })
  }
}

function isAbout(info: BlobInfo, reply: StoreReply): boolean {
  return reply.digest === info.digest && reply.sizeBytes === info.sizeBytes
}
