import { hash } from 'node:crypto'
import type { Digest } from '../../../model/content-hash.js'
import { type MarketplaceError, unlessRefused } from '../../../model/error.js'
import {
  formatDigest,
  formatReference,
  isMediaType,
  type ManifestReference,
  toImageDigest,
} from '../../../model/image-name.js'
import { LIMITS } from '../../../model/limit.js'
import type { Clock } from '../../../runtime/clock.js'
import {
  type ContentPool,
  type ContentReader,
  NO_POOL,
  upstreamSender,
} from '../../../runtime/content/content-reader.js'
import type { OutboundStream } from '../../../runtime/outbound/outbound.js'
import { type Download, download, isFileStatus, type RemoteFile } from '../../../upstream/download.js'
import {
  readBody,
  type UpstreamClient,
  type UpstreamRequest,
  type UpstreamResponse,
} from '../../../upstream/upstream-client.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'
import { MANIFEST_TYPES, type ParsedManifest } from '../archive/image-manifest.js'
import { IMAGE_READERS } from '../archive/image-readers.js'
import type { ListPage, Referrer } from '../archive/list-page.js'
import {
  challengeOf,
  isAt,
  OciAuthentication,
  type OciRegistry,
  type Patience,
  type Read,
} from './oci-authentication.js'

export const OCI_CLIENT_LIMITS = {
  /** Of all pages of a list together. */
  listBytesMax: 16 * 1024 * 1024,
  listPagesMax: 1_000,
  /** They fit into one gRPC message. */
  referrersBytesMax: 3 * 1024 * 1024,
  /** A page of a list may have one JSON value for this many bytes of its size limit. */
  valueBytes: 32,
} as const

const MANIFEST_ACCEPT = Object.values(MANIFEST_TYPES).join(', ')

export type { OciRegistry, Referrer }

/** `doubtful`: the registry refuses. Docker Hub answers so for a repository that does not exist, and all do if the password is wrong. */
export type Absence = 'absent' | 'doubtful'

export interface FetchedManifest {
  readonly digest: Digest
  readonly mediaType: string
  readonly bytes: Uint8Array
  readonly parsed: ParsedManifest
}

/** public.ecr.aws refuses HEAD for blobs, an address that is signed for GET does, and some proxies refuse every HEAD. */
class HeadRefused extends Error {}

/** Ends the download of a blob that the registry does not give. */
class BlobAbsent extends Error {
  constructor(readonly absence: Absence) {
    super(absence)
  }
}

/** Reads from registries of images (OCI distribution specification), with token or Basic authentication. It verifies all digests. */
export class OciClient {
  readonly #authenticated: OciAuthentication

  constructor(
    private readonly client: Pick<UpstreamClient, 'get' | 'retrying'>,
    clock: Pick<Clock, 'monotonicMs'>,
    private readonly content: ContentPool = NO_POOL,
  ) {
    this.#authenticated = new OciAuthentication(client, clock)
  }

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
        const parsed = await this.content.run(
          upstreamSender(registry.upstream),
          IMAGE_READERS.parseManifest,
          bytes,
        )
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
    const found = await this.#list(registry, name, 'tags/list', IMAGE_READERS.readTagPage, patience)
    if (typeof found === 'string') return found
    return found.sort().filter((tag, at) => tag !== found[at - 1])
  }

  /** A registry without the referrers API has them in an index with the tag `sha256-HEX`. @throws UPSTREAM_FAILED */
  async referrers(
    registry: OciRegistry,
    name: string,
    subject: Digest,
    patience?: Patience,
  ): Promise<Referrer[]> {
    const list = (path: string) =>
      this.#list(
        registry,
        name,
        path,
        IMAGE_READERS.readReferrerPage,
        patience,
        OCI_CLIENT_LIMITS.referrersBytesMax,
      )
    const listed = await list(`referrers/${formatDigest(subject)}`)
    const found = typeof listed === 'string' ? await list(`manifests/sha256-${subject}`) : listed
    return typeof found === 'string' ? [] : found
  }

  /** Lists the repositories below the path of the address. Many registries do not. @throws UPSTREAM_FAILED */
  async catalog(registry: OciRegistry): Promise<string[] | Absence> {
    const found = await this.#list(registry, undefined, '_catalog', IMAGE_READERS.readCatalogPage)
    if (typeof found === 'string') return found
    const prefix = pathOf(registry)
    return found.flatMap((each) => (each.startsWith(prefix) ? [each.slice(prefix.length)] : []))
  }

  /** Tries address and credentials. @returns a doubt whether it is a registry. @throws UPSTREAM_FAILED */
  probe(registry: OciRegistry, patience: Patience): Promise<string | undefined> {
    const url = urlOf(registry, undefined, '')
    return this.#authenticated.send(
      registry,
      '',
      { url, headers: {}, ...patience },
      async ({ status, headers }) => {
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
      },
    )
  }

  /** Follows `Link` through all pages, or throws: a part must not look like the whole. */
  async #list<Entry>(
    registry: OciRegistry,
    name: string | undefined,
    path: string,
    reader: ContentReader<(body: Uint8Array, valuesMax: number) => ListPage<Entry>>,
    patience?: Patience,
    bytesMax: number = OCI_CLIENT_LIMITS.listBytesMax,
  ): Promise<Entry[] | Absence> {
    const pages: Entry[][] = []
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
          const valuesMax = bytesMax / OCI_CLIENT_LIMITS.valueBytes
          const read = await this.content
            .run(upstreamSender(registry.upstream), reader, body, valuesMax)
            .catch((error: Error) => ({ problem: `cannot be read: ${error.message}` }))
          if ('problem' in read) throw unusable(read.problem)
          pages.push(read.entries)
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
    return this.#authenticated.send<T | Absence>(registry, scope, request, async (response) => {
      const { status, url } = response
      if (isFileStatus(status, headers)) return read(response)
      if (status === 404) return 'absent'
      // Docker Hub answers 401 for a manifest of a repository that does not exist.
      if (more.method === 'HEAD' && (isBlob || challengeOf(response) === undefined)) throw new HeadRefused()
      if ((status === 401 || status === 403) && (isAt(registry, url) || challengeOf(response)))
        return 'doubtful'
      if (path.startsWith('referrers/') && [400, 405, 406].includes(status)) return 'absent'
      throw unexpectedStatus(registry, request.url, status)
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
