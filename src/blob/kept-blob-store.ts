import type { Digest } from '../model/content-hash.js'
import type { Expectation } from './blob-error.js'
import type { BlobInfo, BlobStore } from './blob-store.js'

/** A promise to keep a blob until a given time, even if nothing refers to it yet. */
export interface Lease {
  readonly digest: Digest
  /** In log time. */
  readonly untilMs: number
}

export interface WriteOptions {
  /** End of a lease, in log time. A function is called after the last byte, so that a slow upload does not use the lease up. */
  readonly keepUntilMs?: number | (() => number)
}

/** A store on this node's own disk. It can take out leases for its blobs, and they survive a crash. */
export interface KeptBlobStore extends BlobStore {
  /** As in {@link BlobStore}. A lease is durable too once this resolves. */
  write(source: AsyncIterable<Uint8Array>, expect?: Expectation, options?: WriteOptions): Promise<BlobInfo>
  /** Undoes a write with a lease that was never acknowledged, unless the blob was here before, or anything else may rely on it. */
  withdraw?(digest: Digest): Promise<void>
  /** Makes the blob and a lease until `untilMs` (log time) durable. Returns undefined if the blob is not here. */
  keep(digest: Digest, untilMs: number): Promise<BlobInfo | undefined>
  /** Returns the latest end (log time) of the blob's leases since the store was opened, or undefined if there are none. */
  promisedUntil(digest: Digest): number | undefined
  /** Lets those leases end by this log time. It need not survive a restart. */
  shortenLeases?(digest: Digest, untilMs: number): void
  /**
   * Removes a blob, unless a lease taken out since the store was opened lasts to this log time. Check and removal are one
   * step, so no lease is granted for a blob that is being removed. The caller must check references and older leases.
   * @returns whether the blob is gone
   * @throws STORAGE_FAILED
   */
  collect(digest: Digest, logTimeMs: number): Promise<boolean>
  /**
   * Restores a blob that was set aside as unreadable, if its bytes can be read now and have the right hash.
   * @returns whether the blob is here now; false if no file was set aside, or it is still unreadable, or it is damaged
   * @throws STORAGE_FAILED
   */
  takeBack(digest: Digest): Promise<boolean>
  /** The blobs that have a file which was set aside. Those of an earlier process are known once `digests` has passed them. */
  readonly aside?: ReadonlySet<Digest>
  /** Removes the damaged file of a blob. An unreadable file is removed only if a good one is here. @throws STORAGE_FAILED */
  dropAside?(digest: Digest): Promise<void>
  /** Registers a handler that is called with each blob that a write has put on the disk. */
  onStored?(handler: (digest: Digest) => void): void
  /**
   * Lists all leases that were not dropped, including several for one blob. `unreadable` stands for a record that a crash
   * or the disk damaged. Garbage collection must then treat every blob as leased for the full duration.
   */
  leases(): AsyncIterable<Lease | 'unreadable'>
  /** Drops leases that ended before this log time. Some may remain for up to an hour longer. */
  dropLeases(beforeMs: number): Promise<void>
  /**
   * Whether the blob is here and would survive a power failure. `info` alone does not prove that: an earlier process may have
   * been killed between renaming the file and syncing its folder.
   * @throws STORAGE_FAILED
   */
  holds(digest: Digest): Promise<boolean>
  /** Like `list`, but without sizes, and only with blobs that would survive a power failure, as for `holds`. */
  digests(after?: Digest): AsyncIterable<Digest>
}
