import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import type { BodyRule, RouteRule } from '../../../gateway/edge/route-rule.js'
import { ANYONE, PACKAGE_READ, PUBLISH, READ } from '../../../gateway/edge/row-parts.js'
import type { FormatRoutes } from '../../../gateway/files/format-routes.js'
import { ManifestCache } from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { httpStatusOf, notFound } from '../../../gateway/gateway-error.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { refusalOf, setStatus, setStatusText } from '../../../gateway/refusal.js'
import { LIMITS } from '../../../model/limit.js'
import type { Logger } from '../../../runtime/logger.js'
import { NUGET } from '../model/nuget-format.js'
import { readRoutes } from './read-routes.js'
import { writeRoutes } from './write-routes.js'

const FEED = '/v3'
/** Clients send a password only after a 401, and a restricted package answers 404. So this copy of the feed asks for one in every registry. */
const LOGIN_FEED = '/login/v3'

/** Proxies read the head of an answer into a buffer of 4 KiB. */
const WARNING_LENGTH_MAX = 1_000

const PACKAGE_BODY: BodyRule = {
  ...PUBLISH,
  bytesMax: LIMITS.largeBlobBytesMax + GATEWAY_LIMITS.uploadFormBytesMax,
  tooLarge: { what: 'package', help: 'split it' },
}

const WRITE: RouteRule = { role: 'publisher', tokenHeader: 'x-nuget-apikey', followsChallenge: true }

function rowsOf(feed: string): Record<string, RouteRule> {
  const challenge = { followsChallenge: true, alwaysChallenges: feed === LOGIN_FEED }
  return {
    // It names no package, and `push --api-key` sends no key for it.
    [`GET ${feed}/index.json`]: ANYONE,
    [`GET ${feed}/content/:id/index.json`]: { ...PACKAGE_READ, ...challenge },
    [`GET ${feed}/content/:id/:version/:file`]: { ...PACKAGE_READ, ...challenge },
    [`GET ${feed}/registration/:id/:file`]: { ...PACKAGE_READ, ...challenge },
    [`GET ${feed}/search`]: { ...PACKAGE_READ, ...challenge },
    [`GET ${feed}/vulnerabilities/index.json`]: { ...READ, ...challenge },
    [`GET ${feed}/vulnerabilities/all.json`]: { ...READ, ...challenge },
    [`PUT ${feed}/package`]: { ...WRITE, body: PACKAGE_BODY },
    [`DELETE ${feed}/package/:id/:version`]: WRITE,
    [`POST ${feed}/package/:id/:version`]: WRITE,
  }
}

/** A feed of protocol 3, for `dotnet`, NuGet and Visual Studio. */
export const NUGET_ROUTES: FormatRoutes = {
  rows: { ...rowsOf(FEED), ...rowsOf(LOGIN_FEED) },
  plugin: nugetRoutes,
  // Clients add a slash to the address for pushes.
  rewriteUrl: (url) => url.replace(/^(\/nuget\/(?:login\/)?v3\/package)\/(?=$|\?)/, '$1'),
}

function nugetRoutes(parts: GatewayParts): FastifyPluginAsync {
  const nuspecs = new ManifestCache(parts)
  return async (app) => {
    app.setErrorHandler((error, request, reply) => refuse(error, request, reply, parts.logger))
    app.setNotFoundHandler(async (request) => {
      const source = parts.url(`${NUGET.basePath}${FEED}/index.json`, request)
      throw notFound(
        `there is no ${request.method} here`,
        `the source is ${source}. It has no protocol 2, and no symbols`,
      )
    })
    for (const prefix of [FEED, LOGIN_FEED])
      app.register(
        async (feed) => {
          readRoutes(feed, parts, nuspecs)
          writeRoutes(feed, parts)
        },
        { prefix },
      )
  }
}

/** Clients print the status line and a warning, but no body. Behind a proxy with HTTP/2, only the warning is left. */
function refuse(error: unknown, request: FastifyRequest, reply: FastifyReply, logger: Logger): FastifyReply {
  const known = refusalOf(error, request, logger)
  const { message, help, reason } = known
  const text = help === '' ? message : `${message}: ${help}`
  const isRead = request.method === 'GET' || request.method === 'HEAD'
  let status = httpStatusOf(known)
  // Clients print no reason for a 404.
  if (reason === 'PURGED' && isRead) status = 410
  // `--skip-duplicate` takes every 409 for a version that is there already.
  if (status === 409 && !isRead && reason !== 'VERSION_EXISTS') status = 400
  setStatus(reply, status, known)
  setStatusText(reply, text)
  if (status === 401) reply.header('www-authenticate', 'Basic realm="ggen-market"')
  // A restore meets 401 and 404 also if all is well, and a warning can fail a build.
  else if (status !== 404 || !isRead)
    reply.header('x-nuget-warning', text.replace(/[^ -~]+/g, '?').slice(0, WARNING_LENGTH_MAX))
  return reply.type('text/plain; charset=utf-8').send(`${text}\n`)
}
