import { concatBytes } from '../model/codec.js'
import type { FileHandle } from '../runtime/file-system.js'
import type { Semaphore } from '../runtime/semaphore.js'

export interface SliceLimits {
  /** Bytes per write. At most twice as many are held in memory. */
  readonly sliceBytes: number
  /** Written bytes after which a sync starts in parallel, so that the final sync is short. */
  readonly syncEveryBytes: number
}

/**
 * Appends a stream to a file in slices. While one slice is written, the next is collected (and hashed by the caller).
 * Chunks must not change after they were added.
 */
export class SlicedFileWriter {
  #gathered: Uint8Array[] = []
  #gatheredBytes = 0
  #offset = 0
  #unsyncedBytes = 0
  #writing: Promise<void> = Promise.resolve()
  #syncing: Promise<void> = Promise.resolve()
  #syncUnderWay = false

  constructor(
    private readonly file: FileHandle,
    private readonly slots: Semaphore,
    private readonly limits: SliceLimits,
  ) {}

  /** Adds a chunk. Waits only if the next slice is full before the last one is written. */
  async add(chunk: Uint8Array): Promise<void> {
    this.#gathered.push(chunk)
    this.#gatheredBytes += chunk.length
    if (this.#gatheredBytes >= this.limits.sliceBytes) await this.#hand(false)
  }

  /** Resolves once everything is on the disk. */
  async finish(): Promise<void> {
    await this.#hand(true)
    await this.#writing
    await this.#syncing
  }

  /** Waits until no write or sync is in progress, and ignores errors. */
  async settle(): Promise<void> {
    await this.#writing.catch(() => {})
    await this.#syncing.catch(() => {})
  }

  async #hand(last: boolean): Promise<void> {
    await this.#writing
    const chunks = gather(this.#gathered, this.#gatheredBytes)
    const offset = this.#offset
    this.#offset += this.#gatheredBytes
    this.#unsyncedBytes += this.#gatheredBytes
    this.#gathered = []
    this.#gatheredBytes = 0
    this.#writing = this.slots.run(() => this.file.write(offset, chunks, { sync: last }))
    // The next call that awaits this write throws the error.
    this.#writing.catch(() => {})
    if (!last && this.#unsyncedBytes >= this.limits.syncEveryBytes && !this.#syncUnderWay) this.#beginSync()
  }

  #beginSync(): void {
    this.#unsyncedBytes = 0
    this.#syncUnderWay = true
    const before = this.#syncing
    const written = this.#writing
    this.#syncing = (async () => {
      await before
      await written
      await this.slots.run(() => this.file.sync())
    })().finally(() => {
      this.#syncUnderWay = false
    })
    this.#syncing.catch(() => {})
  }
}

/** Joins small chunks into one, because each chunk costs a system call. Returns large ones unchanged. */
function gather(chunks: readonly Uint8Array[], totalBytes: number): readonly Uint8Array[] {
  if (chunks.length <= 1 || totalBytes / chunks.length >= 128 * 1024) return chunks
  return [concatBytes(chunks)]
}
