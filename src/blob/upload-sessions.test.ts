import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { drainMicrotasks, runFor } from '../../test/sim/run-until.js'
import { SimClock } from '../../test/sim/sim-clock.js'
import type { Digest } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import type { NodeId } from '../model/node-id.js'
import type { Expectation } from './blob-error.js'
import { MemoryBlobStore } from './memory-blob-store.js'
import { SharedBlobs } from './shared-blobs.js'
import { type OwnedUpload, UploadSessions } from './upload-sessions.js'

const self = 'n1' as NodeId
const UNKNOWN = { reason: 'BLOB_NOT_FOUND', field: 'upload' }
const digestOf = (text: string) => hash('sha256', text) as Digest

function open() {
  const clock = new SimClock()
  const store = new SharedBlobs({ store: new MemoryBlobStore(), holder: self, leaseStartMs: async () => 0 })
  const writes = { open: 0 }
  const write = (source: AsyncIterable<Uint8Array>, expected: Expectation) => {
    writes.open++
    return store.write(source, expected).finally(() => writes.open--)
  }
  const sessions = new UploadSessions({ self, blobs: { write }, clock: clock.forNode() })
  const append = async (
    upload: OwnedUpload,
    source: string | AsyncIterable<Uint8Array>,
    keyBytesMax = 1e6,
  ) => {
    const chunks = typeof source === 'string' ? textThen(source) : source
    return { ...upload, ...(await sessions.append(upload, chunks, { declared: {}, keyBytesMax })) }
  }
  return { clock, store, writes, sessions, append }
}

function fresh(id: string | number, keyId = 'ann'): OwnedUpload {
  return { id: String(id), keyId, repository: 'acme/web', place: '', sizeBytes: 0 }
}

async function* textThen(text: string, then = async () => {}): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text)
  await then()
}

const never = () => new Promise<void>(() => {})

test('an upload expires after its idle time, which each call starts anew and which spares a slow call', async () => {
  const { clock, sessions, append, writes } = open()
  const first = await append(fresh(1), 'a')
  await runFor(clock, LIMITS.blobUploadIdleMs - 1)
  const slow = async () => void (await runFor(clock, 2 * LIMITS.blobUploadIdleMs))
  const second = await append(first, textThen('b', slow))
  await runFor(clock, LIMITS.blobUploadIdleMs - 1)
  expect(await sessions.status(first)).toEqual({ id: '1', place: self, sizeBytes: 2 })
  await runFor(clock, 2)
  await expect(sessions.finish(second, digestOf('ab'))).rejects.toMatchObject(UNKNOWN)
  expect([writes.open, clock.pending]).toEqual([0, 0])
})

test('a thousand abandoned uploads of a key take only its own older ones', async () => {
  const { sessions, append, writes } = open()
  const other = await append(fresh(0, 'bob'), 'b')
  for (let id = 0; id < 1_000; id++) await append(fresh(id), 'a')
  await drainMicrotasks()
  expect(writes.open).toBe(LIMITS.blobUploadsPerKeyMax + 1)
  await expect(sessions.status(fresh(999 - LIMITS.blobUploadsPerKeyMax))).rejects.toMatchObject(UNKNOWN)
  expect(await sessions.status(fresh(1_000 - LIMITS.blobUploadsPerKeyMax))).toMatchObject({ sizeBytes: 1 })
  expect(await sessions.finish(other, digestOf('b'))).toMatchObject({ sizeBytes: 1 })
})

test('a full node takes from the keys with the most uploads', async () => {
  const { sessions, append, writes } = open()
  const other = await append(fresh(0, 'bob'), 'b')
  for (let id = 0; id < 1_000; id++) await append(fresh(id, `key${id % 10}`), 'a')
  await drainMicrotasks()
  expect(writes.open).toBe(LIMITS.blobUploadsMax)
  expect(await sessions.finish(other, digestOf('b'))).toMatchObject({ sizeBytes: 1 })
})

test('an upload that is receiving is not evicted, takes no second call, and does not delay a stop', async () => {
  const { clock, sessions, append, writes } = open()
  for (let id = 0; id < LIMITS.blobUploadsPerKeyMax; id++) void append(fresh(id), textThen('a', never))
  const idle = await append(fresh(0, 'bob'), 'b')
  await expect(append(fresh('more'), 'a')).rejects.toMatchObject({ reason: 'OVERLOADED' })
  const busy = { ...fresh(0), place: self, sizeBytes: 1 }
  await expect(append(busy, 'a')).rejects.toThrow('another request is still writing')
  await sessions[Symbol.asyncDispose]()
  expect([writes.open, clock.pending]).toEqual([0, 0])
  await expect(append(idle, 'b')).rejects.toMatchObject({ details: { lost: 'true' } })
  await expect(append(fresh('late'), 'a')).rejects.toMatchObject({ reason: 'SHUTTING_DOWN' })
})

test('the bytes of all open uploads of a key have a limit', async () => {
  const { append, writes } = open()
  await append(fresh(1), 'abc', 5)
  await append(fresh(1, 'bob'), 'abc', 5)
  await expect(append(fresh(2), 'abc', 5)).rejects.toMatchObject({ reason: 'QUOTA_EXCEEDED' })
  expect(writes.open).toBe(2)
})

test('a first call that is sent again replaces the earlier one', async () => {
  const { sessions, append, writes } = open()
  let resume = () => {}
  const resumed = new Promise<void>((resolve) => {
    resume = resolve
  })
  const earlier = append(
    fresh(1),
    textThen('old', () => resumed),
  )
  await drainMicrotasks()
  const upload = await append(fresh(1), 'ab')
  resume()
  await earlier.catch(() => {})
  expect(await sessions.finish(upload, digestOf('ab'))).toMatchObject({ sizeBytes: 2 })
  expect(writes.open).toBe(0)
})

test('a finished upload proves only its own digest, and a wrong digest stores nothing', async () => {
  const { sessions, append, store } = open()
  const [good, bad] = [await append(fresh(1), 'a'), await append(fresh(2), 'b')]
  const twice = await Promise.all([1, 2].map(() => sessions.finish(good, digestOf('a'))))
  expect(twice[1]).toEqual(twice[0])
  for (const upload of [good, bad])
    await expect(sessions.finish(upload, digestOf('c'))).rejects.toMatchObject({ reason: 'HASH_MISMATCH' })
  expect(await store.stats()).toEqual({ blobs: 1, bytes: 1 })
})

test('a write that fails ends the call with its error', async () => {
  const write = () => Promise.reject(new Error('the disk is full'))
  const sessions = new UploadSessions({ self, blobs: { write }, clock: new SimClock().forNode() })
  const appended = sessions.append(fresh(1), textThen('a'), { declared: {}, keyBytesMax: 9 })
  await expect(appended).rejects.toThrow('the disk is full')
})
