import type { Digest } from '../model/content-hash.js'
import { hasReason } from '../model/error.js'
import type { BlobStore } from './blob-store.js'

/** Implements `verify` for a store whose `read` sets damaged blobs aside. @throws BLOB_NOT_FOUND */
export async function verifyByReading(store: Pick<BlobStore, 'read'>, digest: Digest): Promise<boolean> {
  try {
    for await (const _ of (await store.read(digest)).body);
    return true
  } catch (error) {
    if (hasReason(error, 'BLOB_CORRUPT')) return false
    throw error
  }
}

/** Implements `stats` for a store that has to list all blobs for it. */
export async function countByListing(store: Pick<BlobStore, 'list'>): ReturnType<BlobStore['stats']> {
  let blobs = 0
  let bytes = 0
  for await (const { sizeBytes } of store.list()) {
    blobs++
    bytes += sizeBytes
  }
  return { blobs, bytes }
}
