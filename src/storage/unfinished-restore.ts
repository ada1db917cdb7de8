import { MarketplaceError } from '../model/error.js'
import type { FileSystem } from '../runtime/file-system.js'

/** A restore or migration writes this file before anything else, and removes it last. No node opens a folder that has it. */
export const RESTORE_MARKER = 'RESTORE-UNFINISHED'

export async function beginRestore(files: FileSystem): Promise<void> {
  const marker = await files.open(RESTORE_MARKER, 'open-or-create')
  await marker.close()
  await files.syncFolder('')
}

export async function finishRestore(files: FileSystem): Promise<void> {
  await files.remove(RESTORE_MARKER)
  await files.syncFolder('')
}

/** @throws RESTORE_REFUSED */
export async function refuseUnfinishedRestore(files: FileSystem, displayPath: string): Promise<void> {
  if ((await files.stat(RESTORE_MARKER)) === undefined) return
  throw new MarketplaceError({
    reason: 'RESTORE_REFUSED',
    message: `data folder ${displayPath} holds a restore or migration that has not finished`,
    help: 'run that command again. To start an empty registry instead, delete the folder',
    details: { path: displayPath },
  })
}
