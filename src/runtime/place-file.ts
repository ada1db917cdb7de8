import { getSystemErrorMap } from 'node:util'
import { FileError, type FileSystem } from './file-system.js'
import type { NativeModule } from './native-module.js'
import { fileErrorOf } from './node-file-system-error.js'

/** A new file is in place. */
export interface Placed {
  /** Size of the file that was there before; undefined if there was none. */
  readonly replacedBytes: number | undefined
  /** Why its folder could not be synced: a power failure may take the file away. */
  readonly unsynced: FileError | undefined
}

/**
 * Puts a small file in place: writes and syncs it as `beside`, renames it to `path`, and syncs the folder of that. So a crash leaves all of it or nothing.
 * @throws FileError if nothing has changed at `path`
 */
export type PlaceFile = (path: string, beside: string, bytes: Uint8Array) => Promise<Placed>

/** Does it step by step, on any file system. */
export function placeInSteps(files: Omit<FileSystem, 'place'>): PlaceFile {
  return async (path, beside, bytes) => {
    const there = await files.stat(path)
    try {
      const file = await files.open(beside, 'create')
      try {
        await file.write(0, [bytes], { sync: true })
      } finally {
        await file.close()
      }
      await files.rename(beside, path)
    } catch (error) {
      await files.remove(beside).catch(() => {})
      throw error
    }
    const replacedBytes = there?.sizeBytes
    try {
      await files.syncFolder(path.slice(0, path.lastIndexOf('/')))
      return { replacedBytes, unsynced: undefined }
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      return { replacedBytes, unsynced: error }
    }
  }
}

/** Does it in one step. Step by step, a thread wakes up for each. */
export function placeAtOnce(
  native: Pick<NativeModule, 'placeFile'>,
  absolute: (path: string) => string,
): PlaceFile {
  return async (path, beside, bytes) => {
    const { replacedBytes, failed, errno } = await native.placeFile(absolute(path), absolute(beside), bytes)
    const error =
      failed === undefined ? undefined : systemError(failed, failed === 'sync' ? path : beside, errno)
    if (error !== undefined && failed !== 'sync') throw error
    return { replacedBytes, unsynced: error }
  }
}

function systemError(operation: string, path: string, errno: number | undefined): FileError {
  const known = errno === undefined ? undefined : getSystemErrorMap().get(-errno)
  // As Node writes it: "ENOSPC: no space left on device".
  const why = known?.join(': ') ?? `system error ${errno ?? 'without a number'}`
  return fileErrorOf(operation, path, known?.[0], new Error(why))
}
