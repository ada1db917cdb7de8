import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { type FileHandle, open, readFile, rename, rm } from 'node:fs/promises'
import { MarketplaceError } from '../model/error.js'
import { syncWhole } from '../runtime/sync-file.js'
import { unreadablePath } from './unreadable-path.js'

/** The suffix of a file while it is written. */
export const PARTIAL = '.partial'
const NO_SPACE: readonly unknown[] = ['ENOSPC', 'EDQUOT']
const READ_BYTES = 256 * 1024

/** Size and hash of a complete file in the backup. */
export interface KeptFile {
  readonly sizeBytes: number
  readonly sha256: string
}

/** Returns undefined if the file is missing. @throws FILE_INVALID */
export function readIfThere(path: string): Promise<Uint8Array | undefined> {
  return readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw unreadablePath(path, error)
  })
}

export function removeFile(path: string): Promise<void> {
  return onDisk(path, () => rm(path, { force: true }))
}

/** Writes and syncs a temporary file, then renames it. So a file under its final name is always complete. */
export async function writeWhole(
  path: string,
  source: AsyncIterable<Uint8Array>,
  check?: (written: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<KeptFile> {
  const beside = path + PARTIAL
  const file = await onDisk(path, () => open(beside, 'w', 0o600))
  const hash = createHash('sha256')
  let sizeBytes = 0
  try {
    for await (const piece of source) {
      hash.update(piece)
      sizeBytes += piece.length
      await onDisk(path, () => writeAll(file, piece))
    }
    await onDisk(path, () => syncWhole(file.fd))
    await file.close()
    await check?.(piecesOf(beside))
    await onDisk(path, () => rename(beside, path))
  } catch (error) {
    await file.close().catch(() => {})
    await rm(beside, { force: true })
    throw error
  }
  return { sizeBytes, sha256: hash.digest('hex') }
}

async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length; ) at += (await file.write(bytes, at)).bytesWritten
}

export async function hashOf(path: string): Promise<KeptFile | undefined> {
  const hash = createHash('sha256')
  let sizeBytes = 0
  try {
    for await (const piece of piecesOf(path)) {
      hash.update(piece)
      sizeBytes += piece.length
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw unreadablePath(path, error as Error)
  }
  return { sizeBytes, sha256: hash.digest('hex') }
}

/** Reads a file in chunks. It is opened at the first read and closed at the end. */
export async function* piecesOf(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path, { highWaterMark: READ_BYTES }) as AsyncIterable<Uint8Array>
}

/** Turns the errors of writes into errors that tell the user what to do. */
export async function onDisk<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (typeof code !== 'string') throw error
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: path,
      message: NO_SPACE.includes(code)
        ? `there is not enough free space to write ${path}`
        : `${path} cannot be written: ${message}`,
      help: NO_SPACE.includes(code)
        ? 'free space on that disk, then run the command again: blobs that are already in the backup are not fetched again'
        : 'name a folder in which this user may write',
      cause: error,
    })
  }
}

/** Whether {@link onDisk} failed for lack of space. */
export function isDiskFull(error: unknown): error is MarketplaceError {
  return (
    error instanceof MarketplaceError &&
    NO_SPACE.includes((error.cause as NodeJS.ErrnoException | undefined)?.code)
  )
}
