import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { FileBlobStore } from '../blob/file-blob-store.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { bootstrapConfiguration, type ClusterSeed } from '../raft/bootstrap.js'
import type { Configuration } from '../raft/configuration.js'
import type { SnapshotMark } from '../raft/entry.js'
import { makeFolder } from '../runtime/make-folder.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { releaseClaim } from '../state/access/lost-admin.js'
import { readSnapshot } from '../state/snapshot/snapshot.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import type { SnapshotHeader } from '../state/snapshot/snapshot-header.js'
import { LevelFolderLock } from '../storage/level/level-folder-lock.js'
import { LevelStateFolders } from '../storage/level/level-state-folders.js'
import { BackupFolder, type WholeBackup } from './backup-folder.js'
import { beginLog, makeState } from './new-folder.js'
import { statOf, unreadablePath } from './unreadable-path.js'
import { isOfVolume } from './volume-entry.js'

/** One node of the new cluster. */
export interface RestoreTarget {
  readonly nodeId: NodeId
  /** Absolute path of a folder that is empty or does not exist. */
  readonly dataFolder: string
  /** Founding members and token of the new cluster. They must be the same for all members, at the restore and at the start. */
  readonly seed: ClusterSeed
  /** Must be the same for all members of the new cluster, and must never be used for another one. */
  readonly historyId: HistoryId
  /** Whether the new cluster has no admin, so that it can be claimed again. Must be the same for all members. Default false. */
  readonly withoutAdmin?: boolean
}

export interface Restored {
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  /** First log index of the new history: the backup's index plus one. */
  readonly index: number
  readonly blobs: { readonly count: number; readonly bytes: number }
}

/**
 * Creates the data folder of one node of a new cluster from a backup. The folder holds the state of the backup and one more
 * entry, with the new configuration and the new history, as if the members had committed it.
 *
 * The members need not communicate for this: the same backup, members and history give the same state on each. They are then
 * started like founding members. Request ids, the change feed, counters and log indexes continue from the backup.
 * @throws FILE_INVALID if there is no backup or the data folder is not empty; VERIFICATION_FAILED if the backup is damaged
 *   (the error names the file); VERSION_UNSUPPORTED. After an error, everything that was written is removed.
 */
export async function restore(
  backup: string | WholeBackup,
  target: RestoreTarget,
  onProgress: (blobs: Restored['blobs']) => void = () => {},
): Promise<Restored> {
  const source = typeof backup === 'string' ? await BackupFolder.open(backup) : backup
  const existed = await checkEmpty(target.dataFolder)
  const { dataFolder } = target
  await makeFolder(join(dataFolder, 'lock'))
  const held = await new LevelFolderLock(join(dataFolder, 'lock')).tryAcquire()
  if (held === undefined) throw notEmpty(dataFolder, 'another process uses it')
  try {
    const restored = await fill(source, target, onProgress)
    await held[Symbol.asyncDispose]()
    return restored
  } catch (error) {
    await held[Symbol.asyncDispose]()
    for (const name of await namesIn(dataFolder))
      await rm(join(dataFolder, name), { recursive: true, force: true })
    if (!existed) await rm(dataFolder, { recursive: true, force: true })
    throw error
  }
}

async function fill(
  source: WholeBackup,
  { nodeId, dataFolder, seed, historyId, withoutAdmin = false }: RestoreTarget,
  onProgress: (blobs: Restored['blobs']) => void,
): Promise<Restored> {
  const files = new NodeFileSystem(dataFolder)
  const configuration = { ...bootstrapConfiguration(seed), historyId }
  const folders = new LevelStateFolders({ root: dataFolder, fileSystem: files })
  const mark = await restoreState(source, folders, configuration, withoutAdmin)
  const blobs = await restoreBlobs(source, files, onProgress)
  await beginLog(files, folders, mark, configuration, nodeId)
  const { clusterId } = configuration
  return { clusterId, historyId, index: mark.index, blobs }
}

/** Writes the state of the backup, then applies the entry that begins the new history. */
async function restoreState(
  source: WholeBackup,
  folders: LevelStateFolders,
  configuration: Configuration,
  withoutAdmin: boolean,
): Promise<SnapshotMark> {
  const { file, sha256 } = source.manifest.state
  const kept = await source.stateFile(file)
  if (kept?.sha256 !== sha256)
    throw damaged(
      source,
      file,
      kept === undefined ? 'it is missing' : `it hashes to ${kept.sha256} instead of ${sha256}`,
    )
  return makeState(folders, configuration, async (store) => {
    const header = await readSnapshot(source.readState(file), store)
    checkHeader(source, header)
    if (withoutAdmin) await releaseClaim(store)
    return header
  })
}

function checkHeader(source: WholeBackup, header: SnapshotHeader): void {
  const { clusterId, historyId, index, term, state } = source.manifest
  const same =
    header.clusterId === clusterId &&
    header.historyId === historyId &&
    header.index === index &&
    header.term === term
  if (!same) throw damaged(source, state.file, 'it does not match the manifest')
}

async function restoreBlobs(
  source: WholeBackup,
  files: NodeFileSystem,
  onProgress: (blobs: Restored['blobs']) => void,
): Promise<Restored['blobs']> {
  await using store = await FileBlobStore.open({ files })
  const blobs = { count: 0, bytes: 0 }
  for await (const { digest } of blobsInSnapshot(source.readState(source.manifest.state.file))) {
    const { sizeBytes } = await store
      .write(source.readBlob(digest), { digest })
      .catch((cause: NodeJS.ErrnoException) => {
        const file = `blobs/${digest.slice(0, 2)}/${digest.slice(2)}`
        if (cause.code === 'ENOENT') throw damaged(source, file, 'it is missing')
        if (hasReason(cause, 'HASH_MISMATCH')) throw damaged(source, file, cause.message)
        throw cause
      })
    blobs.count++
    blobs.bytes += sizeBytes
    onProgress(blobs)
  }
  return blobs
}

/** @returns whether the folder exists. @throws FILE_INVALID if it is not empty or cannot be read */
async function checkEmpty(path: string): Promise<boolean> {
  const found = await statOf(path, '--data')
  if (found === undefined) return false
  if (!found.isDirectory()) throw notEmpty(path, 'it is a file')
  const names = await namesIn(path).catch((error: Error) => {
    throw unreadablePath(path, error, '--data')
  })
  const [first] = names
  if (first === undefined) return true
  // Suggest a subfolder, but not inside the data folder of another node.
  const below = names.includes('identity') ? '' : `, such as ${join(path, 'data')}`
  throw notEmpty(path, `it contains ${first}`, below)
}

/** Lists the folder without the entries that belong to the volume. */
async function namesIn(path: string): Promise<string[]> {
  return (await readdir(path)).filter((name) => !isOfVolume(name))
}

function notEmpty(path: string, why: string, example = ''): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: '--data',
    message: `${path} is not an empty folder: ${why}`,
    help: `a restore creates a new data folder: name one that does not exist yet${example}, or move this one away`,
  })
}

function damaged(source: BackupFolder, file: string, what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: file,
    message: `the backup ${source.called} is damaged: ${file}: ${what}`,
    help: '`ggen-market cluster backup --check` lists all damaged files; restore from another copy of the backup',
    details: { file },
  })
}
