import { ClassicLevel, type GetOptions, type Snapshot } from 'classic-level'
import { DISK_FULL } from '../../model/disk-full.js'
import { MarketplaceError } from '../../model/error.js'
import { DISK_CURES } from '../../runtime/file-system.js'
import type {
  KeyRange,
  KeyValueSnapshot,
  KeyValueStore,
  WriteOperation,
} from '../../state/key-value-store.js'
import { readLogs } from './level-log.js'

const MIB = 1024 * 1024

/**
 * Settings for small machines: a store with 60,000 packages stays below 100 MiB of native memory. `cacheSize` limits the
 * uncompressed blocks. Up to two write buffers exist at a time; with buffers of 4 MiB, merging tables takes two to three
 * times the processor time. Files of 8 MiB keep the number of open (and mapped) tables low. Values are mostly text, which
 * Snappy halves at little cost.
 */
const LEVEL_OPTIONS = {
  keyEncoding: 'view',
  valueEncoding: 'view',
  compression: true,
  cacheSize: 32 * MIB,
  writeBufferSize: 16 * MIB,
  blockSize: 4096,
  maxFileSize: 8 * MIB,
  maxOpenFiles: 200,
} as const

/** Limits of one batch of an iteration. */
const ITERATE_PAIRS_MAX = 1_000
const ITERATE_BYTES_MAX = 256 * 1024

/** The private methods to which abstract-level passes each operation of a chained batch after it has processed it. */
interface PrivateBatch {
  _put(key: Uint8Array, value: Uint8Array): void
  _del(key: Uint8Array): void
  _write(options: { readonly sync: boolean }): Promise<void>
  _clear(): void
}

/** LevelDB with a direct path for batches. */
class Level extends ClassicLevel<Uint8Array, Uint8Array> {
  /** Reused, because only a garbage collection frees the native memory of a batch. */
  readonly #idle: PrivateBatch[] = []

  /**
   * Writes a batch without abstract-level's hooks, sublevels, events and encodings, which are not used here and cost more than the
   * write. It is a chained batch, because native code takes twice as long to read operations from an array.
   */
  async batchAsIs(operations: readonly WriteOperation[], sync: boolean): Promise<void> {
    if (this.status !== 'open') throw new Error(`it is ${this.status}`)
    const batch = this.#idle.pop() ?? (this.batch() as unknown as PrivateBatch)
    try {
      for (const operation of operations)
        if (operation.type === 'put') batch._put(operation.key, operation.value)
        else batch._del(operation.key)
      await batch._write({ sync })
    } finally {
      batch._clear()
      this.#idle.push(batch)
    }
  }
}

/** Stores the replicated state in LevelDB. */
export class LevelKeyValueStore implements KeyValueStore {
  private constructor(
    private readonly level: Level,
    private readonly onClose: () => Promise<void>,
  ) {}

  /**
   * @param location absolute path of a folder that only this store uses; created if it does not exist
   * @param onClose called once the files are closed
   * @throws MarketplaceError FOLDER_LOCKED; STATE_CORRUPT; STORAGE_FAILED
   */
  static async open(
    location: string,
    onClose: () => Promise<void> = async () => {},
  ): Promise<LevelKeyValueStore> {
    try {
      // This must come first, because a new Level starts to open by itself.
      readLogs(location)
      const level = new Level(location, LEVEL_OPTIONS)
      await level.open()
      return new LevelKeyValueStore(level, onClose)
    } catch (error) {
      throw openError(location, error)
    }
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return checked(this.level.location, () => plain(this.level.getSync(key)))
  }

  async write(operations: readonly WriteOperation[], options: { readonly sync: boolean }): Promise<void> {
    try {
      await this.level.batchAsIs(operations, options.sync)
    } catch (error) {
      throw ioError(this.level.location, error)
    }
  }

  snapshot(): KeyValueSnapshot {
    return new LevelKeyValueSnapshot(this.level, this.level.snapshot())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.level.status === 'closed' || this.level.status === 'closing') return
    await this.level.close()
    await this.onClose()
  }
}

class LevelKeyValueSnapshot implements KeyValueSnapshot {
  /** Includes the encodings, because Level would otherwise copy the options for each key to add them. */
  readonly #options: GetOptions<Uint8Array, Uint8Array>

  constructor(
    private readonly level: Level,
    private readonly frozen: Snapshot,
  ) {
    this.#options = { snapshot: frozen, keyEncoding: 'view', valueEncoding: 'view' }
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return checked(this.level.location, () => plain(this.level.getSync(key, this.#options)))
  }

  async *iterate(range: KeyRange): AsyncGenerator<(readonly [Uint8Array, Uint8Array])[]> {
    const iterator = this.level.iterator({
      gte: range.from,
      lt: range.to,
      reverse: range.reverse ?? false,
      limit: range.limit ?? -1,
      snapshot: this.frozen,
      // A long scan must not evict the blocks that point reads use.
      fillCache: false,
      highWaterMarkBytes: ITERATE_BYTES_MAX,
    })
    try {
      for (;;) {
        const pairs = await iterator.nextv(ITERATE_PAIRS_MAX)
        if (pairs.length === 0) return
        yield pairs.map(([key, value]) => [plain(key), plain(value)] as const)
      }
    } catch (error) {
      throw error instanceof MarketplaceError ? error : ioError(this.level.location, error)
    } finally {
      await iterator.close()
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.frozen.close()
  }
}

/** Returns a Buffer's bytes as a plain Uint8Array, because `slice` of a Buffer shares memory. */
function plain<T extends Uint8Array | undefined>(bytes: T): T {
  if (bytes === undefined) return bytes
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength) as Uint8Array as T
}

function checked<T>(location: string, run: () => T): T {
  try {
    return run()
  } catch (error) {
    throw ioError(location, error)
  }
}

function codeOf(error: unknown): string | undefined {
  const { code, cause } = error as { code?: string; cause?: { code?: string } }
  return cause?.code ?? code
}

export function openError(location: string, error: unknown): MarketplaceError {
  if (codeOf(error) !== 'LEVEL_LOCKED') return ioError(location, error)
  return new MarketplaceError({
    reason: 'FOLDER_LOCKED',
    message: `${location} is in use by another process`,
    help: 'stop the other process, or give this node a folder of its own',
    cause: error,
  })
}

/**
 * Matches the messages of a damaged store. Besides its own word for damage, LevelDB reports an I/O error if a file of the
 * store is missing (ENOENT) or too short (EINVAL, for a mapped table). The text is matched because there is no code for the
 * latter, and `getSync` gives no codes at all. A missing LOCK file is excluded: it means that the folder itself is missing.
 */
const DAMAGE = /^Corruption: |^IO error: .*(?<!LOCK): (?:No such file or directory|Invalid argument)$/

/** Derives the error code from the system's message, because LevelDB passes on no codes. */
function refusalIn(why: string): 'EACCES' | 'EMFILE' | 'EROFS' | 'ENOSPC' | 'OTHER' {
  if (/permission denied|not permitted/i.test(why)) return 'EACCES'
  if (/too many open files/i.test(why)) return 'EMFILE'
  if (/read-only file system/i.test(why)) return 'EROFS'
  return /(?:no space left on device|quota exceeded)$/i.test(why) ? 'ENOSPC' : 'OTHER'
}

/**
 * Returns STATE_CORRUPT for a damaged store, which the node can replace with the state of another member. Returns
 * STORAGE_FAILED if the operator must act, because the disk fails, is full or denies access.
 */
function ioError(location: string, error: unknown): MarketplaceError {
  const why = (error as { cause?: Error }).cause?.message ?? (error as Error).message
  const corrupt = codeOf(error) === 'LEVEL_CORRUPTION' || DAMAGE.test(why)
  return new MarketplaceError({
    reason: corrupt ? 'STATE_CORRUPT' : 'STORAGE_FAILED',
    message: `state in ${location}: ${why}`,
    help: corrupt
      ? 'check the disk, then run `ggen-market cluster heal NODE` or restart the node: it fetches the state from another member'
      : `${DISK_CURES[refusalIn(why)]}, then restart the node`,
    details: !corrupt && refusalIn(why) === 'ENOSPC' ? DISK_FULL : undefined,
    cause: error,
  })
}
