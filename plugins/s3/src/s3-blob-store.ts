import { createHash } from 'node:crypto'
import {
  type BlobInfo,
  type BlobRange,
  type BlobStore,
  blobNotFound,
  boundsOf,
  countByListing,
  type Digest,
  type Expectation,
  LIMITS,
  MarketplaceError,
  type MetricsCollector,
  shuttingDown,
  verifyByReading,
} from 'ggen-marketplace/order'
import { ArrivingBlob } from './arriving-blob.js'
import { damagedKeyOf, digestOfKey, keyOf } from './blob-key.js'
import type { Bucket } from './bucket.js'
import { MultipartUpload, PART_BYTES } from './multipart-upload.js'
import { claim } from './owner-record.js'
import { SpoolFile } from './spool-file.js'

/** Where a large blob goes while it arrives. */
interface LargeBlob {
  add(part: Uint8Array): Promise<void>
  finish(info: BlobInfo): Promise<void>
  abort(): Promise<void>
}

/** The blob is in the bucket. What arrives is only hashed. */
const ALREADY_STORED: LargeBlob = { add: async () => {}, finish: async () => {}, abort: async () => {} }

/** Stores blobs as objects, which are named by their SHA-256. An object appears whole, and only after its bytes were hashed. */
export class S3BlobStore implements BlobStore, AsyncDisposable {
  readonly #arriving = new Set<LargeBlob>()
  #closed = false

  constructor(
    private readonly bucket: Bucket,
    private readonly metrics: MetricsCollector,
    /** S3 copies no larger object in one request. */
    private readonly copyBytesMax = 5_000_000_000,
  ) {}

  /**
   * Notes that these objects belong to a registry, or checks it. Two registries in one place would delete each other's blobs.
   * @throws FOLDER_FOREIGN if they belong to another one
   */
  claim(registryId: string): Promise<void> {
    return claim(this.bucket, registryId)
  }

  async write(source: AsyncIterable<Uint8Array>, expect: Expectation = {}): Promise<BlobInfo> {
    if (this.#closed) throw shuttingDown()
    const blob = new ArrivingBlob(source, expect)
    let large: LargeBlob | undefined
    let last: Uint8Array = new Uint8Array()
    try {
      for await (const part of blob.parts(PART_BYTES)) {
        if (part.length < PART_BYTES) last = part
        else large ??= await this.#beginLarge(expect.digest)
        await large?.add(part)
      }
      const info = blob.end()
      if (large === undefined) await this.bucket.create(keyOf(info.digest), last, info.digest)
      else await large.finish(info)
      return info
    } catch (error) {
      await large?.abort()
      throw this.#closed ? shuttingDown() : error
    } finally {
      if (large !== undefined) this.#arriving.delete(large)
    }
  }

  async info(digest: Digest): Promise<BlobInfo | undefined> {
    const found = await this.bucket.find(keyOf(digest))
    return found && { digest, sizeBytes: found.sizeBytes }
  }

  async read(
    digest: Digest,
    range?: BlobRange,
  ): Promise<{ readonly info: BlobInfo; readonly body: AsyncIterable<Uint8Array> }> {
    // The first request brings the size and the first bytes, which are all of a small blob. No connection stays open for a caller that
    // never reads on.
    const offset = range?.offset ?? 0
    const lengthBytes = Math.min(range?.lengthBytes ?? LIMITS.chunkBytesMax, LIMITS.chunkBytesMax)
    const first: Uint8Array[] = []
    let sizeBytes: number | undefined
    if (Number.isSafeInteger(offset) && offset >= 0 && Number.isSafeInteger(lengthBytes)) {
      const chunks = this.bucket.read(keyOf(digest), offset, offset + lengthBytes, (bytes) => {
        sizeBytes = bytes
      })
      for await (const chunk of chunks) first.push(chunk)
    }
    // There is no first byte of an empty range, or of one outside the blob.
    sizeBytes ??= (await this.info(digest))?.sizeBytes
    if (sizeBytes === undefined) throw blobNotFound(digest)
    const { start, end } = boundsOf(range, sizeBytes)
    const info = { digest, sizeBytes }
    return { info, body: this.#body(info, start, end, first) }
  }

  async delete(digest: Digest): Promise<void> {
    // One after the other: a request that is still repeated after this call has failed could remove a blob that was stored again.
    for (const key of [keyOf(digest), damagedKeyOf(digest)]) await this.bucket.remove(key)
  }

  async *list(after?: Digest): AsyncGenerator<BlobInfo> {
    for await (const { key, sizeBytes } of this.bucket.list(after && keyOf(after))) {
      const digest = digestOfKey(key)
      if (digest !== undefined) yield { digest, sizeBytes }
    }
  }

  verify(digest: Digest): Promise<boolean> {
    return verifyByReading(this, digest)
  }

  /** Lists the whole bucket: a request for every thousand blobs. */
  stats(): ReturnType<BlobStore['stats']> {
    return countByListing(this)
  }

  /** Ends all calls in progress, and removes what they have sent. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true
    await Promise.all([...this.#arriving].map((large) => large.abort()))
    this.bucket.close()
  }

  async #beginLarge(digest: Digest | undefined): Promise<LargeBlob> {
    const large = await this.#placeFor(digest)
    this.#arriving.add(large)
    return large
  }

  async #placeFor(digest: Digest | undefined): Promise<LargeBlob> {
    if (digest === undefined) return SpoolFile.open((bytes, info) => this.write(bytes, info))
    if ((await this.info(digest)) !== undefined) return ALREADY_STORED
    return MultipartUpload.begin(this.bucket, keyOf(digest))
  }

  /** Streams the bytes from `start` to `end`. If that is the whole blob, the last chunk waits until the hash is verified. */
  async *#body(
    info: BlobInfo,
    start: number,
    end: number,
    first: readonly Uint8Array[],
  ): AsyncGenerator<Uint8Array> {
    const hash = start === 0 && end === info.sizeBytes ? createHash('sha256') : undefined
    let at = start
    let held: Uint8Array | undefined
    for await (const chunk of this.#chunks(info.digest, start, end, first)) {
      hash?.update(chunk)
      at += chunk.length
      if (held !== undefined) yield held
      held = chunk
    }
    if (at !== end) throw blobNotFound(info.digest)
    const found = hash?.digest('hex') ?? info.digest
    if (found !== info.digest) throw await this.#damaged(info.digest, found)
    if (held !== undefined) yield held
  }

  async *#chunks(digest: Digest, start: number, end: number, first: readonly Uint8Array[]) {
    yield* first
    const firstBytes = first.reduce((sum, chunk) => sum + chunk.length, 0)
    yield* this.bucket.read(keyOf(digest), start + firstBytes, end)
  }

  /** Sets a damaged object aside, and returns the error to throw. */
  async #damaged(digest: Digest, found: string): Promise<MarketplaceError> {
    let moved = false
    try {
      moved = await this.#setAside(digest)
    } catch (error) {
      this.bucket.logger.error({ digest, error: String(error) }, 'a damaged blob could not be set aside')
    }
    return new MarketplaceError({
      reason: 'BLOB_CORRUPT',
      message: `${digest} is damaged in ${this.bucket.place}: it hashes to ${found}`,
      help: moved
        ? `it is now at ${damagedKeyOf(digest)}; copy the file from a backup to ${keyOf(digest)}`
        : 'read it again: the bytes may have changed on the way',
    })
  }

  async #copy(key: string, to: string, sizeBytes: number): Promise<void> {
    if (sizeBytes <= this.copyBytesMax) return this.bucket.copy(key, to)
    const upload = await MultipartUpload.begin(this.bucket, to)
    try {
      for await (const part of new ArrivingBlob(this.bucket.read(key, 0, sizeBytes), {}).parts(PART_BYTES))
        await upload.add(part)
      await upload.finish()
    } catch (error) {
      await upload.abort()
      throw error
    }
  }

  /** Moves an object if its bytes are really damaged. */
  async #setAside(digest: Digest): Promise<boolean> {
    const key = keyOf(digest)
    const before = await this.bucket.find(key)
    const hash = createHash('sha256')
    for await (const chunk of this.bucket.read(key, 0, before?.sizeBytes ?? 0)) hash.update(chunk)
    if (before === undefined || hash.digest('hex') === digest) return false
    await this.#copy(key, damagedKeyOf(digest), before.sizeBytes)
    // Another node may have moved it meanwhile, and a good copy may be in its place.
    if ((await this.bucket.find(key))?.version === before.version) await this.bucket.remove(key)
    this.bucket.logger.warn({ digest, found: damagedKeyOf(digest) }, 'a damaged blob was set aside')
    this.metrics.counter('blob_damaged_total', 'Blobs whose bytes were found damaged and set aside.')
    return true
  }
}
