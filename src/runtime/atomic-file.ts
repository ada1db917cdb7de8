import { randomBytes } from 'node:crypto'
import { renameSync } from 'node:fs'
import { open, rm } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { FileError, type FileSystem } from './file-system.js'
import { makeFolder } from './make-folder.js'
import { NodeFileSystem } from './node-file-system.js'

/**
 * Replaces a file atomically and durably: after a crash at any moment, the file has either all old or all new bytes.
 * @param beside temporary file, which is written first; one that a crash left behind is overwritten
 * @throws FileError; the file then has either the old or the new bytes
 */
export async function replaceFile(
  files: Pick<FileSystem, 'open' | 'rename' | 'syncFolder'>,
  path: string,
  bytes: Uint8Array,
  beside = `${path}.new`,
): Promise<void> {
  const handle = await files.open(beside, 'open-or-create')
  try {
    await handle.truncate(0)
    await handle.write(0, [bytes], { sync: true })
  } finally {
    await handle.close()
  }
  await files.rename(beside, path)
  await files.syncFolder(path.includes('/') ? path.slice(0, path.lastIndexOf('/')) : '')
}

export interface AtomicFileOptions {
  /** Default 0o644. */
  readonly mode?: number
  /** Mode of folders that this call creates. Default 0o755. */
  readonly folderMode?: number
  /**
   * Must call `put`, which moves the new file into place. It may do more work in the same turn of the event loop, so
   * that no signal handler runs in between. If it throws before `put`, the file is unchanged.
   */
  readonly commit?: (put: () => void) => void
}

/**
 * Does the same as {@link replaceFile} for a file of the user, which several processes may replace at once. Creates
 * missing folders.
 */
export async function writeFileAtomically(
  path: string,
  content: string | Uint8Array,
  options: AtomicFileOptions = {},
): Promise<void> {
  const { mode = 0o644, folderMode = 0o755, commit = (put) => put() } = options
  await makeFolder(dirname(path), folderMode)
  const beside = `${path}.${randomBytes(6).toString('hex')}`
  const files = new NodeFileSystem(dirname(path))
  try {
    await (await open(beside, 'wx', mode)).close()
    await replaceFile(
      {
        open: (name, how) => files.open(name, how),
        rename: async () => commit(() => renameSync(beside, path)),
        syncFolder: (folder) => files.syncFolder(folder).catch(unlessBroken),
      },
      basename(path),
      typeof content === 'string' ? new TextEncoder().encode(content) : content,
      basename(beside),
    )
  } catch (error) {
    await rm(beside, { force: true })
    throw error instanceof FileError ? error.cause : error
  }
}

/** Ignores that a folder cannot be synced, as in some shared folders. Nothing more can be done there. */
function unlessBroken(error: unknown): void {
  if (!(error instanceof FileError) || error.code === 'EIO' || error.code === 'ENOSPC') throw error
}
