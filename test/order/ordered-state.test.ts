import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { openBackendRegistry } from '../../src/compose/backend-registry.js'
import { metadataOf, signedVersion } from '../../src/conformance/signed-package.js'
import type { EmbeddedRegistry } from '../../src/embedded.js'
import { MarketplaceError } from '../../src/model/error.js'
import { toNodeId } from '../../src/model/node-id.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import { nodeRandom } from '../../src/runtime/node-random.js'
import { SharedOrder } from './memory-order.js'

let shared = new SharedOrder()
let folder = ''
let faults = [] as MarketplaceError[]
const opened = new Set<EmbeddedRegistry>()

beforeEach(async () => {
  shared = new SharedOrder()
  folder = await mkdtemp(join(tmpdir(), 'ordered-state-'))
  faults = []
})
afterEach(async () => {
  shared.away = false
  for (const each of opened) await each[Symbol.asyncDispose]()
  opened.clear()
  await rm(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 50 })
})

const bytes = {
  place: 'memory',
  openBytes: async () => Object.assign(new MemoryBlobStore(), { [Symbol.asyncDispose]: async () => {} }),
}

async function open(name: string) {
  const registry = await openBackendRegistry({
    backends: [{ place: 'a test', openOrder: async () => shared.open() }, bytes],
    folder: join(folder, name),
    search: 'memory',
    onFault: (fault) => faults.push(fault),
  })
  opened.add(registry)
  return registry
}

async function close(registry: EmbeddedRegistry) {
  opened.delete(registry)
  await registry[Symbol.asyncDispose]()
}

const register = ({ registry }: EmbeddedRegistry, id: string) =>
  registry.register(signedVersion(metadataOf(id)))
const versionsOf = async ({ registry }: EmbeddedRegistry, name: string) =>
  (await registry.listVersions(parsePackageRef(name))).entries

/** A repeatable sequence of numbers below 1. */
function sequence(seed: number) {
  let state = seed
  return () => {
    state = (state * 1_103_515_245 + 12_345) % 2 ** 31
    return state / 2 ** 31
  }
}

test.each([1, 2, 3])(
  'three nodes write while answers get lost: each write counts once (seed %i)',
  async (seed) => {
    const nodes = [await open('a'), await open('b'), await open('c')] as const
    const random = sequence(seed)
    shared.fate = () => {
      const at = random()
      return at < 0.1 ? 'unheard' : at < 0.2 ? 'lost' : at < 0.25 ? 'refused' : 'good'
    }
    const writes = Array.from({ length: 60 }, (_, at) =>
      register(nodes[(at % 3) as 0 | 1 | 2], `storm/p${at % 7}@1.${at}.0`),
    )
    const receipts = await Promise.all(writes)
    shared.fate = () => 'good'
    expect(receipts.every(({ created }) => created)).toBe(true)
    expect(new Set(receipts.map(({ index }) => index)).size).toBe(60)
    for (const node of nodes) {
      const counts = await Promise.all(Array.from({ length: 7 }, (_, at) => versionsOf(node, `storm/p${at}`)))
      expect(counts.flat().length).toBe(60)
    }
    expect(faults).toEqual([])
  },
)

test('a node reads what another one wrote just before', async () => {
  const a = await open('a')
  const b = await open('b')
  for (let round = 0; round < 10; round++) {
    await register(round % 2 === 0 ? a : b, `turn/by-turn@1.${round}.0`)
    expect(await versionsOf(round % 2 === 0 ? b : a, 'turn/by-turn')).toHaveLength(round + 1)
  }
})

test('while the store is away, writes and fresh reads fail, and work again when it is back', async () => {
  const node = await open('a')
  await register(node, 'away/one@1.0.0')
  expect(await versionsOf(node, 'away/one')).toHaveLength(1)
  shared.away = true
  await expect(versionsOf(node, 'away/one')).rejects.toThrow(MarketplaceError)
  const { registry } = node
  const stale = { consistency: 'stale' } as const
  expect((await registry.listVersions(parsePackageRef('away/one'), stale)).entries).toHaveLength(1)
  const write = register(node, 'away/one@2.0.0')
  shared.away = false
  expect((await write).created).toBe(true)
  expect(await versionsOf(node, 'away/one')).toHaveLength(2)
})

test('a node that comes back continues with its copy, also if it was killed', async () => {
  const a = await open('a')
  await register(a, 'back/again@1.0.0')
  await close(a)
  const b = await open('b')
  for (let at = 1; at <= 5; at++) await register(b, `back/again@1.${at}.0`)
  const reads: number[] = []
  const { open: openOrder } = shared
  shared.open = () => {
    const order = openOrder.call(shared)
    const read = order.read.bind(order)
    order.read = (after) => {
      reads.push(after.index)
      return read(after)
    }
    return order
  }
  expect(await versionsOf(await open('a'), 'back/again')).toHaveLength(6)
  expect(Math.min(...reads)).toBeGreaterThan(2)
})

test('a node whose store lost entries makes a new copy, and says so', async () => {
  const a = await open('a')
  for (let at = 0; at < 5; at++) await register(a, `lost/rows@1.${at}.0`)
  const before = await a.registry.identity()
  const idle = await open('idle')
  shared.lose(2)
  await expect
    .poll(() => faults.map(({ reason }) => reason), { timeout: 10_000 })
    .toContain('HISTORY_MISMATCH')
  await expect(versionsOf(a, 'lost/rows')).rejects.toMatchObject({ reason: 'HISTORY_MISMATCH' })
  await close(a)
  const again = await open('a')
  expect(await versionsOf(again, 'lost/rows')).toHaveLength(3)
  expect((await register(again, 'lost/rows@2.0.0')).created).toBe(true)
  expect((await again.registry.identity()).historyId).not.toBe(before.historyId)
  // The other node noticed too, and both agree on the new history.
  await expect.poll(() => faults.length, { timeout: 10_000 }).toBe(2)
  await close(idle)
  expect(await (await open('idle')).registry.identity()).toEqual(await again.registry.identity())
})

test('a new node begins with the saved state if older entries are gone', async () => {
  const { openOrderedState } = await import('../../src/order/open-ordered-state.js')
  const { LevelStateFolders } = await import('../../src/storage/level/level-state-folders.js')
  const { NodeFileSystem } = await import('../../src/runtime/node-file-system.js')
  const { writeSnapshot } = await import('../../src/state/snapshot/snapshot.js')
  const { readPlace } = await import('../../src/order/place-record.js')
  const a = await open('a')
  for (let at = 0; at < 4; at++) await register(a, `saved/state@1.${at}.0`)
  const order = shared.open()
  const root = await mkdtemp(join(folder, 'own-'))
  const { state, holder } = await openOrderedState({
    id: toNodeId('own'),
    order,
    clock: nodeClock,
    random: nodeRandom,
    logger: silentLogger,
    folders: new LevelStateFolders({ root, fileSystem: new NodeFileSystem(root) }),
    facts: () => ({ version: 3 }),
  })
  const snapshot = await holder.snapshot()
  const mark = readPlace(snapshot)
  await order.saveState(mark, writeSnapshot(snapshot))
  await snapshot[Symbol.asyncDispose]()
  await order.compact(mark.index)
  await state.stop()
  await holder.close()
  await register(a, 'saved/state@2.0.0')
  expect(await versionsOf(await open('new'), 'saved/state')).toHaveLength(5)
})
