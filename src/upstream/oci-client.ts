import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { MANIFEST_TYPES, type ParsedManifest, parseManifest } from '../archive/oci/image-manifest.js'
import type { Digest } from '../model/content-hash.js'
import { type MarketplaceError, unlessRefused } from '../model/error.js'
import {
  formatDigest,
  formatReference,
  isMediaType,
  type ManifestReference,
  toImageDigest,
  toImageTag,
} from '../model/image-name.js'
import { exceededJsonLimit } from '../model/json-limits.js'
import { LIMITS } from '../model/limit.js'
import { quietly } from '../model/quietly.js'
import type { UpstreamProtocol } from '../model/upstream-package.js'
import type { Clock } from '../runtime/clock.js'
import type { OutboundStream } from '../runtime/outbound/outbound.js'
import { type Download, download, isFileStatus, type RemoteFile } from './download.js'
import {
  type ReachedUpstream,
  readBody,
  type UpstreamClient,
  type UpstreamRequest,
  type UpstreamResponse,
} from './upstream-client.js'
import { UpstreamFailure, unexpectedStatus } from './upstream-failure.js'

export const OCI_CLIENT_LIMITS = {
  /** One for each repository. */
  tokensMax: 1_000,
  tokenBytesMax: 64 * 1024,
  /** Of all pages of a list together. */
  listBytesMax: 16 * 1024 * 1024,
  listPagesMax: 1_000,
  /** They fit into one gRPC message. */
  referrersBytesMax: 3 * 1024 * 1024,
  /** A page of a list may have one JSON value for this many bytes of its size limit. */
  valueBytes: 32,
} as const

/** The token specification's default for `expires_in`. */
const TOKEN_SECONDS = 60
const MANIFEST_ACCEPT = Object.values(MANIFEST_TYPES).join(', ')

export type OciRegistry = ReachedUpstream<UpstreamProtocol>
type Patience = Pick<UpstreamRequest, 'retryWithinMs' | 'silenceMs'>
type Read<T> = (response: UpstreamResponse) => Promise<T>
type Fields = Readonly<Record<string, unknown>>

/** `doubtful`: the registry refuses. Docker Hub answers so for a repository that does not exist, and all do if the password is wrong. */
export type Absence = 'absent' | 'doubtful'

export interface FetchedManifest {
  readonly digest: Digest
  readonly mediaType: string
  readonly bytes: Uint8Array
  readonly parsed: ParsedManifest
}

/** An entry of a list of referrers, with all fields that the registry gave it. */
export type Referrer = Fields & { readonly digest: string }

/** public.ecr.aws refuses HEAD for blobs, an address that is signed for GET does, and some proxies refuse every HEAD. */
class HeadRefused extends Error {}

/** Ends the download of a blob that the registry does not give. */
class BlobAbsent extends Error {
  constructor(readonly absence: Absence) {
    super(absence)
  }
}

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

/** Reads from registries of images (OCI distribution specification), with token or Basic authentication. It verifies all digests. */
export class OciClient {
  readonly #grants = new LRUCache<string, Grant>({ max: OCI_CLIENT_LIMITS.tokensMax })

  constructor(
    private readonly client: Pick<UpstreamClient, 'get' | 'retrying'>,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
  ) {}

  /** Docker Hub does not count this as a pull. @param path such as `manifests/latest`. @throws UPSTREAM_FAILED */
  async head(
    registry: OciRegistry,
    name: string,
    path: string,
    patience?: Patience,
  ): Promise<{ readonly digest: Digest | undefined; readonly sizeBytes: number | undefined } | Absence> {
    const ask = (method: UpstreamRequest['method']) =>
      this.#find(registry, name, path, { ...patience, method }, async (response) => ({
        digest: statedDigest(response),
        sizeBytes: statedSize(response),
      }))
    try {
      return await ask('HEAD')
    } catch (error) {
      if (!(error instanceof HeadRefused)) throw error
      // The body stays unread.
      return ask(undefined)
    }
  }

  /** @throws UPSTREAM_FAILED */
  manifest(
    registry: OciRegistry,
    name: string,
    reference: ManifestReference,
    patience?: Patience,
  ): Promise<FetchedManifest | Absence> {
    const path = `manifests/${formatReference(reference)}`
    return this.#find(registry, name, path, { ...patience }, async (response) => {
      const bytes = await readBody(registry, response, LIMITS.manifestBytesMax)
      const digest = hash('sha256', bytes) as Digest
      const expected = 'digest' in reference ? reference.digest : (statedDigest(response) ?? digest)
      if (digest !== expected) throw otherDigest(registry, name, expected, digest)
      try {
        const parsed = parseManifest(bytes)
        const [sent] = String(response.headers['content-type']).split(';')
        const mediaType =
          !parsed.statesMediaType && isMediaType(sent) && sent.includes('/vnd.') ? sent : parsed.mediaType
        return { digest, mediaType, bytes, parsed }
      } catch (cause) {
        throw new UpstreamFailure(
          registry,
          `asked for ${name}/${path}, ${(cause as MarketplaceError).message}`,
          { cause },
        )
      }
    })
  }

  /** @param take as for {@link download}. @throws UPSTREAM_FAILED, and the errors of `take` */
  async blob<T extends object>(
    registry: OciRegistry,
    name: string,
    digest: Digest,
    take: (download: Download) => Promise<T>,
  ): Promise<T | Absence> {
    const path = `blobs/${formatDigest(digest)}`
    let isBegun = false
    const open = async (headers: Readonly<Record<string, string>>): Promise<OutboundStream> => {
      const found = await this.#find(registry, name, path, { headers }, async ({ detach }) => detach())
      if (typeof found === 'string')
        throw isBegun ? file.unusable('it no longer gives the blob') : new BlobAbsent(found)
      isBegun = true
      return found
    }
    const file: RemoteFile = {
      open,
      retrying: () => this.client.retrying(registry, urlOf(registry, name, path)),
      hash: { algorithm: 'sha256', value: Buffer.from(digest, 'hex').toString('base64') },
      isGzip: true,
      mismatch(found) {
        const hex = Buffer.from(found.slice('sha256-'.length), 'base64').toString('hex')
        return otherDigest(registry, name, digest, hex as Digest)
      },
      unusable: (why) => new UpstreamFailure(registry, `asked for ${name}/${path}, ${why}`),
    }
    try {
      return await download(file, take)
    } catch (error) {
      if (error instanceof BlobAbsent) return error.absence
      throw error
    }
  }

  /** In ASCII order. @throws UPSTREAM_FAILED */
  async tags(registry: OciRegistry, name: string, patience?: Patience): Promise<string[] | Absence> {
    const found = await this.#list(registry, name, 'tags/list', 'tags', patience)
    if (typeof found === 'string') return found
    const tags = found.flatMap(
      (each) => (typeof each === 'string' && unlessRefused(() => toImageTag(each))) || [],
    )
    return [...new Set(tags)].sort()
  }

  /** A registry without the referrers API has them in an index with the tag `sha256-HEX`. @throws UPSTREAM_FAILED */
  async referrers(
    registry: OciRegistry,
    name: string,
    subject: Digest,
    patience?: Patience,
  ): Promise<Referrer[]> {
    const list = (path: string) =>
      this.#list(registry, name, path, 'manifests', patience, OCI_CLIENT_LIMITS.referrersBytesMax)
    const listed = await list(`referrers/${formatDigest(subject)}`)
    const found = typeof listed === 'string' ? await list(`manifests/sha256-${subject}`) : listed
    const isReferrer = (each: unknown): each is Referrer =>
      digestIn((each as Fields | null)?.digest) !== undefined
    return typeof found === 'string' ? [] : found.filter(isReferrer)
  }

  /** Lists the repositories below the path of the address. Many registries do not. @throws UPSTREAM_FAILED */
  async catalog(registry: OciRegistry): Promise<string[] | Absence> {
    const found = await this.#list(registry, undefined, '_catalog', 'repositories')
    if (typeof found === 'string') return found
    const prefix = pathOf(registry)
    return found.flatMap((each) =>
      typeof each === 'string' && each.startsWith(prefix) ? [each.slice(prefix.length)] : [],
    )
  }

  /** Tries address and credentials. @returns a doubt whether it is a registry. @throws UPSTREAM_FAILED */
  probe(registry: OciRegistry, patience: Patience): Promise<string | undefined> {
    const url = urlOf(registry, undefined, '')
    return this.#send(registry, '', { url, headers: {}, ...patience }, async ({ status, headers }) => {
      // Some give anonymous clients a token only for a repository.
      if (
        status === 401 &&
        registry.token === undefined &&
        /^bearer /i.test(String(headers['www-authenticate']))
      )
        return undefined
      if (status === 401 || status === 403) throw unexpectedStatus(registry, url, status)
      return status === 200
        ? undefined
        : `${url} answers with status ${status}, so it may be no registry of images`
    })
  }

  /** Follows `Link` through all pages, or throws: a part must not look like the whole. */
  async #list(
    registry: OciRegistry,
    name: string | undefined,
    path: string,
    field: string,
    patience?: Patience,
    bytesMax: number = OCI_CLIENT_LIMITS.listBytesMax,
  ): Promise<unknown[] | Absence> {
    const pages: unknown[][] = []
    let bytes = 0
    const unusable = (why: string) =>
      new UpstreamFailure(registry, `its list ${urlOf(registry, name, path)} ${why}`)
    for (let url: string | undefined = urlOf(registry, name, path); url !== undefined; ) {
      if (pages.length === OCI_CLIENT_LIMITS.listPagesMax)
        throw unusable(`has more than ${pages.length} pages`)
      const page: { readonly next: string | undefined } | Absence = await this.#find(
        registry,
        name,
        path,
        { ...patience, url },
        async (response) => {
          const body = await readBody(registry, response, bytesMax)
          bytes += body.length
          if (bytes > bytesMax) throw unusable(`has more than ${bytesMax} bytes`)
          const limits = {
            depthMax: LIMITS.nestingLevelsMax,
            valuesMax: bytesMax / OCI_CLIENT_LIMITS.valueBytes,
          }
          const exceeded = exceededJsonLimit(body, limits)
          if (exceeded !== undefined) throw unusable(exceeded)
          const entries = quietly(() => JSON.parse(body.toString())[field] ?? [])
          if (!Array.isArray(entries)) throw unusable(`has no ${field}`)
          pages.push(entries)
          const [, next] = /<([^>]*)>[^,]*rel="?next/.exec(String(response.headers.link)) ?? []
          return {
            next: next && URL.canParse(next, response.url) ? new URL(next, response.url).href : undefined,
          }
        },
      )
      if (typeof page === 'string' && pages.length > 0) throw unusable('lacks a page')
      if (typeof page === 'string') return page
      url = page.next
    }
    return pages.flat()
  }

  #find<T>(
    registry: OciRegistry,
    name: string | undefined,
    path: string,
    more: Partial<UpstreamRequest>,
    read: Read<T>,
  ): Promise<T | Absence> {
    const scope = name === undefined ? 'registry:catalog:*' : `repository:${pathOf(registry)}${name}:pull`
    const headers = { accept: `${MANIFEST_ACCEPT}, */*`, 'accept-encoding': 'identity', ...more.headers }
    const isBlob = path.startsWith('blobs/')
    const kind = isBlob ? 'file' : path.startsWith('manifests/') ? 'manifest' : 'document'
    const request: UpstreamRequest = { url: urlOf(registry, name, path), kind, ...more, headers }
    return this.#send<T | Absence>(registry, scope, request, async (response) => {
      const { status, url } = response
      if (isFileStatus(status, headers)) return read(response)
      if (status === 404) return 'absent'
      // Docker Hub answers 401 for a manifest of a repository that does not exist.
      if (more.method === 'HEAD' && (status !== 401 || isBlob)) throw new HeadRefused()
      if ((status === 401 || status === 403) && (isAt(registry, url) || challengeOf(response)))
        return 'doubtful'
      if (path.startsWith('referrers/') && [400, 405, 406].includes(status)) return 'absent'
      throw unexpectedStatus(registry, request.url, status)
    })
  }

  /** Sends a request, and once more if the registry asks for credentials. */
  async #send<T>(registry: OciRegistry, scope: string, request: UpstreamRequest, read: Read<T>): Promise<T> {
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
    const scope = parameterIn(challenge, 'scope') ?? ''
    const key = JSON.stringify([registry.url, new URL(url).origin, challenge])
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
      const body = await readBody(registry, response, OCI_CLIENT_LIMITS.tokenBytesMax)
      const fields: Fields = quietly(() => JSON.parse(body.toString())) ?? {}
      const given = fields.token || fields.access_token
      if (typeof given !== 'string' || !/^[!-~]+$/.test(given))
        throw new UpstreamFailure(registry, `${url.origin} answers without a token`)
      // A tenth of its time is left for the way.
      return { header: `Bearer ${given}`, validMs: (Number(fields.expires_in) || TOKEN_SECONDS) * 900 }
    })
  }
}

/** As {@link OciClient.probe}, with no token from before. */
export function probeOciRegistry(
  client: Pick<UpstreamClient, 'get' | 'retrying'>,
  registry: OciRegistry,
  patience: Patience,
) {
  return new OciClient(client, { monotonicMs: () => 0 }).probe(registry, patience)
}

/** The path of an address begins the names of its repositories: `project/`, or empty. */
function pathOf({ url }: OciRegistry): string {
  return `${new URL(url).pathname}/`.replace(/^\/+(v2\/)?/, '')
}

function urlOf(registry: OciRegistry, name: string | undefined, path: string): string {
  return `${new URL(registry.url).origin}/v2/${name === undefined ? '' : `${pathOf(registry)}${name}/`}${path}`
}

function challengeOf({ status, headers }: UpstreamResponse): string | undefined {
  const challenge = headers['www-authenticate']
  return status === 401 && challenge !== undefined ? String(challenge) : undefined
}

function parameterIn(challenge: string, name: string): string | undefined {
  return new RegExp(`\\b${name}=(?:"([^"]*)"|([^,\\s]*))`, 'i').exec(challenge)?.slice(1).join('')
}

function isAt(registry: OciRegistry, url: string): boolean {
  return new URL(url).origin === new URL(registry.url).origin
}

function digestIn(text: unknown): Digest | undefined {
  return typeof text === 'string' ? unlessRefused(() => toImageDigest(text)) : undefined
}

function statedDigest({ headers }: UpstreamResponse): Digest | undefined {
  return digestIn(headers['docker-content-digest'])
}

function statedSize({ headers }: UpstreamResponse): number | undefined {
  return Number(headers['content-length']) || undefined
}

function otherDigest(registry: OciRegistry, name: string, expected: Digest, found: Digest): UpstreamFailure {
  return new UpstreamFailure(
    registry,
    `for ${name}@${formatDigest(expected)}, it gives bytes with ${formatDigest(found)}`,
    {
      help: 'nothing was kept. Try again, and tell whoever runs that registry if it stays so',
    },
  )
}
