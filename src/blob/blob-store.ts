import type { Digest } from '../model/content-hash.js'

export interface BlobInfo {
  readonly digest: Digest
  readonly sizeBytes: number
}

export interface OpenedBlob {
  readonly info: BlobInfo
  readonly body: AsyncIterable<Uint8Array>
}

export interface BlobRange {
  readonly offset: number
  /** Default: to the end of the blob. */
  readonly lengthBytes?: number
}

/**
 * Stores blobs under their SHA-256. Once `write` resolves, the blob is on the disk (file and folder fsynced) and hashes
 * to its digest. Every implementation passes `blobStoreConformance` of `ggen-marketplace/conformance`.
 */
export interface BlobStore {
  /**
   * Stores a stream and hashes it on the way. It succeeds if the blob is already there, but still checks the stream. A
   * write that fails leaves nothing behind.
   * @throws HASH_MISMATCH or SIZE_MISMATCH if the bytes do not match `expect`; LIMIT_EXCEEDED; STORAGE_FAILED
   */
  write(
    source: AsyncIterable<Uint8Array>,
    expect?: { readonly digest?: Digest; readonly sizeBytes?: number },
  ): Promise<BlobInfo>
  /** Returns the blob's size, or undefined if it is not here. It does not check the bytes; `read` and `verify` do. */
  info(digest: Digest): Promise<BlobInfo | undefined>
  /**
   * Streams a blob in chunks of at most LIMITS.chunkBytesMax. A read of the whole blob checks the hash, and fails with
   * BLOB_CORRUPT before the last chunk if it is wrong.
   * @throws BLOB_NOT_FOUND, BLOB_CORRUPT
   */
  read(digest: Digest, range?: BlobRange): Promise<OpenedBlob>
  /** Removes a blob. It succeeds if the blob is not here. */
  delete(digest: Digest): Promise<void>
  /** Lists the blobs in ascending order of digest, starting after `after`. */
  list(after?: Digest): AsyncIterable<BlobInfo>
  /**
   * Reads a blob and returns whether its bytes hash to the digest. If they do not, the file is set aside, so that repair
   * fetches the blob again.
   * @throws BLOB_NOT_FOUND
   */
  verify(digest: Digest): Promise<boolean>
  stats(): Promise<{ readonly blobs: number; readonly bytes: number }>
}
