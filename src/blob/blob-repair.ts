import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { LostBlobs } from '../model/missing-blob.js'
import type { Clock, Timer } from '../runtime/clock.js'
import { type Logger, silentLogger } from '../runtime/logger.js'
import { type MetricsCollector, silentMetrics } from '../runtime/metrics.js'
import type { Random } from '../runtime/random.js'
import type { KeptBlobStore } from './kept-blob-store.js'
import type { QuorumBlobStore } from './quorum-blob-store.js'
import { RepairQueue } from './repair-queue.js'
import { type Signal, TaskScope } from './task-scope.js'

export interface RepairLimits {
  /** Blobs fetched at once. */
  readonly fetchesMax: number
  /** Newly referenced blobs that wait to be looked for. Beyond this limit a scrub starts at once and finds the rest. */
  readonly waitingMax: number
  /** Blobs known to be missing. A scrub that reaches this limit pauses until some are fetched. */
  readonly missingMax: number
  /** First pause after failed fetches. It doubles until a fetch succeeds. */
  readonly retryMinMs: number
  readonly retryMaxMs: number
  /** Pause between two scrubs, which look for all referenced blobs. */
  readonly scrubIntervalMs: number
  /** Pause between two verifications, which read the bytes of all referenced blobs. 0 disables them. */
  readonly verifyIntervalMs: number
  /** Highest speed of such a verification. */
  readonly verifyBytesPerMs: number
}

export const REPAIR_LIMITS: RepairLimits = {
  fetchesMax: 8,
  waitingMax: 50_000,
  missingMax: 100_000,
  retryMinMs: 500,
  retryMaxMs: 30_000,
  scrubIntervalMs: 15 * 60_000,
  verifyIntervalMs: 24 * 60 * 60_000,
  verifyBytesPerMs: 8 * 1024,
}

/** Digests read from the state at once, so that no view of it stays open for long. */
const PAGE_DIGESTS = 500
/** Lost blobs that a node reports by their digests. */
const LOST_DIGESTS_MAX = 100

export interface ReferencedBlob {
  readonly digest: Digest
  readonly sizeBytes: number | undefined
  /** Whether tiered storage holds it too. */
  readonly isCopied?: boolean
}

export interface BlobRepairOptions {
  readonly store: QuorumBlobStore
  readonly ownDisk: KeptBlobStore
  /** Lists the blobs that the applied state refers to, in ascending order of digest, starting after `after`. */
  referenced(after: Digest | undefined): AsyncIterable<ReferencedBlob>
  /** Whether the applied state still refers to a blob. Without it, only the next scrub finds out. */
  isReferenced?(digest: Digest): Promise<boolean>
  /** Whether this node can do without blobs that tiered storage holds. Default false. */
  readonly leavesCopied?: boolean | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logger?: Logger
  readonly metrics?: MetricsCollector
  readonly limits?: Partial<RepairLimits>
}

/**
 * Fetches blobs that this node should hold and does not: a publish did not wait for this node, the copy was damaged, or the
 * blob is older than this node's membership. A scrub looks for all referenced blobs at the start and at intervals; the first
 * scrub also compares their sizes. A slow verification reads their bytes to find damage.
 */
export class BlobRepair implements AsyncDisposable {
  readonly #limits: RepairLimits
  readonly #scope: TaskScope
  readonly #logger: Logger
  readonly #metrics: MetricsCollector
  readonly #queue = new RepairQueue()
  #running = 0
  #pauseMs: number
  #retryTimer: Timer | undefined
  /** Number of the scrub that runs, or else of the last one. Scrubs are numbered from 1. */
  #currentScrub = 0
  /** The last scrub that reached the end; 0 before the first. */
  #completedScrub = 0
  /** The first scrub that begins after every reference which `wanted` did not report. */
  #neededScrub = 1
  #started = false
  readonly #scrubNow: Signal

  constructor(private readonly options: BlobRepairOptions) {
    this.#limits = { ...REPAIR_LIMITS, ...options.limits }
    this.#scope = new TaskScope(options.clock)
    this.#logger = options.logger ?? silentLogger
    this.#metrics = options.metrics ?? silentMetrics
    this.#pauseMs = this.#limits.retryMinMs
    this.#scrubNow = this.#scope.signal()
    options.store.onMissing((digest) => this.wanted([digest]))
    // A publish may bring a lost blob long before the next retry.
    options.ownDisk.onStored?.((digest) => {
      if (this.#queue.isUnavailable(digest)) this.wanted([digest])
    })
  }

  /** Starts to look for missing blobs and to fetch them. */
  start(): void {
    if (this.#started || this.#scope.closed) return
    this.#started = true
    this.#scope.run(() => this.#scrubForEver())
    if (this.#limits.verifyIntervalMs > 0) this.#scope.run(() => this.#verifyForEver())
    this.#pump()
  }

  /**
   * Reports blobs that the applied state refers to. It is cheap, never throws and never waits.
   * @param index log index of the reference, 0 if it is unknown
   */
  wanted(digests: readonly Digest[], index = 0): void {
    for (const digest of digests) {
      if (this.#queue.waiting >= this.#limits.waitingMax) {
        this.scrubSoon()
        break
      }
      this.#queue.add(digest, index)
    }
    this.#pump()
  }

  /** Reports a blob that has lost its last reference. If it is still looked for, a scrub checks that and ends the search. */
  unwanted(digest: Digest): void {
    if (this.#queue.has(digest)) this.scrubSoon()
  }

  /** Reports that a peer became reachable: failed fetches are retried at once. */
  peersChanged(): void {
    this.#retryNow()
  }

  /** Starts a scrub now. Needed if the state changed without a report to `wanted`, as when a snapshot replaces it. */
  scrubSoon(): void {
    this.#neededScrub = this.#currentScrub + 1
    this.#scrubNow.wake()
  }

  /** Returns the number of referenced blobs that this node is known not to hold. */
  missing(): number {
    return this.#queue.missing
  }

  /** Returns those of the missing blobs that no other voter has either, nor tiered storage. */
  lost(): LostBlobs {
    const { lost } = this.#queue
    return { count: lost.size, first: [...lost].slice(0, LOST_DIGESTS_MAX) }
  }

  /** Whether this node should hold a referenced blob. */
  needs({ isCopied }: Pick<ReferencedBlob, 'isCopied'>): boolean {
    return !(this.options.leavesCopied && isCopied)
  }

  /**
   * Returns how many of the blobs that the state referred to at that log index are not known to be held, or undefined while a
   * scrub is due. The caller must have reported all references up to that index to `wanted`.
   */
  missingAt(index: number): number | undefined {
    return this.#isScrubDue ? undefined : this.#queue.countAt(index)
  }

  /** Whether a blob that is not here may still arrive: no fetch of it has failed, or a scrub has yet to look for it. */
  isComing(digest: Digest): boolean {
    return this.#queue.has(digest) ? !this.#queue.isUnavailable(digest) : this.#isScrubDue
  }

  /** Whether a first scrub has looked for all referenced blobs, so that `missing` is complete. */
  get scrubbed(): boolean {
    return this.#completedScrub > 0
  }

  get #isScrubDue(): boolean {
    return this.#completedScrub < this.#neededScrub
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#retryTimer?.cancel()
    await this.#scope.close()
  }

  #pump(): void {
    if (!this.#started || this.#scope.closed) return
    while (this.#running < this.#limits.fetchesMax) {
      const digest = this.#queue.next()
      if (digest === undefined) break
      this.#running++
      this.#scope.run(async () => {
        await this.#bring(digest)
        this.#running--
        this.#pump()
      })
    }
    if (this.#queue.deferred > 0) this.#retryLater()
  }

  /** Looks for one blob and fetches it if it is missing. */
  async #bring(digest: Digest): Promise<void> {
    const { ownDisk, store } = this.options
    try {
      // A takedown or an eviction may have dropped the reference since the blob was queued.
      if (!(await ownDisk.holds(digest)) && (await this.options.isReferenced?.(digest)) !== false) {
        this.#queue.foundMissing(digest, this.#currentScrub)
        // A peer is already sending it, so a fetch would transfer it twice.
        if (store.isArriving(digest)) return this.#queue.defer(digest)
        if (await this.#scope.orClosed(store.fetch(digest))) {
          this.#logger.info({ digest }, 'a missing blob was fetched')
          this.#metrics.counter('blob_repairs_total', 'Missing or damaged blobs fetched from peers.')
        }
      }
      if (ownDisk.aside?.has(digest)) await ownDisk.dropAside?.(digest)
      this.#pauseMs = this.#limits.retryMinMs
      this.#queue.held(digest)
    } catch (error) {
      if (this.#scope.closed) return
      this.#queue.failed(digest, { isLost: hasReason(error, 'BLOB_NOT_FOUND') })
      this.#metrics.counter('blob_repair_failures_total', 'Fetches of missing blobs that failed.', 1, {
        reason: error instanceof MarketplaceError ? error.reason : 'INTERNAL',
      })
      this.#logger.debug({ digest, error: String(error) }, 'a missing blob could not be fetched')
    }
  }

  #retryLater(): void {
    if (this.#retryTimer !== undefined) return
    const jitterMs = this.options.random.below(Math.max(1, Math.ceil(this.#pauseMs / 4)))
    this.#retryTimer = this.options.clock.after(this.#pauseMs + jitterMs, () => {
      this.#pauseMs = Math.min(this.#limits.retryMaxMs, this.#pauseMs * 2)
      this.#retryNow()
    })
  }

  #retryNow(): void {
    this.#retryTimer?.cancel()
    this.#retryTimer = undefined
    this.#queue.retry()
    this.#pump()
  }

  async #scrubForEver(): Promise<void> {
    let pauseMs = this.#limits.retryMinMs
    while (!this.#scope.closed) {
      const scrub = ++this.#currentScrub
      try {
        await this.#scrub(scrub)
        if (this.#scope.closed) return
        this.#completedScrub = scrub
        pauseMs = this.#limits.retryMinMs
        if (!this.#isScrubDue) await this.#scrubNow.wait(this.#limits.scrubIntervalMs)
      } catch (error) {
        this.#logger.warn({ error: String(error) }, 'the search for missing blobs failed and will be retried')
        await this.#scope.sleep(pauseMs)
        pauseMs = Math.min(this.#limits.retryMaxMs, pauseMs * 2)
      }
    }
  }

  /** Compares the referenced blobs with those on the disk. Both lists are sorted. */
  async #scrub(scrub: number): Promise<void> {
    const held = this.options.ownDisk.digests()[Symbol.asyncIterator]()
    try {
      let next = await held.next()
      for await (const { digest, sizeBytes, isCopied } of this.#referenced()) {
        while (next.done !== true && next.value < digest) next = await held.next()
        if (next.done !== true && next.value === digest) {
          if (!this.scrubbed && sizeBytes !== undefined) await this.#checkSize(digest, sizeBytes)
          continue
        }
        if (!this.needs({ isCopied })) continue
        this.#queue.add(digest, 0)
        this.#queue.foundMissing(digest, scrub)
        this.#pump()
        while (this.#queue.missing >= this.#limits.missingMax && !this.#scope.closed)
          await this.#scope.sleep(this.#limits.retryMinMs)
      }
      // The rest of the listing finds the remaining files that were set aside.
      while (next.done !== true && !this.#scope.closed) next = await held.next()
    } finally {
      await held.return?.()
    }
    if (this.#scope.closed) return
    this.#queue.forgetUnseen(scrub)
    await this.#dropNeedlessAside()
  }

  /** Removes files that were set aside, except those of blobs that are still looked for: somebody may want to salvage them. */
  async #dropNeedlessAside(): Promise<void> {
    const { ownDisk } = this.options
    for (const digest of [...(ownDisk.aside ?? [])]) {
      if (!this.#queue.has(digest)) await ownDisk.dropAside?.(digest)
    }
  }

  /** Sets a file that was truncated while this node was down aside now, before a client reads it. */
  async #checkSize(digest: Digest, sizeBytes: number): Promise<void> {
    const info = await this.options.ownDisk.info(digest)
    if (info === undefined) this.wanted([digest])
    else if (info.sizeBytes !== sizeBytes) await this.#scope.orClosed(this.options.store.verify(digest))
  }

  async #verifyForEver(): Promise<void> {
    while (!this.#scope.closed) {
      await this.#scope.sleep(this.#limits.verifyIntervalMs)
      try {
        for await (const blob of this.#referenced()) await this.#verify(blob)
      } catch (error) {
        this.#logger.warn(
          { error: String(error) },
          'the check of blobs for damage failed and will start again',
        )
      }
    }
  }

  /** Verifies one blob, then sleeps in proportion to its size to stay below `verifyBytesPerMs`. */
  async #verify({ digest, isCopied }: ReferencedBlob): Promise<void> {
    const { ownDisk, store } = this.options
    const info = await ownDisk.info(digest)
    if (info === undefined) return this.needs({ isCopied }) ? this.wanted([digest]) : undefined
    try {
      await this.#scope.orClosed(store.verify(digest))
    } catch (error) {
      this.#logger.warn({ digest, error: String(error) }, 'a blob could not be read')
    }
    await this.#scope.sleep(Math.ceil(info.sizeBytes / this.#limits.verifyBytesPerMs) + 1)
  }

  /** Lists all referenced blobs, and reads them from the state page by page. */
  async *#referenced(): AsyncGenerator<ReferencedBlob> {
    for (let after: Digest | undefined; !this.#scope.closed; ) {
      const page: ReferencedBlob[] = []
      for await (const blob of this.options.referenced(after)) {
        page.push(blob)
        if (page.length === PAGE_DIGESTS) break
      }
      for (const blob of page) {
        if (this.#scope.closed) return
        yield blob
      }
      after = page.at(-1)?.digest
      if (page.length < PAGE_DIGESTS) return
    }
  }
}
