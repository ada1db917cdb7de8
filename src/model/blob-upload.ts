import type { Digest } from './content-hash.js'
import { hasReason, MarketplaceError } from './error.js'
import { quoted } from './quoted.js'

/** An upload that takes several calls, as its client last saw it. */
export interface UploadState {
  /** Chosen by the client. It names an upload only together with the client's key and the repository. */
  readonly id: string
  /** Where its bytes are, in the registry's own words. Empty before the first ones. */
  readonly place: string
  /** Bytes received so far. */
  readonly sizeBytes: number
}

/** Stands for the digest of a blob that is yet to come. No blob has it. */
export const UNKNOWN_DIGEST = '0'.repeat(64) as Digest

/** @throws BLOB_NOT_FOUND if no upload can be named so */
export function checkUploadState(upload: UploadState): UploadState {
  if (/^[\w-]{16,64}$/.test(upload.id) && /^[a-z0-9.-]{0,64}$/.test(upload.place)) return upload
  throw uploadUnknown(upload.id)
}

export function uploadUnknown(id: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    field: 'upload',
    message: `there is no upload ${quoted(id)}: it has ended or expired, or it belongs to another key or repository`,
    help: 'start the upload again',
  })
}

/** @param why what happened to it, through no fault of the client */
export function uploadLost(id: string, why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    field: 'upload',
    message: `the upload ${quoted(id)} is lost: ${why}`,
    help: 'start the upload again',
    details: { lost: 'true' },
    cause,
  })
}

export function outOfOrder(offset: number, sizeBytes: number, isBusy = false): MarketplaceError {
  return new MarketplaceError({
    reason: 'SIZE_MISMATCH',
    field: 'upload.size_bytes',
    message: isBusy
      ? 'another request is still writing to this upload'
      : `the request goes on at byte ${offset}, but the upload has ${sizeBytes} bytes`,
    help: 'ask for the status of the upload, and send what follows',
    details: { actual: String(sizeBytes) },
  })
}

export function isOutOfOrder(error: unknown): error is MarketplaceError {
  return hasReason(error, 'SIZE_MISMATCH') && error.field === 'upload.size_bytes'
}
