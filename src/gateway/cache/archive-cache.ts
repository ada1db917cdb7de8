import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { unshared } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'
import type { SharedCache } from '../../runtime/shared-cache.js'

/** A larger archive takes longer to come from a shared cache than anybody should wait for one. */
export const SHARED_BYTES_MAX = 256 * 1024

/** About what an entry occupies without its archive. */
export const ARCHIVE_ENTRY_BYTES = 400

/** Archives of the disk beside that are remembered by name. */
const READ_MAX = 10_000

/** Packages that were asked for lately. Builds install the same ones again and again. Whoever asks was allowed to before. */
export class ArchiveCache {
  readonly #archives: LRUCache<Digest, Buffer>
  /** What was read from the disk beside. */
  readonly #read = new LRUCache<Digest, true>(entriesAtMost(READ_MAX))

  /** @param shared what other gateways have fetched */
  constructor(
    bytesMax: number,
    private readonly shared?: Pick<SharedCache, 'get' | 'put'>,
  ) {
    this.#archives = new LRUCache({
      maxSize: bytesMax,
      sizeCalculation: ({ length }) => length + ARCHIVE_ENTRY_BYTES,
    })
  }

  get(sha256: Digest): Buffer | undefined {
    return this.#archives.get(sha256)
  }

  /** Keeps an archive. Whoever can read the shared cache must not get a restricted one. */
  put(
    sha256: Digest,
    archive: Buffer,
    { restricted }: { readonly restricted?: true | undefined } = {},
  ): void {
    if (this.#archives.has(sha256)) return
    this.#keep(sha256, archive)
    if (!restricted && archive.length <= SHARED_BYTES_MAX) this.shared?.put(keyOf(sha256), archive)
  }

  /** Drops what is in memory. */
  clear(): void {
    this.#archives.clear()
  }

  /** Keeps an archive of the disk beside if it was read before: most are wanted once. */
  readAgain(sha256: Digest, archive: Buffer): void {
    if (!this.#read.delete(sha256)) this.#read.set(sha256, true)
    // Nothing checks an archive again once it is in memory.
    else if (hash('sha256', archive, 'hex') === sha256) this.#keep(sha256, archive)
  }

  /** Returns an archive that another gateway has fetched. */
  async findShared(sha256: Digest, sizeBytes: number): Promise<Buffer | undefined> {
    if (sizeBytes > SHARED_BYTES_MAX) return undefined
    const archive = await this.shared?.get(keyOf(sha256))
    if (archive === undefined || hash('sha256', archive, 'hex') !== sha256) return undefined
    this.#keep(sha256, archive)
    return archive
  }

  #keep(sha256: Digest, archive: Buffer): void {
    this.#archives.set(sha256, Buffer.from(unshared(archive).buffer))
  }
}

/** The hash says all: registries with the same archive can share it. */
function keyOf(sha256: Digest): string {
  return `archive:${sha256}`
}
