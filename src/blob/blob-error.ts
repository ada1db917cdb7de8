import type { Digest } from '../model/content-hash.js'
import { checkDeclared, type Declared, sizeMismatch } from '../model/declared-blob.js'
import { OwnDiskFull } from '../model/disk-full.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { DISK_CURES, FileError } from '../runtime/file-system.js'
import type { BlobInfo } from './blob-store.js'

/** What the bytes of a write must be. */
export interface Expectation extends Declared {
  /** Called once the bytes are hashed, before any node stores them under their name. It throws to refuse them. */
  readonly check?: (info: BlobInfo) => void
}

export function blobNotFound(digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    message: `blob ${digest} was not found`,
    help: 'check the digest, or upload the blob first',
    field: 'contentHash',
  })
}

/** @param what how the file fails, as a verb phrase: "hashes to …", "cannot be read" */
export function blobCorrupt(digest: Digest, what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_CORRUPT',
    message: `the stored copy of ${digest} is damaged: it ${what}`,
    help: 'read it again: the damaged copy was set aside, and another node serves the blob until it is repaired',
  })
}

/** Returns a disk failure as a STORAGE_FAILED error, and any other error unchanged. */
export function storageFailure(error: unknown): unknown {
  if (!(error instanceof FileError)) return error
  if (error.code === 'ENOSPC') return new OwnDiskFull(error)
  return new MarketplaceError({
    reason: 'STORAGE_FAILED',
    message: `blob store: ${error.message}`,
    help: `on the machine of this node, ${DISK_CURES[error.code]}; or use another node`,
    cause: error,
  })
}

/** @throws SIZE_MISMATCH or LIMIT_EXCEEDED as soon as more bytes arrive than were declared or are allowed */
export function checkGrowth(sizeBytes: number, expect: Expectation): void {
  if (expect.sizeBytes !== undefined && sizeBytes > expect.sizeBytes)
    throw sizeMismatch(expect.sizeBytes, `at least ${sizeBytes}`)
  if (sizeBytes > LIMITS.largeBlobBytesMax)
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      message: `the blob is larger than ${LIMITS.largeBlobBytesMax} bytes`,
      help: 'split it into smaller blobs',
      field: 'sizeBytes',
    })
}

/** @throws SIZE_MISMATCH, HASH_MISMATCH, or the error of `expect.check` */
export function checkArrived(info: BlobInfo, expect: Expectation): void {
  checkDeclared(info, expect)
  expect.check?.(info)
}

/** Returns where a range of a blob starts and ends, in bytes. @throws INVALID_ARGUMENT */
export function boundsOf(
  range: { readonly offset: number; readonly lengthBytes?: number } | undefined,
  sizeBytes: number,
): { readonly start: number; readonly end: number } {
  const start = range?.offset ?? 0
  const length = range?.lengthBytes ?? sizeBytes - start
  if (!Number.isSafeInteger(start) || start < 0 || start > sizeBytes)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      message: `offset ${start} is outside the blob's ${sizeBytes} bytes`,
      help: `use an offset from 0 to ${sizeBytes}`,
      field: 'offset',
    })
  if (!Number.isSafeInteger(length) || length < 0)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      message: `length ${length} is not a number of bytes`,
      help: 'use a whole number from 0, or leave the length out to read to the end',
      field: 'length',
    })
  return { start, end: Math.min(sizeBytes, start + length) }
}
