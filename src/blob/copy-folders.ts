import { createHash } from 'node:crypto'
import { bytesToHex } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { DISK_FULL } from '../model/disk-full.js'
import { MarketplaceError } from '../model/error.js'
import { quoted } from '../model/quoted.js'
import { FileError, type FileSystem } from '../runtime/file-system.js'
import type { Random } from '../runtime/random.js'
import type { BlobInfo } from './blob-store.js'

/** Bytes per read of a copy that already exists. */
const READ_BYTES = 256 * 1024

/**
 * Named folders outside the data folder that blobs can be copied to, as `ab/cdef…` like in a node's own store. The
 * registry never relies on a copy, and removes one only after a takedown. Several nodes may share a folder.
 */
export class CopyFolders {
  constructor(
    /** File systems by name. The root folder of each must exist, so that a missing mount is not silently replaced. */
    private readonly folders: ReadonlyMap<string, FileSystem>,
    private readonly random: Pick<Random, 'bytes'>,
  ) {}

  get names(): readonly string[] {
    return [...this.folders.keys()].sort()
  }

  /**
   * Ensures that a folder holds a correct copy of a blob, durably (file and folders fsynced). An existing copy is read
   * and checked, and replaced if it is wrong.
   * @param read opens the blob; called only if a copy has to be written
   * @throws STORE_UNKNOWN with the known names; CONFIG_INVALID if the store's folder does not exist; STORAGE_FAILED;
   * BLOB_CORRUPT if `read` returns wrong bytes
   */
  async copy(name: string, info: BlobInfo, read: () => Promise<AsyncIterable<Uint8Array>>): Promise<void> {
    const files = this.folders.get(name)
    if (files === undefined) throw unknownStore(name, this.names)
    const shard = info.digest.slice(0, 2)
    const path = `${shard}/${info.digest.slice(2)}`
    try {
      if ((await files.stat(''))?.kind !== 'folder') throw notThere(name)
      await files.makeFolder(shard)
      if (!(await holds(files, path, info))) {
        // The random name keeps concurrent copies of the same blob apart. Whichever is renamed last replaces the other.
        const temporary = `${shard}/.${bytesToHex(this.random.bytes(8))}.part`
        try {
          await write(files, temporary, info, await read())
          await files.rename(temporary, path)
        } catch (error) {
          await files.remove(temporary).catch(() => {})
          throw error
        }
      }
      await files.syncFolder(shard)
      await files.syncFolder('')
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      throw failed(name, error)
    }
  }

  /** Removes the copies of a blob. @throws STORAGE_FAILED, after it has tried all folders */
  async remove(digest: Digest): Promise<void> {
    const shard = digest.slice(0, 2)
    const path = `${shard}/${digest.slice(2)}`
    let failure: unknown
    for (const [name, files] of this.folders)
      try {
        if ((await files.stat(path)) === undefined) continue
        await files.remove(path)
        await files.syncFolder(shard)
      } catch (error) {
        failure = error instanceof FileError ? failed(name, error) : error
      }
    if (failure !== undefined) throw failure
  }
}

async function holds(files: FileSystem, path: string, { digest, sizeBytes }: BlobInfo): Promise<boolean> {
  if ((await files.stat(path))?.sizeBytes !== sizeBytes) return false
  const file = await files.open(path, 'open')
  try {
    const hash = createHash('sha256')
    for (let offset = 0; offset < sizeBytes; ) {
      const piece = await file.read(offset, READ_BYTES)
      if (piece.length === 0) return false
      hash.update(piece)
      offset += piece.length
    }
    if (hash.digest('hex') !== digest) return false
    await file.sync()
    return true
  } finally {
    await file.close()
  }
}

async function write(
  files: FileSystem,
  path: string,
  { digest, sizeBytes }: BlobInfo,
  body: AsyncIterable<Uint8Array>,
): Promise<void> {
  const file = await files.open(path, 'create')
  try {
    const hash = createHash('sha256')
    let offset = 0
    for await (const chunk of body) {
      hash.update(chunk)
      await file.write(offset, [chunk])
      offset += chunk.length
    }
    if (offset !== sizeBytes || hash.digest('hex') !== digest) throw otherBytes(digest)
    await file.sync()
  } finally {
    await file.close()
  }
}

function unknownStore(name: string, known: readonly string[]): MarketplaceError {
  return new MarketplaceError({
    reason: 'STORE_UNKNOWN',
    field: 'store',
    message: `this node has no store named ${quoted(name)}`,
    help:
      known.length === 0
        ? 'add a folder to [stores] in the configuration of this node; a path or URL cannot be used directly'
        : `use one of ${known.join(', ')}; a path or URL cannot be used directly`,
    details: { known: known.join(',') },
  })
}

function notThere(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: 'stores',
    message: `the folder of store ${name} does not exist`,
    help: 'mount or create the folder, then retry; the node does not create it, because the disk for it may not be mounted',
    details: { store: name },
  })
}

function failed(name: string, error: FileError): MarketplaceError {
  return new MarketplaceError({
    reason: 'STORAGE_FAILED',
    message: `store ${name} could not be written: ${error.message}`,
    help: 'check its free space and permissions, then retry',
    details: { store: name, ...(error.code === 'ENOSPC' && DISK_FULL) },
    cause: error,
  })
}

function otherBytes(digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_CORRUPT',
    message: `the bytes read for ${digest} do not hash to it, so they were not copied`,
    help: 'retry: the damaged blob is replaced from another node',
    details: { digest },
  })
}
