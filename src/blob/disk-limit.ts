import type { Digest } from '../model/content-hash.js'
import type { Clock } from '../runtime/clock.js'
import type { Logger } from '../runtime/logger.js'
import type { BlobInfo, BlobStore } from './blob-store.js'
import type { KeptBlobStore } from './kept-blob-store.js'
import { TaskScope } from './task-scope.js'

/** Pause between two looks at the size. */
const LOOK_MS = 15_000
/** Once there is too much, so much of the limit stays. */
const FILLED_RATIO = 0.9
/** Blobs that were read lately. Beyond this, the choice is only less good. */
const USED_MAX = 100_000

interface CopiedView {
  readonly logTimeMs: number
  readonly blobs: { reference(digest: Digest): { readonly isCopied: boolean } | undefined }
}

export interface DiskLimitParts {
  readonly ownDisk: KeptBlobStore
  /** Tiered storage. Absent on a mirror: the members have everything that it has. */
  readonly behind?: Pick<BlobStore, 'info'> | undefined
  /** Most bytes of blobs on this node's disk. */
  readonly bytesMax: number
  /** Returns what the applied state says. */
  state(): Promise<CopiedView & AsyncDisposable>
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * Removes blobs from this node's disk while they take more than a limit, if they are elsewhere too. Those that nobody read
 * lately go first. A later read brings them back.
 */
export class DiskLimit implements AsyncDisposable {
  readonly #scope: TaskScope
  #used = new Set<Digest>()
  #usedBefore: ReadonlySet<Digest> = new Set()
  #isFull = false

  constructor(private readonly parts: DiskLimitParts) {
    this.#scope = new TaskScope(parts.clock)
  }

  start(): void {
    this.#scope.run(async () => {
      while (!this.#scope.closed) {
        await this.#scope.sleep(LOOK_MS)
        try {
          if (!this.#scope.closed) await this.run()
        } catch (error) {
          this.parts.logger.warn({ error: String(error) }, 'could not free disk space for package files')
        }
      }
    })
  }

  /** Reports that somebody reads a blob from this disk. */
  used(digest: Digest): void {
    if (this.#used.size < USED_MAX) this.#used.add(digest)
  }

  /** Makes room if there is too much. Returns how many bytes were removed. */
  async run(): Promise<number> {
    const { ownDisk, bytesMax, logger } = this.parts
    const { bytes } = await ownDisk.stats()
    if (bytes <= bytesMax) return 0
    const wantedBytes = bytes - Math.floor(bytesMax * FILLED_RATIO)
    let removedBytes = await this.#remove(wantedBytes, true)
    if (removedBytes < wantedBytes) removedBytes += await this.#remove(wantedBytes - removedBytes, false)
    this.#usedBefore = this.#used
    this.#used = new Set()
    const isFull = bytes - removedBytes > bytesMax
    if (isFull && !this.#isFull)
      logger.warn(
        { bytes: bytes - removedBytes, bytesMax },
        'package files take more than their limit, and are nowhere else yet',
      )
    this.#isFull = isFull
    if (removedBytes > 0)
      logger.info({ removedBytes }, 'package files that nobody used lately were removed from this disk')
    return removedBytes
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#scope.close()
  }

  /** @param idleOnly spares what was read or uploaded lately */
  async #remove(wantedBytes: number, idleOnly: boolean): Promise<number> {
    let removedBytes = 0
    for await (const blob of this.parts.ownDisk.list()) {
      if (removedBytes >= wantedBytes || this.#scope.closed) break
      if (idleOnly && (this.#used.has(blob.digest) || this.#usedBefore.has(blob.digest))) continue
      if (!(await this.#isSafe(blob, idleOnly))) continue
      await this.parts.ownDisk.delete(blob.digest)
      removedBytes += blob.sizeBytes
    }
    return removedBytes
  }

  /** The state says what was copied. The store is asked too: it may have lost a blob since, or be another one. */
  async #isSafe({ digest, sizeBytes }: BlobInfo, idleOnly: boolean): Promise<boolean> {
    {
      await using state = await this.parts.state()
      const reference = state.blobs.reference(digest)
      if (reference === undefined || (this.parts.behind !== undefined && !reference.isCopied)) return false
      const isNew = (this.parts.ownDisk.promisedUntil(digest) ?? -1) >= state.logTimeMs
      if (idleOnly && isNew) return false
    }
    const { behind } = this.parts
    return behind === undefined || (await behind.info(digest))?.sizeBytes === sizeBytes
  }
}
