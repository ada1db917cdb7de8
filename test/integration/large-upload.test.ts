import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Signer } from '../../src/interface/crypto-verifier.js'
import { LIMITS } from '../../src/model/limit.js'
import { changes } from '../state/access.js'
import { newSigner } from './package-fixture.js'
import { PrivateRegistry } from './private-registry.js'

let registry: PrivateRegistry
beforeAll(async () => {
  registry = await PrivateRegistry.start(1)
})
afterAll(() => registry[Symbol.asyncDispose]())

/** Returns the limit that refuses a declared size, before the source is read. */
async function limitFor(signer: Signer | undefined): Promise<number> {
  const builder = new MarketplaceBuilder().withCluster(registry.cluster.endpoints)
  await using client = (signer ? builder.withIdentity(signer) : builder).build()
  const source = { [Symbol.asyncIterator]: () => expect.unreachable('the source was read') }
  const refusal = await client.blobs.upload(source, { sizeBytes: 2 ** 40 }).catch((error) => error)
  expect(refusal).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
  return Number(refusal.details.limit)
}

describe.each(['private', 'open'] as const)('in a registry that is %s', (mode) => {
  test('only keys that can publish may upload 16 GiB', async () => {
    await registry.change(changes.mode(mode))
    expect(await limitFor((await registry.token('publisher')).signer)).toBe(16 * 1024 ** 3)
    const others = [
      await registry.token('reader'),
      await registry.token('publisher', { tokenRole: 'reader' }),
    ]
    for (const signer of [
      ...others.map((each) => each.signer),
      ...(mode === 'open' ? [undefined, newSigner()] : []),
    ])
      expect(await limitFor(signer)).toBe(LIMITS.blobBytesMax)
  })
})
