import type { FileSystem } from '../runtime/file-system.js'
import { type BlobPaths, digestOfFile, SHARDS, type Shard } from './blob-path.js'

interface Count {
  blobs: number
  bytes: number
}

/**
 * The 256 folders of a store. Each allows one change at a time, is created when it is first needed, and is counted when its
 * size is first asked for.
 */
export class BlobShards {
  readonly #last = new Map<Shard, Promise<unknown>>()
  readonly #made = new Map<Shard, Promise<void>>()
  readonly #counts = new Map<Shard, Count>()
  /** Shards synced since the store was opened: the names that they held at that time survive a power failure. */
  readonly #settled = new Set<Shard>()

  /** @param there names in the folder of the store, which was synced since they were read */
  constructor(
    private readonly files: FileSystem,
    private readonly paths: BlobPaths,
    there: readonly string[],
  ) {
    for (const shard of SHARDS) if (there.includes(shard)) this.#made.set(shard, Promise.resolve())
  }

  /** Runs the change once all earlier changes of this shard have ended. */
  exclusive<T>(shard: Shard, change: () => Promise<T>): Promise<T> {
    const before = this.#last.get(shard) ?? Promise.resolve()
    const mine = before.then(change)
    const settled = mine.then(
      () => {},
      () => {},
    )
    this.#last.set(shard, settled)
    void settled.then(() => {
      if (this.#last.get(shard) === settled) this.#last.delete(shard)
    })
    return mine
  }

  /** Creates the shard's folder if necessary, and makes it durable. */
  async make(shard: Shard): Promise<void> {
    const under =
      this.#made.get(shard) ??
      (async () => {
        await this.files.makeFolder(this.paths.shard(shard))
        await this.files.syncFolder(this.paths.folder)
      })()
    this.#made.set(shard, under)
    try {
      await under
    } catch (error) {
      this.#made.delete(shard)
      throw error
    }
  }

  /**
   * Makes every name in the shard durable. An earlier process may have been killed between renaming a file and syncing the
   * folder. One sync per process is enough. Call it inside `exclusive`.
   */
  async settle(shard: Shard): Promise<void> {
    if (this.#settled.has(shard)) return
    if ((await this.files.stat(this.paths.shard(shard)))?.kind !== 'folder') return
    await this.files.syncFolder(this.paths.shard(shard))
    this.synced(shard)
  }

  /** Call it after the shard's folder was synced: all names that were in it survive a power failure. */
  synced(shard: Shard): void {
    this.#settled.add(shard)
  }

  /** Updates the shard's count after a blob was added or removed. Call it inside `exclusive`. */
  changed(shard: Shard, blobs: number, bytes: number): void {
    const count = this.#counts.get(shard)
    if (count === undefined) return
    count.blobs += blobs
    count.bytes += bytes
  }

  async stats(): Promise<{ readonly blobs: number; readonly bytes: number }> {
    const total: Count = { blobs: 0, bytes: 0 }
    for (const shard of SHARDS) {
      const count = await this.exclusive(shard, () => this.#count(shard))
      total.blobs += count.blobs
      total.bytes += count.bytes
    }
    return total
  }

  /** Returns the shards that have a folder, sorted. It asks the disk, because an operator may copy files into the store. */
  async existing(): Promise<Shard[]> {
    if ((await this.files.stat(this.paths.folder))?.kind !== 'folder') return []
    const names = new Set(await this.files.list(this.paths.folder))
    return SHARDS.filter((shard) => names.has(shard))
  }

  /** Returns the names in a shard, sorted. They are empty if its folder does not exist. */
  async names(shard: Shard): Promise<readonly string[]> {
    if ((await this.files.stat(this.paths.shard(shard)))?.kind !== 'folder') return []
    return this.files.list(this.paths.shard(shard))
  }

  async #count(shard: Shard): Promise<Count> {
    const known = this.#counts.get(shard)
    if (known !== undefined) return known
    const count: Count = { blobs: 0, bytes: 0 }
    for (const name of await this.names(shard)) {
      if (digestOfFile(shard, name) === undefined) continue
      const found = await this.files.stat(`${this.paths.shard(shard)}/${name}`)
      if (found === undefined) continue
      count.blobs++
      count.bytes += found.sizeBytes
    }
    this.#counts.set(shard, count)
    return count
  }
}
