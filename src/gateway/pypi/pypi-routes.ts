import type { FastifyPluginAsync } from 'fastify'
import type { GatewayParts } from '../gateway.js'
import { notFound } from '../gateway-error.js'
import { installRoutes } from './install-routes.js'
import { refusePython } from './pypi-refusal.js'
import { trustedPublishingRoutes } from './trusted-publishing-routes.js'
import { uploadRoutes } from './upload-routes.js'

/** Everything that pip, uv, twine, poetry and pdm ask for. */
export function pypiRoutes(parts: GatewayParts): FastifyPluginAsync {
  return async (app) => {
    app.setErrorHandler((error, request, reply) => refusePython(error, request, reply, parts.logger))
    app.setNotFoundHandler((request, reply) => {
      const help = `install from ${parts.url('/pypi/simple/', request)}, and upload to ${parts.url('/pypi/', request)}`
      return refusePython(notFound(`there is no ${request.method} here`, help), request, reply, parts.logger)
    })
    installRoutes(app, parts)
    uploadRoutes(app, parts)
    trustedPublishingRoutes(app, parts)
  }
}

const UPLOAD = /^\/pypi(?:\/legacy\/?)?(?=$|\?)/

/**
 * Writes an address as the routes have it.
 * - twine follows no redirect, so each usual spelling of the upload address is the same route.
 * - Clients look for trusted publishing at the root of the host.
 */
export function pypiUrl(url: string): string {
  return url.startsWith('/_/oidc/') ? `/pypi${url}` : url.replace(UPLOAD, '/pypi/')
}
