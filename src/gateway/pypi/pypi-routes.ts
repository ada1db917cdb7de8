import type { FastifyPluginAsync } from 'fastify'
import type { GatewayParts } from '../gateway.js'

/** Everything that pip, uv, twine and poetry ask for. */
export function pypiRoutes(_parts: GatewayParts): FastifyPluginAsync {
  return async () => {}
}
