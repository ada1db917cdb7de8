import { readdir, rename, rm, rmdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { absent } from '../runtime/absent.js'
import { syncFolder } from '../runtime/sync-folder.js'
import { LevelFolderLock } from '../storage/level/level-folder-lock.js'

/** Subfolder in which a running node prepares its new data. */
const MAKING = 'restoring'
/** New name of the prepared data once it is complete. From then on it is valid, and the old data is not. */
const WHOLE = 'restored'
/** New name of the prepared data once all old data is removed. */
const MOVING = 'restored-alone'
/** Files and folders of a node. Anything else in the data folder belongs to the user and is never removed. */
export const OF_A_NODE =
  /^((identity|peers|CURRENT|INSTALLING|CONDEMNED)(\.new)?|wal|blobs|search|last-backup|state-\d+)$/
/** Locks of a running process. They are not part of the data. */
const LOCK = /^(lock|lock-holder)$/

/** Paths in which a running node receives a backup and prepares its new data. Both are removed if the restore fails. */
export function makingFolder(dataFolder: string): { root: string; backup: string; data: string } {
  const root = join(dataFolder, MAKING)
  return { root, backup: join(root, 'backup'), data: join(root, 'data') }
}

/** Makes the prepared data valid, durably. It replaces the old data when the folder is next opened. */
export async function commitRestored(dataFolder: string): Promise<void> {
  await rename(makingFolder(dataFolder).data, join(dataFolder, WHOLE))
  await syncFolder(dataFolder)
}

/**
 * Moves the data of a committed restore into place, or removes the data of one that was not committed. If it is interrupted,
 * the next call continues. Does nothing while another process uses the folder.
 */
export async function settleRestored(dataFolder: string): Promise<void> {
  const isPending = await Promise.all([MAKING, WHOLE, MOVING].map((name) => isThere(join(dataFolder, name))))
  if (!isPending.includes(true)) return
  await using held = await new LevelFolderLock(join(dataFolder, 'lock')).tryAcquire()
  if (held === undefined) return
  await rm(join(dataFolder, MAKING), { recursive: true, force: true })
  if (await isThere(join(dataFolder, WHOLE))) {
    for (const name of await readdir(dataFolder))
      if (OF_A_NODE.test(name)) await rm(join(dataFolder, name), { recursive: true, force: true })
    await syncFolder(dataFolder)
    await rename(join(dataFolder, WHOLE), join(dataFolder, MOVING))
    await syncFolder(dataFolder)
  }
  const from = join(dataFolder, MOVING)
  if (!(await isThere(from))) return
  for (const name of await readdir(from)) {
    if (LOCK.test(name)) await rm(join(from, name), { recursive: true, force: true })
    else await rename(join(from, name), join(dataFolder, name))
  }
  await syncFolder(dataFolder)
  await rmdir(from)
  await syncFolder(dataFolder)
}

async function isThere(path: string): Promise<boolean> {
  return (await stat(path).catch(absent(() => undefined))) !== undefined
}
