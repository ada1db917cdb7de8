import { type FileHandle, open } from 'node:fs/promises'
import type { Readable } from 'node:stream'
import { BlobPaths } from '../../blob/blob-path.js'
import type { Digest } from '../../model/content-hash.js'
import type { ByteRange } from '../byte-range.js'

/** A file up to this size is read at once, which is faster than a stream. */
const WHOLE_BYTES_MAX = 256 * 1024
const CHUNK_BYTES = 256 * 1024
/** Larger chunks cost less processor time. A slow client holds two, so only the first few streams get them. */
const LARGE_CHUNK_BYTES = 1024 * 1024
export const LARGE_CHUNK_STREAMS_MAX = 32

/** The packages on the disk of the node beside the gateway. Reading them there spares the node the work. */
export class LocalPackages {
  readonly #paths: BlobPaths
  #streams = 0

  /** @param folder of the node's packages */
  constructor(folder: string) {
    this.#paths = new BlobPaths(folder)
  }

  /** The node empties it when it starts. */
  get temporaryFolder(): string {
    return this.#paths.temporary
  }

  /** Returns some bytes of a package, or undefined if this node does not have it. Clients check the hash. */
  async read(
    sha256: Digest,
    sizeBytes: number,
    { from, to }: ByteRange = { from: 0, to: sizeBytes },
  ): Promise<Buffer | Readable | undefined> {
    const file = await this.#open(sha256)
    if (file === undefined) return undefined
    const { size } = await file.stat()
    if (size === sizeBytes && size > WHOLE_BYTES_MAX) {
      const highWaterMark = ++this.#streams <= LARGE_CHUNK_STREAMS_MAX ? LARGE_CHUNK_BYTES : CHUNK_BYTES
      return file
        .createReadStream({ highWaterMark, start: from, end: to - 1 })
        .once('close', () => this.#streams--)
    }
    try {
      return size === sizeBytes ? (await file.readFile()).subarray(from, to) : undefined
    } finally {
      await file.close()
    }
  }

  async #open(sha256: Digest): Promise<FileHandle | undefined> {
    // If it fails, the other nodes have the file, or the node will say what is wrong.
    return open(this.#paths.blob(sha256)).catch(() => undefined)
  }
}
