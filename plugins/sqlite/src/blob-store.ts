import { createHash } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import type { Statement } from 'better-sqlite3'
import {
  type BlobInfo,
  type BlobRange,
  type BlobStore,
  blobNotFound,
  boundsOf,
  checkArrived,
  checkGrowth,
  type Digest,
  type Expectation,
  MarketplaceError,
  verifyByReading,
} from 'ggen-marketplace/order'
import { inPieces, PIECE_BYTES } from './pieces.js'
import { plainBytes } from './plain-bytes.js'
import type { RegistryFile } from './registry-file.js'

/** Blobs in one page of a listing. */
const LISTED_MAX = 1_000

interface StoredFile {
  readonly file: number
  readonly digest: Digest
  readonly sizeBytes: number
}

/** A file that is being written. */
interface Upload {
  /** Set once a piece of it is in the database. */
  file?: number
  pieces: number
}

/**
 * Keeps package files in pieces, because SQLite takes no value of a gigabyte. Each piece has a transaction of its own, so that the state has
 * its turn between them. A file gets its digest with the last piece. Without one, nobody sees it, and the next start removes it.
 */
export class SqliteBlobStore implements BlobStore, AsyncDisposable {
  readonly #find: Statement<[string], StoredFile>
  readonly #piece: Statement<[number, number], Buffer>
  readonly #addFile: Statement<[]>
  readonly #addPiece: Statement<[number, number, Uint8Array]>
  readonly #finish: Statement<[string, number, number]>
  readonly #hide: Statement<[number]>
  readonly #setAside: Statement<[number]>
  readonly #removePiece: Statement<[number]>
  readonly #removeFile: Statement<[number]>
  readonly #list: Statement<[string], BlobInfo>
  readonly #undiscarded = new Set<number>()

  private constructor(private readonly file: RegistryFile) {
    const { database } = file
    const columns = 'sha256 AS digest, size_bytes AS sizeBytes'
    this.#find = database.prepare(`SELECT file, ${columns} FROM registry_files WHERE sha256 = ?`)
    this.#piece = database
      .prepare<[number, number], Buffer>(
        'SELECT bytes FROM registry_file_pieces WHERE file = ? AND piece = ?',
      )
      .pluck()
    this.#addFile = database.prepare('INSERT INTO registry_files DEFAULT VALUES')
    this.#addPiece = database.prepare('INSERT INTO registry_file_pieces VALUES (?, ?, ?)')
    this.#finish = database.prepare('UPDATE registry_files SET sha256 = ?, size_bytes = ? WHERE file = ?')
    this.#hide = database.prepare('UPDATE registry_files SET sha256 = NULL WHERE file = ?')
    this.#setAside = database.prepare(
      'UPDATE registry_files SET damaged_sha256 = sha256, sha256 = NULL WHERE file = ? AND sha256 IS NOT NULL',
    )
    this.#removePiece = database.prepare(
      'DELETE FROM registry_file_pieces WHERE rowid = (SELECT rowid FROM registry_file_pieces WHERE file = ? LIMIT 1)',
    )
    this.#removeFile = database.prepare('DELETE FROM registry_files WHERE file = ?')
    this.#list = database.prepare(
      `SELECT ${columns} FROM registry_files WHERE sha256 > ? ORDER BY sha256 LIMIT ${LISTED_MAX}`,
    )
  }
  /** Removes what earlier processes left behind. @throws STORAGE_CORRUPT, STORAGE_FAILED */
  static async open(file: RegistryFile): Promise<SqliteBlobStore> {
    try {
      const store = file.read(() => new SqliteBlobStore(file))
      await store.#discardAll('sha256 IS NULL AND damaged_sha256 IS NULL')
      return store
    } catch (error) {
      file.close('packages')
      throw error
    }
  }

  async write(source: AsyncIterable<Uint8Array>, expect: Expectation = {}): Promise<BlobInfo> {
    for (const file of this.#undiscarded) await this.#discard(file)
    const hash = createHash('sha256')
    let sizeBytes = 0
    async function* checked() {
      for await (const chunk of source) {
        sizeBytes += chunk.length
        checkGrowth(sizeBytes, expect)
        hash.update(chunk)
        yield chunk
      }
    }
    const upload: Upload = { pieces: 0 }
    let isStored = false
    try {
      let last: Uint8Array | undefined
      for await (const piece of inPieces(checked())) {
        if (last !== undefined) await this.#store(upload, last)
        last = piece
      }
      const info = { digest: hash.digest('hex') as Digest, sizeBytes }
      checkArrived(info, expect)
      isStored = this.file.change({ sync: true }, () => this.#complete(upload, last, info))
      await this.#discardAll('damaged_sha256 = ?', info.digest)
      return info
    } finally {
      if (!isStored && upload.file !== undefined) await this.#discard(upload.file)
    }
  }

  async info(digest: Digest): Promise<BlobInfo | undefined> {
    const found = this.file.read(() => this.#find.get(digest))
    return found && { digest, sizeBytes: found.sizeBytes }
  }

  async read(
    digest: Digest,
    range?: BlobRange,
  ): Promise<{ readonly info: BlobInfo; readonly body: AsyncIterable<Uint8Array> }> {
    const found = this.file.read(() => this.#find.get(digest))
    if (found === undefined) throw blobNotFound(digest)
    const { start, end } = boundsOf(range, found.sizeBytes)
    return { info: { digest, sizeBytes: found.sizeBytes }, body: this.#body(found, start, end) }
  }

  async delete(digest: Digest): Promise<void> {
    const found = this.file.read(() => this.#find.get(digest))
    if (found !== undefined) {
      this.file.change({ sync: true }, () => this.#hide.run(found.file))
      await this.#discard(found.file)
    }
    await this.#discardAll('damaged_sha256 = ?', digest)
    // The write-ahead log still has the bytes, and so has the file until the zeros of the log are moved there.
    this.file.read(() => this.file.database.pragma('wal_checkpoint(TRUNCATE)'))
  }

  async *list(after?: Digest): AsyncGenerator<BlobInfo> {
    for (let last: string = after ?? ''; ; ) {
      const found = this.file.read(() => this.#list.all(last))
      yield* found
      const next = found.at(-1)?.digest
      if (next === undefined) return
      last = next
    }
  }

  verify(digest: Digest): Promise<boolean> {
    return verifyByReading(this, digest)
  }

  async stats(): Promise<{ readonly blobs: number; readonly bytes: number }> {
    const query = 'SELECT count(*) AS blobs, total(size_bytes) AS bytes FROM registry_files WHERE sha256 > ?'
    return this.file.read(
      () => this.file.database.prepare(query).get('') as { readonly blobs: number; readonly bytes: number },
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.file.close('packages')
  }

  async #store(upload: Upload, piece: Uint8Array): Promise<void> {
    upload.file = this.file.change({ sync: false }, () => this.#add(upload, piece))
    upload.pieces++
    await setImmediate()
  }

  #add({ file = Number(this.#addFile.run().lastInsertRowid), pieces }: Upload, piece?: Uint8Array): number {
    if (piece !== undefined) this.#addPiece.run(file, pieces, piece)
    return file
  }

  /** Returns false if another upload of the same bytes was faster. */
  #complete(upload: Upload, last: Uint8Array | undefined, { digest, sizeBytes }: BlobInfo): boolean {
    if (this.#find.get(digest) !== undefined) return false
    this.#finish.run(digest, sizeBytes, this.#add(upload, last))
    return true
  }

  /** Removes files that nobody sees any more. */
  async #discardAll(condition: string, ...values: readonly string[]): Promise<void> {
    const query = `SELECT file FROM registry_files WHERE ${condition}`
    const files = this.file.read(
      () =>
        this.file.database
          .prepare(query)
          .pluck()
          .all(...values) as number[],
    )
    for (const file of files) await this.#discard(file)
  }

  /** Removes a file piece by piece. Even that needs some space: if the disk is full, the next write tries again. */
  async #discard(file: number): Promise<void> {
    try {
      while (this.file.change({ sync: false }, () => this.#removePiece.run(file).changes > 0))
        await setImmediate()
      this.file.change({ sync: false }, () => this.#removeFile.run(file))
      this.#undiscarded.delete(file)
    } catch {
      this.#undiscarded.add(file)
    }
  }

  /** Holds the last piece of a whole file back until the hash is known to be right. */
  async *#body(stored: StoredFile, start: number, end: number): AsyncGenerator<Uint8Array> {
    const { digest, sizeBytes } = stored
    const hash = start === 0 && end === sizeBytes ? createHash('sha256') : undefined
    let last: Uint8Array | undefined
    for (let at = start; at < end; ) {
      const piece = Math.floor(at / PIECE_BYTES)
      const bytes = this.#read(stored, piece)
      const part = bytes.subarray(at - piece * PIECE_BYTES, end - piece * PIECE_BYTES)
      if (part.length === 0) throw this.#damaged(stored, `ends at ${at} of ${sizeBytes} bytes`)
      hash?.update(part)
      if (last !== undefined) yield last
      last = part
      at += part.length
      await setImmediate()
    }
    const found = hash?.digest('hex') ?? digest
    if (found !== digest) throw this.#damaged(stored, `hashes to ${found}`)
    if (last !== undefined) yield last
  }
  #read(stored: StoredFile, piece: number): Uint8Array {
    try {
      const bytes = this.file.read(() => this.#piece.get(stored.file, piece))
      return plainBytes(bytes ?? new Uint8Array(0))
    } catch (error) {
      if (!(error instanceof MarketplaceError) || error.reason !== 'STORAGE_CORRUPT') throw error
      throw this.#damaged(stored, 'cannot be read')
    }
  }

  /** Sets a file aside and returns the error to throw. */
  #damaged({ file, digest }: StoredFile, what: string): MarketplaceError {
    const { changes } = this.file.change({ sync: true }, () => this.#setAside.run(file))
    // It was deleted during the read.
    if (changes === 0) return blobNotFound(digest)
    return new MarketplaceError({
      reason: 'BLOB_CORRUPT',
      message: `the stored copy of ${digest} in ${this.file.path} is damaged: it ${what}`,
      help: 'check the disk, and take the package from a copy of the registry; the damaged one was set aside',
    })
  }
}
