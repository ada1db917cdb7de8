import { createHash } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import {
  archiveOf,
  berta,
  inChunks,
  metadataOf,
  newRequestId,
  sha256,
  signedPublish,
  signedVersion,
} from '../../../test/registry/signed-package.js'
import { openTestRegistry, type TestRegistry } from '../../../test/registry/test-registry.js'
import { sha256Hash } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { Namespace } from '../../model/package-id.js'
import type { ViewOptions } from '../../node/replicated-state.js'
import { getVersion } from '../package/lookup.js'
import { setQuota } from '../policy/quotas.js'
import { publish } from './publish.js'
import { register } from './register.js'

let registry: TestRegistry
beforeEach(async () => {
  registry = await openTestRegistry()
})
afterEach(() => registry[Symbol.asyncDispose]())

const unknown = new MarketplaceError({ reason: 'OUTCOME_UNKNOWN', message: 'unknown', help: 'again' })

async function reasonOf(call: Promise<unknown>): Promise<string | undefined> {
  return call.then(
    () => undefined,
    (error: unknown) => (error instanceof MarketplaceError ? error.reason : String(error)),
  )
}

/** The registry on a node that has applied only what `behind` has. */
function lagging(behind: TestRegistry) {
  const { state } = registry.context
  const stateBehind = new Proxy(state, {
    get: (target, name) => {
      if (name === 'view')
        return (read: ViewOptions = {}) => (read.consistency === 'stale' ? behind.state : state).view(read)
      const value = Reflect.get(target, name, target)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
  return { ...registry.context, state: stateBehind }
}

describe('publish', () => {
  test.each(['before', 'after'] as const)(
    'a publish whose outcome was lost %s it was applied, sent again with its request id, takes effect once',
    async (at) => {
      const metadata = metadataOf('acme/web@1.0.0')
      const archive = await archiveOf(metadata)
      const version = signedPublish(metadata, archive, { requestId: newRequestId() })
      registry.state.failures.push({ error: unknown, at })
      expect(await reasonOf(publish(registry.context, version, inChunks(archive)))).toBe('OUTCOME_UNKNOWN')
      const again = await publish(registry.context, version, inChunks(archive))
      expect(again.created).toBe(true)
      expect(await publish(registry.context, version, inChunks(archive))).toEqual(again)
      const { version: found } = await getVersion(registry.context, metadata.id, {})
      expect(found.publishedIndex).toBe(again.index)
    },
  )

  test('a request id that was used for another version is refused', async () => {
    const requestId = newRequestId()
    await register(registry.context, signedVersion(metadataOf('acme/one@1.0.0'), { requestId }))
    const other = signedVersion(metadataOf('acme/two@1.0.0'), { requestId })
    expect(await reasonOf(register(registry.context, other))).toBe('REQUEST_ID_REUSED')
  })

  test('the node makes a request id if the request has none', async () => {
    await register(registry.context, signedVersion(metadataOf('acme/one@1.0.0')))
    await register(registry.context, signedVersion(metadataOf('acme/two@1.0.0')))
    const ids = registry.state.proposed.map((command) => command.requestId)
    expect(new Set(ids).size).toBe(2)
    for (const id of ids) expect(id).toMatch(/^[0-9a-f]{32}$/)
  })

  test('the content is not read before the header is checked', async () => {
    const metadata = metadataOf('acme/web@1.0.0')
    const archive = await archiveOf(metadata)
    let asked = false
    async function* source() {
      asked = true
      yield archive
    }
    const unsigned = signedPublish(metadata, archive, { signatures: [] })
    expect(await reasonOf(publish(registry.context, unsigned, source()))).toBe('SIGNATURE_MISSING')
    const large = signedPublish(metadata, archive, { sizeBytes: 2 ** 31 })
    expect(await reasonOf(publish(registry.context, large, source()))).toBe('LIMIT_EXCEEDED')
    const empty = signedPublish(metadata, archive, { sizeBytes: 0 })
    expect(await reasonOf(publish(registry.context, empty, source()))).toBe('INVALID_ARGUMENT')
    expect(asked).toBe(false)
  })

  test('a signer who does not own the namespace is refused before the content is read', async () => {
    await register(registry.context, signedVersion(metadataOf('acme/one@1.0.0')))
    const metadata = metadataOf('acme/two@1.0.0')
    const archive = await archiveOf(metadata)
    let asked = false
    async function* source() {
      asked = true
      yield archive
    }
    const foreign = signedPublish(metadata, archive, {}, berta)
    expect(await reasonOf(publish(registry.context, foreign, source()))).toBe('NOT_OWNER')
    expect(asked).toBe(false)
    expect(registry.state.proposed).toHaveLength(1)
  })

  test('a node that has not applied a change of owners yet does not refuse the new owner', async () => {
    await using behind = await openTestRegistry()
    await register(behind.context, signedVersion(metadataOf('acme/one@1.0.0'), {}, berta))
    await register(registry.context, signedVersion(metadataOf('acme/one@1.0.0')))
    const metadata = metadataOf('acme/two@1.0.0')
    const archive = await archiveOf(metadata)
    const context = lagging(behind)
    expect((await publish(context, signedPublish(metadata, archive), inChunks(archive))).created).toBe(true)
  })

  test('content over 1 MiB that exceeds a quota is refused unread, though this node has not applied the quota', async () => {
    await using behind = await openTestRegistry()
    await setQuota(registry.context, 'acme' as Namespace, { bytesMax: 10 })
    const metadata = metadataOf('acme/web@1.0.0')
    let asked = false
    async function* source() {
      asked = true
      yield await archiveOf(metadata)
    }
    const large = signedPublish(metadata, await archiveOf(metadata), { sizeBytes: 1024 * 1024 + 1 })
    expect(await reasonOf(publish(lagging(behind), large, source()))).toBe('QUOTA_EXCEEDED')
    expect(asked).toBe(false)
  })

  test('a version that npm can install is signed for npm once, and no other one', async () => {
    const texts: string[] = []
    const signForNpm = (text: string) => {
      texts.push(text)
      return { publicKey: new Uint8Array(91), signature: new Uint8Array(70).fill(texts.length) }
    }
    const context = { ...registry.context, signForNpm }
    const send = async (id: string, files: Readonly<Record<string, string>>) => {
      const metadata = metadataOf(id)
      const archive = await archiveOf(metadata, files)
      await publish(context, signedPublish(metadata, archive), inChunks(archive))
      return archive
    }
    await send('acme/plain@1.0.0', {})
    const archive = await send('acme/web@1.0.0', { 'package.json': '{"name":"@acme/web","version":"1.0.0"}' })
    const sha512 = createHash('sha512').update(archive).digest('base64')
    expect(texts).toEqual([`@acme/web@1.0.0:sha512-${sha512}`])
    await using view = await registry.state.view()
    expect(view.npmSignature(metadataOf('acme/web@1.0.0').id)?.signature[0]).toBe(1)
    expect(view.npmSignature(metadataOf('acme/plain@1.0.0').id)).toBeUndefined()
  })

  test('the stored digests match the bytes of the content', async () => {
    const metadata = metadataOf('acme/web@1.0.0')
    const archive = await archiveOf(metadata)
    await publish(registry.context, signedPublish(metadata, archive), inChunks(archive, 7))
    const { version } = await getVersion(registry.context, metadata.id, {})
    expect(version.content).toMatchObject({ sha256: sha256(archive), sizeBytes: archive.length })
    expect(version.content?.sha1).toHaveLength(40)
    expect(version.content?.sha512).toHaveLength(128)
    expect(version.content?.tarSha256).not.toBe(version.content?.sha256)
  })

  test('the command names the members that hold content and readme, and the earlier end of their leases', async () => {
    const readme = Buffer.from('# Read me')
    const metadata = metadataOf('acme/web@1.0.0', { readmeSha256: sha256(readme) })
    const archive = await archiveOf(metadata)
    await publish(registry.context, signedPublish(metadata, archive, { readme }), inChunks(archive))
    const [command] = registry.state.proposed
    expect(command).toMatchObject({ type: 'register', holders: ['node-1'] })
    expect(command?.type === 'register' && command.leaseEndMs).toBeGreaterThan(
      registry.state.applied.logTimeMs,
    )
  })

  test.each([
    ['2', 2, undefined, 3],
    ['more than 3', 99, 'BLOB_MISSING', 4],
  ])(
    'a publish is proposed again if the current members do not hold the blobs, here %s times',
    async (_, times, reason, proposals) => {
      const metadata = metadataOf('acme/web@1.0.0')
      const archive = await archiveOf(metadata)
      const version = signedPublish(metadata, archive, { requestId: newRequestId() })
      const { blobs } = registry.context
      let asked = 0
      const context = {
        ...registry.context,
        blobs: {
          write: blobs.write.bind(blobs),
          ensure: blobs.ensure.bind(blobs),
          read: blobs.read.bind(blobs),
          // Without holders, as if the members changed right after this call.
          findCommonHolders: async (copies: Parameters<typeof blobs.findCommonHolders>[0]) => {
            const held = await blobs.findCommonHolders(copies)
            return ++asked > times ? held : { ...held, holders: [] }
          },
        } as unknown as typeof blobs,
      }
      expect(await reasonOf(publish(context, version, inChunks(archive)))).toBe(reason)
      expect(registry.state.proposed).toHaveLength(proposals)
    },
  )

  test('a readme that was neither sent nor uploaded is BLOB_MISSING', async () => {
    const version = signedVersion(metadataOf('acme/web@1.0.0', { readmeSha256: sha256('elsewhere') }))
    expect(await reasonOf(register(registry.context, version))).toBe('BLOB_MISSING')
  })

  test('register checks the manifest in content that was uploaded before', async () => {
    const archive = await archiveOf(metadataOf('acme/other@1.0.0'))
    await registry.context.blobs.write(inChunks(archive))
    const contentHash = sha256Hash(sha256(archive))
    const version = signedVersion(metadataOf('acme/web@1.0.0'), { contentHash })
    expect(await reasonOf(register(registry.context, version))).toBe('MANIFEST_MISMATCH')
  })
})
