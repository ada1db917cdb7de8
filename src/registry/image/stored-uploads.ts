import { createHash, hash } from 'node:crypto'
import type { BlobInfo } from '../../blob/blob-store.js'
import type { AppendOptions, BlobUploads, OwnedUpload } from '../../blob/upload-sessions.js'
import { outOfOrder, type UploadState, uploadLost, uploadUnknown } from '../../model/blob-upload.js'
import type { Digest } from '../../model/content-hash.js'
import { checkDeclared } from '../../model/declared-blob.js'
import { MarketplaceError, undefinedOn } from '../../model/error.js'
import { EMPTY_DIGEST } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { once } from '../../runtime/streams.js'
import { takenDown } from '../../state/image/image-refusals.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { isHiddenBlob } from '../publish/uploaded-blob.js'
import { openView } from '../read-view.js'
import { readWhole } from './manifest-bytes.js'

const RECORD_BYTES_MAX = 512
/** The fields of {@link PartRecord}, in their order, after the hash of the upload's name. */
const RECORD = /^upload ([0-9a-f]{64}) ([0-9a-f]{64}) ([0-9a-f]{64}|) ([0-9a-f]{64}|) (\d+) (\d+) (\d+)$/

/** What one call has added to an upload. It is a blob itself, and its digest is the place of the upload. */
interface PartRecord {
  readonly part: Digest
  /** The place before. */
  readonly previous: string
  /** Hash of the upload's name and the part. Empty unless the part is hidden from the key. */
  readonly proof: string
  /** Both count the earlier parts too. */
  readonly parts: number
  readonly sizeBytes: number
  readonly atMs: number
}

/**
 * Uploads of nodes that share a store and cannot call each other. Each call stores its bytes as a blob, and the last joins them unless there is
 * only one. Garbage collection removes what is left. Anybody can upload a blob that looks like a record, so a record proves nothing by itself.
 */
export class StoredUploads implements BlobUploads {
  constructor(
    private readonly context: RegistryContext,
    private readonly options: CallOptions,
  ) {}

  async append(
    upload: OwnedUpload,
    source: AsyncIterable<Uint8Array>,
    options: AppendOptions,
  ): Promise<UploadState> {
    const { blobs, blobUploads, clock } = this.context
    const { id, place } = upload
    // A whole blob is finished at once, at the same node.
    if (place === '' ? options.declared.digest !== undefined : !isStored(upload))
      return blobUploads.append(upload, source, options)
    const before = place === '' ? { parts: 0, sizeBytes: 0 } : await this.#last(upload)
    if (before.sizeBytes !== upload.sizeBytes) throw outOfOrder(upload.sizeBytes, before.sizeBytes)
    if (before.parts >= LIMITS.blobUploadPartsMax) throw tooManyParts()
    const part = await this.#store(source)
    if (part.digest === EMPTY_DIGEST) return { id, place, sizeBytes: before.sizeBytes }
    const proof = (await this.#isHidden(part.digest)) ? await this.#proof(upload, part.digest) : ''
    const sizeBytes = before.sizeBytes + part.sizeBytes
    const fields = [part.digest, place, proof, before.parts + 1, sizeBytes, Math.floor(clock.wallMs())]
    const record = await blobs.write(once(Buffer.from(['upload', nameOf(upload), ...fields].join(' '))))
    return { id, place: record.digest, sizeBytes }
  }

  async status(upload: OwnedUpload): Promise<UploadState> {
    if (!isStored(upload)) return this.context.blobUploads.status(upload)
    return { id: upload.id, place: upload.place, sizeBytes: (await this.#last(upload)).sizeBytes }
  }

  async finish(upload: OwnedUpload, digest: Digest): Promise<ReplicatedBlob> {
    const { blobs, blobUploads, uploads } = this.context
    if (!isStored(upload)) return blobUploads.finish(upload, digest)
    const last = await this.#last(upload)
    const { sizeBytes } = last
    if (sizeBytes !== upload.sizeBytes) throw outOfOrder(upload.sizeBytes, sizeBytes)
    const records = [last]
    for (let record = last; record.previous !== ''; records.unshift(record)) {
      if (records.length >= LIMITS.blobUploadPartsMax) throw tooManyParts()
      record = await this.#read(upload, record.previous)
    }
    for (const { part, proof } of records) {
      const isOwn =
        !(await this.#isHidden(part)) || (proof !== '' && proof === (await this.#proof(upload, part)))
      if (!isOwn || (await blobs.info(part)) === undefined)
        throw uploadLost(upload.id, 'a part of it is gone')
    }
    if (records.length === 1) {
      const blob = await blobs.ensure(last.part)
      checkDeclared(blob, { digest, sizeBytes })
      return blob
    }
    async function* joined() {
      for (const { part } of records) yield* (await blobs.read(part)).body
    }
    await uploads.check(this.options.caller, sizeBytes)
    return blobs.write(joined(), { digest, sizeBytes })
  }

  async cancel(upload: OwnedUpload): Promise<void> {
    await (isStored(upload) ? this.#last(upload) : this.context.blobUploads.cancel(upload))
  }

  /** The part counts for its key until a repository has it, or it is removed. @throws QUOTA_EXCEEDED, PURGED */
  async #store(source: AsyncIterable<Uint8Array>): Promise<BlobInfo> {
    const { blobs, uploads, state } = this.context
    const { caller } = this.options
    using arriving = uploads.arrive(caller)
    let view: (StateView & AsyncDisposable) | undefined
    async function* counted() {
      for await (const chunk of source) {
        await uploads.check(caller, chunk.length)
        arriving.bytes += chunk.length
        yield chunk
      }
      view = await state.view({ consistency: 'stale' })
    }
    const check = ({ digest }: BlobInfo) => {
      const takedown = view?.takedowns.ofBlob(digest)
      if (takedown?.sha256 === digest) throw takenDown(takedown, digest)
    }
    const part = await blobs.write(counted(), { check }).finally(() => view?.[Symbol.asyncDispose]())
    uploads.add(caller, [part])
    return part
  }

  async #last(upload: OwnedUpload): Promise<PartRecord> {
    const record = await this.#read(upload, upload.place)
    if (this.context.clock.wallMs() - record.atMs > LIMITS.blobUploadIdleMs) throw uploadUnknown(upload.id)
    return record
  }

  async #read(upload: OwnedUpload, place: string): Promise<PartRecord> {
    const info = await this.context.blobs.info(place as Digest)
    const bytes = info && info.sizeBytes <= RECORD_BYTES_MAX ? await readWhole(this.context, info.digest) : ''
    const [, name, part, previous = '', proof = '', ...numbers] = RECORD.exec(bytes.toString()) ?? []
    if (name !== nameOf(upload)) throw uploadUnknown(upload.id)
    const [parts = 0, sizeBytes = 0, atMs = 0] = numbers.map(Number)
    return { part: part as Digest, previous, proof, parts, sizeBytes, atMs }
  }

  /** The same at every node: it does not count that the key uploaded it to this one. */
  async #isHidden(digest: Digest): Promise<boolean> {
    const { caller } = this.options
    if (caller?.visibility?.seesAll !== false) return false
    await using view = await openView(this.context, {}, this.options)
    return await isHiddenBlob(this.context, view, digest, {})
  }

  /** Only somebody who has the bytes can work it out. */
  async #proof(upload: OwnedUpload, part: Digest): Promise<string | undefined> {
    const opened = await this.context.blobs.read(part).catch(undefinedOn('BLOB_NOT_FOUND'))
    if (opened === undefined) return undefined
    const proof = createHash('sha256').update(nameOf(upload))
    for await (const chunk of opened.body) proof.update(chunk)
    return proof.digest('hex')
  }
}

/** The id of a node is shorter than a digest. */
function isStored({ place }: UploadState): boolean {
  return /^[0-9a-f]{64}$/.test(place)
}

function nameOf({ keyId, repository, id }: OwnedUpload): string {
  return hash('sha256', `${keyId} ${repository} ${id}`, 'hex')
}

function tooManyParts(): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'upload',
    message: `the upload has more than ${LIMITS.blobUploadPartsMax} chunks`,
    help: 'send larger ones',
    details: { limit: String(LIMITS.blobUploadPartsMax) },
  })
}
