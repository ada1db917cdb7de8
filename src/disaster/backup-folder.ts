import { readdir, rename } from 'node:fs/promises'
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
import type { Generation } from './generations.js'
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
    /** Manifest of the last complete backup; undefined if there is none yet. */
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
    if (CHART_FOLDER.test(name) && (await statOf(join(dirname(path), name, MANIFEST))) === undefined) {
      const named = await readManifest(dirname(path), name === LATEST ? MANIFEST : `${name}.manifest`)
      if (named !== undefined) return new BackupFolder(dirname(path), named, called) as WholeBackup
    }
    const names = await namesIn(path)
    if (names === undefined) throw noBackup(path, `there is no folder ${path}`)
    const newest = names
      .filter((each) => GENERATION_FILE.test(each))
      .sort()
      .at(-1)
    if (!names.includes(MANIFEST) && names.includes(LATEST))
      return BackupFolder.open(join(path, LATEST), called)
    const manifest = await readManifest(path, names.includes(MANIFEST) ? MANIFEST : newest)
    if (manifest === undefined) {
      throw names.length > 0 && names.every(isOurs)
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
    const foreign = (await namesIn(path))?.find((name) => !isOurs(name))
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
  async generations(): Promise<{ readonly intact: Generation[]; readonly damaged: string[] }> {
    const intact: Generation[] = []
    const damaged: string[] = []
    for (const file of (await readdir(this.path)).sort()) {
      const name = GENERATION_FILE.exec(file)?.[1]
      if (name === undefined) continue
      try {
        const manifest = await readManifest(this.path, file)
        if (manifest !== undefined) intact.push({ name, manifest })
      } catch (error) {
        if (!hasReason(error, 'VERIFICATION_FAILED')) throw error
        damaged.push(file)
      }
    }
    return { intact, damaged }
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
    const names = await readdir(join(this.path, BLOBS))
    return names.filter((name) => SHARD.test(name)).map((name) => join(this.path, BLOBS, name))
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
