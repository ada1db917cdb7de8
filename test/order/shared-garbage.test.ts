import { expect, test } from 'vitest'
import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { openBackendRegistry } from '../../src/compose/backend-registry.js'
import { archiveOf, metadataOf, sha256, signedVersion } from '../../src/conformance/signed-package.js'
import { contentOf } from '../../src/interface/whole-content.js'
import { sha256Hash } from '../../src/model/content-hash.js'
import { SharedOrder } from './memory-order.js'

const DAY_MS = 24 * 3_600_000

test('unused packages leave a shared store after a day, and no version ever needs one that went', async () => {
  let aheadMs = 0
  const shared = new SharedOrder(() => Date.now() + aheadMs)
  const bytes = Object.assign(new MemoryBlobStore(), { [Symbol.asyncDispose]: async () => {} })
  const open = () =>
    openBackendRegistry({
      backends: [{ place: 'a test', openOrder: async () => shared.open(), openBytes: async () => bytes }],
      search: 'memory',
    })
  await using one = await open()
  await using other = await open()
  const made = async (id: string) => {
    const metadata = metadataOf(id)
    const archive = await archiveOf(metadata, { 'a.txt': id })
    const contentHash = sha256Hash(sha256(archive))
    const version = { ...signedVersion(metadata, { contentHash }), contentHash }
    return { version, content: contentOf(archive, contentHash.digest) }
  }
  const used = await made('some/used@1.0.0')
  await one.registry.publish?.(used.version, used.content)
  const late = await made('some/late@1.0.0')
  await other.store.uploadStream(late.content)

  expect(await one.store.compact()).toMatchObject({ examined: 2, removed: 0 })
  aheadMs += DAY_MS - 60_000
  expect(await other.store.compact()).toMatchObject({ removed: 0 })
  aheadMs += 120_000
  // The entry that ends the day also stamps the deletion.
  const both = await Promise.all([one.store.compact(), other.store.compact()])
  // Only one node deletes it: the other could take away a new upload.
  expect(both.map(({ removed }) => removed).sort()).toEqual([0, 1])
  expect(await other.store.exists(late.content.sha256)).toBe(false)
  expect(await other.store.exists(used.content.sha256)).toBe(true)

  await expect(other.registry.register(late.version)).rejects.toMatchObject({ reason: 'BLOB_MISSING' })
  await other.store.uploadStream(late.content)
  expect((await other.registry.register(late.version)).created).toBe(true)
  aheadMs += 3 * DAY_MS
  for (let round = 0; round < 3; round++) expect(await one.store.compact()).toMatchObject({ removed: 0 })
  expect(await one.store.exists(late.content.sha256)).toBe(true)
})
