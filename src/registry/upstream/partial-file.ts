import { LIMITS } from '../../model/limit.js'
import { type Clock, pause } from '../../runtime/clock.js'
import type { Spool } from '../../runtime/spool.js'

export const PARTIAL_FILE_LIMITS = {
  /** Readers stay this far behind the download. */
  reserveBytes: 64 * 1024,
  /** A reader that waits gets so much of that reserve … */
  trickleBytes: 16,
  /** … this often, so that neither its client nor a proxy times out. */
  trickleMs: 1_000,
  /** The last bytes that have arrived never leave, since they may be the end of the file. */
  tailBytes: 1024,
  pollMs: 20,
} as const

/** What a partial file needs of a temporary file. */
export type PartialStore = Pick<Spool, 'append' | 'readAt' | 'isWhole' | typeof Symbol.asyncDispose>

/** The unverified start of a file that is being downloaded. Any number of readers follow the download, and none gets the end from here. */
export class PartialFile implements AsyncDisposable {
  #sizeBytes = 0
  #isClosed = false

  constructor(
    private readonly store: PartialStore,
    private readonly clock: Clock,
  ) {}

  /** Passes a body on, and records it. If the store gives up, the body still passes. */
  async *recording(body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const chunk of body) {
      await this.store.append(chunk)
      this.#sizeBytes += chunk.length
      yield chunk
    }
  }

  /** Yields the bytes from an offset on, until the file is closed. An empty chunk says that the download still runs. */
  async *read(offset: number): AsyncIterable<Uint8Array> {
    const { clock, store } = this
    const { reserveBytes, trickleBytes, trickleMs, tailBytes, pollMs } = PARTIAL_FILE_LIMITS
    let at = offset
    let dueMs = clock.monotonicMs()
    while (!this.#isClosed) {
      const aheadBytes = store.isWhole ? this.#sizeBytes - at : 0
      const freeBytes = Math.min(aheadBytes - reserveBytes, LIMITS.chunkBytesMin)
      if (freeBytes <= 0 && clock.monotonicMs() < dueMs) {
        await pause(clock, pollMs)
        continue
      }
      const lengthBytes = freeBytes > 0 ? freeBytes : Math.min(trickleBytes, aheadBytes - tailBytes)
      const bytes = lengthBytes > 0 ? await store.readAt(at, lengthBytes) : new Uint8Array()
      at += bytes.length
      yield bytes
      dueMs = clock.monotonicMs() + trickleMs
      // Chunks that gather for a moment cost fewer messages.
      if (bytes.length < LIMITS.chunkBytesMin) await pause(clock, pollMs)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await this.store[Symbol.asyncDispose]()
  }
}
