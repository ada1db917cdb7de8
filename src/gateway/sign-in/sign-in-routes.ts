import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import * as client from 'openid-client'
import type { ShownIssuer } from '../../client/calls/access-answers.js'
import { MarketplaceError } from '../../model/error.js'
import { NodeOutbound } from '../../runtime/outbound/node-outbound.js'
import type { GatewayParts } from '../gateway.js'
import { badRequest, notFound } from '../gateway-error.js'
import { IssuerClients, namedIssuerIn, refusalIn } from './issuer-client.js'
import { endCookie, readCookie, setCookie } from './sign-in-cookie.js'

/** The page that asks for a token, and gets it. */
const PAGE = '/account'
/** Of what an issuer says about a failure. */
const REASON_LENGTH_MAX = 300
/** SHA-256 in base64url. */
const NONCE = /^[\w-]{43}$/

interface Start {
  readonly Querystring: { readonly issuer?: string; readonly nonce?: string; readonly prompt?: string }
}

/**
 * Single sign-on (SSO) in a browser (OpenID Connect Core 1.0, section 3.1, with PKCE). The page makes a key, and passes the base64url SHA-256
 * of the public key as `nonce`. It gets the token of the issuer in the fragment of its address, which no server sees, and signs in with it. So
 * the gateway never has the key.
 */
export function signInRoutes(
  parts: GatewayParts,
  secrets: ReadonlyMap<string, string> = new Map(),
): FastifyPluginAsync {
  return async (app) => {
    const outbound = new NodeOutbound()
    app.addHook('onClose', async () => outbound.close())
    const clients = new IssuerClients({ outbound, clock: parts.clock, secrets })
    // A browser keeps the cookie of a sign-in for one name, so it must come back to that one.
    const here = ({ request }: FastifyReply) => parts.url('/sign-in', request)
    const callback = (reply: FastifyReply) => `${here(reply)}/callback`
    const noteFailure = (issuer: string, error: unknown) => {
      // The errors of the library can have the answer of the issuer, so only their names go further.
      const { code, cause } = error as { readonly code?: unknown; readonly cause?: unknown }
      const reason = [error, cause].find((each) => each instanceof MarketplaceError)?.reason
      parts.logger.info({ issuer, code, reason }, 'somebody could not sign in')
    }
    app.addHook('onRequest', async (_request, reply) => {
      reply.header('cache-control', 'no-store').header('referrer-policy', 'no-referrer')
    })

    app.get<Start>('/start', async ({ query }, reply) => {
      const { issuer: address, nonce = '' } = query
      if (typeof nonce !== 'string' || !NONCE.test(nonce))
        throw badRequest('nonce is not a SHA-256 in base64url', 'pass that of the new public key')
      const issuer = await issuerOf(parts, address)
      if (issuer === undefined)
        throw notFound('people cannot sign in with this issuer', 'see `ggen-market access issuer list`')
      const configuration = await clients.find(issuer).catch((error: unknown) => {
        noteFailure(issuer.issuer, error)
        return discoveryText(error)
      })
      if (typeof configuration === 'string') return refuse(reply, parts, configuration)
      const [state, verifier] = [client.randomState(), client.randomPKCECodeVerifier()]
      const url = client.buildAuthorizationUrl(configuration, {
        redirect_uri: callback(reply),
        scope: issuer.oauthScopes.join(' ') || 'openid',
        // The issuer may still have the session of whoever signed out here.
        ...(query.prompt === 'login' && { prompt: 'login' }),
        code_challenge: await client.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
        state,
        nonce,
      })
      const started = { issuer: issuer.issuer, state, nonce, verifier }
      return reply.header('set-cookie', setCookie(started, here(reply))).redirect(url.href)
    })

    app.get('/callback', async (request, reply) => {
      reply.header('set-cookie', endCookie(here(reply)))
      const started = readCookie(request.headers.cookie)
      const issuer = await issuerOf(parts, started?.issuer)
      if (started === undefined || issuer === undefined)
        return refuse(reply, parts, 'this sign-in was not started here, or took too long')
      try {
        const { search } = new URL(request.url, parts.url('/'))
        const tokens = await clients.redeem(issuer, new URL(`${callback(reply)}${search}`), {
          pkceCodeVerifier: started.verifier,
          expectedState: started.state,
          expectedNonce: started.nonce,
          idTokenExpected: true,
        })
        const fields = new URLSearchParams({ id_token: tokens.id_token ?? '' })
        // Only an SSO rule asks for more than the scope `openid`, and needs UserInfo.
        if (issuer.oauthScopes.length > 1) fields.set('access_token', tokens.access_token)
        return sendTokens(reply, parts, fields)
      } catch (error) {
        noteFailure(issuer.issuer, error)
        return refuse(reply, parts, textOf(error))
      }
    })
  }
}

/** Returns a listed issuer for people. Without an address, the first one. */
async function issuerOf(
  parts: GatewayParts,
  address: string | undefined,
): Promise<(ShownIssuer & { readonly clientId: string }) | undefined> {
  const issuers = await parts.anonymous.client.access.issuers()
  const found = issuers.find(
    ({ issuer, clientId }) => clientId !== undefined && (address === undefined || issuer === address),
  )
  return found?.clientId === undefined ? undefined : { ...found, clientId: found.clientId }
}

function discoveryText(error: unknown): string {
  const named = namedIssuerIn(error)?.slice(0, REASON_LENGTH_MAX)
  if (named === undefined) return 'the issuer does not answer as it should: try again later'
  return `the issuer calls itself ${named}. An admin must give exactly that address to \`ggen-market sso set\``
}

function textOf(error: unknown): string {
  const refusal = refusalIn(error)
  if (refusal !== undefined)
    return `the issuer refused: ${[refusal.code, refusal.description].filter(Boolean).join(': ').slice(0, REASON_LENGTH_MAX)}`
  if (error instanceof MarketplaceError) return error.message
  return 'the issuer did not confirm who you are'
}

function refuse(reply: FastifyReply, parts: GatewayParts, error: string): FastifyReply {
  return reply.redirect(`${parts.url(PAGE, reply.request)}#${new URLSearchParams({ error })}`)
}

/** Redirects in the body. A proxy has about 4 KiB for all headers of an answer, and a token with many groups is longer. */
function sendTokens(reply: FastifyReply, parts: GatewayParts, fields: URLSearchParams): FastifyReply {
  const address = `${parts.url(PAGE, reply.request)}#${fields}`.replace(
    /[&"<>]/g,
    (each) => `&#${each.charCodeAt(0)};`,
  )
  return reply
    .type('text/html; charset=utf-8')
    .header('content-security-policy', "default-src 'none'; frame-ancestors 'none'")
    .send(
      `<!doctype html><html lang="en"><title>Signing in</title><meta http-equiv="refresh" content="0; url=${address}"><a href="${address}">Continue</a></html>`,
    )
}
