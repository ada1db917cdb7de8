import { bytesToHex } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import {
  type BlobReference,
  type BlobUsage,
  decodeBlobReference,
  type ReferencedBlob,
  readBlobReference,
} from './blob/blob-references.js'
import { readLeasesEndedUntilMs } from './blob/ended-leases.js'
import { listLeft, readUnused, type Unused } from './blob/shared-garbage.js'
import { keys, ranges, successor, TABLE } from './key-layout.js'
import type { RangeReader } from './range-reader.js'
import { decodeBody, type StateReader } from './stored-value.js'
import { readLeasesVoidUntilMs } from './takedown/takedowns.js'

/** Reads which blobs one frozen state refers to. */
export class StoredBlobs {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
    private readonly logTimeMs: number,
  ) {}

  isReferenced(digest: Digest): boolean {
    return this.reference(digest) !== undefined
  }

  reference(digest: Digest): BlobReference | undefined {
    return readBlobReference(this.reader, digest)
  }

  /** Set for a blob that was taken down: see {@link readLeasesVoidUntilMs}. */
  leasesVoidUntilMs(digest: Digest): number | undefined {
    return readLeasesVoidUntilMs(this.reader, digest, this.logTimeMs)
  }

  /** See {@link readLeasesEndedUntilMs}. */
  leasesEndedUntilMs(): number {
    return readLeasesEndedUntilMs(this.reader)
  }

  /** See {@link Unused}. Undefined for a blob that is in use, or that nobody has looked at. */
  unused(digest: Digest): Unused | undefined {
    return readUnused(this.reader, digest)
  }

  /** Blobs that left a shared store, or began to, up to this log time. */
  listLeft(untilMs: number): Promise<readonly Digest[]> {
    return listLeft(this.ranges, untilMs)
  }

  /** Totals of all referenced blobs. Reads every reference. @param referencesOf returns how many of them count */
  async usage(referencesOf?: (digest: Digest) => number): Promise<BlobUsage> {
    let [blobs, references, bytes, sharedBytes] = [0, 0, 0, 0]
    for await (const [key, body] of this.ranges.pairs(ranges.table(TABLE.blob))) {
      const each = decodeBody(key, body, decodeBlobReference)
      const count = referencesOf?.(bytesToHex(key.subarray(1)) as Digest) ?? each.references
      if (count === 0) continue
      blobs++
      references += count
      bytes += each.sizeBytes
      sharedBytes += each.sizeBytes * (count - 1)
    }
    return { blobs, references, bytes, sharedBytes }
  }

  /** Blobs that some version refers to and that come after the given one, by ascending digest. */
  async list(after: Digest | undefined, limit: number): Promise<ReferencedBlob[]> {
    const table = ranges.table(TABLE.blob)
    const from = after === undefined ? table.from : successor(keys.blob(after))
    return this.ranges.list({ ...table, from, limit }, (key, body) => {
      const { sizeBytes, isCopied } = decodeBody(key, body, decodeBlobReference)
      return { digest: bytesToHex(key.subarray(1)) as Digest, sizeBytes: sizeBytes || undefined, isCopied }
    })
  }
}
