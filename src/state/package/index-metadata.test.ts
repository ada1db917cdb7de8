import { expect, it } from 'vitest'
import { raise, register } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import { encodeIndexMetadata, NO_INDEX_METADATA } from '../../model/index-metadata.js'
import { parsePackageId } from '../../model/package-id.js'

const FACTS = {
  ...NO_INDEX_METADATA,
  cargo: { dependencies: [], features: [{ name: 'std', enables: [] }], links: 'z', rustVersion: undefined },
}

it('the facts of a manifest are stored with the version, in the same entry', async () => {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  await replica.apply(register('zlib@1.0.0', { facts: encodeIndexMetadata(FACTS) }))
  await replica.apply(register('zlib@1.1.0'))
  await using view = replica.view()
  expect(view.facts(parsePackageId('zlib@1.0.0+build'))).toEqual(FACTS)
  expect(view.facts(parsePackageId('zlib@1.1.0'))).toBeUndefined()
})

it('a publish with facts that are too large or cannot be read is refused', async () => {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  for (const [request, facts, reason] of [
    [1, new Uint8Array(131_073), 'LIMIT_EXCEEDED'],
    [2, Uint8Array.of(1, 0, 0, 0), 'INVALID_ARGUMENT'],
    [3, Uint8Array.of(2, 0, 0), 'INVALID_ARGUMENT'],
  ] as const)
    expect(await replica.apply(register('zlib@1.0.0', { request, facts }))).toMatchObject({ reason })
})
