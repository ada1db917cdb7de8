import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { tmpdir } from 'node:os'
import { PassThrough } from 'node:stream'
import type { StoredFile } from '../archive/stored-file.js'
import type { MarketplaceClient, NewVersion } from '../client/marketplace-client.js'
import type { StoredContent } from '../interface/package-store.js'
import type { PublishReceipt, VersionAnswer } from '../interface/registry.js'
import { type Digest, sha256Hash } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { formatPackageId, type PackageId } from '../model/package-id.js'
import { formatQuotaScope } from '../model/quota-scope.js'
import type { FileHead } from '../model/release-file.js'
import { Spool } from '../runtime/spool.js'
import { CHUNK_BYTES } from './edge/request-body.js'
import type { StreamedBody } from './edge/streamed-body.js'
import type { GatewayParts } from './gateway.js'
import { HttpError } from './gateway-error.js'
import { GATEWAY_LIMITS } from './gateway-limits.js'
import { upTo } from './package-file.js'

export type SentArchive = StoredFile & StoredContent

/**
 * Sends a large archive to a node while it arrives. The nodes store it only when its hash follows, which waits until nothing speaks against the
 * publish. So a refused one leaves no blob, if it fits into the spool. If the node dies, or is of a release that needs the hash first, the archive is sent again from a spool.
 */
export class ArchiveUpload implements AsyncDisposable {
  readonly #pipe = new PassThrough()
  readonly #ended = new AbortController()
  readonly #stored: Promise<unknown>
  readonly #spool: Spool

  constructor(
    private readonly client: MarketplaceClient,
    private readonly parts: Pick<GatewayParts, 'local' | 'logger'>,
    private readonly bytesMax: number = LIMITS.blobBytesMax,
  ) {
    // In a container, only the folder of the node may be writable.
    const folders = parts.local === undefined ? [tmpdir()] : [tmpdir(), parts.local.temporaryFolder]
    this.#spool = new Spool(folders, GATEWAY_LIMITS.spoolBytesMax)
    this.#stored = client.blobs.upload(this.#pipe, { signal: this.#ended.signal })
    this.#stored.catch(() => this.#ended.abort())
    this.#pipe.on('error', () => {})
  }

  /**
   * Sends all chunks, and returns the archive as a file.
   * @param left ends the wait for a node
   * @throws LIMIT_EXCEEDED; the error of the upload once the spool cannot make up for it
   */
  async send(source: AsyncIterable<Uint8Array>, left: AbortSignal): Promise<SentArchive> {
    const { signal } = this.#ended
    const cancel = () => this.#ended.abort(left.reason)
    left.addEventListener('abort', cancel)
    const hash = createHash('sha256')
    let sizeBytes = 0
    for await (const chunk of source) {
      sizeBytes += chunk.length
      if (sizeBytes > this.bytesMax) throw tooLarge(this.bytesMax)
      const isTaken = signal.aborted || this.#pipe.write(chunk)
      const taken = isTaken || once(this.#pipe, 'drain', { signal }).catch(() => {})
      await Promise.all([taken, this.#spool.append(chunk)])
      if (signal.aborted && !this.#spool.isWhole) await this.#finish()
      hash.update(chunk)
    }
    left.removeEventListener('abort', cancel)
    const sha256 = hash.digest('hex') as Digest
    return { sha256, sizeBytes, read: (offset, lengthBytes) => upTo(lengthBytes, this.#read(sha256, offset)) }
  }

  /** Reads the archive again. Without a spool, the nodes must store it first. */
  async *#read(sha256: Digest, offset: number): AsyncGenerator<Uint8Array> {
    if (this.#spool.isWhole) return yield* this.#spool.read(offset)
    await this.#finish()
    yield* this.client.download({ sha256, offset })
  }

  /** @throws every error of a publish */
  async publish(version: NewVersion, { sha256, sizeBytes }: StoredContent): Promise<PublishReceipt> {
    const { client } = this
    const register = () => client.register(version, sha256Hash(sha256), { sizeBytes })
    // A node checks signer, owner and rules before it looks for the blob. It has the blob if this publish is a repeat.
    const repeated = await register().catch(unless('BLOB_MISSING'))
    if (repeated !== undefined) return repeated
    await this.#checkRoom(version.metadata.id, { sha256, sizeBytes })
    const isStored = await this.#finish()
    if (isStored) return register()
    return client.publish(version, { sha256, sizeBytes, read: () => this.#spool.read() })
  }

  /** Publishes it as one file of a version. @throws every error of `addFile` */
  async addFile(
    version: NewVersion,
    file: FileHead & { readonly identity: string },
  ): Promise<PublishReceipt> {
    const { client } = this
    const { name, identity, sha256, sizeBytes } = file
    const register = () => client.register({ ...version, file: { name, sha256, sizeBytes } })
    const repeated = await register().catch(unless('BLOB_MISSING'))
    if (repeated !== undefined) return repeated
    const known = (await this.#find(version.metadata.id))?.files?.find((each) => each.identity === identity)
    if (known !== undefined && known.sha256 !== sha256)
      throw exists(
        version.metadata.id,
        `already has ${known.name} with sha256 ${known.sha256}; offered: sha256 ${sha256}`,
      )
    if (await this.#finish()) return register()
    return client.addFile(version, name, { sha256, sizeBytes, read: () => this.#spool.read() })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort()
    this.#pipe.destroy()
    await this.#spool[Symbol.asyncDispose]()
  }

  /** Lets the hash follow. Returns false if the upload failed. @throws its error if there is no spool */
  async #finish(): Promise<boolean> {
    if (!this.#ended.signal.aborted && !this.#pipe.writableEnded) this.#pipe.end()
    try {
      await this.#stored
      return true
    } catch (error) {
      if (!this.#spool.isWhole)
        throw hasReason(error, 'UPLOAD_INCOMPLETE', 'UNSUPPORTED') ? again(error) : error
      this.parts.logger.info({ error }, 'an upload failed, and is sent again from its spool')
      return false
    }
  }

  /** @throws VERSION_EXISTS if the version was removed */
  #find(id: PackageId): Promise<VersionAnswer | undefined> {
    return this.client.get(id).catch((error: unknown) => {
      if (hasReason(error, 'PURGED')) throw exists(id, 'was removed, and its number is never given again')
      return unless('PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND')(error)
    })
  }

  /** Checks what a node checks only with the blob. @throws VERSION_EXISTS, QUOTA_EXCEEDED */
  async #checkRoom(id: PackageId, { sha256, sizeBytes }: StoredContent): Promise<void> {
    const { client } = this
    const found = await this.#find(id)
    const stored = found?.version.content?.sha256
    if (stored === sha256) return
    if (found !== undefined)
      throw exists(id, `already exists with sha256 ${stored ?? 'none'}; offered: sha256 ${sha256}`)
    const { bytes = 0, bytesMax } = (await client.quotas.of(id.namespace).catch(() => undefined))?.quota ?? {}
    if (bytesMax !== undefined && bytes + sizeBytes > bytesMax)
      throw new MarketplaceError({
        reason: 'QUOTA_EXCEEDED',
        message: `this version exceeds the quota of its namespace: ${bytes} of ${bytesMax} bytes are in use, and it needs ${sizeBytes} more`,
        help: `ask the operator of the cluster to raise it: ggen-market cluster quota ${formatQuotaScope(id.namespace)} --bytes N`,
      })
  }
}

/**
 * Reads a small archive into memory. Of a large one, it reads the start and reserves the memory of an {@link ArchiveUpload}.
 * @param heldBytesMax the largest that counts as small
 * @returns the chunks of a small archive, or all of a large one as a stream
 * @throws OVERLOADED; every error of the source
 */
export async function holdIfSmall(
  source: AsyncIterable<Uint8Array>,
  body: StreamedBody,
  heldBytesMax: number,
): Promise<Uint8Array[] | AsyncIterable<Uint8Array>> {
  const chunks = source[Symbol.asyncIterator]()
  const held: Uint8Array[] = []
  const { uploadStartBytes, uploadCostBytes } = GATEWAY_LIMITS
  // Also in base64, such a body has a large archive. Holding its start would only cost memory.
  const isLarge = body.announcedBytes > 2 * heldBytesMax
  let heldBytes = 0
  while (heldBytes <= (isLarge ? uploadStartBytes : heldBytesMax)) {
    const next = await chunks.next()
    if (next.done) return held
    const costBytes = Math.max(next.value.length, CHUNK_BYTES)
    body.hold(costBytes)
    heldBytes += costBytes
    held.push(next.value)
  }
  body.hold(uploadCostBytes - heldBytes)
  return (async function* () {
    for (let chunk = held.shift(); chunk !== undefined; chunk = held.shift()) yield chunk
    yield* { [Symbol.asyncIterator]: () => chunks }
  })()
}

function unless(...reasons: MarketplaceError['reason'][]): (error: unknown) => undefined {
  return (error) => {
    if (!hasReason(error, ...reasons)) throw error
    return undefined
  }
}

function exists(id: PackageId, how: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_EXISTS',
    message: `version ${formatPackageId(id)} ${how}`,
    help: 'versions never change: publish a higher one',
  })
}

function tooLarge(bytesMax: number): HttpError {
  return new HttpError(413, {
    reason: 'LIMIT_EXCEEDED',
    message: `the archive is too large: it may have ${bytesMax / 2 ** 20} MiB`,
    help: 'split the package, or remove files that its users do not need',
  })
}

/** npm repeats a request after 503. */
function again(cause: MarketplaceError): HttpError {
  return new HttpError(503, {
    reason: cause.reason,
    message: 'the node did not take the archive: it broke off, or runs an older release',
    help: 'publish again in a moment',
    cause,
  })
}
