import type { FastifyInstance } from 'fastify'
import { newBuildToken } from '../../../gateway/build-token.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { refuseOpenToken } from '../../../gateway/request-guard.js'
import { parseNpmName } from './npm-name.js'

interface Exchange {
  readonly Params: { readonly name: string }
}

/** What npm asks for before it publishes from a build: a token of this registry for that of GitHub or GitLab. */
export function trustedPublishingRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.post<Exchange>('/-/npm/v1/oidc/token/exchange/package/:name', async (request, reply) => {
    refuseOpenToken(request)
    const given = (request.headers.authorization ?? '').replace(/^bearer +/i, '')
    const { token, untilMs } = await newBuildToken(parts, given, 'npm', parseNpmName(request.params.name))
    const times = { created: new Date(parts.clock.wallMs()), expires: new Date(untilMs) }
    return reply
      .code(201)
      .header('cache-control', 'no-store')
      .send({ token_type: 'oidc', token, ...times })
  })
}
