import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import * as client from 'openid-client'
import { isTestNonce } from '../../access/people/sso-test.js'
import type { ShownIssuer } from '../../client/calls/access-answers.js'
import { IssuerClients } from '../../oidc/issuer-client.js'
import { describeDiscovery, describeRefusal, ownErrorIn } from '../../oidc/issuer-failure.js'
import { NodeOutbound } from '../../runtime/outbound/node-outbound.js'
import type { GatewayParts } from '../gateway.js'
import { badRequest, notFound } from '../gateway-error.js'
import { endCookie, readCookie, setCookie } from './sign-in-cookie.js'

/** The page that asks for a token, and gets it. */
const PAGE = '/account'
/** SHA-256 in base64url. */
const NONCE = /^[\w-]{43}$/
const TEST_DONE =
  '<main><h1>The test is done</h1><p>Nobody was signed in. The admin who ran <code>ggen-market sso test</code> now sees your claims and teams there. You can close this page.</p></main>'

interface Start {
  readonly Querystring: { readonly issuer?: string; readonly nonce?: string; readonly prompt?: string }
}

/**
 * Single sign-on (SSO) in a browser (OpenID Connect Core 1.0, section 3.1, with PKCE). The page makes a key, and passes the base64url SHA-256
 * of the public key as `nonce`. It gets the token of the issuer in the fragment of its address, which no server sees, and signs in with it. So
 * the gateway never has the key.
 * @param secrets by client id, for issuers whose secret the nodes do not keep
 */
export function signInRoutes(
  parts: GatewayParts,
  secrets: ReadonlyMap<string, string> = new Map(),
): FastifyPluginAsync {
  return async (app) => {
    const outbound = new NodeOutbound()
    app.addHook('onClose', async () => outbound.close())
    const clients = new IssuerClients({ outbound, clock: parts.clock })
    const { people } = parts.anonymous.client
    // A browser keeps the cookie of a sign-in for one name, so it must come back to that one.
    const here = ({ request }: FastifyReply) => parts.url('/sign-in', request)
    const callback = (reply: FastifyReply) => `${here(reply)}/callback`
    const noteFailure = (issuer: string, error: unknown) => {
      // The errors of the library can have the answer of the issuer, so only their names go further.
      const { code } = error as { readonly code?: unknown }
      parts.logger.info({ issuer, code, reason: ownErrorIn(error)?.reason }, 'somebody could not sign in')
    }
    app.addHook('onRequest', async (_request, reply) => {
      reply.header('cache-control', 'no-store').header('referrer-policy', 'no-referrer')
    })

    app.get<Start>('/start', async ({ query }, reply) => {
      const { issuer: address, nonce = '' } = query
      if (typeof nonce !== 'string' || !(NONCE.test(nonce) || isTestNonce(nonce)))
        throw badRequest('nonce is not a SHA-256 in base64url', 'pass that of the new public key')
      const issuer = await issuerOf(parts, address)
      if (issuer === undefined)
        throw notFound('people cannot sign in with this issuer', 'see `ggen-market access issuer list`')
      const configuration = await clients.find(issuer).catch((error: unknown) => {
        noteFailure(issuer.issuer, error)
        return describeDiscovery(error)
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
      const secret = secrets.get(issuer.clientId)
      const { search } = new URL(request.url, parts.url('/'))
      const { state, nonce, verifier: codeVerifier } = started
      const code = { callbackUrl: `${callback(reply)}${search}`, codeVerifier, state, nonce }
      try {
        const tokens = issuer.hasClientSecret
          ? await people.redeemSignInCode({ issuer: issuer.issuer, ...code })
          : await clients.redeem({ ...issuer, secret }, code)
        if (isTestNonce(nonce)) {
          await people.finishSsoTest(tokens)
          return sendPage(reply, 'SSO test', TEST_DONE)
        }
        const fields = new URLSearchParams({ id_token: tokens.identityToken })
        // Only an SSO rule asks for more than the scope `openid`, and needs UserInfo.
        if (issuer.oauthScopes.length > 1) fields.set('access_token', tokens.accessToken)
        return sendTokens(reply, parts, fields)
      } catch (error) {
        noteFailure(issuer.issuer, error)
        return refuse(reply, parts, describeRefusal(error, secret))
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

function refuse(reply: FastifyReply, parts: GatewayParts, error: string): FastifyReply {
  return reply.redirect(`${parts.url(PAGE, reply.request)}#${new URLSearchParams({ error })}`)
}

/** Redirects in the body. A proxy has about 4 KiB for all headers of an answer, and a token with many groups is longer. */
function sendTokens(reply: FastifyReply, parts: GatewayParts, fields: URLSearchParams): FastifyReply {
  const address = `${parts.url(PAGE, reply.request)}#${fields}`.replace(
    /[&"<>]/g,
    (each) => `&#${each.charCodeAt(0)};`,
  )
  const refresh = `<meta http-equiv="refresh" content="0; url=${address}">`
  return sendPage(reply, 'Signing in', `${refresh}<a href="${address}">Continue</a>`)
}

function sendPage(reply: FastifyReply, title: string, html: string): FastifyReply {
  return reply
    .type('text/html; charset=utf-8')
    .header('content-security-policy', "default-src 'none'; frame-ancestors 'none'")
    .send(`<!doctype html><html lang="en"><title>${title}</title>${html}</html>`)
}
