import { randomBytes } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { AccessChange } from '../../src/access/access-change.js'
import { toAccountName } from '../../src/access/account-name.js'
import { packTarGz } from '../../src/archive/tar-writer.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Gateway, GatewayOptions } from '../../src/gateway/gateway.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { newToken, startGateway } from './gateway-fixture.js'
import { collect, newSigner } from './package-fixture.js'
import { eventually, type TestCluster } from './test-cluster.js'

/** A cluster with an admin at the command line, and a gateway at which anybody can publish. */
export class TakedownSite implements AsyncDisposable {
  readonly #ada = newSigner()
  readonly #token = newToken()

  private constructor(
    readonly cluster: TestCluster,
    public gateway: Gateway,
  ) {}

  /** Takes over the cluster. */
  static async start(cluster: TestCluster, options: Partial<GatewayOptions> = {}): Promise<TakedownSite> {
    const site = new TakedownSite(cluster, await startGateway(cluster.endpoints, silentLogger, {}, options))
    const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
    await using admin = site.admin()
    await admin.access.change(site.#ada, changes.claim('ada'), secret.trim())
    await admin.access.change(site.#ada, changes.mode('open'))
    await site.addKey(site.work)
    return site
  }

  admin(): MarketplaceClient {
    return new MarketplaceBuilder()
      .withCluster(this.cluster.endpoints.slice(0, 1))
      .withIdentity(this.#ada)
      .build()
  }

  async change(change: AccessChange): Promise<void> {
    await using admin = this.admin()
    await admin.access.change(this.#ada, change)
  }

  /** Makes a key of the admin for commands in a folder, and returns its id. */
  async addKey(work: string): Promise<string> {
    const { publicKey, keyId } = await this.must('keys generate', undefined, work)
    await using admin = this.admin()
    const key = { name: toAccountName('ada'), publicKey: Buffer.from(publicKey, 'hex') }
    await admin.access.change(this.#ada, { action: 'addKey', ...key })
    await this.must('login', undefined, work)
    return keyId
  }

  get work(): string {
    return join(this.cluster.folder, 'work')
  }

  async must(line: string | string[], endpoints = this.cluster.endpoints.slice(0, 1), work = this.work) {
    const { code, json } = await runCommand(typeof line === 'string' ? line.split(' ') : line, {
      work,
      endpoints,
    })
    expect(code, `${line}: ${JSON.stringify(json)}`).toBe(0)
    return json
  }

  takeDown(id: string) {
    return this.must(`takedown ${id} --reason leaked --yes`)
  }

  get(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': 'application/json',
      ...init.headers,
    }
    return fetch(`${this.gateway.publicUrl}${path}`, { ...init, headers })
  }

  /** Publishes as npm does. Returns the archive and the readme. */
  async publish(id: string, readme = `secret ${randomBytes(9).toString('hex')}`): Promise<[Buffer, Buffer]> {
    const [name = '', version = ''] = id.split(/(?<!^)@/)
    const texts = { 'README.md': readme, 'package.json': JSON.stringify({ name, version, license: 'MIT' }) }
    const files = Object.entries(texts).map(([path, text]) => ({
      path: `package/${path}`,
      sizeBytes: text.length,
      executable: false,
      async *read() {
        yield Buffer.from(text)
      },
    }))
    const archive = Buffer.from(await collect(packTarGz(files)))
    const body = JSON.stringify({
      name,
      'dist-tags': { latest: version },
      versions: { [version]: { name, version } },
      _attachments: {
        [`${name}-${version}.tgz`]: { data: archive.toString('base64'), length: archive.length },
      },
    })
    const answer = await this.get(`/npm/${name.replace('/', '%2f')}`, { method: 'PUT', body })
    expect(answer.ok, await answer.text()).toBe(true)
    return [archive, Buffer.from(readme)]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.gateway[Symbol.asyncDispose]()
    await this.cluster[Symbol.asyncDispose]()
  }
}

/** Returns how many of the needles are in some file below a folder. */
export async function countIn(folder: string, needles: readonly Buffer[]): Promise<number> {
  const paths = await readdir(folder, { recursive: true }).catch(() => undefined)
  // A subfolder went meanwhile.
  if (paths === undefined) return Number.NaN
  const files = await Promise.all(paths.map((path) => readFile(join(folder, path)).catch(() => undefined)))
  return needles.filter((needle) => files.some((bytes) => bytes?.includes(needle))).length
}

export async function untilIn(folder: string, needles: readonly Buffer[], count: number): Promise<void> {
  await eventually(
    `${count} of the files in ${folder}`,
    async () => (await countIn(folder, needles)) === count || undefined,
  )
}
