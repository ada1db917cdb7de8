import { expect, test } from 'vitest'
import {
  archiveOf,
  inChunks,
  metadataOf,
  signedPublish,
  signedVersion,
} from '../../../test/registry/signed-package.js'
import { openTestRegistry } from '../../../test/registry/test-registry.js'
import { sha256Hash, toDigest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { sha256Hex } from '../../trust/sha256.js'
import { publish } from './publish.js'
import { register } from './register.js'
import { upload } from './upload.js'
import { WaitingUploads } from './waiting-uploads.js'

const GIB = 1024 ** 3
const one = { address: '10.0.0.1:5000' }
const sameMachine = { address: '10.0.0.1:6000' }
const other = { address: '10.0.0.2:5000' }

/** @param name in hex */
function blob(name: string, sizeBytes: number, leaseEndMs = 10) {
  return { digest: toDigest(name.padStart(64, '0')), sizeBytes, holders: [], leaseEndMs }
}

/** A state in which log time is `nowMs` and these blobs have a package. Stale views lack the packages. */
function uploads({ nowMs = 0, registered = [] as string[] } = {}) {
  const view = {
    logTimeMs: nowMs,
    blobs: { isReferenced: (digest: string) => registered.some((text) => blob(text, 0).digest === digest) },
    [Symbol.asyncDispose]: async () => {},
  }
  const stale = { ...view, blobs: { isReferenced: () => false } }
  return new WaitingUploads({
    view: async ({ consistency } = {}) => (consistency === 'stale' ? stale : view) as never,
  })
}

async function reasonOf(work: Promise<unknown>): Promise<string | undefined> {
  const error = await work.catch((thrown: unknown) => thrown)
  return error instanceof MarketplaceError ? error.reason : undefined
}

test('a machine may let 2 GiB wait for packages, and not a byte more', async () => {
  const waiting = uploads()
  waiting.add(one, [blob('a', GIB)])
  expect(await reasonOf(waiting.check(sameMachine, GIB))).toBeUndefined()
  expect(await reasonOf(waiting.check(sameMachine, GIB + 1))).toBe('QUOTA_EXCEEDED')
  expect(await reasonOf(waiting.check(other, GIB + 1))).toBeUndefined()
  expect(LIMITS.waitingBytesMax).toBe(2 * GIB)
})

test('a blob counts no longer once a package refers to it, or once its lease has expired', async () => {
  for (const waiting of [uploads({ registered: ['a'] }), uploads({ nowMs: 11 })]) {
    waiting.add(one, [blob('a', 2 * GIB)])
    expect(await reasonOf(waiting.check(one, 1))).toBeUndefined()
    expect(waiting.bytesOf(one)).toBe(0)
  }
})

test('many small blobs have a limit too', async () => {
  const waiting = uploads()
  const small = Array.from({ length: (2 * GIB) / 16_384 }, (_, at) => blob(at.toString(16), 1))
  waiting.add(one, small)
  expect(await reasonOf(waiting.check(one, 1))).toBe('QUOTA_EXCEEDED')
})

test('uploads wait until their package is registered, and a publish leaves nothing that waits', async () => {
  await using registry = await openTestRegistry()
  const { context } = registry
  const metadata = metadataOf('acme/web@1.0.0')
  const bytes = await archiveOf(metadata)
  const digest = toDigest(sha256Hex(bytes))
  await upload(context, { digest, sizeBytes: bytes.length }, inChunks(bytes), { caller: one })
  expect(context.uploads.bytesOf(one)).toBeGreaterThan(0)
  await register(context, signedVersion(metadata, { contentHash: sha256Hash(digest) }), { caller: one })
  expect(context.uploads.bytesOf(one)).toBe(0)
  const next = metadataOf('acme/web@1.1.0')
  const content = await archiveOf(next)
  await publish(context, signedPublish(next, content), inChunks(content), { caller: one })
  expect(context.uploads.bytesOf(one)).toBe(0)
})

test('a publisher may let one large blob wait, too', async () => {
  const publisher = { ...one, known: { keyId: 'a', publishes: true } as never }
  const waiting = uploads()
  waiting.add(publisher, [blob('a', 2 * GIB)])
  expect(await reasonOf(waiting.check(publisher, 16 * GIB))).toBeUndefined()
  expect(await reasonOf(waiting.check(publisher, 16 * GIB + 1))).toBe('QUOTA_EXCEEDED')
})

test('an upload of unknown size counts while it arrives, and no longer once it has failed', async () => {
  await using registry = await openTestRegistry()
  const { context } = registry
  context.uploads.add(one, [blob('a', 2 * GIB - 2_500, Number.MAX_SAFE_INTEGER)])
  let sent = 0
  async function* endless(): AsyncGenerator<Uint8Array, undefined> {
    for (; ; sent++) yield new Uint8Array(1_000)
  }
  expect(await reasonOf(upload(context, {}, endless(), { caller: one }))).toBe('QUOTA_EXCEEDED')
  expect([sent, context.uploads.bytesOf(one)]).toEqual([2, 2 * GIB - 2_500])
})

test('a blob above 1 GiB becomes neither the content nor the readme of a version', async () => {
  await using registry = await openTestRegistry()
  const large = blob('a', GIB + 1)
  const context = { ...registry.context, blobs: { ensure: async () => large } as never }
  const metadata = metadataOf('acme/web@1.0.0')
  for (const version of [
    signedVersion(metadata, { contentHash: sha256Hash(large.digest) }),
    signedVersion({ ...metadata, readmeSha256: large.digest }),
  ])
    expect(await reasonOf(register(context, version))).toBe('LIMIT_EXCEEDED')
})
