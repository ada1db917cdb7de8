import type { Stats } from 'node:fs'
import { type FileHandle, open, stat } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { LRUCache } from 'lru-cache'
import { BlobPaths } from '../../blob/blob-path.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'
import type { ByteRange } from '../byte-range.js'
import { type FileCheck, FileChecksums } from './file-checksums.js'

/** A file up to this size is read and checked before the answer begins. */
export const WHOLE_BYTES_MAX = 1024 * 1024
const CHUNK_BYTES = 256 * 1024
/** Larger chunks cost less processor time. A slow client holds two, so only the first few streams get them. */
const LARGE_CHUNK_BYTES = 1024 * 1024
export const LARGE_CHUNK_STREAMS_MAX = 32
/** Damaged files that are remembered. Any other one is found again by its next read. */
const DAMAGED_FILES_MAX = 1_000

interface DamagedFile {
  /** Tells the file from the good one that replaces it. */
  readonly identity: string
  /** Resolves once the node has checked its copy. */
  readonly reported: Promise<void>
}

/** The packages on the disk of the node beside the gateway. Reading them there spares the node the work. */
export class LocalPackages {
  readonly #paths: BlobPaths
  readonly #checksums = new FileChecksums()
  readonly #damaged = new LRUCache<Digest, DamagedFile>(entriesAtMost(DAMAGED_FILES_MAX))
  #streams = 0

  /** @param folder of the node's packages */
  constructor(folder: string) {
    this.#paths = new BlobPaths(folder)
  }

  /** The node empties it when it starts. */
  get temporaryFolder(): string {
    return this.#paths.temporary
  }

  /** Whether the file is here, and not known to be damaged. It is not read. */
  async has(sha256: Digest, sizeBytes: number): Promise<boolean> {
    const stats = await stat(this.#paths.blob(sha256)).catch(() => undefined)
    return stats?.size === sizeBytes && !(await this.#isDamaged(sha256, stats))
  }

  /**
   * Returns some bytes of a package, or undefined if this node has no good copy. The stream of a whole file fails with BLOB_CORRUPT
   * before its last chunk if the file is damaged. A part of a file above {@link WHOLE_BYTES_MAX} is not checked.
   * @param report tells the node of a damaged file, because only the node may change its folder
   */
  async read(
    sha256: Digest,
    sizeBytes: number,
    range: ByteRange = { from: 0, to: sizeBytes },
    report: () => Promise<void> = async () => {},
  ): Promise<Buffer | Readable | undefined> {
    // If it fails, the other nodes have the file, or the node will say what is wrong.
    const file = await open(this.#paths.blob(sha256)).catch(() => undefined)
    if (file === undefined) return undefined
    let stream: Readable | undefined
    try {
      const stats = await file.stat()
      if (stats.size !== sizeBytes || (await this.#isDamaged(sha256, stats))) return undefined
      if (sizeBytes > WHOLE_BYTES_MAX) {
        const isWhole = range.to - range.from === sizeBytes
        stream = this.#stream(file, range, isWhole ? this.#checksums.begin(sha256) : undefined, () => {
          void this.#noteDamage(sha256, stats, report)
          return damagedFile(sha256)
        })
        return stream
      }
      const bytes = await readAt(file, 0, sizeBytes)
      const check = this.#checksums.begin(sha256)
      check.update(bytes)
      if (check.isIntact()) return bytes.subarray(range.from, range.to)
      await this.#noteDamage(sha256, stats, report)
      return undefined
    } finally {
      if (stream === undefined) await file.close()
    }
  }

  /** The stream closes the file. @param damaged returns the error that ends the stream */
  #stream(
    file: FileHandle,
    { from, to }: ByteRange,
    check: FileCheck | undefined,
    damaged: () => Error,
  ): Readable {
    const chunkBytes = ++this.#streams <= LARGE_CHUNK_STREAMS_MAX ? LARGE_CHUNK_BYTES : CHUNK_BYTES
    let offset = from
    let previous: Buffer | undefined
    const readNext = async (): Promise<void> => {
      const reading = readAt(file, offset, Math.min(chunkBytes, to - offset))
      // Only the last chunk has to wait for its check. Any other is checked while another thread reads the next one.
      if (previous !== undefined) check?.update(previous)
      const chunk = await reading
      if (stream.destroyed) return
      offset += chunk.length
      previous = chunk
      const isLast = offset === to
      if (isLast) check?.update(chunk)
      const isDamaged = isLast ? check?.isIntact() === false : chunk.length === 0
      if (isDamaged) throw damaged()
      stream.push(chunk)
      if (isLast) stream.push(null)
    }
    const stream: Readable = new Readable({
      highWaterMark: chunkBytes,
      read: () => {
        readNext().catch((error: Error) => stream.destroy(error))
      },
      destroy: (error, done) => {
        this.#streams--
        file.close().then(() => done(error), done)
      },
    })
    return stream
  }

  /** Waits for the report about a damaged file: until then, the node would send the same bytes. */
  async #isDamaged(sha256: Digest, stats: Stats): Promise<boolean> {
    const known = this.#damaged.get(sha256)
    if (known === undefined || known.identity !== identityOf(stats)) return false
    await known.reported
    return true
  }

  /** Reports a file once, however many readers find the damage. */
  #noteDamage(sha256: Digest, stats: Stats, report: () => Promise<void>): Promise<void> {
    const identity = identityOf(stats)
    const known = this.#damaged.get(sha256)
    if (known?.identity === identity) return known.reported
    // If the report fails, the next download goes to the node, which finds the damage itself.
    const reported = report().catch(() => {})
    this.#damaged.set(sha256, { identity, reported })
    return reported
  }
}

/** Returns no bytes if the disk fails, which callers treat like a file that ends early. */
async function readAt(file: FileHandle, offset: number, lengthBytes: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafeSlow(lengthBytes)
  const result = await file.read(buffer, 0, lengthBytes, offset).catch(() => undefined)
  return buffer.subarray(0, result?.bytesRead ?? 0)
}

function identityOf({ ino, ctimeMs }: Stats): string {
  return `${ino} ${ctimeMs}`
}

function damagedFile(sha256: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_CORRUPT',
    message: `the stored copy of ${sha256} is damaged`,
    help: 'download it again: the next answer comes from another copy',
  })
}
