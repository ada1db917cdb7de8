import type { FastifyRequest } from 'fastify'
import { tokenMissing, tokenOf } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { unlessRefused } from '../../../model/error.js'
import { repositoryName } from '../../../model/image-name.js'
import { looksLikeToken } from '../../../trust/token-text.js'
import { repositoryIn } from './oci-url.js'

/** What the token route gives to a client without credentials. A request with it counts as one without any. */
export const ANONYMOUS_TOKEN = 'anonymous'

export const TOKEN_PATH = '/v2/token'

export function isAnonymousToken(authorization: string | undefined): boolean {
  return authorization?.toLowerCase() === `bearer ${ANONYMOUS_TOKEN}`
}

/** Whether a client asks the token route for pulls alone. A login names no scope. */
export function asksOnlyToPull({ url }: Pick<FastifyRequest, 'url'>): boolean {
  if (!url.startsWith(`${TOKEN_PATH}?`)) return false
  const scopes = new URLSearchParams(url.slice(TOKEN_PATH.length))
    .getAll('scope')
    .flatMap((each) => each.split(' '))
  return scopes.length > 0 && scopes.every((each) => /^repository:.+:pull$/.test(each))
}

/** docker gives a mirror the login of the registry that it mirrors. Such a request counts as one without credentials. */
export function hasOtherLogin(request: Pick<FastifyRequest, 'url' | 'headers'>): boolean {
  return asksOnlyToPull(request) && !looksLikeToken(tokenOf(request.headers.authorization))
}

/** Returns the header `WWW-Authenticate` that sends a client to the token route (RFC 6750 §3). */
export function challengeOf(request: FastifyRequest, parts: Pick<GatewayParts, 'url'>): string {
  if (request.routeOptions.url === TOKEN_PATH) return 'Basic realm="ggen-market"'
  const { authorization } = request.headers
  const error = authorization && (isAnonymousToken(authorization) ? 'insufficient_scope' : 'invalid_token')
  const realm = `${originOf(request, new URL(parts.url('', request)))}${TOKEN_PATH}`
  const fields = Object.entries({ realm, service: 'ggen-market', scope: scopeOf(request), error })
  return `Bearer ${fields.flatMap(([name, value]) => (value ? `${name}="${value}"` : [])).join(',')}`
}

/**
 * Returns the origin that the client used: it may reach no other. The edge has checked that the host is ours, and no cache keeps a refusal.
 * @param configured stands in for the port and the scheme that a proxy dropped
 */
export function originOf(
  { protocol, host, headers }: Pick<FastifyRequest, 'protocol' | 'host' | 'headers'>,
  configured: URL,
): string {
  const origin = `${headers['x-forwarded-proto'] === 'https' ? 'https' : protocol}://${host}`
  const isConfigured = [configured.host, configured.hostname].includes(host.toLowerCase())
  return isConfigured || !URL.canParse(origin) ? configured.origin : new URL(origin).origin
}

function scopeOf(request: FastifyRequest): string | undefined {
  const { method, routeOptions } = request
  if (routeOptions.url === '/v2/_catalog') return 'registry:catalog:*'
  const ref = routeOptions.url?.includes(':name') ? unlessRefused(() => repositoryIn(request)) : undefined
  const isPush = routeOptions.url?.includes('/uploads/') || method === 'PUT'
  const actions = isPush ? 'pull,push' : method === 'DELETE' ? 'delete' : 'pull'
  return ref && `repository:${repositoryName(ref)}:${actions}`
}

/**
 * Call it before saying that something is not there. A restricted repository looks like a missing one, and containerd and oras send their
 * credentials only after a challenge.
 * @throws CALLER_UNKNOWN if the client has not been at the token route, unless the registry has no accounts
 */
export function challengeAnonymous(request: FastifyRequest, parts: Pick<GatewayParts, 'stateOf'>): void {
  const { grant } = parts.stateOf(request)
  if (request.headers.authorization === undefined && grant?.mode !== 'open') throw tokenMissing()
}
