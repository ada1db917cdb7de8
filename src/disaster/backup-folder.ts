import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { type FileHandle, open, readdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { makeFolder } from '../runtime/make-folder.js'
import { once } from '../runtime/streams.js'
import { syncWhole } from '../runtime/sync-file.js'
import { syncFolder } from '../runtime/sync-folder.js'
import { type BackupManifest, decodeManifest, encodeManifest } from './backup-manifest.js'
import { statOf, unreadablePath } from './unreadable-path.js'
import { isOfVolume } from './volume-entry.js'

const MANIFEST = 'manifest'
const BLOBS = 'blobs'
const PARTIAL = '.partial'
const OURS = /^(manifest(\.partial)?|blobs|state-[0-9a-f]{8}-\d{1,16}\.snapshot(\.partial)?)$/
const SHARD = /^[0-9a-f]{2}$/
const READ_BYTES = 256 * 1024

/** Size and hash of a complete file in the backup. */
export interface KeptFile {
  readonly sizeBytes: number
  readonly sha256: string
}

/**
 * A backup in a local folder. It consists of the file `manifest`, the state file that the manifest names, and the blobs
 * as `blobs/ab/cdef…`, named by their hashes. The manifest is written last: until then, the previous backup stays valid.
 */
export class BackupFolder {
  private constructor(
    readonly path: string,
    /** Manifest of the last complete backup; undefined if there is none yet. */
    readonly manifest: BackupManifest | undefined,
    /** How messages name this backup: `the backup ${called} …`. */
    readonly called: string = path,
  ) {}

  /**
   * Opens a complete backup.
   * @throws FILE_INVALID if the folder does not exist, cannot be read or holds no complete backup;
   *   VERIFICATION_FAILED; VERSION_UNSUPPORTED
   */
  static async open(path: string, called = path): Promise<WholeBackup> {
    const names = await namesIn(path)
    if (names === undefined) throw noBackup(path, `there is no folder ${path}`)
    const manifest = await readManifest(path)
    if (manifest === undefined) {
      throw names.length > 0 && names.every((name) => OURS.test(name))
        ? unfinished(path)
        : noBackup(path, `${path} holds no backup: it contains no file named manifest`)
    }
    return new BackupFolder(path, manifest, called) as WholeBackup
  }

  /**
   * Opens the folder for a new backup, and creates it if it is missing.
   * @throws FILE_INVALID if it contains other files; otherwise as {@link open}
   */
  static async openOrMake(path: string): Promise<BackupFolder> {
    const foreign = (await namesIn(path))?.find((name) => !OURS.test(name))
    if (foreign !== undefined) {
      throw new MarketplaceError({
        reason: 'FILE_INVALID',
        field: path,
        message: `${path} contains files that do not belong to a backup, such as ${foreign}`,
        help: `name a folder that does not exist yet, such as ${join(path, 'backup')}, or the folder of an earlier backup of this cluster`,
      })
    }
    const manifest = await readManifest(path)
    await onDisk(path, () => makeFolder(join(path, BLOBS)))
    return new BackupFolder(path, manifest)
  }

  blobPath(digest: Digest): string {
    return join(this.path, BLOBS, digest.slice(0, 2), digest.slice(2))
  }

  /** Reads the state file that the manifest names, in chunks. */
  readState(file: string): AsyncIterable<Uint8Array> {
    return piecesOf(join(this.path, file))
  }

  readBlob(digest: Digest): AsyncIterable<Uint8Array> {
    return piecesOf(this.blobPath(digest))
  }

  /** Reads a blob's file and returns its actual size and hash; undefined if the file is missing. */
  async blobFile(digest: Digest): Promise<KeptFile | undefined> {
    return await hashOf(this.blobPath(digest))
  }

  async stateFile(file: string): Promise<KeptFile | undefined> {
    return await hashOf(join(this.path, file))
  }

  /**
   * Writes the state file of a new backup.
   * @param check verifies the written bytes before the file gets its final name
   * @throws FILE_INVALID if the disk is full or the file cannot be written; errors of `source` and `check`
   */
  async writeState(
    historyId: HistoryId,
    index: number,
    source: AsyncIterable<Uint8Array>,
    check: (written: AsyncIterable<Uint8Array>) => Promise<void>,
  ): Promise<BackupManifest['state']> {
    const file = `state-${historyId.slice(0, 8)}-${index}.snapshot`
    const kept = await writeWhole(join(this.path, file), source, check)
    return { file, ...kept }
  }

  /** @throws as {@link writeState} */
  async writeBlob(digest: Digest, source: AsyncIterable<Uint8Array>): Promise<KeptFile> {
    const path = this.blobPath(digest)
    await onDisk(path, () => makeFolder(join(path, '..')))
    return await writeWhole(path, source)
  }

  /** Removes a blob, and what an interrupted run has left of it. */
  async removeBlob(digest: Digest): Promise<void> {
    const path = this.blobPath(digest)
    for (const each of [path, path + PARTIAL]) await onDisk(each, () => rm(each, { force: true }))
  }

  /** Writes the manifest, which makes this backup valid, then removes the state file of the previous backup. */
  async complete(manifest: BackupManifest): Promise<void> {
    // Some network shares cannot sync folders. That is acceptable: each file is synced, and hashes reveal missing files.
    const blobs = join(this.path, BLOBS)
    const shards = (await readdir(blobs)).filter((name) => SHARD.test(name))
    for (const path of [...shards.map((name) => join(blobs, name)), blobs, this.path])
      await onDisk(path, () => syncFolder(path))
    await writeWhole(join(this.path, MANIFEST), once(encodeManifest(manifest)))
    await onDisk(this.path, () => syncFolder(this.path))
    for (const name of await readdir(this.path)) {
      if (OURS.test(name) && ![manifest.state.file, MANIFEST, BLOBS].includes(name))
        await rm(join(this.path, name), { force: true })
    }
  }
}

/** A complete backup. */
export type WholeBackup = BackupFolder & { readonly manifest: BackupManifest }

/**
 * Lists the folder without the entries that belong to the volume. Returns undefined if the folder does not exist.
 * @throws FILE_INVALID if the path is a file or cannot be read
 */
async function namesIn(path: string): Promise<string[] | undefined> {
  const found = await statOf(path)
  if (found === undefined) return undefined
  if (!found.isDirectory()) throw noBackup(path, `${path} is a file, not a folder`)
  const names = await readdir(path).catch((error: Error) => {
    throw unreadablePath(path, error)
  })
  return names.filter((name) => !isOfVolume(name))
}

async function readManifest(path: string): Promise<BackupManifest | undefined> {
  const file = join(path, MANIFEST)
  const bytes = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw unreadablePath(file, error)
  })
  return bytes === undefined ? undefined : decodeManifest(bytes, file)
}

/** Writes and syncs a temporary file, then renames it. So a file under its final name is always complete. */
async function writeWhole(
  path: string,
  source: AsyncIterable<Uint8Array>,
  check?: (written: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<KeptFile> {
  const beside = path + PARTIAL
  const file = await onDisk(path, () => open(beside, 'w', 0o600))
  const hash = createHash('sha256')
  let sizeBytes = 0
  try {
    for await (const piece of source) {
      hash.update(piece)
      sizeBytes += piece.length
      await onDisk(path, () => writeAll(file, piece))
    }
    await onDisk(path, () => syncWhole(file.fd))
    await file.close()
    await check?.(piecesOf(beside))
    await onDisk(path, () => rename(beside, path))
  } catch (error) {
    await file.close().catch(() => {})
    await rm(beside, { force: true })
    throw error
  }
  return { sizeBytes, sha256: hash.digest('hex') }
}

async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length; ) at += (await file.write(bytes, at)).bytesWritten
}

async function hashOf(path: string): Promise<KeptFile | undefined> {
  const hash = createHash('sha256')
  let sizeBytes = 0
  try {
    for await (const piece of piecesOf(path)) {
      hash.update(piece)
      sizeBytes += piece.length
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw unreadablePath(path, error as Error)
  }
  return { sizeBytes, sha256: hash.digest('hex') }
}

/** Reads a file in chunks. It is opened at the first read and closed at the end. */
async function* piecesOf(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path, { highWaterMark: READ_BYTES }) as AsyncIterable<Uint8Array>
}

/** Turns the errors of writes into errors that tell the user what to do. */
async function onDisk<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (typeof code !== 'string') throw error
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: path,
      message:
        code === 'ENOSPC' || code === 'EDQUOT'
          ? `there is not enough free space to write ${path}`
          : `${path} cannot be written: ${message}`,
      help:
        code === 'ENOSPC' || code === 'EDQUOT'
          ? 'free space on that disk, then run the command again: blobs that are already in the backup are not fetched again'
          : 'name a folder in which this user may write',
      cause: error,
    })
  }
}

function noBackup(
  path: string,
  message: string,
  help = 'name the folder that `ggen-market cluster backup` wrote',
): MarketplaceError {
  return new MarketplaceError({ reason: 'FILE_INVALID', field: path, message, help })
}

function unfinished(path: string): MarketplaceError {
  return noBackup(
    path,
    `${path} holds an unfinished backup: its first run was interrupted`,
    'run `ggen-market cluster backup` on it again: blobs that are already there are not fetched again',
  )
}
