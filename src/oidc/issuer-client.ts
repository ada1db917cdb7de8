import { LRUCache } from 'lru-cache'
import type { Configuration, CustomFetch } from 'openid-client'
import * as client from 'openid-client'
import type { Clock } from '../runtime/clock.js'
import type { Outbound } from '../runtime/outbound/outbound.js'
import { isUnknownClient } from './issuer-failure.js'

/** What an issuer says about itself is asked again after this long. */
const FRESH_MS = 10 * 60_000
const TIMEOUT_MS = 10_000
const ANSWER_BYTES_MAX = 512 * 1024
const CACHED_CLIENTS_MAX = 100

/** The OAuth client of this registry at an issuer. */
export interface OauthClient {
  readonly issuer: string
  readonly clientId: string
  readonly secret?: string | undefined
  readonly privateNetwork: boolean
}

/** What a browser has brought back from the issuer, with what the sign-in began with. */
export interface SignInCode {
  /** The redirect address, with the issuer's answer in its query. */
  readonly callbackUrl: string
  /** RFC 7636. */
  readonly codeVerifier: string
  readonly state: string
  readonly nonce: string
}

/** One for each way to send the client's secret, in the order in which they are tried. */
type Configurations = [Configuration, ...Configuration[]]

interface Cached {
  readonly atMs: number
  readonly configurations: Promise<Configurations>
}

/** This registry as a client of issuers. All methods throw the errors of openid-client and of the way out. */
export class IssuerClients {
  readonly #cache = new LRUCache<string, Cached>({ max: CACHED_CLIENTS_MAX })

  constructor(private readonly parts: { readonly outbound: Outbound; readonly clock: Clock }) {}

  async find(oauthClient: OauthClient): Promise<Configuration> {
    return (await this.#configurations(oauthClient))[0]
  }

  /** Exchanges a code for tokens. A refresh token is dropped. */
  async redeem(
    oauthClient: OauthClient,
    code: SignInCode,
  ): Promise<{ readonly identityToken: string; readonly accessToken: string }> {
    const tokens = await withEachMethod(await this.#configurations(oauthClient), (configuration) =>
      client.authorizationCodeGrant(configuration, new URL(code.callbackUrl), {
        pkceCodeVerifier: code.codeVerifier,
        expectedState: code.state,
        expectedNonce: code.nonce,
        idTokenExpected: true,
      }),
    )
    return { identityToken: tokens.id_token ?? '', accessToken: tokens.access_token }
  }

  /** Offers a code that does not exist. Most issuers authenticate the client first, so their refusal says whether that works. */
  async offerUnknownCode(oauthClient: OauthClient): Promise<void> {
    const request = { code: client.randomState(), code_verifier: client.randomPKCECodeVerifier() }
    await withEachMethod(await this.#discover(oauthClient), (configuration) =>
      client.genericGrantRequest(configuration, 'authorization_code', request),
    )
  }

  #configurations(oauthClient: OauthClient): Promise<Configurations> {
    const { issuer, clientId, secret, privateNetwork } = oauthClient
    const nowMs = this.parts.clock.monotonicMs()
    const key = JSON.stringify([issuer, clientId, secret, privateNetwork])
    const cached = this.#cache.get(key)
    if (cached !== undefined && nowMs - cached.atMs < FRESH_MS) return cached.configurations
    const configurations = this.#discover(oauthClient)
    this.#cache.set(key, { atMs: nowMs, configurations })
    // The next request tries again.
    configurations.catch(() => this.#cache.delete(key))
    return configurations
  }

  async #discover({ issuer, clientId, secret, privateNetwork }: OauthClient): Promise<Configurations> {
    const customFetch = fetchThrough(this.parts.outbound, privateNetwork)
    const execute = privateNetwork ? [client.allowInsecureRequests] : []
    const found = await client.discovery(new URL(issuer), clientId, undefined, client.None(), {
      [client.customFetch]: customFetch,
      execute,
    })
    if (secret === undefined) return [found]
    const server = found.serverMetadata()
    // OpenID Connect Discovery 1.0, section 3: the method is `client_secret_basic` if an issuer names none.
    const takesPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post') === true
    const configured = (method: client.ClientAuth) => {
      const configuration = new client.Configuration(server, clientId, undefined, method)
      configuration[client.customFetch] = customFetch
      for (const allow of execute) allow(configuration)
      return configuration
    }
    const basic = configured(basicAuthentication(secret))
    return takesPost ? [configured(client.ClientSecretPost(secret)), basic] : [basic]
  }
}

/** The library also encodes `-`, `_` and `.`, which OAuth does not demand. Some issuers decode nothing, and most ids and secrets have these. */
function basicAuthentication(secret: string): client.ClientAuth {
  return (_server, { client_id: clientId }, _body, headers) =>
    headers.set('authorization', `Basic ${btoa([clientId, secret].map(encodeURIComponent).join(':'))}`)
}

/** An issuer may list both ways to send a secret, and hold each client to one of them. The way that works comes first from then on. */
async function withEachMethod<Answer>(
  all: Configurations,
  request: (configuration: Configuration) => Promise<Answer>,
): Promise<Answer> {
  const [first, second] = all
  try {
    return await request(first)
  } catch (error) {
    if (second === undefined || !isUnknownClient(error)) throw error
    const answer = await request(second)
    all.splice(0, 2, second, first)
    return answer
  }
}

/** Returns a `fetch` that reaches private addresses only if an admin allows it. */
function fetchThrough(outbound: Outbound, mayBePrivate: boolean): CustomFetch {
  return async (url, { method, headers, body }) => {
    const answer = await outbound.send({
      url,
      headers,
      mayBePrivate,
      timeoutMs: TIMEOUT_MS,
      answerBytesMax: ANSWER_BYTES_MAX,
      method: method === 'POST' ? 'POST' : 'GET',
      ...(body != null && { body: String(body) }),
    })
    const fields = Object.entries(answer.headers).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)] as [string, string]],
    )
    const isEmpty = answer.status === 204 || answer.status === 304
    return new Response(isEmpty ? null : Buffer.from(answer.body), { status: answer.status, headers: fields })
  }
}
