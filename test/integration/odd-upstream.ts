import { createHash } from 'node:crypto'
import { createServer, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'

/** How the server answers a request instead of properly. */
export type Mischief = (response: ServerResponse) => void

/** A registry for npm and cargo with packages of a few bytes, which can misbehave at each path. */
export class OddUpstream implements AsyncDisposable {
  readonly #versions = new Map<string, Map<string, { bytes: Buffer; more: object; publishedAt: string }>>()
  readonly mischief = new Map<string, Mischief>()
  /** Paths that were asked for. */
  readonly asked: string[] = []
  #server: Server | undefined

  static async start(): Promise<OddUpstream> {
    const upstream = new OddUpstream()
    await upstream.listen(0)
    return upstream
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  port = 0

  async listen(port: number): Promise<void> {
    this.#server = createServer((request, response) => this.#answer(request.url ?? '', response))
    await new Promise<void>((resolve) => this.#server?.listen(port, '127.0.0.1', resolve))
    this.port = (this.#server.address() as AddressInfo).port
  }

  async stop(): Promise<void> {
    this.#server?.closeAllConnections()
    await new Promise((resolve) => this.#server?.close(resolve))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  publish(
    name: string,
    version: string,
    more: object = {},
    publishedAt = '2020-01-01T00:00:00.000Z',
    bytes = Buffer.from(`archive of ${name}@${version}`),
  ): Buffer {
    const versions = this.#versions.get(name) ?? new Map()
    this.#versions.set(name, versions.set(version, { bytes, more, publishedAt }))
    return bytes
  }

  withdraw(name: string, version: string): void {
    this.#versions.get(name)?.delete(version)
  }

  #answer(path: string, response: ServerResponse): void {
    this.asked.push(path)
    const odd = this.mischief.get(path)
    if (odd !== undefined) return odd(response)
    if (path === '/config.json') return void response.end(JSON.stringify({ dl: `${this.url}/crates` }))
    const [, name = '', version = ''] = /^\/(.+)\/-\/[^/]*-(\d+\.\d+\.\d+[^/]*)\.tgz$/.exec(path) ?? []
    const [, crate = name, number = version] = /^\/crates\/(.+)\/(.+)\/download$/.exec(path) ?? []
    const archive = this.#versions.get(crate)?.get(number)?.bytes
    if (archive !== undefined) return void response.end(archive)
    const wanted = decodeURIComponent(path.slice(1))
    if (wanted.includes('/') && !wanted.startsWith('@'))
      return this.#index(wanted.split('/').at(-1) ?? '', response)
    const versions = this.#versions.get(wanted)
    if (versions === undefined) return void response.writeHead(404).end('{}')
    const entries = [...versions].map(([version, { bytes, more }]) => {
      const integrity = `sha512-${createHash('sha512').update(bytes).digest('base64')}`
      const dist = { tarball: `${this.url}/${wanted}/-/x-${version}.tgz`, integrity }
      return [version, { name: wanted, version, license: 'MIT', dist, ...more }]
    })
    const time = Object.fromEntries([...versions].map(([version, { publishedAt }]) => [version, publishedAt]))
    response.end(
      JSON.stringify({
        name: wanted,
        versions: Object.fromEntries(entries),
        time,
        'dist-tags': { latest: entries.at(-1)?.[0] },
      }),
    )
  }

  #index(path: string, response: ServerResponse): void {
    const name = [...this.#versions.keys()].find((each) => each.toLowerCase() === path) ?? path
    const versions = this.#versions.get(name)
    if (versions === undefined) return void response.writeHead(404).end()
    const lines = [...versions].map(([vers, { bytes }]) =>
      JSON.stringify({
        name,
        vers,
        deps: [],
        features: {},
        yanked: false,
        cksum: createHash('sha256').update(bytes).digest('hex'),
      }),
    )
    response.end(lines.join('\n'))
  }
}
