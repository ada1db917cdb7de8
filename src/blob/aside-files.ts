import type { Digest } from '../model/content-hash.js'
import type { MarketplaceError } from '../model/error.js'
import type { FileSystem } from '../runtime/file-system.js'
import type { Logger } from '../runtime/logger.js'
import type { MetricsCollector } from '../runtime/metrics.js'
import { blobCorrupt, storageFailure } from './blob-error.js'
import type { BlobFileReader } from './blob-file-reader.js'
import { type BlobPaths, shardOf } from './blob-path.js'
import type { BlobShards } from './blob-shards.js'
import type { BlobInfo } from './blob-store.js'

/** Sets damaged and unreadable blob files aside, takes them back, and removes them. `KeptBlobStore` says when. */
export class AsideFiles {
  /** The blobs that are known to have such a file. */
  readonly digests = new Set<Digest>()

  constructor(
    private readonly files: FileSystem,
    private readonly paths: BlobPaths,
    private readonly reader: BlobFileReader,
    private readonly shards: BlobShards,
    private readonly logger: Logger,
    private readonly metrics: MetricsCollector,
  ) {}

  async takeBack(digest: Digest): Promise<boolean> {
    const { files, paths } = this
    try {
      return await this.shards.exclusive(shardOf(digest), async () => {
        if ((await files.stat(paths.blob(digest))) !== undefined) return true
        const aside = await files.stat(paths.unread(digest))
        if (aside === undefined) return false
        const found = await this.reader.hashOf(paths.unread(digest))
        if (found === undefined) return false
        const good = found === digest
        await files.rename(paths.unread(digest), good ? paths.blob(digest) : paths.damaged(digest))
        if (good) this.shards.changed(shardOf(digest), 1, aside.sizeBytes)
        // If this sync fails, a crash may restore the old name. The file is not lost.
        await files.syncFolder(paths.shard(shardOf(digest)))
        this.logger.warn(
          { digest },
          good ? 'an unreadable blob can be read again' : 'an unreadable blob turned out to be damaged',
        )
        return good
      })
    } catch (error) {
      throw storageFailure(error)
    }
  }

  /** @param beforeDrop runs while nothing else can change the blob's files */
  async drop(digest: Digest, beforeDrop: () => void): Promise<void> {
    const { files, paths } = this
    const drop = async (): Promise<void> => {
      beforeDrop()
      const dropped = [paths.damaged(digest)]
      if ((await files.stat(paths.blob(digest))) !== undefined) dropped.push(paths.unread(digest))
      for (const path of dropped) {
        if ((await files.stat(path)) === undefined) continue
        await files.remove(path)
        await files.syncFolder(paths.shard(shardOf(digest)))
      }
      this.digests.delete(digest)
    }
    await this.shards
      .exclusive(shardOf(digest), drop)
      .catch((error: unknown) => Promise.reject(storageFailure(error)))
  }

  /** Sets a damaged file aside and returns the error to throw. */
  async setAside(info: BlobInfo, what: string): Promise<MarketplaceError> {
    try {
      await this.shards.exclusive(shardOf(info.digest), async () => {
        const there = await this.files.stat(this.paths.blob(info.digest))
        if (there === undefined) return
        const found = await this.reader.hashOf(this.paths.blob(info.digest))
        // Another reader may have set the file aside already, and repair may have replaced it with good bytes.
        if (found === info.digest) return
        // A failed read does not prove that the bytes are wrong. They may be the last good copy.
        const aside = found === undefined ? this.paths.unread(info.digest) : this.paths.damaged(info.digest)
        await this.#moveAside(info.digest, aside, there.sizeBytes, what)
      })
    } catch (error) {
      this.logger.error(
        { digest: info.digest, error: String(error) },
        'a damaged blob could not be set aside',
      )
    }
    return blobCorrupt(info.digest, what)
  }

  async #moveAside(digest: Digest, aside: string, sizeBytes: number, what: string): Promise<void> {
    await this.files.rename(this.paths.blob(digest), aside)
    this.digests.add(digest)
    this.shards.changed(shardOf(digest), -1, -sizeBytes)
    await this.files.syncFolder(this.paths.shard(shardOf(digest)))
    this.logger.warn({ digest, what }, 'a damaged blob was set aside')
    this.metrics.counter('blob_damaged_total', 'Blobs whose bytes were found damaged and set aside.')
  }
}
