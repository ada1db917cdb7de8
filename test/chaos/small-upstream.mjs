// An npm registry in this process, with one version of each package.
import { createHash } from 'node:crypto'
import { createServer } from 'node:http'

export const UPSTREAM_VERSION = '1.0.0'

export class SmallUpstream {
  /** By package name. */
  archives = new Map()
  #server = createServer((request, response) => this.#answer(request.url, response))

  /** @param host the address at which the nodes reach this machine */
  static async listen(host) {
    const upstream = new SmallUpstream()
    await new Promise((resolve) => upstream.#server.listen(0, host, resolve))
    upstream.url = `http://${host}:${upstream.#server.address().port}`
    return upstream
  }

  close() {
    this.#server.closeAllConnections()
    this.#server.close()
  }

  #answer(path, response) {
    const [, name, file] = path.split('/')
    const bytes = this.archives.get(name)
    if (bytes === undefined) return response.writeHead(404).end('{}')
    if (file !== undefined) return response.end(bytes)
    const version = UPSTREAM_VERSION
    const integrity = `sha512-${createHash('sha512').update(bytes).digest('base64')}`
    const dist = { tarball: `${this.url}/${name}/-/${name}-${version}.tgz`, integrity }
    const versions = { [version]: { name, version, dist } }
    response.end(JSON.stringify({ name, versions, 'dist-tags': { latest: version } }))
  }
}
