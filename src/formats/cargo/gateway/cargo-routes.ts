import type { FastifyPluginAsync } from 'fastify'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { hasLoginPages } from '../../../gateway/login-pages.js'
import { crateRoutes } from './crate-routes.js'
import { indexRoutes } from './index-routes.js'
import { loginPage } from './login-page.js'
import { ownerRoutes } from './owner-routes.js'
import { trustedPublishingRoutes } from './trusted-publishing-routes.js'

/** Everything that cargo asks for (Cargo Book, "Running a Registry"). */
export function cargoRoutes(parts: GatewayParts): FastifyPluginAsync {
  return async (app) => {
    // Cargo shows people this address if they have no token, or a wrong one.
    app.addHook('onSend', async (request, reply) => {
      if (reply.statusCode === 401)
        reply.header('www-authenticate', `Cargo login_url="${encodeURI(parts.url('/cargo/me', request))}"`)
    })
    app.get('/me', async (request, reply) =>
      (await hasLoginPages(parts, request))
        ? reply.redirect(parts.url('/login/cargo', request))
        : reply
            .type('text/html; charset=utf-8')
            .header('content-security-policy', "default-src 'none'; style-src 'unsafe-inline'")
            .send(loginPage(parts.url('/cargo', request))),
    )
    indexRoutes(app, parts)
    crateRoutes(app, parts)
    ownerRoutes(app, parts)
    trustedPublishingRoutes(app, parts)
  }
}
