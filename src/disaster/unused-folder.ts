import { existsSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { assert } from '../model/assert.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { syncFolder } from '../runtime/sync-folder.js'
import { type FolderOwner, forgetIdentity, readFolderOwner } from '../storage/folder-identity.js'
import { LevelFolderLock } from '../storage/level/level-folder-lock.js'
import { RESTORE_MARKER, refuseUnfinishedRestore } from '../storage/unfinished-restore.js'
import { OF_A_NODE } from './restored-folder.js'

/** `node-keys` belongs to the node id, unlike after a restore. */
const KEYS = 'node-keys'

/** The node whose data is in a folder. */
export interface FoundOwner extends FolderOwner {
  /** False only after a first start that was interrupted before it had a state. A restored folder has one, and is not admitted yet. */
  readonly hasData: boolean
}

/** Returns undefined if the folder is missing or has no node. @throws STORAGE_CORRUPT */
export async function ownerOfFolder(dataFolder: string): Promise<FoundOwner | undefined> {
  const has = (name: string) => existsSync(join(dataFolder, name))
  const owner =
    has('identity') && !has(RESTORE_MARKER)
      ? await readFolderOwner(new NodeFileSystem(dataFolder))
      : undefined
  return owner && { ...owner, hasData: owner.admitted || has('CURRENT') }
}

/**
 * Empties a data folder that no member ever admitted. It holds no votes and no acknowledged writes, so nothing is lost.
 * Returns false if another process uses it. If this is interrupted, the next call continues.
 */
export async function emptyUnusedFolder(dataFolder: string): Promise<boolean> {
  await using held = await new LevelFolderLock(join(dataFolder, 'lock')).tryAcquire()
  if (held === undefined) return false
  const files = new NodeFileSystem(dataFolder)
  const owner = await readFolderOwner(files)
  if (owner === undefined) return true
  assert(!owner.admitted, 'a folder that took part in a cluster is never emptied')
  for (const name of await readdir(dataFolder)) {
    if ((OF_A_NODE.test(name) && !/^(identity|peers)$/.test(name)) || name === KEYS)
      await rm(join(dataFolder, name), { recursive: true, force: true })
  }
  await syncFolder(dataFolder)
  await forgetIdentity(files)
  return true
}

/** @throws RESTORE_REFUSED if a restore into this folder has begun and not finished */
export async function checkNotRestoring(dataFolder: string): Promise<void> {
  if (existsSync(join(dataFolder, RESTORE_MARKER)))
    await refuseUnfinishedRestore(new NodeFileSystem(dataFolder), dataFolder)
}
