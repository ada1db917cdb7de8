import { expect, test } from 'vitest'
import { SimBlobCluster } from '../../test/sim/sim-blob-cluster.js'
import { blobBytes, digestOf, readAll, streamOf } from '../conformance/blob-store.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { silentLogger } from '../runtime/logger.js'
import { DiskLimit } from './disk-limit.js'
import { MemoryBlobStore } from './memory-blob-store.js'
import { StoreCopier } from './store-copier.js'

const COUNT = 12

/** Three nodes, whose second one leads, with tiered storage. */
async function start() {
  const behind = new MemoryBlobStore()
  const cluster = await SimBlobCluster.start(3, 1, { behind, repair: { scrubIntervalMs: 1_000 } })
  const digests: Digest[] = []
  const publish = async (seed: number) => {
    const bytes = blobBytes(10_000, seed)
    const digest = digestOf(bytes)
    await cluster.settle(cluster.node(1).store.write(streamOf(bytes), { digest }))
    cluster.referenced.add(digest)
    digests.push(digest)
    return digest
  }
  for (let seed = 1; seed <= COUNT; seed++) await publish(seed)
  const role = { leads: true }
  const notes: { noted: readonly Digest[]; lost: boolean }[] = []
  const { store, clock } = cluster.node(2)
  const copier = new StoreCopier({
    blobs: store,
    behind,
    clock,
    logger: silentLogger,
    referenced: () => cluster.referencedAfter(),
    isLeader: () => role.leads,
    note: async (noted, lost) => {
      notes.push({ noted, lost })
      for (const digest of noted) lost ? cluster.copied.delete(digest) : cluster.copied.add(digest)
    },
    written: async (digest) => (cluster.referenced.has(digest) ? undefined : behind.delete(digest)),
    limits: { notedMax: 5, compareIntervalMs: 10_000 },
  })
  copier.start()
  const until = async (condition: () => boolean) => {
    const endMs = cluster.clock.now + 300_000
    while (!condition()) {
      expect(cluster.clock.now).toBeLessThan(endMs)
      await cluster.run(50)
    }
  }
  const limitOf = (number: number, bytesMax: number) =>
    new DiskLimit({
      ownDisk: cluster.node(number).ownDisk,
      behind,
      bytesMax,
      clock,
      logger: silentLogger,
      state: async () => ({
        logTimeMs: cluster.logTimeMs,
        blobs: { reference: (digest) => ({ isCopied: cluster.copied.has(digest) }) },
        async [Symbol.asyncDispose]() {},
      }),
    })
  return { behind, cluster, digests, publish, role, notes, copier, until, limitOf }
}

test('the leader copies what is referenced, then what is published, and nobody else does', async () => {
  const { behind, cluster, digests, publish, role, notes, copier, until } = await start()
  await until(() => cluster.copied.size === COUNT)
  expect(notes.every(({ noted, lost }) => noted.length <= 5 && !lost)).toBe(true)
  for (const digest of digests) expect(digestOf(await readAll(behind, digest))).toBe(digest)
  const next = await publish(50)
  copier.wanted([next])
  expect(copier.lag()).toEqual({ blobs: 1, oldestMs: 0 })
  await until(() => cluster.copied.has(next))
  expect(copier.lag().blobs).toBe(0)
  role.leads = false
  const later = await publish(51)
  await cluster.run(30_000)
  copier.wanted([later])
  expect(copier.lag().blobs).toBe(0)
  expect(await behind.info(later)).toBeUndefined()
})

test('a blob that is taken down during its copy does not stay, and does not count as copied', async () => {
  const { behind, cluster, publish, copier, until } = await start()
  await until(() => cluster.copied.size === COUNT)
  const write = behind.write.bind(behind)
  const next = await publish(70)
  behind.write = (...args) => {
    cluster.referenced.delete(next)
    return write(...args)
  }
  copier.wanted([next])
  await until(() => copier.lag().blobs === 0)
  expect([await behind.info(next), cluster.copied.has(next)]).toEqual([undefined, false])
})

test('while the store is away, blobs wait; what it has lost or damaged is copied again', async () => {
  const { behind, cluster, digests, publish, notes, copier, until } = await start()
  await until(() => cluster.copied.size === COUNT)
  const write = behind.write.bind(behind)
  behind.write = async () => {
    throw new MarketplaceError({ reason: 'UNREACHABLE', message: 'away', help: 'wait' })
  }
  const next = await publish(60)
  copier.wanted([next])
  await cluster.run(20_000)
  expect(copier.lag()).toMatchObject({ blobs: 1 })
  expect(copier.lag().oldestMs).toBeGreaterThan(10_000)
  behind.write = write
  await until(() => cluster.copied.has(next))
  const [lost] = digests as [Digest]
  await behind.delete(lost)
  await until(() => notes.some((note) => note.lost && note.noted.includes(lost)) && cluster.copied.has(lost))
  expect(digestOf(await readAll(behind, lost))).toBe(lost)
})

test('a store that damages what it gets is tried again after a pause, and what is whole counts', async () => {
  const { behind, cluster, copier, publish, until } = await start()
  await until(() => cluster.copied.size === COUNT)
  const verify = behind.verify.bind(behind)
  let checks = 0
  behind.verify = async () => {
    checks++
    return false
  }
  const next = await publish(70)
  copier.wanted([next])
  await cluster.run(30_000)
  expect([cluster.copied.has(next), checks > 2, checks < 40]).toEqual([false, true, true])
  behind.verify = verify
  await until(() => cluster.copied.has(next))
})

test('a full disk keeps what was read lately, and reads the others from tiered storage', async () => {
  const { behind, cluster, digests, until, limitOf } = await start()
  for (const number of [1, 2, 3]) cluster.node(number).repair.start()
  await until(() => cluster.copied.size === COUNT)
  // Their leases have ended.
  cluster.logTimeMs += 3 * 86_400_000
  const bytesOn = async (number: number) => (await cluster.settle(cluster.node(number).ownDisk.stats())).bytes
  for (const number of [1, 2, 3]) {
    const limit = limitOf(number, 50_000)
    for (const digest of digests.slice(0, 3)) limit.used(digest)
    expect(await cluster.settle(limit.run())).toBe(80_000)
    for (const digest of digests.slice(0, 3))
      expect(await cluster.settle(cluster.node(number).ownDisk.info(digest))).toBeDefined()
  }
  // Repair does not bring them back.
  await cluster.run(20_000)
  expect([await bytesOn(1), cluster.node(1).repair.missing()]).toEqual([40_000, 0])
  const { store } = cluster.node(3)
  for (const digest of digests) expect(digestOf(await cluster.settle(readAll(store, digest)))).toBe(digest)
  const gone = digests.at(-1) as Digest
  await cluster.run(1_000)
  expect(await cluster.settle(cluster.node(3).ownDisk.info(gone))).toBeDefined()
  // What the store lacks stays, whatever the state says.
  for (const digest of digests) await behind.delete(digest)
  expect(await cluster.settle(limitOf(3, 1).run())).toBe(0)
})
