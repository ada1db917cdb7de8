import { readdir, rename, rm, rmdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { makeFolder } from '../runtime/make-folder.js'
import { once } from '../runtime/streams.js'
import { syncFolder } from '../runtime/sync-folder.js'
import {
  hashOf,
  type KeptFile,
  onDisk,
  PARTIAL,
  piecesOf,
  readIfThere,
  removeFile,
  writeWhole,
} from './backup-files.js'
import { LOCK_FILE } from './backup-lock.js'
import { type BackupManifest, decodeManifest, encodeManifest } from './backup-manifest.js'
import { type Generation, nextName } from './generations.js'
import { statOf, unreadablePath } from './unreadable-path.js'
import { isOfVolume } from './volume-entry.js'

export const MANIFEST = 'manifest'
/** Names the newest generation. */
export const LATEST = 'latest'
const BLOBS = 'blobs'
/** A state that is being received. */
const INCOMING = 'incoming.snapshot'
const TIME = String.raw`\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ`
const GENERATION_FILE = new RegExp(`^(${TIME})[.]manifest$`)
/** The job of charts up to 0.2.0 kept each generation in a folder of its own. */
export const CHART_FOLDER = new RegExp(`^(${TIME}|${LATEST}|unfinished)$`)
const TIME_FOLDER = new RegExp(`^(${TIME})$`)
const STATE_FILE = /^state-[0-9a-f]{8}-\d{1,16}\.snapshot$/
const ACCESS_LOG_FILE = /^access-log-[0-9a-f]{8}$/
const SHARD = /^[0-9a-f]{2}$/
const BLOB_FILE = /^[0-9a-f]{62}(\.partial)?$/

/**
 * A local folder with generations of a backup. Each is a file `TIME.manifest` and the state file that it names. All share the
 * blobs in `blobs/ab/cdef…`, named by their hashes. The file `manifest` is a copy of the newest one. Manifests are written last, and
 * no file that one names is ever given other content.
 */
export class BackupFolder {
  private constructor(
    readonly path: string,
    /** Manifest of the last complete backup; undefined if there is none yet, or if it is damaged. */
    readonly manifest: BackupManifest | undefined,
    /** How messages name this backup: `the backup ${called} …`. */
    readonly called: string = path,
  ) {}

  /**
   * Opens a complete backup: the newest of a folder, or `FOLDER/TIME`.
   * @throws FILE_INVALID if the folder does not exist, cannot be read or holds no complete backup;
   *   VERIFICATION_FAILED; VERSION_UNSUPPORTED
   */
  static async open(path: string, called = path): Promise<WholeBackup> {
    const name = basename(path).replace(/\.manifest$/, '')
    if (CHART_FOLDER.test(name) && !(await hasManifest(join(dirname(path), name)))) {
      const parent = dirname(path)
      const named = await (name === LATEST
        ? newestManifest(parent)
        : readManifest(parent, `${name}.manifest`))
      if (named !== undefined) return new BackupFolder(parent, named, called) as WholeBackup
    }
    const names = await namesIn(path)
    if (names === undefined) throw await notFound(path)
    if (!names.includes(MANIFEST) && (await hasManifest(join(path, LATEST))))
      return BackupFolder.open(join(path, LATEST), called)
    const manifest = await newestManifest(path)
    if (manifest === undefined) {
      throw names.length > 0 && names.every(isOurs)
        ? unfinished(path)
        : noBackup(path, `${path} holds no backup: it contains no file named manifest`)
    }
    return new BackupFolder(path, manifest, called) as WholeBackup
  }

  /**
   * Opens the folder for a new backup, and creates it if it is missing.
   * @throws FILE_INVALID if it contains other files and no backup; VERSION_UNSUPPORTED
   */
  static async openOrMake(path: string): Promise<BackupFolder> {
    const names = (await namesIn(path)) ?? []
    const hasBackup =
      names.some((name) => STATE_FILE.test(name) || GENERATION_FILE.test(name)) ||
      (await hasManifest(join(path, LATEST)))
    const foreign = names.find((name) => !isOurs(name))
    if (foreign !== undefined && !hasBackup) {
      throw new MarketplaceError({
        reason: 'FILE_INVALID',
        field: path,
        message: `${path} contains files that do not belong to a backup, such as ${foreign}`,
        help: `name a folder that does not exist yet, such as ${join(path, 'backup')}, or the folder of an earlier backup of this cluster`,
      })
    }
    const manifest = await readManifest(path).catch((error: unknown) => {
      if (hasBackup && hasReason(error, 'VERIFICATION_FAILED')) return undefined
      throw error
    })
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

  /** Whether the state file of a manifest is there, and intact. */
  async hasState({ state }: BackupManifest): Promise<boolean> {
    return (await this.stateFile(state.file))?.sha256 === state.sha256
  }

  /**
   * Writes the state file of a new backup. Its name has a part of its hash, because two registries can have the same ids and index.
   * @param check verifies the written bytes before the file gets its final name
   * @throws FILE_INVALID if the disk is full or the file cannot be written; errors of `source` and `check`
   */
  async writeState(
    index: number,
    source: AsyncIterable<Uint8Array>,
    check?: (written: AsyncIterable<Uint8Array>) => Promise<void>,
  ): Promise<BackupManifest['state']> {
    const incoming = join(this.path, INCOMING)
    const kept = await writeWhole(incoming, source, check)
    const file = `state-${kept.sha256.slice(0, 8)}-${index}.snapshot`
    await onDisk(incoming, () => rename(incoming, join(this.path, file)))
    return { file, ...kept }
  }

  /** @throws as {@link writeState} */
  async writeBlob(digest: Digest, source: AsyncIterable<Uint8Array>): Promise<KeptFile> {
    const path = this.blobPath(digest)
    await onDisk(path, () => makeFolder(join(path, '..')))
    return await writeWhole(path, source)
  }

  /** Returns the generations, oldest first, and the files of those whose manifest is damaged. */
  generations(): Promise<FolderGenerations> {
    return generationsIn(this.path)
  }

  /** Turns a damaged file `manifest` that is no copy of a generation into a damaged generation, so that its files stay. */
  async keepDamagedManifest(): Promise<void> {
    const { intact, damaged } = await this.generations()
    const path = join(this.path, MANIFEST)
    if (this.manifest !== undefined || intact.length + damaged.length > 0) return
    // Its time is unknown, and no other generation gets this name.
    const target = join(this.path, `${nextName([], 0)}.manifest`)
    if (await hasManifest(this.path)) await onDisk(path, () => rename(path, target))
  }

  /** Makes a generation valid, once all its files are written. */
  async addGeneration({ name, manifest }: Generation): Promise<void> {
    await this.#syncFolders()
    await this.writeFile(`${name}.manifest`, encodeManifest(manifest))
  }

  async removeGeneration({ name }: Generation): Promise<void> {
    await removeFile(join(this.path, `${name}.manifest`))
    await onDisk(this.path, () => syncFolder(this.path))
  }

  /** Makes a backup the one that the folder's own path names. */
  async complete(manifest: BackupManifest): Promise<void> {
    await this.writeFile(MANIFEST, encodeManifest(manifest))
  }

  /** Makes the folder's own path name its newest generation, without a write: it removes a file `manifest` that names another. */
  async removeStaleManifest(newest: Generation): Promise<void> {
    const path = join(this.path, MANIFEST)
    const bytes = await readIfThere(path)
    if (bytes === undefined || Buffer.compare(bytes, encodeManifest(newest.manifest)) === 0) return
    await removeFile(path)
    await onDisk(this.path, () => syncFolder(this.path))
  }

  /** Removes the backup in a subfolder. Other files stay. */
  async removeSubfolder(name: string): Promise<void> {
    const path = join(this.path, name)
    await onDisk(path, async () => {
      const entries = await readdir(path)
      for (const entry of entries.filter(isOurs)) await rm(join(path, entry), { recursive: true })
      if (entries.every(isOurs)) await rmdir(path)
    })
  }

  /** Replaces a small file, atomically and durably. */
  async writeFile(name: string, bytes: Uint8Array): Promise<void> {
    await writeWhole(join(this.path, name), once(bytes))
    await onDisk(this.path, () => syncFolder(this.path))
  }

  /** Removes the state files that none of these generations names, and what interrupted runs have left beside them. */
  async removeOtherStates(generations: readonly Generation[]): Promise<void> {
    const named = new Set(generations.map(({ manifest }) => manifest.state.file))
    for (const name of await readdir(this.path)) {
      const isLeftOver = name === INCOMING || (isOurs(name) && name.endsWith(PARTIAL))
      if (isLeftOver || (STATE_FILE.test(name) && !named.has(name))) await removeFile(join(this.path, name))
    }
  }

  /** Removes the blobs that are not needed, and what interrupted runs have left of others. */
  async removeBlobs(isNeeded: (digest: Digest) => boolean): Promise<void> {
    for (const shard of await this.#shards()) {
      for (const name of await readdir(shard)) {
        if (!BLOB_FILE.test(name)) continue
        const digest = (basename(shard) + name) as Digest
        if (name.endsWith(PARTIAL) || !isNeeded(digest)) await removeFile(join(shard, name))
      }
    }
  }

  /** Some network shares cannot sync folders. That is acceptable: each file is synced, and hashes reveal missing files. */
  async #syncFolders(): Promise<void> {
    for (const path of [...(await this.#shards()), join(this.path, BLOBS), this.path])
      await onDisk(path, () => syncFolder(path))
  }

  async #shards(): Promise<string[]> {
    const entries = await readdir(join(this.path, BLOBS), { withFileTypes: true })
    const shards = entries.filter((entry) => SHARD.test(entry.name) && !entry.isFile())
    return shards.map(({ name }) => join(this.path, BLOBS, name))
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

async function readManifest(path: string, name = MANIFEST): Promise<BackupManifest | undefined> {
  const file = join(path, name)
  const bytes = await readIfThere(file)
  return bytes === undefined ? undefined : decodeManifest(bytes, file)
}

interface FolderGenerations {
  readonly intact: Generation[]
  readonly damaged: string[]
}

async function generationsIn(path: string): Promise<FolderGenerations> {
  const intact: Generation[] = []
  const damaged: string[] = []
  for (const file of ((await namesIn(path)) ?? []).sort()) {
    const name = GENERATION_FILE.exec(file)?.[1]
    if (name === undefined) continue
    try {
      const manifest = await readManifest(path, file)
      if (manifest !== undefined) intact.push({ name, manifest })
    } catch (error) {
      if (!hasReason(error, 'VERIFICATION_FAILED')) throw error
      damaged.push(file)
    }
  }
  intact.sort((a, b) => (a.manifest.sequence ?? 0) - (b.manifest.sequence ?? 0))
  return { intact, damaged }
}

/** @throws VERIFICATION_FAILED if the newest manifest is damaged: an older one must not pass for it */
async function newestManifest(path: string): Promise<BackupManifest | undefined> {
  if (await hasManifest(path)) return readManifest(path)
  const { intact, damaged } = await generationsIn(path)
  const newest = intact.at(-1)
  const newer = damaged.findLast((file) => file > (newest?.name ?? ''))
  return newer === undefined ? newest?.manifest : readManifest(path, newer)
}

async function hasManifest(path: string): Promise<boolean> {
  return (await statOf(path))?.isDirectory() === true && (await statOf(join(path, MANIFEST))) !== undefined
}

async function notFound(path: string): Promise<MarketplaceError> {
  const parent = dirname(path)
  const entries = await readdir(parent).catch(() => [])
  const names = entries.flatMap(
    (entry) => (GENERATION_FILE.exec(entry) ?? TIME_FOLDER.exec(entry))?.[1] ?? [],
  )
  if (names.length === 0) return noBackup(path, `there is no folder ${path}`)
  return noBackup(
    path,
    `${parent} has no generation ${basename(path)}`,
    `name one of these: ${names.sort().join(' ')}`,
  )
}

function isOurs(name: string): boolean {
  const whole = name.endsWith(PARTIAL) ? name.slice(0, -PARTIAL.length) : name
  const patterns = [STATE_FILE, GENERATION_FILE, ACCESS_LOG_FILE, LOCK_FILE, CHART_FOLDER]
  return [MANIFEST, BLOBS, INCOMING].includes(whole) || patterns.some((pattern) => pattern.test(whole))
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
