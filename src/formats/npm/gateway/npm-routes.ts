import type { FastifyPluginAsync } from 'fastify'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { accessRoutes } from './access-routes.js'
import { accountRoutes } from './account-routes.js'
import { auditRoutes } from './audit-routes.js'
import { loginRoutes } from './login-routes.js'
import { ownerRoutes } from './owner-list.js'
import { packageRoutes } from './package-routes.js'
import { publishRoutes } from './publish-routes.js'
import { registryRoutes } from './registry-routes.js'
import { teamRoutes } from './team-routes.js'
import { trustedPublishingRoutes } from './trusted-publishing-routes.js'

/** Everything that npm, pnpm, yarn and bun ask for. */
export function npmRoutes(parts: GatewayParts): FastifyPluginAsync {
  return async (app) => {
    packageRoutes(app, parts)
    publishRoutes(app, parts)
    registryRoutes(app, parts)
    auditRoutes(app, parts)
    accountRoutes(app, parts)
    accessRoutes(app, parts)
    teamRoutes(app, parts)
    ownerRoutes(app, parts)
    loginRoutes(app, parts)
    trustedPublishingRoutes(app, parts)
  }
}

const SCOPED = /^(\/npm\/(?:-\/(?:package|org|npm\/v1\/attestations)\/)?(?:@|%40)[^/%?]+)\/(?=[^/?])/i
/** An archive: the path of another registry, the name, the scope once more, and the file. */
const ARCHIVE =
  /^\/npm(?:\/[^/?]+)*?\/((?:(?:@|%40)[^/%?]+\/)?[^/?]+)\/-\/(?:(?:@|%40)[^/?]+\/)?([^/?]+\.tgz(?:\/-rev\/[^/?]+)?(?:\?.*)?)$/
const TRAILING_SLASH = /^(\/npm\/[^?]*[^/?])\/(?=$|\?)/

/**
 * Writes an address as the routes have it.
 * - A scoped name is one part of the path: clients send `@scope%2fname`, `@scope%2Fname`, `%40scope/name` or `@scope/name`.
 * - Lock files of another registry keep its path when npm replaces the host, and may repeat the scope in the name of the file.
 * - Some clients ask for `/-/v1/search` at the root of the host, whatever the path of the registry is.
 */
export function npmUrl(url: string): string {
  const inNpm = url.startsWith('/-/') ? `/npm${url}` : url
  if (!inNpm.startsWith('/npm/')) return url
  return inNpm.replace(ARCHIVE, '/npm/$1/-/$2').replace(TRAILING_SLASH, '$1').replace(SCOPED, '$1%2f')
}
