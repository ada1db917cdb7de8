import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { AccessChange } from '../../src/access/access-change.js'
import { toNamePattern, toUpstreamName } from '../../src/access/upstream/upstream.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Signer } from '../../src/interface/crypto-verifier.js'
import { changes, signerOf } from '../state/access.js'
import { OddUpstream } from './odd-upstream.js'
import { packageFixture } from './package-fixture.js'
import { eventually, TestCluster } from './test-cluster.js'

const ada = signerOf('ada')
const bob = signerOf('bob')
let cluster: TestCluster

function clientOf(node: number, signer?: Signer) {
  const builder = new MarketplaceBuilder().withCluster([cluster.node(node).config.listen.client])
  return (signer === undefined ? builder : builder.withIdentity(signer)).build()
}

/** Every write goes to node 0. */
async function change(made: AccessChange, secret?: string): Promise<void> {
  await using client = clientOf(0, ada)
  await client.access.change(ada, made, secret)
}

async function publish(id: string) {
  const { metadata, content } = await packageFixture(id)
  await using client = clientOf(0, ada)
  const { index } = await client.publish({ metadata, signers: [ada] }, content)
  return { id: metadata.id, index }
}

beforeAll(async () => {
  // Longer than any test takes: no node flushes unless a read demands it.
  cluster = await TestCluster.start(3, {}, { GGEN_MARKET_STATE_FLUSH_MS: '600000' })
  for (const node of [0, 1, 2]) {
    await using client = clientOf(node)
    await eventually('the members sign', async () => {
      // The leader stores the first checkpoint only after it has flushed the signers, and any node may lead.
      await Promise.all([0, 1, 2].map((each) => cluster.ready(each)))
      return client.log.follow().catch(() => undefined)
    })
  }
})
afterAll(() => cluster?.[Symbol.asyncDispose]())

test('a stale read misses an acknowledged write until another read demands its index', async () => {
  const { id, index } = await publish('acme/first@1.0.0')
  await using reader = clientOf(cluster.lagging)
  await expect(reader.get(id, { consistency: 'stale' })).rejects.toMatchObject({
    reason: 'PACKAGE_NOT_FOUND',
  })
  await reader.get(id, { consistency: 'stale', minIndex: index })
  await reader.get(id, { consistency: 'stale' })
})

test('the newest checkpoint has every acknowledged publish, on every node', async () => {
  const sizeAt = async (node: number) => {
    await using client = clientOf(node)
    return Number((await client.log.follow()).note.split('\n')[1])
  }
  const before = await sizeAt(0)
  // The lagging follower twice: its checkpoint of a moment ago is not good enough either.
  for (const [count, node] of [0, 1, cluster.lagging, cluster.lagging].entries()) {
    await publish(`acme/logged@1.0.${count}`)
    expect(await sizeAt(node)).toBe(before + count + 1)
  }
})

test('right after a claim, every node says that the registry has an admin', async () => {
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await change(changes.claim('ada'), secret.trim())
  await using elsewhere = clientOf(cluster.lagging)
  expect(await elsewhere.access.whoAmI()).toMatchObject({ claimed: true })
})

test('WhoAmI has the newest mode and roles', async () => {
  await change(changes.add('bob'))
  await change(changes.mode('guarded'))
  await using client = clientOf(cluster.lagging, bob)
  expect(await client.access.whoAmI()).toMatchObject({ account: 'bob', mode: 'guarded', roles: [] })
  await change(changes.grant('bob', 'admin'))
  expect(await client.access.whoAmI()).toMatchObject({ roles: [{ role: 'admin' }] })
  await change(changes.mode('open'))
  await using anonymous = clientOf(cluster.lagging)
  expect(await anonymous.access.whoAmI()).toMatchObject({ mode: 'open' })
})

test('a former admin cannot work on a node that has not applied the revocation', async () => {
  await using client = clientOf(cluster.lagging, bob)
  await client.snapshot()
  await change(changes.withdraw('bob'))
  await expect(client.snapshot()).rejects.toMatchObject({ reason: 'NOT_ALLOWED' })
})

test('the keys of a new upstream are listed at once, and stay listed', async () => {
  await using upstream = await OddUpstream.start()
  const keys = [{ keyid: 'SHA256:one', key: 'AAAA' }]
  upstream.mischief.set('/-/npm/v1/keys', (response) => response.end(JSON.stringify({ keys })))
  const address = { url: upstream.url, packages: [toNamePattern('*')], mayBePrivate: true }
  await change({ action: 'setUpstream', upstream: toUpstreamName('npmjs'), protocol: 'npm', ...address })
  await using client = clientOf(cluster.lagging)
  expect(await client.upstreams.npmKeys()).toEqual(keys)
  // Now the node does not ask the upstream again, and has not flushed the keys that it stored.
  expect(await client.upstreams.npmKeys()).toEqual(keys)
})
