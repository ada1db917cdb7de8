import type { FastifyPluginAsync } from 'fastify'
import { hasReason, type MarketplaceError } from '../model/error.js'
import { parseTilePath } from '../trust/transparency/tile.js'
import type { GatewayParts } from './gateway.js'
import { notFound } from './gateway-error.js'

/** The transparency log as tools for such logs read it (c2sp.org/tlog-tiles). */
export function logRoutes(parts: GatewayParts): FastifyPluginAsync {
  return async (app) => {
    app.get('/checkpoint', async (request, reply) => {
      const note = await parts.callerOf(request).client.log.note()
      return reply.type('text/plain; charset=utf-8').header('cache-control', 'no-cache').send(note)
    })
    app.get<{ Params: { '*': string } }>('/tile/*', async (request, reply) => {
      const tile = parseTilePath(request.params['*'])
      if (tile === undefined) throw noTile(request.url)
      const { client } = parts.callerOf(request)
      const bytes = await client.log.tile(tile).catch((error: unknown) => {
        const isAhead = hasReason(error, 'INVALID_ARGUMENT')
        throw isAhead ? noTile(request.url) : error
      })
      // A tile never changes. Whoever may not read the registry must not get it from a cache.
      return reply
        .type('application/octet-stream')
        .header('cache-control', 'private, max-age=31536000, immutable')
        .send(Buffer.from(bytes))
    })
  }
}

function noTile(url: string): MarketplaceError {
  return notFound(`there is no tile ${url}`, 'ask for tiles within the size of /log/checkpoint')
}
