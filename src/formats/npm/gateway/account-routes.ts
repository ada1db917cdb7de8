import type { FastifyInstance, FastifyRequest } from 'fastify'
import { effectiveRole, formatTokenRole } from '../../../client/calls/token-rights.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { EXPLAINS } from '../../../gateway/edge/route-rule.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { HttpError, notOffered } from '../../../gateway/gateway-error.js'
import { hasReason } from '../../../model/error.js'
import type { KeyId } from '../../../model/metadata.js'

const USER_PREFIX = 'org.couchdb.user:'
const KEY_ID = /^[0-9a-f]{16}$/

/** Accounts and their tokens. */
export function accountRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get('/-/whoami', async (request) => {
    const caller = parts.callerOf(request)
    const { keyId } = caller.requiredSigner
    const { account } = await caller.client.access.whoAmI()
    return { username: account ?? keyId }
  })

  // `npm owner` asks for this before it changes a list of owners. An owner without an account is known by its key.
  app.get<{ Params: { user: string } }>('/-/user/:user', async (request) => {
    const name = request.params.user.replace(USER_PREFIX, '')
    if (!KEY_ID.test(name)) await parts.callerOf(request).client.access.account(name)
    return { _id: `${USER_PREFIX}${name}`, name, email: '' }
  })

  app.delete<{ Params: { token: string } }>('/-/user/token/:token', async (request) => {
    await logOut(parts, request, request.params.token)
    return { ok: true }
  })

  app.get('/-/npm/v1/tokens', async (request) => {
    const caller = parts.callerOf(request)
    const { keyId } = caller.requiredSigner
    const { access } = caller.client
    const { account, roles, mode } = await access.whoAmI()
    const { links } = await caller.client.people.links()
    const now = { mode, links, nowMs: parts.clock.wallMs() }
    const keys = account === undefined ? [] : (await access.account(account)).keys
    const objects = keys.flatMap(({ keyId: key, addedAtMs, untilMs, token }) =>
      token === undefined
        ? []
        : [
            {
              key,
              // Clients show the beginning, and let people revoke a token by its text. The registry knows only its key.
              token: 'ggm_',
              name: token.label,
              created: new Date(addedAtMs).toISOString(),
              ...(untilMs !== undefined && { expires: new Date(untilMs).toISOString() }),
              readonly: effectiveRole(roles, token, now) === 'reader',
              role: formatTokenRole(roles, token, now),
              current: key === keyId,
            },
          ],
    )
    return { objects, total: objects.length, urls: {} }
  })

  app.post('/-/npm/v1/tokens', EXPLAINS, async () => {
    throw notOffered('a token cannot make tokens', 'make one with your own key: ggen-market token create')
  })

  app.delete<{ Params: { key: string } }>('/-/npm/v1/tokens/token/:key', async (request, reply) => {
    const { key } = request.params
    if (KEY_ID.test(key)) await revoke(parts.callerOf(request), key as KeyId)
    // `npm token revoke` sends a whole token if that is what it was given.
    else await revoke(parts.callerOf(request, `Bearer ${key}`))
    return reply.code(204).send()
  })

  const profile = async () => {
    throw notOffered(
      'accounts of this registry have no profile for npm to show or change',
      '`npm whoami` shows your name, and `ggen-market access list` your roles',
    )
  }
  app.get('/-/npm/v1/user', EXPLAINS, profile)
  app.post('/-/npm/v1/user', EXPLAINS, profile)
}

/** Ends a token, by default that of the caller itself. @throws NOT_ALLOWED */
async function revoke(caller: GatewayCaller, keyId = caller.requiredSigner.keyId): Promise<void> {
  try {
    await caller.client.access.change(caller.requiredSigner, { action: 'revokeKey', keyId })
  } catch (error) {
    if (!hasReason(error, 'NOT_ALLOWED')) throw error
    throw new HttpError(403, {
      reason: 'NOT_ALLOWED',
      message: 'a token can revoke only itself',
      help: `revoke this one with your own key: ggen-market token revoke ${keyId}`,
    })
  }
}

/**
 * Ends the token that a client throws away. A key that is no token of an account stays, since it may own packages. Clients keep the token on
 * disk if this fails, so one that does not work any more is no error.
 */
async function logOut(parts: GatewayParts, request: FastifyRequest, token: string): Promise<void> {
  try {
    const caller = parts.callerOf(request, `Bearer ${token}`)
    if ((await caller.client.access.whoAmI()).token !== undefined) await revoke(caller)
  } catch (error) {
    if (!hasReason(error, 'CALLER_UNKNOWN', 'KEY_REVOKED')) throw error
  }
}
