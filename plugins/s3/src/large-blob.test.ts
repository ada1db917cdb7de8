import { readdirSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ListMultipartUploadsCommand, ListPartsCommand } from '@aws-sdk/client-s3'
import { afterAll, afterEach, expect, test } from 'vitest'
import { bytesOf, digestOf, partsOf, readAll } from '../test/blobs.mjs'
import { credentials, parts, startS3 } from '../test/s3-server.mjs'
import { keyOf } from './blob-key.js'
import { Bucket } from './bucket.js'
import { withS3 } from './index.js'
import { MultipartUpload, PART_BYTES, PARTS_AT_ONCE_MAX, removeOldUploads } from './multipart-upload.js'
import { S3BlobStore } from './s3-blob-store.js'
import { checkSettings } from './s3-settings.js'

const server = await startS3()
await server.createBucket('packages')
const settings = { bucket: 'packages', prefix: 'large', endpoint: server.endpoint, credentials }
const store = await withS3(settings).openBytes(parts)
afterAll(async () => {
  await store[Symbol.asyncDispose]()
  await server.close()
})

const bytes = bytesOf(2 * PART_BYTES + 12_345)
const digest = digestOf(bytes)
const uploads = async () =>
  (await server.client.send(new ListMultipartUploadsCommand({ Bucket: 'packages' }))).Uploads ?? []
const spooled = () => readdirSync(tmpdir()).filter((name) => name.startsWith('ggen-s3-spool-'))

afterEach(async () => {
  await store.delete(digest)
  expect(await uploads()).toEqual([])
  expect(spooled()).toEqual([])
})

test.each([
  ['with its digest declared', { digest }, 1],
  ['without', {}, 0],
])('a large blob %s appears only once all its bytes were checked', async (_, expectation, uploadsBefore) => {
  let begun = 0
  const source = partsOf(bytes, async (at) => {
    if (at < 2 * PART_BYTES) return
    begun = (await uploads()).length
    expect(await server.keys('large')).toEqual([])
  })
  expect(await store.write(source, expectation)).toEqual({ digest, sizeBytes: bytes.length })
  expect(begun).toBe(uploadsBefore)
  expect(await server.keys('large')).toEqual([`large/${keyOf(digest)}`])
  expect(digestOf(await readAll(store, digest))).toBe(digest)
})

test('a large blob of other bytes leaves neither an object nor parts', async () => {
  const other = digestOf(bytesOf(1))
  await expect(store.write(partsOf(bytes), { digest: other })).rejects.toMatchObject({
    reason: 'HASH_MISMATCH',
  })
  const cut = partsOf(bytes, (at) => {
    if (at > PART_BYTES) throw new Error('cut')
  })
  await expect(store.write(cut, { digest })).rejects.toThrow('cut')
  await expect(store.write(partsOf(bytes), { sizeBytes: 9_000_000 })).rejects.toMatchObject({
    reason: 'SIZE_MISMATCH',
  })
  expect(await server.keys('large')).toEqual([])
})

test('a large blob that is stored is only hashed', async () => {
  await store.write(partsOf(bytes), { digest })
  const source = partsOf(bytes, async () => expect(await uploads()).toEqual([]))
  expect(await store.write(source, { digest })).toEqual({ digest, sizeBytes: bytes.length })
  const other = partsOf(bytesOf(bytes.length, 2))
  await expect(store.write(other, { digest })).rejects.toMatchObject({ reason: 'HASH_MISMATCH' })
  expect(digestOf(await readAll(store, digest))).toBe(digest)
})

test('a store that closes removes the parts of unfinished uploads', async () => {
  const closing = await withS3(settings).openBytes(parts)
  const source = partsOf(bytes, async (at) => {
    if (at === 2 * PART_BYTES) await closing[Symbol.asyncDispose]()
  })
  await expect(closing.write(source, { digest })).rejects.toMatchObject({ reason: 'SHUTTING_DOWN' })
  await expect(closing.write(partsOf(bytesOf(1)))).rejects.toMatchObject({ reason: 'SHUTTING_DOWN' })
})

test('the parts of a process that crashed are removed, once no upload can take that long', async () => {
  const bucket = new Bucket(checkSettings(settings), parts.logger)
  const upload = await MultipartUpload.begin(bucket, keyOf(digest))
  await upload.add(bytesOf(PART_BYTES))
  // A process that has crashed sends nothing more. A part that is still on its way would bring the upload back.
  const [{ Key, UploadId }] = await uploads()
  const arrived = () => server.client.send(new ListPartsCommand({ Bucket: 'packages', Key, UploadId }))
  await expect.poll(async () => (await arrived()).Parts?.length, { timeout: 60_000 }).toBe(1)
  expect(await removeOldUploads(bucket, Date.now() - 60_000)).toBe(0)
  expect(await uploads()).toHaveLength(1)
  expect(await removeOldUploads(bucket, Date.now() + 60_000)).toBe(1)
  bucket.close()
})

test('four parts of 8 MiB are on their way at most', () => {
  expect([PARTS_AT_ONCE_MAX, PART_BYTES]).toEqual([4, 8 * 1024 * 1024])
})

test('a damaged blob that is too large for one copy request is set aside in parts', async () => {
  const bucket = new Bucket(checkSettings(settings), parts.logger)
  bucket.copy = () => Promise.reject(new Error('too large'))
  await using limited = new S3BlobStore(bucket, parts.metrics, PART_BYTES)
  await limited.write(partsOf(bytes), { digest })
  writeFileSync(join(server.folder, 'packages/large', keyOf(digest)), bytesOf(bytes.length, 2))
  expect(await limited.verify(digest)).toBe(false)
  expect(await server.keys('large')).toEqual([`large/damaged/${digest}`])
})
