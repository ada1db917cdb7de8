import type { Configuration, CustomFetch } from 'openid-client'
import * as client from 'openid-client'
import type { ShownIssuer } from '../../client/calls/access-answers.js'
import type { Clock } from '../../runtime/clock.js'
import type { Outbound } from '../../runtime/outbound/outbound.js'

/** What an issuer says about itself is asked again after this long. */
const FRESH_MS = 10 * 60_000
const TIMEOUT_MS = 10_000
const ANSWER_BYTES_MAX = 512 * 1024

interface Known {
  readonly atMs: number
  readonly configuration: Promise<Configuration>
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
  find(issuer: ShownIssuer & { readonly clientId: string }): Promise<Configuration> {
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

  async #discover({
    issuer,
    clientId,
    privateNetwork,
  }: ShownIssuer & { readonly clientId: string }): Promise<Configuration> {
    const customFetch = fetchThrough(this.parts.outbound, privateNetwork)
    const execute = privateNetwork ? [client.allowInsecureRequests] : []
    const found = await client.discovery(new URL(issuer), clientId, undefined, client.None(), {
      [client.customFetch]: customFetch,
      execute,
    })
    const secret = this.parts.secrets.get(clientId)
    if (secret === undefined) return found
    const server = found.serverMetadata()
    // OpenID Connect Discovery 1.0, section 3: the method is `client_secret_basic` if an issuer names none.
    const takesPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post') === true
    const method = takesPost ? client.ClientSecretPost(secret) : client.ClientSecretBasic(secret)
    const configuration = new client.Configuration(server, clientId, undefined, method)
    configuration[client.customFetch] = customFetch
    for (const allow of execute) allow(configuration)
    return configuration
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
