import { createHash } from 'node:crypto'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { blobMissing } from '../model/missing-blob.js'
import type { NodeId } from '../model/node-id.js'
import { checkArrived, type Expectation } from './blob-error.js'
import type { BlobInfo, BlobRange, BlobStore } from './blob-store.js'
import type { HeldBlob, Holding } from './replication.js'

export interface SharedBlobsParts {
  readonly store: BlobStore
  /** The one voter of the registry: what is in the store is on a majority. */
  readonly holder: NodeId
  /** Returns the log time from which a new lease starts. It is never later than that of an entry appended after the call. */
  leaseStartMs(): Promise<number>
}

/** The blobs of a registry whose nodes share one store for them. */
export class SharedBlobs implements BlobStore {
  constructor(private readonly parts: SharedBlobsParts) {}

  /** The lease starts before the first byte: what was removed in between is noticed then. */
  async write(source: AsyncIterable<Uint8Array>, { check, ...expect }: Expectation = {}): Promise<HeldBlob> {
    const holding = await this.#holding()
    const body = check === undefined ? source : checked(source, expect, check)
    return { ...(await this.parts.store.write(body, expect)), ...holding }
  }

  hold(source: AsyncIterable<Uint8Array>, expect?: Expectation): Promise<BlobInfo> {
    return this.write(source, expect)
  }

  /** @throws BLOB_MISSING, and the errors of the store */
  async ensure(digest: Digest): Promise<HeldBlob> {
    const holding = await this.#holding()
    const info = await this.parts.store.info(digest)
    if (info === undefined) throw blobMissing(digest)
    return { ...info, ...holding }
  }

  /** @throws BLOB_MISSING if one is gone */
  async findCommonHolders(blobs: readonly HeldBlob[]): Promise<Holding> {
    const leaseEndMs = Math.min(...blobs.map((blob) => blob.leaseEndMs))
    if (blobs.every(({ holders }) => holders.length > 0)) return { holders: [this.parts.holder], leaseEndMs }
    const found = await Promise.all(blobs.map(({ digest }) => this.ensure(digest)))
    return {
      holders: [this.parts.holder],
      leaseEndMs: Math.min(...found.map((blob) => blob.leaseEndMs)),
    }
  }

  info(digest: Digest): Promise<BlobInfo | undefined> {
    return this.parts.store.info(digest)
  }

  async isLost(digest: Digest): Promise<boolean> {
    return (await this.info(digest)) === undefined
  }

  read(digest: Digest, range?: BlobRange) {
    return this.parts.store.read(digest, range)
  }

  copyTo(_digest: Digest, member: NodeId): Promise<never> {
    return Promise.reject(
      new MarketplaceError({
        reason: 'UNSUPPORTED',
        field: 'target',
        message: `${member} keeps no packages itself: all nodes of this registry share one store`,
        help: 'there is nothing to copy',
      }),
    )
  }

  list(after?: Digest) {
    return this.parts.store.list(after)
  }

  verify(digest: Digest) {
    return this.parts.store.verify(digest)
  }

  stats() {
    return this.parts.store.stats()
  }

  delete(digest: Digest) {
    return this.parts.store.delete(digest)
  }

  async #holding(): Promise<Holding> {
    return {
      holders: [this.parts.holder],
      leaseEndMs: (await this.parts.leaseStartMs()) + LIMITS.blobLeaseMs,
    }
  }
}

/** Runs `check` before the stream ends, because a store need not know it. */
async function* checked(
  source: AsyncIterable<Uint8Array>,
  expect: Expectation,
  check: (info: BlobInfo) => void,
) {
  const hash = createHash('sha256')
  let sizeBytes = 0
  for await (const chunk of source) {
    // The store checks a declared digest.
    if (expect.digest === undefined) hash.update(chunk)
    sizeBytes += chunk.length
    yield chunk
  }
  checkArrived({ digest: expect.digest ?? (hash.digest('hex') as Digest), sizeBytes }, { ...expect, check })
}
