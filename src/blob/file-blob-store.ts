import { createHash } from 'node:crypto'
import type { Digest } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import { FileError, type FileHandle, type FileSystem } from '../runtime/file-system.js'
import { type Logger, silentLogger } from '../runtime/logger.js'
import { type MetricsCollector, silentMetrics } from '../runtime/metrics.js'
import { type Placed, type PlaceFile, placeInSteps } from '../runtime/place-file.js'
import { Semaphore } from '../runtime/semaphore.js'
import { AsideFiles } from './aside-files.js'
import {
  blobNotFound,
  boundsOf,
  checkArrived,
  checkGrowth,
  type Expectation,
  storageFailure,
} from './blob-error.js'
import { BlobFileReader } from './blob-file-reader.js'
import { BlobPaths, digestOfAsideFile, digestOfFile, shardOf } from './blob-path.js'
import { BlobShards } from './blob-shards.js'
import type { BlobInfo, BlobRange, OpenedBlob } from './blob-store.js'
import { leavingReserve } from './disk-reserve.js'
import type { KeptBlobStore, Lease, WriteOptions } from './kept-blob-store.js'
import { LeaseLog } from './lease-log.js'
import { verifyByReading } from './read-through.js'
import { SlicedFileWriter } from './sliced-file-writer.js'
import { shuttingDown } from './task-scope.js'
import { wholeBlob } from './whole-blob.js'

export interface FileBlobStoreOptions {
  readonly files: FileSystem
  /** Folder of the store, relative to the file system's root. Default `blobs`. */
  readonly folder?: string
  readonly logger?: Logger
  readonly metrics?: MetricsCollector
  /** Concurrent writes, syncs and renames of all blobs. Default 2: libuv has four threads, and the state needs some. */
  readonly diskOperationsMax?: number
  /** Bytes per write. A blob that is not larger is put in place as a whole. Default 512 KiB. */
  readonly sliceBytes?: number
  /** Written bytes of one blob after which a sync starts. Default 16 MiB. */
  readonly syncEveryBytes?: number
  /** A blob is refused unless as many bytes as it has stay free, up to this many. Default 0. Blobs within `sliceBytes` are exempt. */
  readonly reserveBytesMax?: number
  /** Bytes per read. Default 256 KiB; at most {@link LIMITS.chunkBytesMax}. */
  readonly readBytes?: number
}

/**
 * Stores blobs as files. A write hashes the bytes into a temporary file, syncs it, renames it to its digest and syncs the
 * folder. So a file with a digest as its name was written with that digest's bytes, even after a crash. `read` and `verify`
 * find bytes that rot later or cannot be read, and set the file aside.
 */
export class FileBlobStore implements KeptBlobStore, AsyncDisposable {
  #temporary = 0
  /** Latest end of the leases taken out since the store was opened. `dropLeases` removes those that have expired. */
  readonly #promises = new Map<Digest, number>()
  /** Blobs that one write has created, and that nothing else relies on yet. */
  readonly #sole = new Set<Digest>()
  readonly #aside: AsideFiles
  readonly #storedHandlers: ((digest: Digest) => void)[] = []
  #closed = false
  readonly #sliceBytes: number
  readonly #placeFile: PlaceFile

  private constructor(
    private readonly files: FileSystem,
    private readonly paths: BlobPaths,
    private readonly slots: Semaphore,
    private readonly reader: BlobFileReader,
    private readonly shards: BlobShards,
    private readonly leaseLog: LeaseLog,
    private readonly options: FileBlobStoreOptions,
  ) {
    this.#sliceBytes = options.sliceBytes ?? 512 * 1024
    this.#placeFile = files.place ?? placeInSteps(files)
    this.#aside = new AsideFiles(files, paths, reader, shards, this.#logger, options.metrics ?? silentMetrics)
  }

  /** Opens the store, creates missing folders, and removes the temporary files of unfinished writes. */
  static async open(options: FileBlobStoreOptions): Promise<FileBlobStore> {
    const { files } = options
    const paths = new BlobPaths(options.folder ?? 'blobs')
    // Disk operations for blobs must never take all threads from the log and the state.
    const slots = new Semaphore(options.diskOperationsMax ?? 2)
    const reader = new BlobFileReader(
      files,
      paths,
      // Reads have a limit of their own, so that no read waits for a sync.
      new Semaphore(2),
      options.readBytes ?? LIMITS.chunkBytesMin,
    )
    try {
      for (const folder of [paths.temporary, paths.leases]) await files.makeFolder(folder)
      // Before the sync, so that it covers them: an earlier process may have crashed between creating and syncing one.
      const names = await files.list(paths.folder)
      for (let folder: string | undefined = paths.folder; folder !== undefined; folder = parentOf(folder))
        await files.syncFolder(folder)
      for (const name of await files.list(paths.temporary)) await files.remove(`${paths.temporary}/${name}`)
      const leaseLog = await LeaseLog.open(files, paths.leases, slots)
      const shards = new BlobShards(files, paths, names)
      return new FileBlobStore(files, paths, slots, reader, shards, leaseLog, options)
    } catch (error) {
      throw storageFailure(error)
    }
  }

  async write(
    source: AsyncIterable<Uint8Array>,
    expect: Expectation = {},
    options: WriteOptions = {},
  ): Promise<BlobInfo> {
    if (this.#closed) throw shuttingDown()
    const temporary = `${this.paths.temporary}/${this.#temporary++}`
    const isSmall = expect.sizeBytes !== undefined && expect.sizeBytes <= this.#sliceBytes
    try {
      const info = isSmall
        ? await this.#writeWhole(source, expect, temporary, options.keepUntilMs)
        : await this.#writeInSlices(source, expect, temporary, options.keepUntilMs)
      for (const handler of this.#storedHandlers) handler(info.digest)
      return info
    } catch (error) {
      throw storageFailure(error)
    }
  }

  async info(digest: Digest): Promise<BlobInfo | undefined> {
    const found = await this.reader.stat(digest).catch(failStorage)
    return found?.kind === 'file' ? { digest, sizeBytes: found.sizeBytes } : undefined
  }

  async read(digest: Digest, range?: BlobRange): Promise<OpenedBlob> {
    const info = await this.info(digest)
    if (info === undefined) throw blobNotFound(digest)
    const { start, end } = boundsOf(range, info.sizeBytes)
    return { info, body: this.reader.body(info, start, end, (what) => this.#aside.setAside(info, what)) }
  }

  async delete(digest: Digest): Promise<void> {
    await this.shards.exclusive(shardOf(digest), () => this.#remove(digest)).catch(failStorage)
  }

  async collect(digest: Digest, logTimeMs: number): Promise<boolean> {
    try {
      return await this.shards.exclusive(shardOf(digest), async () => {
        if ((this.#promises.get(digest) ?? -1) >= logTimeMs) return false
        await this.#remove(digest)
        return true
      })
    } catch (error) {
      throw storageFailure(error)
    }
  }

  withdraw(digest: Digest): Promise<void> {
    return this.shards.exclusive(shardOf(digest), async () => {
      if (!this.#sole.delete(digest)) return
      // A version may need a blob whose earlier file was set aside, and this may be its last good copy.
      for (const aside of [this.paths.unread(digest), this.paths.damaged(digest)])
        if ((await this.files.stat(aside).catch(failStorage)) !== undefined) return
      this.#promises.delete(digest)
      await this.#remove(digest).catch(failStorage)
    })
  }

  promisedUntil(digest: Digest): number | undefined {
    return this.#promises.get(digest)
  }

  shortenLeases(digest: Digest, untilMs: number): void {
    if ((this.#promises.get(digest) ?? -1) > untilMs) this.#promises.set(digest, untilMs)
  }

  async *list(after?: Digest): AsyncGenerator<BlobInfo> {
    for await (const digest of this.digests(after)) {
      const info = await this.info(digest)
      if (info !== undefined) yield info
    }
  }

  async *digests(after?: Digest): AsyncGenerator<Digest> {
    for (const shard of await this.shards.existing()) {
      if (after !== undefined && shard < shardOf(after)) continue
      const names = await this.shards.exclusive(shard, async () => {
        await this.shards.settle(shard)
        return this.shards.names(shard)
      })
      for (const name of names) {
        const aside = digestOfAsideFile(shard, name)
        if (aside !== undefined) this.#aside.digests.add(aside)
      }
      for (const name of names) {
        const digest = digestOfFile(shard, name)
        if (digest !== undefined && (after === undefined || digest > after)) yield digest
      }
    }
  }

  async holds(digest: Digest): Promise<boolean> {
    this.#sole.delete(digest)
    const shard = shardOf(digest)
    try {
      return await this.shards.exclusive(shard, async () => {
        await this.shards.settle(shard)
        return (await this.reader.stat(digest))?.kind === 'file'
      })
    } catch (error) {
      throw storageFailure(error)
    }
  }

  verify(digest: Digest): Promise<boolean> {
    return verifyByReading(this, digest)
  }

  async stats(): Promise<{ readonly blobs: number; readonly bytes: number }> {
    return await this.shards.stats().catch(failStorage)
  }

  async keep(digest: Digest, untilMs: number): Promise<BlobInfo | undefined> {
    // This comes first: from here on, `collect` does not remove the blob.
    const lease = this.#promise(digest, untilMs)
    if ((await this.info(digest)) === undefined) return undefined
    const settled = this.shards.exclusive(shardOf(digest), () => this.#settle(digest))
    await Promise.all([settled, this.leaseLog.add(lease)]).catch(failStorage)
    return this.info(digest)
  }

  takeBack(digest: Digest): Promise<boolean> {
    return this.#aside.takeBack(digest)
  }

  get aside(): ReadonlySet<Digest> {
    return this.#aside.digests
  }

  dropAside(digest: Digest): Promise<void> {
    // Without the file that was set aside, `withdraw` could not tell that a version needs the new one.
    return this.#aside.drop(digest, () => this.#sole.delete(digest))
  }

  onStored(handler: (digest: Digest) => void): void {
    this.#storedHandlers.push(handler)
  }

  leases(): AsyncIterable<Lease | 'unreadable'> {
    return this.leaseLog.all()
  }

  async dropLeases(beforeMs: number): Promise<void> {
    for (const [digest, untilMs] of this.#promises)
      if (untilMs < beforeMs) for (const each of [this.#promises, this.#sole]) each.delete(digest)
    await this.leaseLog.drop(beforeMs).catch(failStorage)
  }

  /**
   * Refuses new writes. A write in progress fails if its lease is not on the disk yet, and the next `open` removes what
   * it left behind.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true
    await this.leaseLog.close()
  }

  async #writeWhole(
    source: AsyncIterable<Uint8Array>,
    expect: Expectation,
    temporary: string,
    keepUntilMs: WriteOptions['keepUntilMs'],
  ): Promise<BlobInfo> {
    const { info, bytes } = await wholeBlob(source, expect)
    const { digest } = info
    const lease = this.#leased(digest, keepUntilMs)
    const placed = this.shards.exclusive(shardOf(digest), async () => {
      await this.shards.make(shardOf(digest))
      const path = this.paths.blob(digest)
      await this.#landed(info, await this.slots.run(() => this.#placeFile(path, temporary, bytes)))
    })
    await both(placed, lease)
    return info
  }

  async #writeInSlices(
    source: AsyncIterable<Uint8Array>,
    expect: Expectation,
    temporary: string,
    keepUntilMs: WriteOptions['keepUntilMs'],
  ): Promise<BlobInfo> {
    const file = await this.slots.run(() => this.files.open(temporary, 'create'))
    try {
      const info = await this.#receive(source, expect, file, keepUntilMs)
      await file.close()
      await this.shards.exclusive(shardOf(info.digest), () => this.#adopt(temporary, info))
      return info
    } catch (error) {
      await file.close().catch(() => {})
      await this.files.remove(temporary).catch(() => {})
      throw error
    }
  }

  /** Writes the stream to the open file. Resolves once all bytes and the lease are on the disk. */
  async #receive(
    source: AsyncIterable<Uint8Array>,
    expect: Expectation,
    file: FileHandle,
    keepUntilMs: WriteOptions['keepUntilMs'],
  ): Promise<BlobInfo> {
    const sliceBytes = this.#sliceBytes
    const syncEveryBytes = this.options.syncEveryBytes ?? 16 * 1024 * 1024
    const writer = new SlicedFileWriter(file, this.slots, { sliceBytes, syncEveryBytes })
    const hash = createHash('sha256')
    let sizeBytes = 0
    try {
      for await (const chunk of leavingReserve(source, expect, this.files, this.options.reserveBytesMax)) {
        sizeBytes += chunk.length
        checkGrowth(sizeBytes, expect)
        for (let offset = 0; offset < chunk.length; offset += sliceBytes) {
          const piece = chunk.subarray(offset, offset + sliceBytes)
          hash.update(piece)
          await writer.add(piece)
        }
      }
      const info: BlobInfo = { digest: hash.digest('hex') as Digest, sizeBytes }
      checkArrived(info, expect)
      await both(writer.finish(), this.#leased(info.digest, keepUntilMs))
      return info
    } finally {
      await writer.settle()
    }
  }

  /** Renames a synced temporary file to its digest. Call it inside `shards.exclusive`. */
  async #adopt(temporary: string, info: BlobInfo): Promise<void> {
    const { digest } = info
    const shard = shardOf(digest)
    await this.shards.make(shard)
    // Replace an existing file, whose bytes may have rotted.
    const there = await this.files.stat(this.paths.blob(digest))
    await this.slots.run(() => this.files.rename(temporary, this.paths.blob(digest)))
    const unsynced = await this.slots
      .run(() => this.files.syncFolder(this.paths.shard(shard)))
      .then(() => undefined, asFileError)
    await this.#landed(info, { replacedBytes: there?.sizeBytes, unsynced })
  }

  /** Counts a blob that is in place. @throws FileError if it may not survive a power failure */
  async #landed(info: BlobInfo, { replacedBytes, unsynced }: Placed): Promise<void> {
    const shard = shardOf(info.digest)
    this.shards.changed(shard, replacedBytes === undefined ? 1 : 0, info.sizeBytes - (replacedBytes ?? 0))
    if (replacedBytes !== undefined) this.#sole.delete(info.digest)
    if (unsynced === undefined) return this.shards.synced(shard)
    // A second sync could succeed without writing anything, and `keep` would rely on it. So the next write must start over.
    if (replacedBytes === undefined) await this.#forget(info)
    throw unsynced
  }

  async #leased(digest: Digest, keepUntilMs: WriteOptions['keepUntilMs']): Promise<void> {
    if (keepUntilMs === undefined) return
    const isFirst = !this.#promises.has(digest)
    const lease = this.#promise(digest, typeof keepUntilMs === 'number' ? keepUntilMs : keepUntilMs())
    if (isFirst) this.#sole.add(digest)
    await this.leaseLog.add(lease)
  }

  #promise(digest: Digest, untilMs: number): Lease {
    this.#sole.delete(digest)
    this.#promises.set(digest, Math.max(untilMs, this.#promises.get(digest) ?? 0))
    return { digest, untilMs }
  }

  /** Call it inside `shards.exclusive`. */
  async #remove(digest: Digest): Promise<void> {
    const { files, paths } = this
    for (const path of [paths.damaged(digest), paths.unread(digest), paths.blob(digest)]) {
      const found = await files.stat(path)
      if (found === undefined) continue
      await files.remove(path)
      await files.syncFolder(paths.shard(shardOf(digest)))
      if (path === paths.blob(digest)) this.shards.changed(shardOf(digest), -1, -found.sizeBytes)
    }
  }

  async #forget(info: BlobInfo): Promise<void> {
    try {
      await this.files.remove(this.paths.blob(info.digest))
      this.shards.changed(shardOf(info.digest), -1, -info.sizeBytes)
    } catch (error) {
      this.#logger.error(
        { digest: info.digest, error: String(error) },
        'a blob that may not be durable could not be removed',
      )
    }
  }

  /** Makes a blob's name durable: the process that renamed the file may have crashed before it synced the folder. */
  async #settle(digest: Digest): Promise<void> {
    await this.shards.make(shardOf(digest))
    await this.slots.run(() => this.files.syncFolder(this.paths.shard(shardOf(digest))))
  }

  get #logger(): Logger {
    return this.options.logger ?? silentLogger
  }
}

/** Returns the parent folder, or undefined for '', which is the file system's root. */
function parentOf(folder: string): string | undefined {
  if (folder === '') return undefined
  const slash = folder.lastIndexOf('/')
  return slash < 0 ? '' : folder.slice(0, slash)
}

/** Waits until both promises have settled, then throws the first error. */
async function both(first: Promise<void>, second: Promise<void>): Promise<void> {
  const results = await Promise.allSettled([first, second])
  for (const result of results) if (result.status === 'rejected') throw result.reason
}

function asFileError(error: unknown): FileError {
  if (error instanceof FileError) return error
  throw error
}

function failStorage(error: unknown): never {
  throw storageFailure(error)
}
