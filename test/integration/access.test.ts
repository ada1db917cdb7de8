import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { credentials, Metadata, makeClientConstructor, status } from '@grpc/grpc-js'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { AccessChange } from '../../src/access/access-change.js'
import { parseAccessScope } from '../../src/access/access-scope.js'
import { toAccountName } from '../../src/access/account-name.js'
import { METHOD_ACCESS, methodOfPath } from '../../src/access/method-access.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Signer } from '../../src/interface/crypto-verifier.js'
import { MarketplaceError } from '../../src/model/error.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { serviceDefinition } from '../../src/rpc/services.js'
import { Ed25519Signer } from '../../src/trust/signer.js'
import { formatToken } from '../../src/trust/token-text.js'
import { changes } from '../state/access.js'
import { newSigner, packageFixture } from './package-fixture.js'
import { eventually, TestCluster } from './test-cluster.js'

const { claim, grant, mode } = changes
const ada = newSigner()
const bob = newSigner()
const carl = newSigner()
const stranger = newSigner()
let cluster: TestCluster

/** A client that proves to have a key, or that says nothing. */
function clientOf(signer?: Signer, endpoints = cluster.endpoints) {
  const builder = new MarketplaceBuilder().withCluster(endpoints).withTimes({ readTotalMs: 3_000 })
  return (signer === undefined ? builder : builder.withIdentity(signer)).build()
}

async function reasonOf(work: Promise<unknown>): Promise<string> {
  const error = await work.then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  if (error === undefined) return 'it worked'
  return error instanceof MarketplaceError ? error.reason : String(error)
}

async function change(made: AccessChange, by = ada): Promise<void> {
  await using client = clientOf(by)
  await client.access.change(by, made)
}

const add = (name: string, { publicKey }: Signer): AccessChange => ({
  action: 'addAccount',
  name: name as never,
  kind: 'person',
  publicKey,
})

beforeAll(async () => {
  cluster = await TestCluster.start(3)
})
afterAll(() => cluster?.[Symbol.asyncDispose]())

test('the first admin must have read the folder of a node', async () => {
  await using client = clientOf(ada, cluster.endpoints.slice(0, 1))
  expect(await client.access.whoAmI()).toMatchObject({ claimed: false, mode: 'open', keyId: ada.keyId })
  expect(await reasonOf(client.access.change(ada, claim('ada'), 'guessed'))).toBe('NOT_ALLOWED')
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await client.access.change(ada, claim('ada'), secret.trim())
  expect(await client.access.whoAmI()).toMatchObject({
    claimed: true,
    account: 'ada',
    roles: [{ role: 'admin', scope: '*' }],
  })
})

test('in a private registry, every method refuses anonymous callers, or tells only what registry this is', async () => {
  await change(add('bob', bob))
  await change(add('carl', carl))
  await change(grant('bob', 'publisher', 'acme/'))
  await change(grant('carl', 'reader'))
  await change(mode('private'))
  for (const endpoint of cluster.endpoints) {
    await using node = clientOf(ada, [endpoint])
    await eventually(
      'the node knows',
      async () => (await node.access.whoAmI()).mode === 'private' || undefined,
    )
  }
  const [address = ''] = cluster.endpoints
  for (const service of [
    'ggen.marketplace.v1.RegistryService',
    'ggen.marketplace.v1.PackageStoreService',
    'ggen.marketplace.v1.SearchService',
    'ggen.marketplace.v1.ClusterService',
    'ggen.marketplace.v1.TrustService',
    'ggen.marketplace.v1.WebhookService',
    'ggen.marketplace.v1.PolicyService',
  ] as const) {
    const Client = makeClientConstructor(serviceDefinition(service), service)
    const client = new Client(address, credentials.createInsecure())
    for (const [name, method] of Object.entries(serviceDefinition(service))) {
      const need = METHOD_ACCESS[methodOfPath(method.path) ?? 'Get']
      const answer = await new Promise<{ code: number; message?: unknown }>((resolve) => {
        const call = client.makeBidiStreamRequest(
          method.path,
          (bytes: Buffer) => bytes,
          method.responseDeserialize as (bytes: Buffer) => unknown,
          new Metadata(),
          { deadline: Date.now() + 5_000 },
        )
        let message: unknown
        call.on('data', (data: unknown) => {
          message = data
        })
        call.on('error', () => {})
        call.on('status', ({ code }: { code: number }) => resolve({ code, message }))
        call.write(Buffer.alloc(0))
        call.end()
      })
      if (need !== 'nothing') expect([name, answer.code]).toEqual([name, status.UNAUTHENTICATED])
    }
    client.close()
  }
  await using unknown = clientOf()
  const shown = await unknown.clusterStatus()
  expect([shown.nodes, shown.leader]).toEqual([[], undefined])
})

test('a key without an account reads nothing; a reader reads; a publisher publishes its own', async () => {
  await using anybody = clientOf(stranger)
  await using reader = clientOf(carl)
  await using publisher = clientOf(bob)
  expect(await reasonOf(anybody.stats())).toBe('NOT_ALLOWED')
  const { metadata, content } = await packageFixture('acme/web@1.0.0')
  await expect(anybody.publish({ metadata, signers: [stranger] }, content)).rejects.toThrow(
    'the role publisher',
  )
  await expect(reader.publish({ metadata, signers: [carl] }, content)).rejects.toMatchObject({
    reason: 'NOT_ALLOWED',
    message: expect.stringContaining('account carl may not publish acme/web'),
    help: expect.stringContaining('access grant carl publisher acme/web'),
  })
  expect(await reasonOf(reader.publish({ metadata, signers: [bob] }, content))).toBe('NOT_ALLOWED')
  await publisher.publish({ metadata, signers: [bob] }, content)
  expect((await reader.get(parsePackageRef('acme/web'))).version.metadata.id.version).toBe('1.0.0')
  // A role publishes, but claims no name.
  expect(await reader.listOwners(parsePackageRef('acme/web'))).toMatchObject({ owners: [] })
})

test('a revoked key reads nothing more, on every node', async () => {
  await using reader = clientOf(carl)
  await reader.stats()
  await using admin = clientOf(ada)
  await admin.access.change(ada, { action: 'revokeKey', keyId: carl.keyId })
  for (const endpoint of cluster.endpoints) {
    await using again = clientOf(carl, [endpoint])
    expect(await reasonOf(again.stats())).toBe('KEY_REVOKED')
  }
  expect(await reasonOf(reader.stats())).toBe('KEY_REVOKED')
})

test('only an admin works on nodes and quotas', async () => {
  await using publisher = clientOf(bob)
  await using admin = clientOf(ada)
  for (const call of [
    () => publisher.snapshot(),
    () => publisher.quotas.set(undefined, { versionsMax: 1 }),
    () => publisher.addPeer('node-9', '127.0.0.1:9'),
  ])
    expect(await reasonOf(call())).toBe('NOT_ALLOWED')
  await admin.snapshot()
  await admin.transferLeadership('node-2')
})

test('a member joins and leaves only with an admin’s signature', async () => {
  await using admin = clientOf(ada)
  const seed = randomBytes(32)
  const scope = parseAccessScope('*')
  await admin.access.change(ada, {
    action: 'createToken',
    name: toAccountName('ada'),
    publicKey: Ed25519Signer.fromSeed(seed).publicKey,
    role: 'reader',
    scope,
    label: 'join',
    untilMs: Date.now() + 60_000,
  })
  const { i, peer, started } = await cluster.join('node-4', cluster.endpoints, undefined, {
    GGEN_MARKET_CLUSTER_JOIN_TOKEN: formatToken(seed),
  })
  await admin.addPeer('node-4', peer)
  await started
  await cluster.ready(i)
  await admin.promotePeer('node-4')
  const { members } = await admin.removePeer('node-4')
  expect(members.map(({ id }) => id).sort()).toEqual(['node-1', 'node-2', 'node-3'])
  const log = await admin.access.changes()
  const signed = log.entries
    .map(({ text }) => JSON.parse(text))
    .filter(({ action }) => action === 'changeMembers')
  expect(signed.map((each) => each.arguments)).toEqual([
    { add: `node-4=${peer}` },
    { promote: 'node-4' },
    { remove: 'node-4' },
  ])
})
