import { MarketplaceError } from '../model/error.js'
import { DISK_CURES, FileError, type FileSystem } from '../runtime/file-system.js'
import type { Random } from '../runtime/random.js'
import { FolderIdentity, type FolderOrigin, readFolderOwner } from './folder-identity.js'
import type { FolderLock } from './folder-lock.js'
import { refuseUnfinishedRestore } from './unfinished-restore.js'

const HOLDER_FILE = 'lock-holder'

export interface DataFolderOptions {
  /** File system whose root is the data folder. The folder must exist. */
  readonly fileSystem: FileSystem
  readonly lock: FolderLock
  readonly owner: FolderOrigin
  readonly random: Random
  /** Id of this process, for the error message of a process that finds the folder locked. */
  readonly processId: number
  /** Names the process namespace in which that id is valid, such as a container. Default: valid everywhere. */
  readonly processSpace?: string | undefined
  /** Path of the folder for messages, as the operator knows it. */
  readonly displayPath: string
}

/**
 * A node's data folder, locked until it is closed. It holds `identity`, `peers`, `wal/`, `CURRENT`, `INSTALLING`,
 * `state-<n>/` and the blobs.
 */
export class DataFolder implements AsyncDisposable {
  private constructor(
    readonly identity: FolderIdentity,
    private readonly held: AsyncDisposable,
  ) {}

  /** @throws MarketplaceError FOLDER_LOCKED (names the process), FOLDER_FOREIGN, STORAGE_CORRUPT, STORAGE_FAILED */
  static async open(options: DataFolderOptions): Promise<DataFolder> {
    const { fileSystem, lock, owner, random, processId, processSpace, displayPath } = options
    const held = await lock.tryAcquire()
    if (held === undefined) throw await folderLocked(displayPath, fileSystem, processSpace, lock.isHeldHere)
    try {
      await refuseUnfinishedRestore(fileSystem, displayPath)
      await writeHolder(
        fileSystem,
        processSpace === undefined ? `${processId}` : `${processId} ${processSpace}`,
      )
      return new DataFolder(await FolderIdentity.open(fileSystem, owner, random), held)
    } catch (error) {
      await held[Symbol.asyncDispose]()
      throw error instanceof FileError ? folderFailed(displayPath, error) : error
    }
  }

  /**
   * Opens the folder of any node, for maintenance while the node is down.
   * @throws MarketplaceError FILE_INVALID if no node ever used the folder; VERSION_UNSUPPORTED if an older release used it
   * last; and as {@link open}
   */
  static async openFound(options: Omit<DataFolderOptions, 'owner'>): Promise<DataFolder> {
    const owner = await readFolderOwner(options.fileSystem)
    if (owner === undefined) throw unused(options.displayPath)
    const { historyId } = owner
    if (historyId === undefined) throw withoutHistory(options.displayPath)
    return await DataFolder.open({ ...options, owner: { ...owner, historyId } })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Another process may open the folder from here on.
    await this.identity.written()
    await this.held[Symbol.asyncDispose]()
  }
}

async function writeHolder(fileSystem: FileSystem, holder: string): Promise<void> {
  const handle = await fileSystem.open(HOLDER_FILE, 'open-or-create')
  try {
    await handle.truncate(0)
    await handle.write(0, [new TextEncoder().encode(`${holder}\n`)])
  } finally {
    await handle.close()
  }
}

/**
 * Returns a FOLDER_LOCKED error. It names the process that holds the folder, if its id is valid in this process's
 * namespace.
 */
export async function folderLocked(
  displayPath: string,
  fileSystem: FileSystem,
  processSpace?: string,
  isHeldHere = false,
): Promise<MarketplaceError> {
  return locked(displayPath, await holderOf(fileSystem, processSpace), isHeldHere)
}

/**
 * Returns the process id that the holder wrote. Undefined if it has not written one yet, or if it is in another namespace.
 */
async function holderOf(
  fileSystem: FileSystem,
  processSpace: string | undefined,
): Promise<string | undefined> {
  try {
    const text = new TextDecoder().decode(await fileSystem.readFile(HOLDER_FILE))
    const [, processId, space] = /^(\d+)(?: (\S+))?\n$/.exec(text) ?? []
    return space === undefined || space === processSpace ? processId : undefined
  } catch (error) {
    if (error instanceof FileError) return undefined
    throw error
  }
}

function unused(path: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    message: `${path} is not the data folder of a node: it has no file identity`,
    help: 'give the folder that the node was started with (--data, or folder in [data] of its configuration)',
  })
}

function withoutHistory(path: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_UNSUPPORTED',
    message: `data folder ${path} was last used by an older release`,
    help: 'start the node once with this release, stop it, then retry',
  })
}

/** Returns how an error message names the process that holds a folder. */
export function holderName(processId: string | undefined, isHeldHere: boolean): string {
  if (processId === undefined) return isHeldHere ? 'this process' : 'another process'
  return `process ${processId}${isHeldHere ? ', which is this one' : ''}`
}

function locked(path: string, processId: string | undefined, isHeldHere: boolean): MarketplaceError {
  const holder = holderName(processId, isHeldHere)
  return new MarketplaceError({
    reason: 'FOLDER_LOCKED',
    message: `data folder ${path} is in use by ${holder}`,
    help: `${isHeldHere ? 'close the node or registry that uses it' : `stop ${holder}`}, or give this node a data folder of its own`,
    details: processId === undefined ? { path } : { path, processId },
  })
}

/** Returns the error for a data folder whose files cannot be read or written. */
export function folderFailed(path: string, cause: FileError): MarketplaceError {
  return new MarketplaceError({
    reason: 'STORAGE_FAILED',
    message: `data folder ${path}: ${cause.message}`,
    help: `${DISK_CURES[cause.code]}, then start again`,
    cause,
  })
}
