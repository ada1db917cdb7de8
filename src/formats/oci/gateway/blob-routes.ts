import type { FastifyInstance } from 'fastify'
import { isReversed } from '../../../gateway/byte-range.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { HttpError } from '../../../gateway/gateway-error.js'
import { sendArchive } from '../../../gateway/package-file.js'
import { formatDigest, toImageDigest } from '../../../model/image-name.js'
import { quoted } from '../../../model/quoted.js'
import { findBlob } from './image-lookup.js'
import { repositoryIn } from './oci-url.js'

interface BlobRoute {
  Params: { name: string; digest: string }
}

const PATH = '/:name/blobs/:digest'

/** A blob is served only through a repository that holds it. */
export function blobRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get<BlobRoute>(PATH, async (request, reply) => {
    const [ref, digest] = [repositoryIn(request), toImageDigest(request.params.digest)]
    const blob = await findBlob(parts, request, ref, digest)
    if (request.method === 'GET' && isReversed(request.headers.range)) {
      if (blob.sizeBytes !== undefined) reply.header('content-range', `bytes */${blob.sizeBytes}`)
      throw new HttpError(416, {
        reason: 'INVALID_ARGUMENT',
        field: 'range',
        message: `the range ${quoted(request.headers.range ?? '')} ends before it begins`,
        help: 'name the first and the last byte, as in bytes=0-1023',
      })
    }
    reply.header('docker-content-digest', formatDigest(digest))
    return sendArchive(parts, parts.callerOf(request), blob, reply)
  })

  app.delete<BlobRoute>(PATH, async (request, reply) => {
    const [ref, digest] = [repositoryIn(request), toImageDigest(request.params.digest)]
    const { client, requiredSigner } = parts.callerOf(request)
    await client.images.change(requiredSigner, { action: 'unlinkBlob', ref, digest })
    return reply.code(202).send()
  })
}
