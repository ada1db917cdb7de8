import { randomUUID } from 'node:crypto'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError, undefinedOn } from '../../model/error.js'
import { EMPTY_DIGEST, formatDigest, toImageDigest, toRepository } from '../../model/image-name.js'
import type { StreamedBody } from '../edge/streamed-body.js'
import type { GatewayParts } from '../gateway.js'
import { OciError } from './oci-refusal.js'
import { createdHeaders, pathIn, repositoryIn } from './oci-url.js'

interface UploadRoute {
  Params: { name: string; id: string }
  Querystring: Partial<Record<'digest' | 'mount' | 'from', string>>
  Body: StreamedBody
}

/** Uploads whose bytes come in one request. After a PATCH, the id of the upload is the digest of what has arrived. */
export function uploadRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const store = async (request: FastifyRequest<UploadRoute>) => {
    const { client } = parts.callerOf(request)
    const chunks = request.body.chunks[Symbol.asyncIterator]()
    const first = await chunks.next()
    if (first.done) return undefined
    return client.blobs.upload(
      (async function* () {
        yield first.value
        yield* request.body.chunks
      })(),
    )
  }
  const link = async (request: FastifyRequest<UploadRoute>, digest: Digest) => {
    const { client, requiredSigner } = parts.callerOf(request)
    await client.images.change(requiredSigner, { action: 'linkBlob', ref: repositoryIn(request), digest })
  }
  const finish = async (request: FastifyRequest<UploadRoute>, reply: FastifyReply) => {
    const [ref, digest] = [repositoryIn(request), toImageDigest(request.query.digest ?? '')]
    if (request.params.id === digest) await parts.callerOf(request).client.images.getBlob(ref, digest)
    else if (((await store(request))?.sha256 ?? EMPTY_DIGEST) === digest) await link(request, digest)
    else
      throw new MarketplaceError({
        reason: 'HASH_MISMATCH',
        message: `the blob does not have the digest ${formatDigest(digest)}`,
        help: 'push it again',
      })
    return reply
      .code(201)
      .headers(createdHeaders(ref, 'blobs', digest))
      .send()
  }

  app.post<UploadRoute>('/:name/blobs/uploads/', async (request, reply) => {
    const ref = repositoryIn(request)
    const { client, requiredSigner } = parts.callerOf(request)
    const { mount, from } = request.query
    if (mount !== undefined && from !== undefined) {
      const digest = toImageDigest(mount)
      const change = { action: 'linkBlob', ref, digest, from: toRepository(from) } as const
      if (await client.images.change(requiredSigner, change).catch(undefinedOn('BLOB_NOT_FOUND')))
        return reply
          .code(201)
          .headers(createdHeaders(ref, 'blobs', digest))
          .send()
    }
    await client.images.checkPush(requiredSigner, ref)
    if (request.query.digest !== undefined) return finish(request, reply)
    return reply
      .code(202)
      .headers({ location: pathIn(ref, `blobs/uploads/${randomUUID()}`), range: '0-0' })
      .send()
  })

  app.patch<UploadRoute>('/:name/blobs/uploads/:id', async (request, reply) => {
    const { sha256 = EMPTY_DIGEST, sizeBytes = 1 } = (await store(request)) ?? {}
    await link(request, sha256)
    const location = pathIn(repositoryIn(request), `blobs/uploads/${sha256}`)
    return reply
      .code(202)
      .headers({ location, range: `0-${sizeBytes - 1}` })
      .send()
  })

  app.put<UploadRoute>('/:name/blobs/uploads/:id', finish)

  const unknown = async () => {
    throw new OciError(404, 'BLOB_UPLOAD_UNKNOWN', {
      reason: 'BLOB_NOT_FOUND',
      message: 'there is no such upload',
      help: 'begin it again',
    })
  }
  app.get('/:name/blobs/uploads/:id', unknown)
  app.delete('/:name/blobs/uploads/:id', unknown)
}
