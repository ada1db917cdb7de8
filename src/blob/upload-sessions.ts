import { LRUCache } from 'lru-cache'
import { outOfOrder, type UploadState, uploadLost, uploadUnknown } from '../model/blob-upload.js'
import type { Digest } from '../model/content-hash.js'
import { checkDeclared, type Declared } from '../model/declared-blob.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { NodeId } from '../model/node-id.js'
import type { Clock, Timer } from '../runtime/clock.js'
import { entriesAtMost } from '../runtime/lru-limit.js'
import type { Expectation } from './blob-error.js'
import type { BlobInfo } from './blob-store.js'
import { ByteChannel } from './byte-channel.js'
import type { HeldBlob } from './replication.js'
import { shuttingDown } from './task-scope.js'

/** Ended uploads whose outcome is remembered. */
const ENDED_MAX = 10_000

/** An upload with its owner. Other keys and repositories cannot name it. */
export interface OwnedUpload extends UploadState {
  readonly keyId: string
  readonly repository: string
}

export interface AppendOptions {
  /** The whole blob, as far as it is known. It counts only for the first bytes. */
  readonly declared: Declared
  /** Limit on the bytes of all open uploads of the key. */
  readonly keyBytesMax: number
}

/** Uploads that take several calls. All methods throw BLOB_NOT_FOUND for one that has ended or is lost. */
export interface BlobUploads {
  /**
   * Adds bytes at `upload.sizeBytes`. Without a place, the upload begins anew. If the source fails, a new upload leaves nothing, and an
   * older one keeps what has arrived.
   * @throws SIZE_MISMATCH if they are out of order; QUOTA_EXCEEDED, OVERLOADED, and the errors of the source and of the blob store
   */
  append(upload: OwnedUpload, source: AsyncIterable<Uint8Array>, options: AppendOptions): Promise<UploadState>
  /** Returns the newest state. An upload that has not begun has no place. */
  status(upload: OwnedUpload): Promise<UploadState>
  /** Stores the blob on a majority. Idempotent. @throws HASH_MISMATCH, which ends the upload; SIZE_MISMATCH, NO_QUORUM */
  finish(upload: OwnedUpload, digest: Digest): Promise<HeldBlob>
  cancel(upload: OwnedUpload): Promise<void>
}

export interface UploadSessionsParts {
  readonly self: NodeId
  readonly blobs: { write(source: AsyncIterable<Uint8Array>, expect: Expectation): Promise<HeldBlob> }
  readonly clock: Clock
}

/** A write that stays open between calls, so that the blob is hashed and replicated while it arrives. */
class Session {
  sizeBytes = 0
  /** Set while no call uses it. */
  idle: Timer | undefined
  /** Set once no more bytes come. */
  digest: Digest | undefined
  readonly stored: Promise<HeldBlob>
  readonly #channel = new ByteChannel(() => this.#wake())
  #wake = () => {}

  constructor(
    blobs: UploadSessionsParts['blobs'],
    readonly keyId: string,
    declared: Declared,
  ) {
    const check = (info: BlobInfo) => checkDeclared(info, this.digest ? { digest: this.digest } : {})
    this.stored = blobs.write(this.#channel, { ...declared, check })
    this.stored.catch(() => this.#channel.leave())
  }

  /** Resolves once the write has taken the chunk. @throws why the write has failed */
  async add(chunk: Uint8Array): Promise<void> {
    const channel = this.#channel
    channel.push(chunk)
    while (channel.queuedBytes > 0)
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    if (channel.over) await this.stored
    this.sizeBytes += chunk.length
  }

  end(digest: Digest): void {
    this.digest = digest
    this.#channel.end()
  }

  /** Resolves once the write has removed what it had. */
  async abort(error: unknown): Promise<void> {
    this.idle?.cancel()
    this.#channel.fail(error)
    this.#wake()
    await this.stored.catch(() => {})
  }
}

/** The uploads whose bytes go to this node. They live in memory, and end with the process. */
export class UploadSessions implements BlobUploads, AsyncDisposable {
  /** The one that was used longest ago comes first. */
  readonly #open = new Map<string, Session>()
  readonly #ended = new LRUCache<string, HeldBlob | 'cancelled' | 'expired'>(entriesAtMost(ENDED_MAX))
  #isClosed = false

  constructor(private readonly parts: UploadSessionsParts) {}

  async append(
    upload: OwnedUpload,
    source: AsyncIterable<Uint8Array>,
    { declared, keyBytesMax }: AppendOptions,
  ): Promise<UploadState> {
    const isNew = upload.place === ''
    const session = isNew ? this.#begin(upload, declared) : this.#take(upload)
    const name = nameOf(upload)
    try {
      for await (const chunk of source) {
        this.#checkBytes(session.keyId, chunk.length, keyBytesMax)
        await session.add(chunk)
      }
    } catch (error) {
      if (isNew) await this.#drop(name, session, error)
      throw error
    } finally {
      this.#rest(upload, session)
    }
    const { sizeBytes } = session
    if (sizeBytes === 0) await this.#drop(name, session, uploadUnknown(upload.id))
    return { id: upload.id, place: sizeBytes === 0 ? '' : this.parts.self, sizeBytes }
  }

  async status(upload: OwnedUpload): Promise<UploadState> {
    const { id, place } = upload
    const session = this.#open.get(nameOf(upload))
    if (session !== undefined) return { id, place: this.parts.self, sizeBytes: session.sizeBytes }
    if (place === '' && !this.#ended.has(nameOf(upload))) return { id, place, sizeBytes: 0 }
    throw this.#gone(upload)
  }

  async finish(upload: OwnedUpload, digest: Digest): Promise<HeldBlob> {
    const name = nameOf(upload)
    const open = this.#open.get(name)
    if (open !== undefined && open.digest === undefined) this.#take(upload).end(digest)
    const held = await (open?.stored ?? this.#ended.get(name))
    if (typeof held !== 'object') throw this.#gone(upload)
    checkDeclared(held, { digest })
    return held
  }

  async cancel(upload: OwnedUpload): Promise<void> {
    const name = nameOf(upload)
    const session = this.#open.get(name)
    if (session === undefined && this.#ended.has(name)) throw this.#gone(upload)
    this.#ended.set(name, 'cancelled')
    if (session !== undefined) await this.#drop(name, session, uploadUnknown(upload.id))
  }

  /** Aborts the open uploads. One that has all its bytes ends with the blob store. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    const open = [...this.#open].filter(([, { digest }]) => digest === undefined)
    await Promise.all(open.map(([name, session]) => this.#drop(name, session, shuttingDown())))
  }

  #begin(upload: OwnedUpload, declared: Declared): Session {
    const { id, keyId, sizeBytes } = upload
    const name = nameOf(upload)
    if (this.#isClosed) throw shuttingDown()
    if (this.#ended.get(name) === 'cancelled') throw uploadUnknown(id)
    if (sizeBytes > 0) throw outOfOrder(sizeBytes, 0)
    // A client that got no answer sends its first request again.
    const before = this.#open.get(name)
    if (before !== undefined) void this.#drop(name, before, uploadLost(id, 'another request began it anew'))
    this.#ended.delete(name)
    this.#makeRoom(keyId)
    const session = new Session(this.parts.blobs, keyId, declared)
    this.#open.set(name, session)
    const ended = (held?: HeldBlob) => {
      if (this.#open.get(name) !== session) return
      session.idle?.cancel()
      this.#open.delete(name)
      if (held !== undefined) this.#ended.set(name, held)
    }
    session.stored.then(ended, () => ended())
    return session
  }

  /** Returns a session for the use of one call. */
  #take(upload: OwnedUpload): Session {
    const session = this.#open.get(nameOf(upload))
    if (session === undefined) throw this.#gone(upload)
    const { idle, sizeBytes } = session
    if (idle === undefined || sizeBytes !== upload.sizeBytes)
      throw outOfOrder(upload.sizeBytes, sizeBytes, idle === undefined)
    idle.cancel()
    session.idle = undefined
    return session
  }

  #rest(upload: OwnedUpload, session: Session): void {
    const name = nameOf(upload)
    if (this.#open.get(name) !== session) return
    this.#open.delete(name)
    this.#open.set(name, session)
    session.idle = this.parts.clock.after(LIMITS.blobUploadIdleMs, () => this.#expire(name, session))
  }

  #expire(name: string, session: Session): void {
    this.#ended.set(name, 'expired')
    void this.#drop(name, session, new Error('the upload has expired'))
  }

  #drop(name: string, session: Session, error: unknown): Promise<void> {
    if (this.#open.get(name) === session) this.#open.delete(name)
    return session.abort(error)
  }

  /** At a limit, the key with the most uploads loses the one that has been idle longest. So abandoned uploads block nobody. */
  #makeRoom(keyId: string): void {
    const counts = new Map<string, number>()
    for (const each of this.#open.values()) counts.set(each.keyId, (counts.get(each.keyId) ?? 0) + 1)
    const countOf = (key: string) => counts.get(key) ?? 0
    const isOwn = countOf(keyId) >= LIMITS.blobUploadsPerKeyMax
    if (!isOwn && this.#open.size < LIMITS.blobUploadsMax) return
    const [evicted] = [...this.#open]
      .filter(([, each]) => each.idle !== undefined && (!isOwn || each.keyId === keyId))
      .sort(([, a], [, b]) => countOf(b.keyId) - countOf(a.keyId))
    if (evicted === undefined) throw tooMany(isOwn ? countOf(keyId) : this.#open.size)
    this.#expire(...evicted)
  }

  #checkBytes(keyId: string, moreBytes: number, bytesMax: number): void {
    let bytes = moreBytes
    for (const each of this.#open.values()) if (each.keyId === keyId) bytes += each.sizeBytes
    if (bytes <= bytesMax) return
    throw new MarketplaceError({
      reason: 'QUOTA_EXCEEDED',
      field: 'size_bytes',
      message: `the unfinished uploads of key ${keyId} have at least ${bytes} bytes on this node, the limit is ${bytesMax}`,
      help: 'push fewer layers at once, or wait until abandoned uploads have expired',
      details: { limit: String(bytesMax) },
    })
  }

  #gone(upload: OwnedUpload): MarketplaceError {
    if (this.#ended.has(nameOf(upload))) return uploadUnknown(upload.id)
    return uploadLost(upload.id, `${this.parts.self} has restarted, or could not store it`)
  }
}

function nameOf({ keyId, repository, id }: OwnedUpload): string {
  return `${keyId} ${repository} ${id}`
}

function tooMany(count: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'OVERLOADED',
    message: `this node is already receiving ${count} uploads, its limit`,
    help: 'try again after a short wait',
  })
}
