import { expect, test } from 'vitest'
import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { openBackendRegistry } from '../../src/compose/backend-registry.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { anna, metadataOf } from '../../src/conformance/signed-package.js'
import { MarketplaceError } from '../../src/model/error.js'
import { MemoryKeyValueStore } from '../../src/storage/memory/memory-key-value-store.js'
import { SharedOrder } from './memory-order.js'

test('a place for packages takes one registry: its nodes share it, and another registry is refused', async () => {
  let owner: string | undefined
  const claim = async (registryId: string) => {
    owner ??= registryId
    if (owner !== registryId)
      throw new MarketplaceError({ reason: 'FOLDER_FOREIGN', message: 'taken', help: 'use another one' })
  }
  const store = Object.assign(new MemoryBlobStore(), { claim, [Symbol.asyncDispose]: async () => {} })
  const open = (shared: SharedOrder) =>
    openBackendRegistry({
      backends: [{ place: 'a test', openOrder: async () => shared.open(), openBytes: async () => store }],
      search: 'memory',
    })
  const shared = new SharedOrder()
  await using _one = await open(shared)
  await using _other = await open(shared)
  await expect(open(new SharedOrder())).rejects.toMatchObject({ reason: 'FOLDER_FOREIGN' })
})

test('packages go to the last backend that takes them, so that another one can keep the rest', async () => {
  const stores = [new MemoryBlobStore(), new MemoryBlobStore()].map((store) =>
    Object.assign(store, { [Symbol.asyncDispose]: async () => {} }),
  )
  const [everything, files] = stores.map((store) => ({ place: 'a test', openBytes: async () => store }))
  await using opened = await openBackendRegistry({
    backends: [{ ...everything!, openState: async () => new MemoryKeyValueStore() }, files!],
    search: 'memory',
  })
  await opened.store.store(new Uint8Array(3))
  expect(await Promise.all(stores.map(async (store) => (await store.stats()).blobs))).toEqual([0, 1])
})

test('a program chooses the backends together, and no other registry beside them', async () => {
  const shared = new SharedOrder()
  const bytes = Object.assign(new MemoryBlobStore(), { [Symbol.asyncDispose]: async () => {} })
  const order = { place: 'an order', openOrder: async () => shared.open() }
  const files = { place: 'files', openBytes: async () => bytes }
  const builder = () => new MarketplaceBuilder().withBackend(order)
  await using client = builder().withBackend(files).build()
  const { created } = await client.register({ metadata: metadataOf('tour/hello@1.0.0'), signers: [anna] })
  expect(created).toBe(true)
  expect((await client.search({ query: 'hello' })).hits).toHaveLength(1)
  await expect(builder().build().stats()).rejects.toMatchObject({ reason: 'CONFIG_INVALID' })
  for (const choose of [
    (other: MarketplaceBuilder) => other.withMemoryStorage(),
    (other: MarketplaceBuilder) => other.withLocalRegistry('./registry'),
    (other: MarketplaceBuilder) => other.withCluster(['127.0.0.1:7401']),
  ])
    expect(() => choose(builder()).build()).toThrow('withBackend and with')
})
