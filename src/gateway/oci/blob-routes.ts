import type { FastifyInstance } from 'fastify'
import { formatDigest, toImageDigest } from '../../model/image-name.js'
import type { GatewayParts } from '../gateway.js'
import { sendArchive } from '../package-file.js'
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
