import { randomBytes } from 'node:crypto'
import { statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { NO_CONDITIONS } from '../../src/access/policy-retention.js'
import { toNamePattern, toUpstreamName } from '../../src/access/upstream/upstream.js'
import { EXIT } from '../../src/cli/exit-code.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { LIMITS } from '../../src/model/limit.js'
import type { Namespace } from '../../src/model/package-id.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { sealText } from '../../src/storage/sealed-text.js'
import { runCommand } from './command-line.js'
import { startGateway } from './gateway-fixture.js'
import { OddUpstream } from './odd-upstream.js'
import { packageFixture } from './package-fixture.js'
import { PrivateRegistry, publishSamples } from './private-registry.js'
import { eventually, TestCluster } from './test-cluster.js'

let registry: PrivateRegistry
beforeAll(async () => {
  registry = await PrivateRegistry.start(1)
})
afterAll(() => registry?.[Symbol.asyncDispose]())

test('only an admin sees the usage, which counts a shared archive once', async () => {
  const { admin, cluster } = registry
  const publisher = await registry.token('publisher')
  await using gateway = await startGateway(cluster.endpoints, silentLogger)
  await publishSamples(gateway.publicUrl, publisher)
  await using client = new MarketplaceBuilder()
    .withCluster(cluster.endpoints)
    .withIdentity(publisher.signer)
    .build()
  const [old, latest] = [
    await packageFixture('big/app@1.0.0', randomBytes(9_000)),
    await packageFixture('big/app@1.1.0'),
  ]
  for (const { metadata, content } of [old, latest])
    await client.publish({ metadata, signers: [publisher.signer] }, content)
  await client.blobs.upload(Readable.from([randomBytes(777)]))
  const oldBytes = old.bytes.length

  await using upstream = await OddUpstream.start()
  upstream.publish('copy', '1.0.0', {}, undefined, Buffer.from(old.bytes))
  const address = { url: upstream.url, packages: [toNamePattern('*')], mayBePrivate: true }
  await registry.change({
    action: 'setUpstream',
    upstream: toUpstreamName('npmjs'),
    protocol: 'npm',
    ...address,
  })
  await admin.upstreams.fetch('npm', 'copy', '1.0.0')
  // Nothing is evicted while the upstream is down.
  await upstream.stop()
  expect(await admin.usage()).toMatchObject({ retention: [], cacheLimit: undefined })
  await registry.change({ action: 'setUpstreamCacheLimit', sizeBytesMax: 1 })
  const rule = { ...NO_CONDITIONS, rule: 'last', keepLast: 1, releases: true }
  await registry.change({ action: 'setRetentionRule', namespace: 'big' as Namespace, ...rule })

  const usage = await admin.usage()
  const [big, ...samples] = usage.namespaces
  const bytesOf = (name: string) => samples.find((each) => each.name === name)?.bytes ?? 0
  const bigBytes = oldBytes + latest.bytes.length
  expect(big).toEqual({ name: 'big', versions: 2, bytes: bigBytes, sharedBytes: oldBytes })
  expect(usage).toMatchObject({
    versions: 5,
    bytes: bigBytes + bytesOf('acme') + bytesOf('crates'),
    garbageBytes: 777,
    upstreams: [{ name: 'npmjs', versions: 1, bytes: oldBytes, sharedBytes: oldBytes }],
    retention: [{ namespace: 'big', rule: 'last', versions: 1, bytes: oldBytes }],
    cacheLimit: { versions: 1, bytes: oldBytes },
  })
  expect(Object.fromEntries(usage.formats.map(({ name, bytes }) => [name, bytes]))).toEqual({
    ggen: bigBytes,
    npm: oldBytes + bytesOf('acme'),
    cargo: bytesOf('crates'),
  })
  await expect(client.usage()).rejects.toMatchObject({ reason: 'NOT_ALLOWED' })
})

test('the history of one member gives a warning through another, in usage and in doctor', async () => {
  await using cluster = await TestCluster.start(2)
  const run = (json: boolean, ...args: string[]) =>
    runCommand(args, { work: cluster.folder, endpoints: cluster.endpoints.slice(0, 1), json })
  const { dataFolder, nodeId } = cluster.node(1).config
  await cluster.stopNode(1)
  // Two disks of this size a day.
  const { blocks, bsize } = await statfs(dataFolder)
  const days = [0, 1, 2, 3].map((day) => `${Date.now() - (3 - day) * 86_400_000} ${day * 2 * blocks * bsize}`)
  await writeFile(join(dataFolder, 'disk-samples'), sealText(days))
  // Without a majority.
  expect(await run(false, 'cluster', 'usage')).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/unknown\n.*unreachable/),
  })
  await cluster.startNode(1)

  const { nodes, warnings } = await eventually('both members', async () => {
    const { json } = await run(true, 'cluster', 'usage')
    return json.nodes[1].reachable ? json : undefined
  })
  expect(nodes).toMatchObject([
    { disk: { growthBytesPerDay: null, daysUntilFull: null } },
    { disk: { daysUntilFull: 0, reserveBytes: LIMITS.diskReserveBytesMax } },
  ])
  expect(warnings).toEqual([
    expect.stringContaining(`the disk of ${nodeId} is full, or will be within a day`),
  ])
  expect((await run(true, 'doctor')).json.findings).toContainEqual(
    expect.objectContaining({ check: 'space', level: 'warning', message: expect.stringContaining(nodeId) }),
  )
})
