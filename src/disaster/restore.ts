import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { FileBlobStore } from '../blob/file-blob-store.js'
import { defined } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { bootstrapConfiguration, type ClusterSeed } from '../raft/bootstrap.js'
import { makeFolder } from '../runtime/make-folder.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { releaseClaim } from '../state/access/lost-admin.js'
import { type RepeatedRevocations, repeatRevocations } from '../state/access/repeat-revocations.js'
import { readSnapshot } from '../state/snapshot/snapshot.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import type { SnapshotHeader } from '../state/snapshot/snapshot-header.js'
import { StateView } from '../state/state-view.js'
import { LevelFolderLock } from '../storage/level/level-folder-lock.js'
import { LevelStateFolders } from '../storage/level/level-state-folders.js'
import { beginRestore, finishRestore, RESTORE_MARKER } from '../storage/unfinished-restore.js'
import { newestAccessLog } from './backup-access-log.js'
import { BackupFolder, type WholeBackup } from './backup-folder.js'
import { packagesOf } from './lost-files.js'
import { beginLog, makeState } from './new-folder.js'
import { OF_A_NODE } from './restored-folder.js'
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

export interface Restored extends Omit<RepeatedRevocations, 'index'> {
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  /** First log index of the new history: after that of the backup, and those of repeated revocations. */
  readonly index: number
  readonly blobs: { readonly count: number; readonly bytes: number }
  /** The packages whose files the backup lacks, because no node had them or a takedown removed them. */
  readonly lost: readonly string[]
}

/**
 * Creates the data folder of one node of a new cluster from a backup. The folder holds the state of the backup and one more
 * entry, with the new configuration and the new history, as if the members had committed it.
 * Revocations and takedowns that later backups of the folder have seen are repeated. If this is interrupted, no node opens the
 * data folder, and the next restore starts over.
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
  const { dataFolder } = target
  const before = await checkEmpty(dataFolder)
  await makeFolder(dataFolder)
  const files = new NodeFileSystem(dataFolder)
  await beginRestore(files)
  const held = await new LevelFolderLock(join(dataFolder, 'lock')).tryAcquire()
  if (held === undefined) throw notEmpty(dataFolder, 'another process uses it')
  try {
    await using _lock = held
    await removeData(dataFolder)
    const restored = await fill(source, files, target, onProgress)
    await finishRestore(files)
    return restored
  } catch (error) {
    await beginRestore(files)
    await removeData(dataFolder)
    await rm(join(dataFolder, 'lock'), { recursive: true, force: true })
    if (before !== 'unfinished') await finishRestore(files)
    if (before === 'missing') await rm(dataFolder, { recursive: true, force: true })
    throw error
  }
}

async function removeData(dataFolder: string): Promise<void> {
  for (const name of await namesIn(dataFolder))
    if (OF_A_NODE.test(name)) await rm(join(dataFolder, name), { recursive: true, force: true })
}

async function fill(
  source: WholeBackup,
  files: NodeFileSystem,
  { nodeId, dataFolder, seed, historyId, withoutAdmin = false }: RestoreTarget,
  onProgress: (blobs: Restored['blobs']) => void,
): Promise<Restored> {
  await checkStateFile(source)
  const log = await newestAccessLog(source)
  const configuration = { ...bootstrapConfiguration(seed), historyId }
  const folders = new LevelStateFolders({ root: dataFolder, fileSystem: files })
  let restored: Omit<Restored, 'clusterId' | 'historyId'> | undefined
  const mark = await makeState(folders, configuration, async (store) => {
    const header = await readSnapshot(source.readState(source.manifest.state.file), store)
    checkHeader(source, header)
    const revocations = await repeatRevocations(store, log.changes, log.ownerRemovals)
    const notRepeated = [...revocations.notRepeated]
    if (log.damage !== undefined)
      notRepeated.push(
        `any revocation or takedown that only deleted or damaged generations had (${log.damage.file}: ${log.damage.what})`,
      )
    if (withoutAdmin) await releaseClaim(store)
    await using view = StateView.open(store)
    const absent = new Set([...log.removed, ...(source.manifest.lost ?? [])])
    // Without the log's file, a takedown may have removed any blob.
    const mayLack = (digest: Digest): boolean => log.damage !== undefined || absent.has(digest)
    const { blobs, missing } = await restoreBlobs(source, files, view, mayLack, onProgress)
    restored = { ...revocations, notRepeated, blobs, lost: await packagesOf(view, missing) }
    return { index: revocations.index, term: header.term }
  })
  await beginLog(files, folders, mark, configuration, nodeId)
  return {
    ...defined(restored, 'the restored state'),
    clusterId: configuration.clusterId,
    historyId,
    index: mark.index,
  }
}

async function checkStateFile(source: WholeBackup): Promise<void> {
  const { file, sha256 } = source.manifest.state
  const kept = await source.stateFile(file)
  if (kept === undefined) throw damaged(source, file, 'it is missing')
  if (kept.sha256 !== sha256) throw damaged(source, file, `it hashes to ${kept.sha256} instead of ${sha256}`)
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

/** @param mayLack whether the folder has a reason to lack a blob. Any other that is missing is damage */
async function restoreBlobs(
  source: WholeBackup,
  files: NodeFileSystem,
  view: StateView,
  mayLack: (digest: Digest) => boolean,
  onProgress: (blobs: Restored['blobs']) => void,
): Promise<{ readonly blobs: Restored['blobs']; readonly missing: readonly Digest[] }> {
  await using store = await FileBlobStore.open({ files })
  const blobs = { count: 0, bytes: 0 }
  const missing: Digest[] = []
  for await (const { digest } of blobsInSnapshot(source.readState(source.manifest.state.file))) {
    // A repeated takedown has removed the last version with this file.
    if (!view.blobs.isReferenced(digest)) continue
    if (mayLack(digest) && (await source.blobFile(digest))?.sha256 !== digest) {
      missing.push(digest)
      continue
    }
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
  return { blobs, missing }
}

/** @throws FILE_INVALID if the folder is not empty or cannot be read */
async function checkEmpty(path: string): Promise<'missing' | 'empty' | 'unfinished'> {
  const found = await statOf(path, '--data')
  if (found === undefined) return 'missing'
  if (!found.isDirectory()) throw notEmpty(path, 'it is a file')
  const names = await namesIn(path).catch((error: Error) => {
    throw unreadablePath(path, error, '--data')
  })
  const [first] = names
  if (first === undefined) return 'empty'
  if (names.includes(RESTORE_MARKER)) return 'unfinished'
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
