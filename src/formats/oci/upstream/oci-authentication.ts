import { LRUCache } from 'lru-cache'
import { quietly } from '../../../model/quietly.js'
import type { UpstreamProtocol } from '../../../model/upstream-package.js'
import type { Clock } from '../../../runtime/clock.js'
import {
  type ReachedUpstream,
  readBody,
  type UpstreamClient,
  type UpstreamRequest,
  type UpstreamResponse,
} from '../../../upstream/upstream-client.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'

export const OCI_TOKEN_LIMITS = {
  /** One for each repository. */
  tokensMax: 1_000,
  tokenBytesMax: 64 * 1024,
} as const

/** The token specification's default for `expires_in`. */
const TOKEN_SECONDS = 60

export type OciRegistry = ReachedUpstream<UpstreamProtocol>
export type Patience = Pick<UpstreamRequest, 'retryWithinMs' | 'silenceMs'>
export type Read<T> = (response: UpstreamResponse) => Promise<T>

/** The `Authorization` header for a scope. */
interface Grant {
  readonly header: Promise<string | undefined>
  untilMs: number
}

interface Authenticated {
  readonly header: string | undefined
  readonly validMs: number
}

/** An answer with status 401 that says how to authenticate. */
interface Challenged {
  readonly challenge: string
  readonly response: UpstreamResponse
}

type Answered<T> = { readonly result: T } | Challenged

/** Sends requests to registries of images with token or Basic authentication, and caches their tokens. */
export class OciAuthentication {
  readonly #grants = new LRUCache<string, Grant>({ max: OCI_TOKEN_LIMITS.tokensMax })

  constructor(
    private readonly client: Pick<UpstreamClient, 'get'>,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
  ) {}

  /** Sends a request, and once more if the registry asks for credentials. */
  async send<T>(registry: OciRegistry, scope: string, request: UpstreamRequest, read: Read<T>): Promise<T> {
    const key = JSON.stringify([registry.url, registry.token, scope])
    const used = this.#validGrant(key)
    const ask = (token: string | undefined) =>
      this.client.get({ ...registry, token }, request, async (response): Promise<Answered<T>> => {
        const challenge = challengeOf(response)
        return challenge === undefined ? { result: await read(response) } : { challenge, response }
      })
    let answer = await ask(await used?.header)
    if ('challenge' in answer && isAt(registry, answer.response.url)) {
      const { challenge } = answer
      const grant = this.#renewed(key, used, () => this.#authenticate(registry, scope, challenge, request))
      answer = await ask(await grant.header)
    }
    if ('result' in answer) return answer.result
    const isRefused = isAt(registry, answer.response.url) || !/^bearer\s/i.test(answer.challenge)
    // Nobody reads the body of a refusal.
    return isRefused ? read(answer.response) : this.#sendAnonymously(registry, answer, request, read)
  }

  /** Asks the registry that a redirect leads to, with a token that it gives to everybody. It must not say where the password goes. */
  async #sendAnonymously<T>(
    registry: OciRegistry,
    { challenge, response: { url } }: Challenged,
    request: UpstreamRequest,
    read: Read<T>,
  ): Promise<T> {
    const anonymous = { ...registry, token: undefined }
    const { origin, pathname } = new URL(url)
    const [, name] = /^\/v2\/(.+)\/\w+\/[^/]+$/.exec(pathname) ?? []
    const scope = parameterIn(challenge, 'scope') ?? (name === undefined ? '' : `repository:${name}:pull`)
    const key = JSON.stringify([registry.url, origin, challenge, scope])
    const grant = this.#renewed(key, undefined, () =>
      this.#authenticate(anonymous, scope, challenge, request),
    )
    const redirected = { ...request, url, needsToken: true }
    return this.client.get({ ...registry, token: await grant.header }, redirected, (response) => {
      if (response.status === 401) this.#grants.delete(key)
      return read(response)
    })
  }

  #validGrant(key: string): Grant | undefined {
    const grant = this.#grants.get(key)
    return grant !== undefined && grant.untilMs > this.clock.monotonicMs() ? grant : undefined
  }

  /** Returns another grant than the refused one. Requests that need it at the same time share it. */
  #renewed(key: string, refused: Grant | undefined, authenticate: () => Promise<Authenticated>): Grant {
    const known = this.#validGrant(key)
    if (known !== undefined && known !== refused) return known
    const beganMs = this.clock.monotonicMs()
    const answer = authenticate()
    const grant = { header: answer.then(({ header }) => header), untilMs: Number.POSITIVE_INFINITY }
    answer
      .then(
        ({ validMs }) => beganMs + validMs,
        () => beganMs,
      )
      .then((untilMs) => {
        grant.untilMs = untilMs
      })
    this.#grants.set(key, grant)
    return grant
  }

  /** Answers a challenge: with the credentials themselves, or with a token from the service that it names. */
  async #authenticate(
    registry: OciRegistry,
    scope: string,
    challenge: string,
    { retryWithinMs, silenceMs }: Patience,
  ): Promise<Authenticated> {
    const { token } = registry
    const credentials =
      token === undefined || token.includes(' ')
        ? token
        : `Basic ${btoa(token.includes(':') ? token : `token:${token}`)}`
    const [, bearer] = /(?:^|,)\s*bearer\s(.*)/is.exec(challenge) ?? []
    if (bearer === undefined || /^bearer /i.test(credentials ?? ''))
      return { header: credentials, validMs: Number.POSITIVE_INFINITY }
    const realm = parameterIn(bearer, 'realm') ?? ''
    const service = parameterIn(bearer, 'service')
    if (!URL.canParse(realm))
      throw new UpstreamFailure(registry, 'it wants a token, and does not say from where')
    const url = new URL(realm)
    if (
      credentials !== undefined &&
      url.protocol !== 'https:' &&
      registry.url.startsWith('https:') &&
      url.host !== new URL(registry.url).host
    )
      throw new UpstreamFailure(registry, `its token service ${url.origin} does not encrypt`)
    if (service !== undefined) url.searchParams.set('service', service)
    if (scope !== '') url.searchParams.set('scope', scope)
    const request = {
      url: url.href,
      headers: { accept: 'application/json' },
      needsToken: true,
      kind: 'token' as const,
      retryWithinMs,
      silenceMs,
    }
    return this.client.get({ ...registry, token: credentials }, request, async (response) => {
      const { status } = response
      // Some refuse the token for a repository that does not exist. The registry then refuses too.
      if ([400, 403, 404].includes(status) || (status === 401 && credentials === undefined))
        return { header: undefined, validMs: 0 }
      if (status !== 200) throw unexpectedStatus(registry, `a token at ${url.origin}`, status)
      const body = await readBody(registry, response, OCI_TOKEN_LIMITS.tokenBytesMax)
      const fields: Readonly<Record<string, unknown>> = quietly(() => JSON.parse(body.toString())) ?? {}
      const given = fields.token || fields.access_token
      if (typeof given !== 'string' || !/^[!-~]+$/.test(given))
        throw new UpstreamFailure(registry, `${url.origin} answers without a token`)
      // A tenth of its time is left for the way.
      return { header: `Bearer ${given}`, validMs: (Number(fields.expires_in) || TOKEN_SECONDS) * 900 }
    })
  }
}

/** Returns how to authenticate, if an answer asks for it. */
export function challengeOf({ status, headers }: UpstreamResponse): string | undefined {
  const challenge = headers['www-authenticate']
  return status === 401 && challenge !== undefined ? String(challenge) : undefined
}

function parameterIn(challenge: string, name: string): string | undefined {
  return new RegExp(`\\b${name}=(?:"([^"]*)"|([^,\\s]*))`, 'i').exec(challenge)?.slice(1).join('')
}

export function isAt(registry: OciRegistry, url: string): boolean {
  return new URL(url).origin === new URL(registry.url).origin
}
