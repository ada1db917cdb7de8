import type { FastifyPluginAsync } from 'fastify'
import type { BodyRule, RouteRule } from '../../../gateway/edge/route-rule.js'
import { ANYONE, PACKAGE_READ, PUBLISH, READ, SMALL } from '../../../gateway/edge/row-parts.js'
import type { FormatRoutes } from '../../../gateway/files/format-routes.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { LIMITS } from '../../../model/limit.js'
import { installRoutes } from './install-routes.js'
import { refusePython } from './pypi-refusal.js'
import { trustedPublishingRoutes } from './trusted-publishing-routes.js'
import { uploadRoutes } from './upload-routes.js'

/** The largest wheel, with its form. */
export const DISTRIBUTION_BODY: BodyRule = {
  ...PUBLISH,
  bytesMax: LIMITS.largeBlobBytesMax + GATEWAY_LIMITS.uploadFormBytesMax,
  tooLarge: { what: 'file', help: 'split the package' },
}

const TOKEN_EXCHANGE: RouteRule = { ...ANYONE, body: { ...SMALL, format: 'bytes' } }

/** Everything that pip, uv, twine, poetry and pdm ask for. */
export const PYPI_ROUTES: FormatRoutes = {
  rows: {
    'GET /simple': READ,
    'GET /simple/': PACKAGE_READ,
    'GET /simple/:name': READ,
    'GET /simple/:name/': PACKAGE_READ,
    'GET /files/:name/:file': PACKAGE_READ,
    'POST /': { role: 'publisher', body: DISTRIBUTION_BODY },
    'GET /_/oidc/audience': ANYONE,
    'POST /_/oidc/mint-token': TOKEN_EXCHANGE,
    // The token to end is in the body.
    'POST /_/oidc/burn-token': TOKEN_EXCHANGE,
  },
  plugin: pypiRoutes,
  rewriteUrl: pypiUrl,
}

function pypiRoutes(parts: GatewayParts): FastifyPluginAsync {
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
function pypiUrl(url: string): string {
  return url.startsWith('/_/oidc/') ? `/pypi${url}` : url.replace(UPLOAD, '/pypi/')
}
