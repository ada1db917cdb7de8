import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { FileBlobStore } from '../blob/file-blob-store.js'
import { assert } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import { bootstrapConfiguration } from '../raft/bootstrap.js'
import type { Closers } from '../runtime/closers.js'
import { makeFolder } from '../runtime/make-folder.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { nodeRandom } from '../runtime/node-random.js'
import { readSnapshot } from '../state/snapshot/snapshot.js'
import { folderLocked } from '../storage/data-folder.js'
import { LevelFolderLock } from '../storage/level/level-folder-lock.js'
import { LevelStateFolders } from '../storage/level/level-state-folders.js'
import { LOCAL_NODE, localSeed, registrySecret } from '../storage/registry-secret.js'
import { beginRestore, finishRestore, RESTORE_MARKER } from '../storage/unfinished-restore.js'
import type { MigrationTarget } from './migration.js'
import { beginLog, makeState } from './new-folder.js'
import { statOf } from './unreadable-path.js'
import { isOfVolume } from './volume-entry.js'

/** What a move that was interrupted near its end leaves beside the packages. */
const UNFINISHED = /^(wal|identity|peers|CURRENT|INSTALLING|state-\d+)$/

/**
 * Makes the folder of an embedded registry for a registry that moves in.
 * @param path absolute
 * @throws RESTORE_REFUSED if anything else is there; FOLDER_LOCKED, FILE_INVALID
 */
export async function folderTarget(path: string, closers: Closers): Promise<MigrationTarget> {
  await checkFree(path)
  await makeFolder(join(path, 'lock'))
  const files = new NodeFileSystem(path)
  const held = await new LevelFolderLock(join(path, 'lock')).tryAcquire()
  if (held === undefined) throw await folderLocked(path, files)
  closers.use('lock', held)
  await beginRestore(files)
  const secret = await registrySecret(files, nodeRandom)
  assert(secret !== undefined, 'a folder without an identity')
  const store = closers.use('files of packages', await FileBlobStore.open({ files }))
  return {
    store,
    check: () => checkFree(path),
    async finish(_, state) {
      for (const name of await readdir(path))
        if (UNFINISHED.test(name)) await rm(join(path, name), { recursive: true })
      const configuration = bootstrapConfiguration(localSeed(secret))
      const folders = new LevelStateFolders({ root: path, fileSystem: files })
      const mark = await makeState(folders, configuration, (next) => readSnapshot(state, next))
      await beginLog(files, folders, mark, configuration, LOCAL_NODE)
      await finishRestore(files)
    },
  }
}

/** Accepts a folder that is missing or empty, or that an interrupted move has begun. */
async function checkFree(path: string): Promise<void> {
  const found = await statOf(path)
  if (found === undefined) return
  if (!found.isDirectory()) throw notFree(path, 'it is a file')
  const names = (await readdir(path)).filter((name) => !isOfVolume(name))
  if (names.includes(RESTORE_MARKER) && names.includes('registry')) return
  if (names.includes('identity')) throw notFree(path, 'it holds a registry already')
  const [first] = names.includes('registry')
    ? []
    : names.filter((name) => name !== 'lock' && name !== RESTORE_MARKER)
  if (first !== undefined) throw notFree(path, `it contains ${first}`)
}

function notFree(path: string, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'RESTORE_REFUSED',
    message: `a registry cannot move into ${path}: ${why}`,
    help: 'nothing was changed. Name a folder that is empty or does not exist',
  })
}
