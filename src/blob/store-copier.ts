import type { Digest } from '../model/content-hash.js'
import { hasReason, undefinedOn } from '../model/error.js'
import type { Clock } from '../runtime/clock.js'
import type { Logger } from '../runtime/logger.js'
import type { ReferencedBlob } from './blob-repair.js'
import type { BlobStore } from './blob-store.js'
import { TaskScope } from './task-scope.js'

export interface CopierLimits {
  /** Blobs copied at once. */
  readonly copiesMax: number
  /** Newly referenced blobs that wait. A comparison finds the others. */
  readonly waitingMax: number
  /** Blobs that one entry of the log names. */
  readonly notedMax: number
  /** Pause before this node looks again whether it leads, and whether there is something to copy. */
  readonly idleMs: number
  /** Longest pause while the store does not answer. */
  readonly retryMaxMs: number
  /** Pause between two comparisons of the store with what is referenced. */
  readonly compareIntervalMs: number
}

export const COPIER_LIMITS: CopierLimits = {
  copiesMax: 4,
  waitingMax: 50_000,
  notedMax: 500,
  idleMs: 1_000,
  retryMaxMs: 60_000,
  compareIntervalMs: 60 * 60_000,
}

export interface StoreCopierParts {
  /** The blobs of the cluster. */
  readonly blobs: Pick<BlobStore, 'read'>
  readonly behind: BlobStore
  /** Lists the blobs that the applied state refers to, in ascending order of digest. */
  referenced(): AsyncIterable<ReferencedBlob>
  /** One node does this for all. */
  isLeader(): boolean
  /** Replicates that tiered storage has these blobs, or has lost them. */
  note(digests: readonly Digest[], lost: boolean): Promise<void>
  /** Called after each write to the store. The blob may have been taken down while it was on its way. */
  written?(digest: Digest): Promise<void>
  readonly clock: Clock
  readonly logger: Logger
  readonly limits?: Partial<CopierLimits>
}

/**
 * Copies blobs to tiered storage, while this node leads. A blob counts as copied once the store has read it back with
 * the right hash. At the start and at intervals, it compares the store with what is referenced.
 */
export class StoreCopier implements AsyncDisposable {
  readonly #limits: CopierLimits
  readonly #scope: TaskScope
  /** Blobs to copy, and since when they wait; the oldest first. */
  readonly #waiting = new Map<Digest, number>()
  #copied: Digest[] = []
  #nextCompareMs = 0
  #leads = false
  #isAway = false

  constructor(private readonly parts: StoreCopierParts) {
    this.#limits = { ...COPIER_LIMITS, ...parts.limits }
    this.#scope = new TaskScope(parts.clock)
  }

  start(): void {
    this.#scope.run(() => this.#forEver())
  }

  /** Reports blobs that were referenced just now. It is cheap and never throws. */
  wanted(digests: readonly Digest[]): void {
    if (!this.#leads) return
    const nowMs = this.parts.clock.monotonicMs()
    for (const digest of digests) {
      if (this.#waiting.size >= this.#limits.waitingMax) return this.compareSoon()
      if (!this.#waiting.has(digest)) this.#waiting.set(digest, nowMs)
    }
  }

  /** Compares everything again. Needed if references came without a report to `wanted`. */
  compareSoon(): void {
    this.#nextCompareMs = 0
  }

  /** Blobs that are known to wait, and how long the first of them has. Only the leader knows. */
  lag(): { readonly blobs: number; readonly oldestMs: number } {
    const [sinceMs] = this.#waiting.values()
    const oldestMs = sinceMs === undefined ? 0 : this.parts.clock.monotonicMs() - sinceMs
    return { blobs: this.#waiting.size, oldestMs }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#scope.close()
  }

  async #forEver(): Promise<void> {
    const { clock, logger } = this.parts
    let pauseMs = this.#limits.idleMs
    while (!this.#scope.closed) {
      try {
        this.#checkRole()
        if (this.#leads && clock.monotonicMs() >= this.#nextCompareMs) {
          this.#nextCompareMs = clock.monotonicMs() + this.#limits.compareIntervalMs
          await this.#compare()
        }
        await this.#copyWaiting()
        pauseMs = this.#limits.idleMs
        if (this.#isAway) logger.info({}, 'packages are copied to tiered storage again')
        this.#isAway = false
      } catch (error) {
        if (this.#scope.closed) return
        if (!this.#isAway)
          logger.warn({ error: String(error) }, 'packages cannot be copied to tiered storage')
        this.#isAway = true
        this.compareSoon()
        pauseMs = Math.min(this.#limits.retryMaxMs, pauseMs * 2)
      }
      await this.#scope.sleep(pauseMs)
    }
  }

  #checkRole(): void {
    const leads = this.parts.isLeader()
    if (leads && !this.#leads) this.compareSoon()
    if (!leads) this.#waiting.clear()
    this.#leads = leads
  }

  /** Finds what was never copied, and what the store has lost. Both lists are sorted. */
  async #compare(): Promise<void> {
    const kept = this.parts.behind.list()[Symbol.asyncIterator]()
    let lost: Digest[] = []
    try {
      let next = await kept.next()
      for await (const { digest, isCopied } of this.parts.referenced()) {
        if (this.#scope.closed || !this.parts.isLeader()) return
        while (next.done !== true && next.value.digest < digest) next = await kept.next()
        const isThere = next.done !== true && next.value.digest === digest
        if (isCopied === true && isThere) continue
        if (isCopied === true && lost.push(digest) >= this.#limits.notedMax) {
          await this.parts.note(lost, true)
          lost = []
        }
        if (!this.#waiting.has(digest)) this.#waiting.set(digest, this.parts.clock.monotonicMs())
        if (this.#waiting.size >= this.#limits.waitingMax) await this.#copyWaiting()
      }
    } finally {
      await kept.return?.()
    }
    if (lost.length > 0) await this.parts.note(lost, true)
  }

  async #copyWaiting(): Promise<void> {
    const queue = [...this.#waiting.keys()]
    const work = async () => {
      for (let digest = queue.shift(); digest !== undefined; digest = queue.shift()) {
        if (this.#scope.closed || !this.parts.isLeader()) return
        if (await this.#copy(digest)) this.#copied.push(digest)
        else this.#waiting.delete(digest)
        if (this.#copied.length >= this.#limits.notedMax) await this.#noteCopied()
      }
    }
    const ended = await Promise.allSettled(Array.from({ length: this.#limits.copiesMax }, work))
    if (this.parts.isLeader()) await this.#noteCopied()
    for (const each of ended) if (each.status === 'rejected') throw each.reason
  }

  /** Returns whether the store has the blob now. False if no node has it, or its reference has just gone. */
  async #copy(digest: Digest, isAgain = false): Promise<boolean> {
    const { blobs, behind, logger } = this.parts
    if ((await this.#scope.orClosed(behind.info(digest))) === undefined) {
      const found = await blobs.read(digest).catch((error: unknown) => {
        if (!hasReason(error, 'BLOB_NOT_FOUND')) throw error
        logger.debug({ digest }, 'a package file to copy is on no node')
        return undefined
      })
      if (found === undefined) return false
      await this.#scope.orClosed(behind.write(found.body, found.info))
      await this.#scope.orClosed(Promise.resolve(this.parts.written?.(digest)))
    }
    const isGood = await this.#scope.orClosed(behind.verify(digest)).catch(undefinedOn('BLOB_NOT_FOUND'))
    if (isGood !== false) return isGood === true
    // A store that damages each copy must not keep this node busy: the next try comes after a pause.
    if (isAgain) throw new Error(`the store damages its copy of ${digest}`)
    logger.warn({ digest }, 'tiered storage had a damaged copy; it gets another one')
    await behind.delete(digest)
    return this.#copy(digest, true)
  }

  async #noteCopied(): Promise<void> {
    const noted = this.#copied
    if (noted.length === 0) return
    this.#copied = []
    await this.parts.note(noted, false)
    for (const digest of noted) this.#waiting.delete(digest)
  }
}
