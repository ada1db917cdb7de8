import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { badLineTo } from '../test/bad-line.mjs'
import { bytesOf, digestOf, partsOf, readAll } from '../test/blobs.mjs'
import { credentials, parts, startS3 } from '../test/s3-server.mjs'
import { Bucket, FRUITLESS_READS_MAX } from './bucket.js'
import { openStore } from './s3-backend.js'
import { checkSettings } from './s3-settings.js'

const server = await startS3()
await server.createBucket('packages')
const line = await badLineTo(server.port)
const open = (retryMs) => {
  const settings = checkSettings({ bucket: 'packages', endpoint: line.endpoint, credentials })
  return openStore(new Bucket(settings, parts.logger, retryMs), parts)
}
const patient = await open(15_000)
const impatient = await open(300)
afterAll(async () => {
  for (const store of [patient, impatient]) await store[Symbol.asyncDispose]()
  await line.close()
  await server.close()
})
beforeEach(() => line.set({}))

test('a busy server is asked again, until the time for tries is over', async () => {
  const bytes = bytesOf(1000)
  line.set({ busy: 3 })
  expect(await patient.write(partsOf(bytes))).toEqual({ digest: digestOf(bytes), sizeBytes: 1000 })
  expect(line.busy).toBe(0)
  line.set({ busy: Number.POSITIVE_INFINITY })
  await expect(impatient.info(digestOf(bytes))).rejects.toMatchObject({ reason: 'OVERLOADED' })
})

test('a read continues where its connection was cut', async () => {
  const bytes = bytesOf(3_000_000)
  const { digest } = await patient.write(partsOf(bytes))
  line.set({ cutAfterBytes: 700_000 })
  expect(digestOf(await readAll(patient, digest))).toBe(digest)
  // The bytes that arrived are not sent again.
  expect(line.connections).toBeLessThanOrEqual(6)
})

test('a read gives up if connections bring nothing new', async () => {
  const { digest } = await patient.write(partsOf(bytesOf(5000)))
  // All headers arrive, and no byte of the blob.
  line.set({ noBody: true })
  await expect(patient.read(digest)).rejects.toMatchObject({ reason: 'UNREACHABLE' })
  expect(line.connections).toBe(FRUITLESS_READS_MAX)
})

test('a delete that has failed leaves no request running', async () => {
  const remove = vi.spyOn(Bucket.prototype, 'remove').mockRejectedValue(new Error('away'))
  onTestFinished(() => remove.mockRestore())
  await expect(impatient.delete(digestOf(bytesOf(1)))).rejects.toThrow('away')
  expect(remove).toHaveBeenCalledTimes(1)
})

test('while the server is away, calls fail with UNREACHABLE, and work again when it is back', async () => {
  const bytes = bytesOf(2_000_000)
  const { digest } = await impatient.write(partsOf(bytes))
  const { body } = await impatient.read(digest)
  await server.stop()
  try {
    for (const call of [
      () => readAll({ read: async () => ({ body }) }, digest),
      () => impatient.read(digest),
      () => impatient.write(partsOf(bytesOf(10, 2))),
      () => impatient.write(partsOf(bytesOf(20_000_000, 2)), { digest: digestOf(bytesOf(20_000_000, 2)) }),
      () => impatient.stats(),
      () => impatient.delete(digest),
    ])
      await expect(call()).rejects.toMatchObject({ reason: 'UNREACHABLE', message: /packages/ })
    const waiting = patient.info(digest)
    await server.start()
    expect(await waiting).toEqual({ digest, sizeBytes: 2_000_000 })
  } finally {
    await server.stop()
    await server.start()
  }
  expect(digestOf(await readAll(impatient, digest))).toBe(digest)
})
