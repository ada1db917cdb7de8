import { hash } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { openBackendCore } from '../../src/compose/backend-registry.js'
import { UNKNOWN_DIGEST, type UploadState } from '../../src/model/blob-upload.js'
import type { Digest } from '../../src/model/content-hash.js'
import { toRepository } from '../../src/model/image-name.js'
import { LIMITS } from '../../src/model/limit.js'
import { toNamespace } from '../../src/model/package-id.js'
import { newRequestId } from '../../src/model/request-id.js'
import { anonymousRights } from '../../src/registry/access/read-rights.js'
import type { RegistryContext } from '../../src/registry/context.js'
import { changeImage } from '../../src/registry/image/change-image.js'
import { readWhole } from '../../src/registry/image/manifest-bytes.js'
import { appendUpload, uploadStatus } from '../../src/registry/image/upload-blob.js'
import { Closers } from '../../src/runtime/closers.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { once } from '../../src/runtime/streams.js'
import { imageChangeArguments } from '../../src/trust/image-change.js'
import { signStatement } from '../../src/trust/statement.js'
import { newSigner } from '../integration/package-fixture.js'
import { SharedOrder } from './memory-order.js'

const closers = new Closers()
const store = new MemoryBlobStore()
const nodes: RegistryContext[] = []
const signer = newSigner()
/** It cannot see the namespace `secret`. */
const options = { caller: { address: 'test:1', ...anonymousRights({ restricted: [toNamespace('secret')] }) } }
let calls = 0

beforeAll(async () => {
  const shared = new SharedOrder()
  const backend = {
    place: 'memory',
    openBytes: async () => Object.assign(store, { [Symbol.asyncDispose]: async () => {} }),
    openOrder: async () => shared.open(),
  }
  for (const _ of [0, 1])
    nodes.push((await openBackendCore({ backends: [backend], search: 'memory' }, closers)).context)
})
afterAll(() => closers.close(silentLogger))

const digestOf = (text: string) => hash('sha256', text) as Digest
const fresh = (): UploadState => ({ id: `upload-number-${1_000 + calls}`, place: '', sizeBytes: 0 })

const recordOf = async ({ place }: UploadState) =>
  String(await readWhole(nodes[0] as RegistryContext, place as Digest))

/** Signs a call for the next node. */
function next(digest = UNKNOWN_DIGEST, repository = 'acme/web') {
  const node = nodes[calls++ % 2] as RegistryContext
  const requestId = newRequestId(node.random)
  const statement = signStatement(signer, 'change', {
    action: 'linkBlob',
    requestId,
    clusterId: node.state.clusterId,
    signedAtMs: Date.now(),
    arguments: imageChangeArguments({ action: 'linkBlob', ref: toRepository(repository), digest }),
  })
  return { node, statement, requestId }
}

function append(upload: UploadState, text: string, repository?: string) {
  const { node, statement } = next(undefined, repository)
  return appendUpload(node, { statement, upload, lengthBytes: undefined }, once(Buffer.from(text)), options)
}

function finish(upload: UploadState, text: string, repository?: string) {
  const { node, ...signed } = next(digestOf(text), repository)
  return changeImage(node, { ...signed, upload, manifest: new Uint8Array() }, options)
}

test('an upload goes on at the other node, in one part or in several', async () => {
  expect(await finish(await append(fresh(), 'one'), 'one')).toMatchObject({ changed: true })
  const upload = await append(await append(await append(fresh(), 'a'), ''), 'bc')
  const { node, statement } = next()
  expect(await uploadStatus(node, { statement, upload: { ...upload, sizeBytes: 0 } })).toEqual(upload)
  await expect(append({ ...upload, sizeBytes: 1 }, 'x')).rejects.toMatchObject({ details: { actual: '3' } })
  await expect(finish(upload, 'abc', 'acme/api')).rejects.toMatchObject({ reason: 'BLOB_NOT_FOUND' })
  expect(await finish(upload, 'abc')).toMatchObject({ changed: true })
  expect(await store.info(digestOf('abc'))).toMatchObject({ sizeBytes: 3 })
})

test('a wrong digest links nothing', async () => {
  const first = await append(fresh(), 'x')
  for (const upload of [first, await append(first, 'y')])
    await expect(finish(upload, 'one')).rejects.toMatchObject({ reason: 'HASH_MISMATCH' })
  expect(await store.info(digestOf('xy'))).toBeUndefined()
})

test('a hidden layer is linked for a key that has sent it, but not by a forged record', async () => {
  await finish(await append(fresh(), 'hidden', 'secret/web'), 'hidden', 'secret/web')
  const decoy = await append(fresh(), 'public')
  const record = await recordOf(decoy)
  for (const text of ['hidden', 'absent']) {
    const forged = await store.write(once(Buffer.from(record.replace(digestOf('public'), digestOf(text)))))
    await expect(finish({ ...decoy, place: forged.digest }, text)).rejects.toThrow('a part of it is gone')
  }
  expect(await finish(await append(fresh(), 'hidden'), 'hidden')).toMatchObject({ changed: true })
})

test('an upload expires, and has a limited number of parts', async () => {
  const upload = await append(fresh(), 'a')
  const fields = (await recordOf(upload)).split(' ')
  const changed = async (at: number, value: number) => {
    const { digest } = await store.write(once(Buffer.from(fields.with(at, String(value)).join(' '))))
    return append({ ...upload, place: digest }, 'b')
  }
  await expect(changed(-1, Date.now() - LIMITS.blobUploadIdleMs - 1_000)).rejects.toThrow(
    'there is no upload',
  )
  await expect(changed(-3, LIMITS.blobUploadPartsMax)).rejects.toMatchObject({ reason: 'LIMIT_EXCEEDED' })
  expect(await changed(-3, LIMITS.blobUploadPartsMax - 1)).toMatchObject({ sizeBytes: 2 })
})

test('a layer above the size of a package needs the role publisher', async () => {
  const { node, statement } = next()
  const signed = { statement, upload: fresh(), lengthBytes: LIMITS.blobBytesMax + 1 }
  await expect(appendUpload(node, signed, once(Buffer.of(1)), options)).rejects.toMatchObject({
    reason: 'LIMIT_EXCEEDED',
    help: expect.stringContaining('needs a key with the role publisher'),
  })
})
