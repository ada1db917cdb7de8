import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { toAccountName } from '../../src/access/account-name.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Gateway } from '../../src/gateway/gateway.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { startGateway } from './gateway-fixture.js'
import { newSigner } from './package-fixture.js'
import { TestCluster } from './test-cluster.js'

/** A private registry with a gateway, whose admin uses the command line, and reads with a token. */
export class AdminSite implements AsyncDisposable {
  #token = ''

  private constructor(
    readonly cluster: TestCluster,
    readonly gateway: Gateway,
    readonly client: MarketplaceClient,
    readonly signer: ReturnType<typeof newSigner>,
  ) {}

  static async start(nodes = 1): Promise<AdminSite> {
    const cluster = await TestCluster.start(nodes)
    const ada = newSigner()
    const client = new MarketplaceBuilder()
      .withCluster(cluster.endpoints.slice(0, 1))
      .withIdentity(ada)
      .build()
    const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
    await client.access.change(ada, changes.claim('ada'), secret.trim())
    const site = new AdminSite(cluster, await startGateway(cluster.endpoints, silentLogger), client, ada)
    const publicKey = Buffer.from((await site.command('keys generate')).publicKey, 'hex')
    await client.access.change(ada, { action: 'addKey', name: toAccountName('ada'), publicKey })
    await site.command('login')
    await site.command('access mode private')
    site.#token = (await site.command('token create reader')).token
    return site
  }

  /** Folder in which commands run. */
  get work(): string {
    return join(this.cluster.folder, 'admin')
  }

  run(line: string, { json = true } = {}) {
    return runCommand(line.split(' '), { endpoints: this.cluster.endpoints, work: this.work, json })
  }

  /** Runs a command that must succeed. @returns what it prints as JSON */
  async command(line: string) {
    const { code, out, err, json } = await this.run(line)
    if (code !== 0) throw new Error(`${line}: ${out}${err}`)
    return json
  }

  get(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = { authorization: `Bearer ${this.#token}`, ...init.headers }
    return fetch(`${this.gateway.publicUrl}${path}`, { ...init, headers })
  }

  /** Returns the status and the body of an answer. */
  async said(path: string, init?: RequestInit): Promise<string> {
    const answer = await this.get(path, init)
    return `${answer.status} ${await answer.text()}`
  }

  /** Returns the bytes that the cache has of a package or a repository. */
  async cachedBytes(protocol: string, name: string): Promise<number> {
    const { largest } = await this.client.upstreams.cache()
    return largest.find((each) => each.protocol === protocol && each.name === name)?.bytes ?? 0
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.gateway[Symbol.asyncDispose]()
    await this.client.close()
    await this.cluster[Symbol.asyncDispose]()
  }
}
