import type { FastifyInstance, FastifyRequest } from 'fastify'
import { tokenOf } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { HttpError } from '../../../gateway/gateway-error.js'
import { ANONYMOUS_TOKEN, asksOnlyToPull, hasOtherLogin } from './oci-challenge.js'
import { OciError } from './oci-refusal.js'

/** When a client asks again. Every request is authorized by itself, so this limits nothing. */
const EXPIRES_SECONDS = 3_600

/** Docker's token authentication. The gateway signs with the key of its caller, so the bearer token is the registry token itself. */
export function tokenRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get('/', { prefixTrailingSlash: 'slash' }, async (request) => {
    checkToken(request, parts)
    return {}
  })

  app.get('/token', async (request) => {
    // Never the cookie: scripts must not learn the token of a browser.
    const isOthers = hasOtherLogin(request) || (asksOnlyToPull(request) && hasUnknownKey(request, parts))
    const token = (isOthers ? '' : tokenOf(request.headers.authorization)) || ANONYMOUS_TOKEN
    if (token !== ANONYMOUS_TOKEN) checkToken(request, parts)
    return { token, access_token: token, expires_in: EXPIRES_SECONDS }
  })

  // containerd tries OAuth first. Every release of it falls back to GET after a 404.
  app.post('/token', async () => {
    throw new OciError(404, 'UNSUPPORTED', {
      reason: 'UNSUPPORTED',
      message: 'this registry has no OAuth grants',
      help: 'use GET, with your token as the password of Basic',
    })
  })
}

/** Whether the token is well formed, and no account here has it. It may be one of another ggen-market. */
function hasUnknownKey(request: FastifyRequest, parts: GatewayParts): boolean {
  const { mode, account, refusal } = parts.stateOf(request).grant ?? {}
  const { keyId } = parts.callerOf(request)
  return keyId !== undefined && mode !== 'open' && account === undefined && refusal === undefined
}

/** Where everybody may read, the edge lets a token pass that does not count. A login must fail. @throws CALLER_UNKNOWN, KEY_REVOKED */
function checkToken(request: FastifyRequest, parts: GatewayParts): void {
  const { grant } = parts.stateOf(request)
  const { keyId } = parts.callerOf(request)
  if (grant?.refusal !== undefined) throw grant.refusal
  if (!hasUnknownKey(request, parts)) return
  throw new HttpError(401, {
    reason: 'CALLER_UNKNOWN',
    message: `this registry does not know key ${keyId}`,
    help: 'a token works only in the registry that made it: make one here with `ggen-market token create`',
  })
}
