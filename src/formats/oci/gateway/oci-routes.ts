import type { FastifyPluginAsync, FastifyRequest } from 'fastify'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { hasReason } from '../../../model/error.js'
import { blobRoutes } from './blob-routes.js'
import { listRoutes } from './list-routes.js'
import { manifestRoutes } from './manifest-routes.js'
import { challengeAnonymous } from './oci-challenge.js'
import { OciError, refuseOci } from './oci-refusal.js'
import { tokenRoutes } from './token-routes.js'
import { uploadRoutes } from './upload-routes.js'

/** The OCI distribution API: everything that docker, podman, containerd, skopeo, crane, oras and helm ask for. */
export function ociRoutes(parts: GatewayParts): FastifyPluginAsync {
  return async (app) => {
    app.addHook('onSend', (_request, reply, _payload, done) => {
      reply.header('docker-distribution-api-version', 'registry/2.0')
      done()
    })
    app.setErrorHandler((error, request, reply) =>
      refuseOci(orChallenge(error, request, parts), request, reply, parts),
    )
    app.setNotFoundHandler((request, reply) => refuseOci(noRoute(request), request, reply, parts))
    tokenRoutes(app, parts)
    manifestRoutes(app, parts)
    blobRoutes(app, parts)
    listRoutes(app, parts)
    uploadRoutes(app, parts)
  }
}

function orChallenge(error: unknown, request: FastifyRequest, parts: GatewayParts): unknown {
  try {
    if (hasReason(error, 'PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND', 'BLOB_NOT_FOUND'))
      challengeAnonymous(request, parts)
    return error
  } catch (challenge) {
    return challenge
  }
}

function noRoute({ method }: FastifyRequest): OciError {
  return new OciError(404, 'UNSUPPORTED', {
    reason: 'UNSUPPORTED',
    message: `there is no ${method} here`,
    help: 'a path ends with /manifests/TAG, /blobs/DIGEST, /blobs/uploads/, /tags/list or /referrers/DIGEST',
  })
}
