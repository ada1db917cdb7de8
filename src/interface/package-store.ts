import type { Digest } from '../model/content-hash.js'
import type { RepositoryRef } from '../model/image-name.js'
import type { PackageId } from '../model/package-id.js'
import type { ReadDemand } from '../model/read-demand.js'
import type { ListOptions, Page } from './answer.js'

/** Bytes with a known hash and size. `read` can be called any number of times. */
export interface Content {
  readonly sha256: Digest
  readonly sizeBytes: number
  read(): AsyncIterable<Uint8Array>
}

export interface StoredContent {
  readonly sha256: Digest
  readonly sizeBytes: number
}

export interface StreamRequest {
  /** For the blob of an image: the repository that has it. */
  readonly repository?: RepositoryRef | undefined
  readonly sha256: Digest
  /** The version that is being downloaded. Its download is counted once, after the last byte is sent. */
  readonly id?: PackageId | undefined
  /**
   * First byte to return. Default 0. A store cannot verify a partial read for the caller: hash the bytes together with
   * those before the offset.
   */
  readonly offset?: number | undefined
  /** Whether to return also content that only distrusted versions have, for a backup. Has no effect with `id`. Default false. */
  readonly withDistrusted?: boolean | undefined
  readonly demand?: ReadDemand | undefined
}

export interface StreamOptions {
  readonly onProgress?: ((receivedBytes: number, sizeBytes: number) => void) | undefined
}

export interface StoreStats {
  readonly blobs: number
  readonly bytes: number
}

/** Progress of an integrity check. */
export interface IntegrityReport {
  readonly checked: number
  /** Found damaged since the previous report. */
  readonly damaged: readonly Digest[]
  readonly done: boolean
}

/** Result of a garbage collection. */
export interface CompactReport {
  readonly examined: number
  readonly removed: number
  readonly removedBytes: number
}

/**
 * Content-addressed storage, keyed by sha256. A read returns bytes with the requested hash, or fails at its end.
 * Storing content that already exists succeeds. In a cluster, `list`, `stats` and `verifyIntegrity` cover only the node
 * that answers. Every implementation passes `packageStoreConformance` of `ggen-marketplace/conformance`.
 */
export interface PackageStore {
  /** Stores these bytes. @throws LIMIT_EXCEEDED, NO_QUORUM */
  store(bytes: Uint8Array): Promise<StoredContent>
  /**
   * Stores a stream. If it fails, nothing is kept.
   * @throws HASH_MISMATCH, SIZE_MISMATCH, UPLOAD_INCOMPLETE, LIMIT_EXCEEDED, NO_QUORUM
   */
  uploadStream(content: Content): Promise<StoredContent>
  /** All bytes at once, verified. @throws BLOB_NOT_FOUND, VERIFICATION_FAILED, BLOB_CORRUPT */
  get(sha256: Digest): Promise<Uint8Array>
  /**
   * Streams the bytes as they arrive. Trust them only once the stream has ended without an error. Progress is reported
   * in bytes of the whole content.
   * @throws BLOB_NOT_FOUND, VERIFICATION_FAILED, BLOB_CORRUPT; INVALID_ARGUMENT if the offset is past the end
   */
  stream(request: StreamRequest, options?: StreamOptions): AsyncIterable<Uint8Array>
  exists(sha256: Digest): Promise<boolean>
  /** @throws BLOB_NOT_FOUND */
  metadata(sha256: Digest): Promise<StoredContent>
  /**
   * Deletes content that nothing references. Deleting absent content succeeds. A registry's store always keeps content
   * that a version references. It also keeps content that was uploaded for a future version, until its lease expires.
   * @throws BLOB_REFERENCED
   */
  delete(sha256: Digest): Promise<void>
  /**
   * Copies content to another store and verifies it on the way.
   * @throws BLOB_NOT_FOUND, and whatever the other store throws
   */
  copyTo(sha256: Digest, target: PackageStore): Promise<StoredContent>
  /** Lists the stored content, ordered by hash. @throws PAGE_TOKEN_INVALID, LIMIT_EXCEEDED */
  list(
    options?: Pick<ListOptions, 'pageSize' | 'pageToken'>,
  ): Promise<Omit<Page<StoredContent>, 'index' | 'historyId'>>
  stats(): Promise<StoreStats>
  /**
   * Reads all stored content, or only `sha256`, and hashes it again. The last report is `done`.
   * @throws BLOB_NOT_FOUND if `sha256` is given and not stored
   */
  verifyIntegrity(sha256?: Digest): AsyncIterable<IntegrityReport>
  /**
   * Deletes all unreferenced content now, instead of waiting until the store does so by itself. A store without a
   * registry deletes nothing.
   */
  compact(): Promise<CompactReport>
}
