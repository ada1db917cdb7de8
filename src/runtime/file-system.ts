import { isDiskFull } from '../model/disk-full.js'
import type { PlaceFile } from './place-file.js'

/**
 * The file operations that the stores need. Paths use `/` and are relative to the root of the implementation. Failed
 * operations reject with {@link FileError} and are not retried.
 */
export interface FileSystem {
  /** Present if this file system puts whole files in place faster than step by step. */
  readonly place?: PlaceFile | undefined
  /** Returns the free space of the disk, if it is known. */
  freeBytes?(): Promise<number | undefined>
  /** Opens for reading and writing. `create`: must not exist; `open`: must exist; `open-or-create`: either. */
  open(path: string, mode: 'create' | 'open' | 'open-or-create'): Promise<FileHandle>
  readFile(path: string): Promise<Uint8Array>
  /** Returns the names of all files and folders in a folder, sorted. */
  list(folder: string): Promise<string[]>
  /** Returns undefined if there is no such file or folder. */
  stat(
    path: string,
  ): Promise<
    { readonly kind: 'file' | 'folder'; readonly sizeBytes: number; readonly modifiedMs: number } | undefined
  >
  rename(from: string, to: string): Promise<void>
  remove(path: string): Promise<void>
  /** Removes a folder with all its content. Succeeds if it does not exist. */
  removeFolder(path: string): Promise<void>
  /** Creates a folder and its parents. Succeeds if it exists. */
  makeFolder(path: string): Promise<void>
  /** Calls fsync on a folder, which makes new, renamed and removed names in it durable. */
  syncFolder(path: string): Promise<void>
}

export interface FileHandle {
  /** Reads length bytes, or fewer at the end of the file. */
  read(offset: number, length: number): Promise<Uint8Array>
  /**
   * Writes all chunks one after another, starting at the offset. With `sync`, it also calls fdatasync before it
   * resolves. Write and sync in one call make the log's group commit fast.
   */
  write(offset: number, chunks: readonly Uint8Array[], options?: { readonly sync?: boolean }): Promise<void>
  /** Calls fdatasync. If it rejects, everything written since the last successful sync may be lost. */
  sync(): Promise<void>
  truncate(sizeBytes: number): Promise<void>
  size(): Promise<number>
  close(): Promise<void>
}

export type FileErrorCode = 'ENOENT' | 'EEXIST' | 'ENOSPC' | 'EIO' | 'EACCES' | 'EROFS' | 'EMFILE' | 'OTHER'

/** Tells an operator how to fix each error, as the first part of a help text. */
export const DISK_CURES: Readonly<Record<FileErrorCode, string>> = {
  ENOENT: 'restore the missing file or folder',
  EEXIST: 'move the existing file or folder away',
  ENOSPC: 'free space on the disk',
  EIO: 'replace the disk',
  EACCES: 'make the user that runs this the owner of the folder and everything in it (chown -R)',
  EROFS: 'mount the disk writable',
  EMFILE: 'allow more open files (ulimit -n)',
  OTHER: 'fix the cause',
}

export class FileError extends Error {
  override readonly name = 'FileError'
  constructor(
    readonly code: FileErrorCode,
    readonly operation: string,
    readonly path: string,
    cause?: unknown,
  ) {
    const why = cause instanceof Error ? cause.message : code
    // Node's message already has the whole path if the operation took a path instead of an open file.
    const isNamed = path !== '' && why.includes(path)
    super(isNamed ? why : `${operation} ${path}: ${why}`, cause === undefined ? undefined : { cause })
  }
}

/** Whether an error, or one of its causes, is a full disk or an exhausted disk quota. */
export function isOutOfSpace(error: unknown): boolean {
  if (error instanceof FileError) return error.code === 'ENOSPC'
  return isDiskFull(error) || (error instanceof Error && isOutOfSpace(error.cause))
}
