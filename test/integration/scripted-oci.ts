// A registry of images as Docker Hub behaves: it wants a token from another server, and redirects blobs to a third.
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type Artifact, descriptorOf, indexOf } from './image-fixture.js'

export const PASSWORD = 'ann:secret'
/** Entries in one page of a list. */
const PAGE = 2

type Server = 'registry' | 'tokens' | 'store'

export class ScriptedOci implements Disposable {
  /** Such as `registry HEAD /v2/library/web/manifests/1`. */
  readonly asked: string[] = []
  /** The `Authorization` headers that the store got. */
  readonly leaked: string[] = []
  /** By repository, then by tag or digest. Repositories that begin with `private/` need the password. */
  readonly served = new Map<string, Map<string, Artifact>>()
  /** Answers in place of a server if it returns true. */
  intercept: ((line: string, response: ServerResponse) => boolean) | undefined
  hasReferrers = true
  readonly #servers = {
    registry: this.#server('registry'),
    tokens: this.#server('tokens'),
    store: this.#server('store'),
  }

  async start(): Promise<this> {
    for (const server of Object.values(this.#servers))
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return this
  }

  url(server: Server = 'registry'): string {
    return `http://127.0.0.1:${(this.#servers[server].address() as AddressInfo).port}`
  }

  offer(name: string, artifact: Artifact, ...tags: string[]): Artifact {
    const all = this.served.get(name) ?? new Map()
    this.served.set(name, all)
    for (const each of [artifact.digest, ...tags]) all.set(each, artifact)
    for (const each of [...artifact.blobs, ...artifact.manifests]) this.offer(name, each)
    return artifact
  }

  count(part: string): number {
    return this.asked.filter((line) => line.includes(part)).length
  }

  [Symbol.dispose](): void {
    for (const server of Object.values(this.#servers)) server.close().closeAllConnections()
  }

  #server(server: Server) {
    return createServer((request, response) => {
      const line = `${server} ${request.method} ${decodeURIComponent(request.url ?? '')}`
      this.asked.push(line)
      if (this.intercept?.(line, response)) return
      const url = new URL(request.url ?? '', this.url(server))
      const { authorization } = request.headers
      if (server === 'registry') return this.#answer(request, url, response)
      if (server === 'store') {
        if (authorization !== undefined) this.leaked.push(authorization)
        const [name = '', digest = ''] = url.pathname.slice(1).split('@')
        const bytes = this.served.get(name)?.get(digest)?.bytes ?? Buffer.alloc(0)
        return void response.writeHead(200, { 'content-length': bytes.length }).end(bytes)
      }
      const isKnown = authorization === `Basic ${btoa(PASSWORD)}`
      if (authorization !== undefined && !isKnown) return void response.writeHead(401).end()
      const scope = url.searchParams.get('scope') ?? ''
      const token = scope.includes('private/') && !isKnown ? 'none' : `for-${scope}`
      response.end(JSON.stringify({ token, expires_in: 300 }))
    })
  }

  #answer({ headers }: IncomingMessage, url: URL, response: ServerResponse): void {
    const [, name = '', kind, reference = ''] = /^\/v2\/(.*)\/(\w+)\/([^/]*)$/.exec(url.pathname) ?? []
    const isCatalog = url.pathname === '/v2/_catalog'
    const scope = isCatalog ? 'registry:catalog:*' : name && `repository:${name}:pull`
    const send = (status: number, more = {}, body: string | Buffer = '') =>
      void response.writeHead(status, more).end(body)
    if (headers.authorization !== `Bearer for-${scope}`)
      return send(401, {
        'www-authenticate': `Bearer realm="${this.url('tokens')}/token",service="scripted"`,
      })
    const list = (field: string, names: string[]) => {
      const rest = names.sort().filter((each) => each > (url.searchParams.get('last') ?? ''))
      const link = `<${url.pathname}?last=${rest[PAGE - 1]}>; rel="next"`
      send(200, rest.length > PAGE ? { link } : {}, JSON.stringify({ [field]: rest.slice(0, PAGE) }))
    }
    if (isCatalog) return list('repositories', [...this.served.keys()])
    const all = this.served.get(name)
    if (all === undefined) return send(name === '' ? 200 : 404)
    if (kind === 'tags')
      return list(
        'tags',
        [...all.keys()].filter((each) => !each.includes(':')),
      )
    if (kind === 'referrers' && this.hasReferrers) {
      const isAbout = ({ bytes }: Artifact) =>
        bytes.includes(`"subject":${JSON.stringify(descriptorOf(all.get(reference) as Artifact))}`)
      return send(200, {}, indexOf([...new Set(all.values())].filter(isAbout)).bytes)
    }
    const found = kind === 'referrers' ? undefined : all.get(reference)
    if (found === undefined) return send(404)
    if (kind === 'blobs') return send(307, { location: `${this.url('store')}/${name}@${reference}` })
    const { mediaType, digest, bytes } = found
    send(
      200,
      { 'content-type': mediaType, 'docker-content-digest': digest, 'content-length': bytes.length },
      bytes,
    )
  }
}
