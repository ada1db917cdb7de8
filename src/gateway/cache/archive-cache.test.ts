import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import type { Digest } from '../../model/content-hash.js'
import type { SharedCache } from '../../runtime/shared-cache.js'
import { ARCHIVE_ENTRY_BYTES, ArchiveCache, SHARED_BYTES_MAX } from './archive-cache.js'

function sharedMap() {
  const entries = new Map<string, Buffer>()
  const cache: SharedCache = {
    get: async (key) => entries.get(key),
    put: (key, value) => entries.set(key, value),
    [Symbol.asyncDispose]: async () => {},
  }
  return { entries, cache }
}

const digestOf = (bytes: Buffer) => hash('sha256', bytes, 'hex') as Digest

test('above the limit, the archive that was asked for longest ago goes', () => {
  const cache = new ArchiveCache(2 * ARCHIVE_ENTRY_BYTES + 10)
  const [one, two, three] = ['one', 'two', 'three'] as Digest[] as [Digest, Digest, Digest]
  cache.put(one, Buffer.alloc(4, 1))
  cache.put(two, Buffer.alloc(4, 2))
  cache.put(two, Buffer.alloc(4, 2))
  expect(cache.get(one)).toEqual(Buffer.alloc(4, 1))
  cache.put(three, Buffer.alloc(4, 3))
  expect([one, two, three].map((each) => cache.get(each)?.[0])).toEqual([1, undefined, 3])
})

test('what one gateway fetched, another finds in the shared cache, and remembers', async () => {
  const { entries, cache } = sharedMap()
  const archive = Buffer.from('archive')
  const sha256 = digestOf(archive)
  new ArchiveCache(10_000, cache).put(sha256, archive)
  const other = new ArchiveCache(10_000, cache)
  expect(other.get(sha256)).toBeUndefined()
  expect(await other.findShared(sha256, archive.length)).toEqual(archive)
  entries.clear()
  expect(other.get(sha256)).toEqual(archive)
  expect(entries.size).toBe(0)
})

test('a damaged archive in the shared cache counts as none, and is replaced', async () => {
  const { entries, cache } = sharedMap()
  const archives = new ArchiveCache(10_000, cache)
  const archive = Buffer.from('archive')
  const sha256 = digestOf(archive)
  cache.put(`archive:${sha256}`, Buffer.from('Archive'))
  expect(await archives.findShared(sha256, archive.length)).toBeUndefined()
  expect(archives.get(sha256)).toBeUndefined()
  archives.put(sha256, archive)
  expect([...entries.values()]).toEqual([archive])
})

test('a large archive is not shared', async () => {
  const { entries, cache } = sharedMap()
  const archives = new ArchiveCache(10 * SHARED_BYTES_MAX, cache)
  for (const sizeBytes of [SHARED_BYTES_MAX, SHARED_BYTES_MAX + 1]) {
    const archive = Buffer.alloc(sizeBytes)
    archives.put(digestOf(archive), archive)
    expect(entries.size).toBe(1)
    const found = await new ArchiveCache(10, cache).findShared(digestOf(archive), sizeBytes)
    expect(found?.length).toBe(sizeBytes === SHARED_BYTES_MAX ? sizeBytes : undefined)
  }
})

test('an archive of the disk beside is kept when it is read again, if its bytes are right', () => {
  const cache = new ArchiveCache(10_000)
  const archive = Buffer.from('archive')
  const sha256 = digestOf(archive)
  cache.readAgain(sha256, archive)
  expect(cache.get(sha256)).toBeUndefined()
  cache.readAgain(sha256, Buffer.from('Archive'))
  expect(cache.get(sha256)).toBeUndefined()
  for (let time = 0; time < 2; time++) cache.readAgain(sha256, archive)
  expect(cache.get(sha256)).toEqual(archive)
})

test('an archive that is a part of a larger buffer does not keep all of that', () => {
  const cache = new ArchiveCache(10_000)
  const archive = Buffer.alloc(8_192, 1).subarray(0, 7)
  cache.put(digestOf(archive), archive)
  expect(cache.get(digestOf(archive))?.buffer.byteLength).toBe(7)
})
