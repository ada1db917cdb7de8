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
import { NUGET_LAYOUT } from '../model/nuget-layout.js'
import { odataRoutes } from './odata-routes.js'
import { readRoutes } from './read-routes.js'
import { setWarning } from './warning-header.js'
import { writeRoutes } from './write-routes.js'

const FEED = '/v3'
/** Clients send a password only after a 401, and a restricted package answers 404. So this copy of the feed asks for one in every registry. */
const LOGIN_FEED = '/login/v3'

/** The sources of protocol 2. PowerShell knows that protocol by the end of the address. */
const V2_SOURCE = /^(\/nuget(?:\/login)?)\/api\/v2(\/[^?]*)?(\?.*)?$/s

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
    [`GET ${feed}/autocomplete`]: { ...PACKAGE_READ, ...challenge },
    [`GET ${feed}/symbols/*`]: { ...PACKAGE_READ, ...challenge },
    // It names no package either.
    [`GET ${feed}/odata`]: ANYONE,
    [`GET ${feed}/odata/*`]: { ...PACKAGE_READ, ...challenge },
    [`GET ${feed}/vulnerabilities/upstream.json`]: { ...READ, ...challenge },
    [`GET ${feed}/vulnerabilities/index.json`]: { ...READ, ...challenge },
    [`GET ${feed}/vulnerabilities/all.json`]: { ...READ, ...challenge },
    [`PUT ${feed}/package`]: { ...WRITE, body: PACKAGE_BODY },
    [`DELETE ${feed}/package/:id/:version`]: WRITE,
    [`POST ${feed}/package/:id/:version`]: WRITE,
  }
}

/** A feed of both protocols, and a symbol server. */
export const NUGET_ROUTES: FormatRoutes = {
  rows: { ...rowsOf(FEED), ...rowsOf(LOGIN_FEED) },
  plugin: nugetRoutes,
  rewriteUrl,
}

function rewriteUrl(url: string, method: string): string {
  const [, root, rest = '/', query = ''] = V2_SOURCE.exec(url) ?? []
  // Clients add a slash to the address for pushes.
  if (root === undefined) return url.replace(/^(\/nuget\/(?:login\/)?v3\/package)\/(?=$|\?)/, '$1')
  const path = rest.replace(/^\/+/, '/')
  const routed = path === '/' && method !== 'PUT' ? '/odata' : NUGET_LAYOUT.route(path, method)
  return root + FEED + routed + query
}

function nugetRoutes(parts: GatewayParts): FastifyPluginAsync {
  const nuspecs = new ManifestCache(parts)
  return async (app) => {
    app.setErrorHandler((error, request, reply) => refuse(error, request, reply, parts.logger))
    app.setNotFoundHandler(async (request) => {
      const source = parts.url(`${NUGET.basePath}${FEED}/index.json`, request)
      throw notFound(
        `there is no ${request.method} here`,
        `the source is ${source}, or ${parts.url(`${NUGET.basePath}/api/v2`, request)} for protocol 2`,
      )
    })
    for (const prefix of [FEED, LOGIN_FEED])
      app.register(
        async (feed) => {
          readRoutes(feed, parts, nuspecs)
          odataRoutes(feed, parts, nuspecs)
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
  else if (status !== 404 || !isRead) setWarning(reply, text)
  return reply.type('text/plain; charset=utf-8').send(`${text}\n`)
}
