import type { Configuration, CustomFetch } from 'openid-client'
import * as client from 'openid-client'
import type { ShownIssuer } from '../../client/calls/access-answers.js'
import type { Clock } from '../../runtime/clock.js'
import type { Outbound } from '../../runtime/outbound/outbound.js'

/** What an issuer says about itself is asked again after this long. */
const FRESH_MS = 10 * 60_000
const TIMEOUT_MS = 10_000
const ANSWER_BYTES_MAX = 512 * 1024

type PeopleIssuer = ShownIssuer & { readonly clientId: string }

/** One for each way to send the client's secret, in the order in which they are tried. */
type Configurations = [Configuration, ...Configuration[]]

interface Known {
  readonly atMs: number
  readonly configuration: Promise<Configurations>
}

/** This registry as a client of issuers. */
export class IssuerClients {
  readonly #known = new Map<string, Known>()

  /** @param secrets by the name of the client, for issuers that want one */
  constructor(
    private readonly parts: {
      readonly outbound: Outbound
      readonly clock: Clock
      readonly secrets: ReadonlyMap<string, string>
    },
  ) {}

  /** @throws the errors of openid-client and of the way out */
  async find(issuer: PeopleIssuer): Promise<Configuration> {
    return (await this.#configurations(issuer))[0]
  }

  /**
   * Exchanges a code for tokens. An issuer may list both ways to send a secret, and hold each client to one of them.
   * @throws as {@link find}
   */
  async redeem(
    issuer: PeopleIssuer,
    callback: URL,
    checks: client.AuthorizationCodeGrantChecks,
  ): Promise<client.TokenEndpointResponse> {
    const all = await this.#configurations(issuer)
    const [first, second] = all
    try {
      return await client.authorizationCodeGrant(first, callback, checks)
    } catch (error) {
      if (second === undefined || refusalIn(error)?.code !== 'invalid_client') throw error
      const tokens = await client.authorizationCodeGrant(second, callback, checks)
      all.splice(0, 2, second, first)
      return tokens
    }
  }

  #configurations(issuer: PeopleIssuer): Promise<Configurations> {
    const nowMs = this.parts.clock.monotonicMs()
    const name = JSON.stringify([issuer.issuer, issuer.clientId, issuer.privateNetwork])
    const known = this.#known.get(name)
    if (known !== undefined && nowMs - known.atMs < FRESH_MS) return known.configuration
    const configuration = this.#discover(issuer)
    this.#known.set(name, { atMs: nowMs, configuration })
    // The next request tries again.
    configuration.catch(() => this.#known.delete(name))
    return configuration
  }

  async #discover({ issuer, clientId, privateNetwork }: PeopleIssuer): Promise<Configurations> {
    const customFetch = fetchThrough(this.parts.outbound, privateNetwork)
    const execute = privateNetwork ? [client.allowInsecureRequests] : []
    const found = await client.discovery(new URL(issuer), clientId, undefined, client.None(), {
      [client.customFetch]: customFetch,
      execute,
    })
    const secret = this.parts.secrets.get(clientId)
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
    const basic = configured(client.ClientSecretBasic(secret))
    return takesPost ? [configured(client.ClientSecretPost(secret)), basic] : [basic]
  }
}

/** Returns the OAuth error with which an issuer has refused (RFC 6749, sections 4.1.2.1 and 5.2). */
export function refusalIn(
  error: unknown,
): { readonly code: string; readonly description?: string | undefined } | undefined {
  if (error instanceof client.AuthorizationResponseError || error instanceof client.ResponseBodyError)
    return { code: error.error, description: error.error_description }
  // The library reads no body after a challenge, and only a client that failed to authenticate gets one.
  if (!(error instanceof client.WWWAuthenticateChallengeError)) return undefined
  return { code: 'invalid_client', description: error.cause[0]?.parameters.error_description }
}

/** Returns the address by which an issuer calls itself, if its discovery failed because that is another one. */
export function namedIssuerIn(error: unknown): string | undefined {
  if (!(error instanceof client.ClientError) || error.code !== 'OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED')
    return undefined
  const { body } = Object(error.cause)
  return typeof body?.issuer === 'string' ? body.issuer : undefined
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
