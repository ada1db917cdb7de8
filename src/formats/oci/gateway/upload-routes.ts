import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { hasBody } from '../../../gateway/edge/request-body.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { isOutOfOrder, type UploadState } from '../../../model/blob-upload.js'
import type { Digest } from '../../../model/content-hash.js'
import { checkDeclared, sizeMismatch } from '../../../model/declared-blob.js'
import { hasReason, undefinedOn, unlessRefused } from '../../../model/error.js'
import { EMPTY_DIGEST, toImageDigest, toRepository } from '../../../model/image-name.js'
import { quoted } from '../../../model/quoted.js'
import { Semaphore } from '../../../runtime/semaphore.js'
import { OciError } from './oci-refusal.js'
import { createdHeaders, repositoryIn } from './oci-url.js'
import { newUpload, progressHeaders, uploadAt } from './upload-location.js'

interface UploadRoute {
  Params: { name: string; id?: string }
  Querystring: Partial<Record<'digest' | 'digest-algorithm' | 'mount' | 'from', string>>
  Body: StreamedBody
}

/** Uploads of blobs. A gateway keeps nothing between requests: `Location` says where the bytes are. */
export function uploadRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const turns = new Turns(parts)
  const handler =
    (answer: (upload: UploadRequest) => Promise<void>) =>
    async (request: FastifyRequest<UploadRoute>, reply: FastifyReply) => {
      try {
        await answer(new UploadRequest(request, reply, parts, turns))
      } catch (error) {
        throw toUploadRefusal(error, request.method)
      }
      return reply.send()
    }
  const location = '/:name/blobs/uploads/:id'
  app.post<UploadRoute>(
    '/:name/blobs/uploads/',
    handler((upload) => upload.post()),
  )
  app.patch<UploadRoute>(
    location,
    handler((upload) => upload.patch()),
  )
  app.put<UploadRoute>(
    location,
    handler((upload) => upload.put()),
  )
  app.get<UploadRoute>(
    location,
    handler((upload) => upload.get()),
  )
  app.delete<UploadRoute>(
    location,
    handler((upload) => upload.delete()),
  )
}

/** One request of an upload. Its methods set status and headers of the answer. */
class UploadRequest {
  readonly #ref
  readonly #images
  readonly #signer
  /** As the client knows it. */
  readonly #upload: UploadState

  constructor(
    private readonly request: FastifyRequest<UploadRoute>,
    private readonly reply: FastifyReply,
    parts: GatewayParts,
    private readonly turns: Turns,
  ) {
    const { client, requiredSigner } = parts.callerOf(request)
    const [ref, { keyId }, { id }] = [repositoryIn(request), requiredSigner, request.params]
    this.#ref = ref
    this.#images = client.images
    this.#signer = requiredSigner
    this.#upload = id === undefined ? newUpload(keyId, ref) : uploadAt(id, keyId, ref)
  }

  async post(): Promise<void> {
    const { digest, 'digest-algorithm': algorithm = 'sha256' } = this.request.query
    if (algorithm !== 'sha256')
      throw badRequest(`the algorithm ${quoted(algorithm)} is not supported`, 'use sha256', 'digest')
    if (await this.#mount()) return
    if (digest !== undefined) return this.#finish(this.#upload, toImageDigest(digest))
    await this.#images.checkPush(this.#signer, this.#ref)
    this.#progress(202, this.#upload)
  }

  async patch(): Promise<void> {
    const upload = await this.#located(this.#range()?.start)
    this.#progress(202, await this.turns.take(this.request, () => this.#append(upload)))
  }

  async put(): Promise<void> {
    const digest = toImageDigest(this.request.query.digest ?? '')
    const start = this.#range()?.start
    const hasBytes = start !== undefined || this.request.body.announcedBytes > 0
    // Without bytes of its own it means all that has arrived, also at an older `Location`.
    await this.#finish(await (hasBytes ? this.#located(start) : this.#latest()), digest)
  }

  async get(): Promise<void> {
    this.#progress(204, await this.#status())
  }

  async delete(): Promise<void> {
    await this.#images.cancelUpload(this.#signer, this.#ref, this.#upload)
    this.reply.code(204)
  }

  /** Without `from`, any repository is the source. Returns false if the source is missing or hidden. The client then uploads the blob. */
  async #mount(): Promise<boolean> {
    const { mount = '', from = '' } = this.request.query
    const digest = mount && unlessRefused(() => toImageDigest(mount))
    if (!digest) return false
    const source =
      from === ''
        ? await this.#images.findBlob(digest).catch(undefinedOn('BLOB_NOT_FOUND'))
        : unlessRefused(() => toRepository(from))
    if (!source) return false
    const change = { action: 'linkBlob', ref: this.#ref, digest, from: source } as const
    const linked = await this.#images.change(this.#signer, change).catch(undefinedOn('BLOB_NOT_FOUND'))
    if (linked !== undefined) this.#created(digest)
    return linked !== undefined
  }

  #status(): Promise<UploadState> {
    return this.#images.getUpload(this.#signer, this.#ref, this.#upload)
  }

  async #latest(): Promise<UploadState> {
    return this.#upload.place === '' ? this.#status() : this.#upload
  }

  /** Returns the upload as this request expects it. A `Content-Range` counts more than an older `Location`. */
  async #located(start = this.#upload.sizeBytes): Promise<UploadState> {
    return { ...(start === 0 ? this.#upload : await this.#latest()), sizeBytes: start }
  }

  async #append(upload: UploadState, digest?: Digest): Promise<UploadState> {
    const { body } = this.request
    const lengthBytes = this.#range()?.lengthBytes ?? body.announcedBytes
    body.hold(GATEWAY_LIMITS.blobUploadCostBytes)
    return this.#images
      .appendUpload(this.#signer, this.#ref, upload, body.chunks, { lengthBytes, digest })
      .catch((error: unknown) => {
        if (isOutOfOrder(error))
          this.reply.headers(
            progressHeaders(this.#ref, { ...upload, sizeBytes: Number(error.details.actual) }),
          )
        throw error
      })
  }

  async #finish(before: UploadState, digest: Digest): Promise<void> {
    const [images, signer, ref] = [this.#images, this.#signer, this.#ref]
    const link = async (upload: UploadState) => {
      if (upload.place !== '') return images.finishUpload(signer, ref, upload, digest)
      checkDeclared({ digest: EMPTY_DIGEST, sizeBytes: 0 }, { digest })
      return images.change(signer, { action: 'linkBlob', ref, digest })
    }
    if (hasBody(this.request.raw))
      await this.turns.take(this.request, async () => link(await this.#append(before, digest)))
    else
      await link(before).catch(async (error: unknown) => {
        if (!isOutOfOrder(error)) throw error
        return link(await this.#status())
      })
    this.#created(digest)
  }

  /** Reads `Content-Range`, which has no unit in this protocol. @throws INVALID_ARGUMENT, SIZE_MISMATCH */
  #range(): { readonly start: number; readonly lengthBytes: number } | undefined {
    const { 'content-range': text, 'content-length': length } = this.request.headers
    if (text === undefined) return undefined
    const [, first, last] = /^(?:bytes[ =])?(\d{1,15})-(\d{1,15})(?:\/(?:\d+|\*))?$/.exec(text) ?? []
    const lengthBytes = Number(last) - Number(first) + 1
    if (!(lengthBytes >= 0))
      throw new OciError(416, 'BLOB_UPLOAD_INVALID', {
        reason: 'INVALID_ARGUMENT',
        field: 'content-range',
        message: `the range ${quoted(text)} is not valid`,
        help: 'name the first and the last byte, as in 0-1023',
      })
    if (length !== undefined && Number(length) !== lengthBytes) throw sizeMismatch(lengthBytes, length)
    return { start: Number(first), lengthBytes }
  }

  #progress(status: number, upload: UploadState): void {
    this.reply.code(status).headers(progressHeaders(this.#ref, upload))
  }

  #created(digest: Digest): void {
    this.reply.code(201).headers(createdHeaders(this.#ref, 'blobs', digest))
  }
}

/** Lets the uploads of an account wait for each other. containerd sends all layers at once, and docker gives up after a 429. */
class Turns {
  readonly #accounts = new Map<string, { readonly semaphore: Semaphore; uses: number }>()

  constructor(private readonly parts: GatewayParts) {}

  async take<T>(request: FastifyRequest<UploadRoute>, send: () => Promise<T>): Promise<T> {
    const { clock } = this.parts
    const account = this.parts.stateOf(request).grant?.account ?? request.ip
    const queue = { clock, waitingMax: GATEWAY_LIMITS.connectionsMax, what: 'upload' }
    const turn = this.#accounts.get(account) ?? {
      semaphore: new Semaphore(GATEWAY_LIMITS.blobUploadsPerAccountMax, queue),
      uses: 0,
    }
    this.#accounts.set(account, turn)
    turn.uses++
    try {
      return await turn.semaphore.run(send, { signal: request.body.signal })
    } finally {
      if (--turn.uses === 0) this.#accounts.delete(account)
    }
  }
}

function toUploadRefusal(error: unknown, method: string): unknown {
  if (isOutOfOrder(error)) return new OciError(416, 'BLOB_UPLOAD_INVALID', error)
  if (!hasReason(error, 'BLOB_NOT_FOUND') || error.field !== 'upload') return error
  // docker and podman start again after either code, crane only after the first.
  const isLost = error.details.lost !== undefined && (method === 'PATCH' || method === 'PUT')
  return new OciError(404, isLost ? 'BLOB_UPLOAD_INVALID' : 'BLOB_UPLOAD_UNKNOWN', error)
}
