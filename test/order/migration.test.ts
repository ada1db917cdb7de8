import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { backendSource, backendTarget, folderSource } from '../../src/compose/backend-migration.js'
import { openBackendRegistry } from '../../src/compose/backend-registry.js'
import { archiveOf, metadataOf, sha256, signedVersion } from '../../src/conformance/signed-package.js'
import { folderTarget } from '../../src/disaster/folder-target.js'
import { type MigrationSource, type MigrationTarget, migrate } from '../../src/disaster/migration.js'
import { type EmbeddedRegistry, openLocalRegistry } from '../../src/embedded.js'
import { contentOf } from '../../src/interface/whole-content.js'
import { sha256Hash } from '../../src/model/content-hash.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import type { Backend } from '../../src/order/backend.js'
import { Closers } from '../../src/runtime/closers.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { MemoryKeyValueStore } from '../../src/storage/memory/memory-key-value-store.js'
import { SharedOrder } from './memory-order.js'

const bytes = () => Object.assign(new MemoryBlobStore(), { [Symbol.asyncDispose]: async () => {} })

/** A place that a registry can move out of and into. */
interface Place {
  source(closers: Closers): Promise<MigrationSource>
  target(closers: Closers): Promise<MigrationTarget>
  open(): Promise<EmbeddedRegistry>
}

const root = await mkdtemp(join(tmpdir(), 'ggen-migration-'))
afterAll(() => rm(root, { recursive: true }))
let folders = 0

function placeOf(backend: Backend): Place {
  return {
    source: (closers) => backendSource([backend], closers),
    target: (closers) => backendTarget([backend], closers),
    open: () => openBackendRegistry({ backends: [backend], search: 'memory' }),
  }
}

const places: Record<string, () => Place> = {
  'a shared order': () => {
    const shared = new SharedOrder()
    const store = bytes()
    return placeOf({ place: 'order', openOrder: async () => shared.open(), openBytes: async () => store })
  },
  'one state': () => {
    const state = new MemoryKeyValueStore()
    const store = bytes()
    return placeOf({ place: 'state', openState: async () => state, openBytes: async () => store })
  },
  'a folder': () => {
    const folder = join(root, `${++folders}`)
    return {
      source: (closers) => folderSource(folder, closers),
      target: (closers) => folderTarget(folder, closers),
      open: () => openLocalRegistry({ folder, search: 'memory' }),
    }
  },
}

async function moved(from: Place, to: Place, interruptAfter = Number.POSITIVE_INFINITY) {
  const closers = new Closers()
  try {
    const target = await to.target(closers)
    return await migrate(await from.source(closers), target, ({ count }) => {
      if (count >= interruptAfter) throw new Error('interrupted')
    })
  } finally {
    await closers.close(silentLogger)
  }
}

async function publish(place: Place, id: string) {
  await using opened = await place.open()
  const metadata = metadataOf(id)
  const archive = await archiveOf(metadata, { 'a.txt': id })
  const contentHash = sha256Hash(sha256(archive))
  const version = { ...signedVersion(metadata, { contentHash }), contentHash }
  await opened.registry.publish?.(version, contentOf(archive, contentHash.digest))
  return contentHash.digest
}

const pairs = [
  ['a shared order', 'one state'],
  ['one state', 'a shared order'],
  ['a shared order', 'a folder'],
  ['a folder', 'one state'],
  ['a folder', 'a folder'],
] as const

test.each(pairs)('a registry moves from %s to %s, also if it is interrupted', async (fromName, toName) => {
  const [from, to] = [places[fromName]!(), places[toName]!()]
  const digests = []
  for (const id of ['move/a@1.0.0', 'move/a@2.0.0', 'move/b@1.0.0']) digests.push(await publish(from, id))
  await expect(moved(from, to, 1)).rejects.toThrow('interrupted')
  const { packages, copied } = await moved(from, to)
  expect(packages.count).toBe(3)
  expect(copied.count).toBeLessThan(3)
  await publish(to, 'move/a@3.0.0')
  await using opened = await to.open()
  expect((await opened.registry.listVersions(parsePackageRef('move/a'))).entries).toHaveLength(3)
  for (const digest of digests) expect(sha256(await opened.store.get(digest))).toBe(digest)
  await expect(moved(from, to)).rejects.toMatchObject({ reason: 'RESTORE_REFUSED' })
})

test('a move into a folder that broke off while it wrote the state begins that state anew', async () => {
  const [from, folder] = [places['a folder']!(), join(root, 'broken')]
  const digest = await publish(from, 'move/a@1.0.0')
  const to = { ...from, target: (closers: Closers) => folderTarget(folder, closers) }
  await expect(moved(from, to, 1)).rejects.toThrow('interrupted')
  for (const name of ['wal', 'state-1', 'state-2']) await mkdir(join(folder, name))
  for (const name of ['CURRENT', 'INSTALLING', 'peers', 'wal/1'])
    await writeFile(join(folder, name), 'state-2')
  expect((await moved(from, to)).copied.count).toBe(0)
  await using opened = await openLocalRegistry({ folder, search: 'memory' })
  expect(sha256(await opened.store.get(digest))).toBe(digest)
})

test('a folder with anything else in it stays as it is, and one without a registry is no source', async () => {
  const folder = join(root, 'other')
  await mkdir(folder)
  await writeFile(join(folder, 'diary.txt'), 'mine')
  const closers = new Closers()
  await expect(folderTarget(folder, closers)).rejects.toMatchObject({
    reason: 'RESTORE_REFUSED',
    message: expect.stringContaining('diary.txt'),
  })
  await expect(folderSource(folder, closers)).rejects.toMatchObject({ reason: 'FILE_INVALID' })
  await expect(folderSource(join(folder, 'missing'), closers)).rejects.toMatchObject({
    reason: 'FILE_INVALID',
  })
  expect(await readdir(folder)).toEqual(['diary.txt'])
})
