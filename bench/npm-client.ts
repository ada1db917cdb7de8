import { hash, randomBytes } from 'node:crypto'
import { Agent, request } from 'node:http'
import { packTarGz } from '../src/archive/tar-writer.js'
import { formatToken } from '../src/trust/token-text.js'
import { HttpReader } from './http-reader.js'

const TARBALL_TYPE = 'application/octet-stream'
const ANY_TOKEN = formatToken(randomBytes(32))

export interface HttpWrite {
  readonly method: string
  readonly path: string
  readonly body: Buffer
  readonly type?: string | undefined
}

/** The few requests of npm that a bench repeats, without npm around them. */
export class NpmClient {
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 64 })
  readonly #idle: HttpReader[] = []

  /**
   * @param registry address, without a slash at the end
   * @param token of an account, for a private registry
   */
  constructor(
    readonly registry: string,
    private readonly token?: string,
  ) {}

  /** Returns the number of bytes. */
  async get(path: string, accept = 'application/json'): Promise<number> {
    const registry = new URL(this.registry)
    let reader = this.#idle.pop()
    while (reader?.isClosed) reader = this.#idle.pop()
    reader ??= new HttpReader(registry)
    const bytes = await reader.get(`${registry.pathname.replace(/\/$/, '')}${path}`, accept, this.token)
    this.#idle.push(reader)
    return bytes
  }

  tarball(name: string, version: string): Promise<number> {
    return this.get(`/${name}/-/${name}-${version}.tgz`, TARBALL_TYPE)
  }

  publish(name: string, version: string, archive: Buffer): Promise<void> {
    return this.send(name, this.publishBody(name, version, archive))
  }

  /** Sends what {@link publishBody} made. */
  send(name: string, body: Buffer): Promise<void> {
    return this.put(`/${name.replace('/', '%2f')}`, body, 'application/json')
  }

  put(path: string, body: Buffer, type?: string): Promise<void> {
    return this.write({ method: 'PUT', path, body, type })
  }

  write({ method, path, body, type = TARBALL_TYPE }: HttpWrite): Promise<void> {
    const headers = { 'content-type': type, authorization: `Bearer ${this.token ?? ANY_TOKEN}` }
    return new Promise((resolve, reject) => {
      const call = request(`${this.registry}${path}`, { method, agent: this.#agent, headers }, (answer) => {
        answer.resume().on('error', reject)
        answer.on('end', () => {
          if ((answer.statusCode ?? 500) < 300) resolve()
          else reject(new Error(`${method} ${this.registry}${path}: ${answer.statusCode}`))
        })
      })
      call.on('error', reject)
      call.end(body)
    })
  }

  /** Making it takes this process a while, if the archive is large. */
  publishBody(name: string, version: string, archive: Buffer): Buffer {
    const file = `${name}-${version}.tgz`
    const dist = {
      shasum: hash('sha1', archive, 'hex'),
      integrity: `sha512-${hash('sha512', archive, 'base64')}`,
      tarball: `${this.registry}/${name}/-/${file}`,
    }
    const manifest = { name, version, description: DESCRIPTION, _id: `${name}@${version}`, dist }
    const attachment = {
      content_type: TARBALL_TYPE,
      data: archive.toString('base64'),
      length: archive.length,
    }
    const body = {
      _id: name,
      name,
      description: DESCRIPTION,
      'dist-tags': { latest: version },
      access: null,
      versions: { [version]: manifest },
      _attachments: { [file]: attachment },
    }
    return Buffer.from(JSON.stringify(body))
  }
}

const DESCRIPTION = 'a package of the bench'

/** A package of about this size that no compression makes smaller. */
export function npmArchive(name: string, version: string, bytes: number, readme?: Buffer): Promise<Buffer> {
  const manifest = Buffer.from(JSON.stringify({ name, version, description: DESCRIPTION }))
  return archiveOf({
    'package/package.json': manifest,
    'package/data.bin': randomBytes(bytes),
    ...(readme && { 'package/README.md': readme }),
  })
}

/** @param contents by their paths */
export async function archiveOf(contents: Readonly<Record<string, Buffer>>): Promise<Buffer> {
  const files = Object.entries(contents).map(([path, content]) => ({
    path,
    sizeBytes: content.length,
    executable: false,
    async *read() {
      yield content
    },
  }))
  const chunks: Uint8Array[] = []
  for await (const chunk of packTarGz(files)) chunks.push(chunk)
  return Buffer.concat(chunks)
}
