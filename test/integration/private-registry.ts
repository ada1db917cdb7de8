import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { AccessChange, TokenRole } from '../../src/access/access-change.js'
import { toAccountName } from '../../src/access/account-name.js'
import type { Role } from '../../src/access/role.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { Ed25519Signer } from '../../src/trust/signer.js'
import { formatToken } from '../../src/trust/token-text.js'
import { changes } from '../state/access.js'
import { bodyOf, crateOf } from './crate-fixture.js'
import { publishBody } from './gateway-fixture.js'
import { pushOverHttp, sampleImage } from './image-fixture.js'
import { newSigner } from './package-fixture.js'
import { TestCluster } from './test-cluster.js'

export interface TestToken {
  readonly text: string
  readonly signer: Ed25519Signer
  readonly account: string
}

/** A private registry whose admin makes every change at the first node. */
export class PrivateRegistry implements AsyncDisposable {
  readonly #ada = newSigner()
  readonly admin: MarketplaceClient
  #accounts = 0

  private constructor(readonly cluster: TestCluster) {
    const builder = new MarketplaceBuilder().withCluster(cluster.endpoints.slice(0, 1))
    this.admin = builder.withIdentity(this.#ada).build()
  }

  static async start(nodes: number, env: Record<string, string> = {}): Promise<PrivateRegistry> {
    const made = new PrivateRegistry(await TestCluster.start(nodes, {}, env))
    const secret = await readFile(join(made.cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
    await made.admin.access.change(made.#ada, changes.claim('ada'), secret.trim())
    await made.change(changes.mode('private'))
    return made
  }

  async change(change: AccessChange): Promise<void> {
    await this.admin.access.change(this.#ada, change)
  }

  /** Makes an account with a role in the whole registry, and a token of it. */
  async token(
    role: Role,
    { tokenRole = (role === 'reader' ? 'reader' : 'publisher') as TokenRole, lifeMs = 7_200_000 } = {},
  ): Promise<TestToken> {
    const [name, key, seed] = [toAccountName(`user${this.#accounts++}`), newSigner(), randomBytes(32)]
    await this.change({ action: 'addAccount', name, kind: 'person', publicKey: key.publicKey })
    await this.change(changes.grant(name, role))
    const signer = Ed25519Signer.fromSeed(seed)
    await using own = new MarketplaceBuilder()
      .withCluster(this.cluster.endpoints.slice(0, 1))
      .withIdentity(key)
      .build()
    await own.access.change(key, {
      action: 'createToken',
      name,
      publicKey: signer.publicKey,
      role: tokenRole,
      scope: {},
      label: 'test',
      untilMs: Date.now() + lifeMs,
    })
    return { text: formatToken(seed), signer, account: name }
  }

  revoke({ signer }: TestToken): Promise<void> {
    return this.change({ action: 'revokeKey', keyId: signer.keyId })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.admin.close()
    await this.cluster[Symbol.asyncDispose]()
  }
}

/** Publishes `@acme/web` and the crate `web`, which {@link pathOf} names. */
export async function publishSamples(url: string, { text }: TestToken): Promise<void> {
  const put = async (path: string, body: string | Buffer) => {
    const headers = { authorization: `Bearer ${text}`, 'content-type': 'application/json' }
    const answer = await fetch(`${url}${path}`, { method: 'PUT', headers, body: body as BodyInit })
    if (!answer.ok) throw new Error(await answer.text())
  }
  await put('/npm/@acme%2fweb', JSON.stringify((await publishBody('@acme/web', '1.0.0')).body))
  await put('/cargo/api/v1/crates/new', bodyOf({ name: 'web', vers: '1.0.0' }, await crateOf('web', '1.0.0')))
}

const IMAGE = sampleImage('the layer of web')

/** Pushes the image `web:1.0.0`, which {@link pathOf} names. */
export function pushSampleImage(url: string, { text }: TestToken): Promise<void> {
  return pushOverHttp(url, text, 'web', IMAGE, '1.0.0')
}

const SAMPLES: Readonly<Record<string, string>> = {
  name: 'web',
  namespace: 'acme',
  scope: 'acme',
  version: '1.0.0',
  file: 'web-1.0.0.tgz',
  spec: 'web@1.0.0',
  part: 'versions',
  tag: 'next',
  user: 'org.couchdb.user:ada',
  '*': '3/w/web',
  reference: '1.0.0',
  digest: IMAGE.layer.digest,
}

/** Returns a path of a route that names the sample packages. @param vary may replace the value of a parameter */
export function pathOf(route: string, vary: (value: string) => string = (value) => value): string {
  return route.replace(/:(\w+)|\*/g, (all, name = all) =>
    vary(name === 'name' && route.startsWith('/npm/') ? '@acme%2fweb' : (SAMPLES[name] ?? 'none')),
  )
}
