import { expect, test } from 'vitest'
import { blobOf } from '../../../test/integration/image-fixture.js'
import { cycloneDxOf } from '../../../test/integration/sbom-fixture.js'
import { newPool } from '../../../test/workers/new-pool.js'
import { SBOM_LIMITS } from '../../formats/oci/archive/sbom.js'
import { nodeClock } from '../../runtime/node-clock.js'
import { once } from '../../runtime/streams.js'
import {
  type ComponentList,
  type ComponentListParts,
  ComponentLists,
  componentsIn,
  INVENTORY_LIMITS,
  nameFilterOf,
} from './component-lists.js'

const publisherOf = (namespace: string) => ({ namespace, isScanner: false })
const scannerOf = (namespace: string) => ({ namespace, isScanner: true })
const namesIn = (...lists: ComponentList[]) =>
  [...componentsIn(lists.map((list) => ({ list })))].map(({ name }) => name)

function newLists(limits: object) {
  const stored = new Map<string, Buffer>()
  const blobs = {
    read: async (digest: string) => ({ body: once(stored.get(digest) as Buffer) }),
  } as unknown as ComponentListParts['blobs']
  const content = newPool()
  const lists = new ComponentLists({
    blobs,
    clock: nodeClock,
    content,
    random: { bytes: (length) => new Uint8Array(length) },
    limits: { ...INVENTORY_LIMITS, ...limits },
  })
  const read = (names: string[], share = publisherOf('acme'), padding = '') => {
    const { sha256, bytes } = blobOf(
      JSON.stringify(cycloneDxOf(names.map((name) => `pkg:npm/${name}@1.0.0`))) + padding,
    )
    stored.set(sha256, bytes)
    return lists.of({ digest: sha256, sizeBytes: bytes.length }, share)
  }
  return { lists, read, [Symbol.asyncDispose]: () => content[Symbol.asyncDispose]() }
}

test.each([{ componentsMax: 2 }, { entriesMax: 3 }, { componentBytesMax: 30 }])(
  'beyond %o, an SBOM waits until another is gone',
  async (limits) => {
    await using made = newLists(limits)
    const { lists, read } = made
    await read(['a', 'b'])
    expect((await read(['c', 'd'])).problem).toMatch(/does not fit/)
    await lists.keepOnly(new Set())
    expect(namesIn(await read(['c', 'd']))).toEqual(['c', 'd'])
  },
)

test('a large SBOM is read in a worker, and one above the limit not at all', async () => {
  await using made = newLists({})
  const [large, small] = [await made.read(['a'], undefined, ' '.repeat(300_000)), await made.read(['a'])]
  expect(large.components).toEqual(small.components)
  expect(namesIn(large, small)).toEqual(['a'])
  const tooLarge = await made.lists.of(
    { digest: blobOf('').sha256, sizeBytes: SBOM_LIMITS.bytesMax + 1 },
    publisherOf('acme'),
  )
  expect(tooLarge.problem).toMatch(/the limit is 33554432/)
})

test.each([publisherOf, scannerOf])(
  'a namespace that has filled the memory gives half of it to another one',
  async (shareOf) => {
    await using made = newLists({ componentsMax: 4 })
    const lists = []
    for (const namespace of ['labs', 'acme'])
      for (const number of [1, 2, 3, 4]) lists.push(await made.read([namespace + number], shareOf(namespace)))
    const held = namesIn(...lists)
    expect(held).toEqual(['labs1', 'labs2', 'acme1', 'acme2'])
    expect(lists.filter(({ problem }) => problem?.includes('does not fit'))).toHaveLength(4)
  },
)

test("a scanner's SBOM displaces a publisher's, and is displaced by none, also if a publisher had the same one", async () => {
  await using made = newLists({ componentsMax: 4 })
  const copied = await made.read(['a', 'b', 'c'], publisherOf('labs'))
  const small = await made.read(['d'], publisherOf('shop'))
  expect(await made.read(['a', 'b', 'c'], scannerOf('acme'))).toBe(copied)
  expect(namesIn(await made.read(['e'], scannerOf('acme')))).toEqual(['e'])
  expect(small.problem).toMatch(/does not fit/)
  expect((await made.read(['f'], publisherOf('other'))).problem).toMatch(/does not fit/)
  expect(namesIn(copied)).toEqual(['a', 'b', 'c'])
})

test('lists keep their components when others are dropped, also for a question that has begun', async () => {
  await using made = newLists({ componentsMax: 1_500 })
  const namesFrom = (first: number) => Array.from({ length: 1_000 }, (_, at) => `ä${first + at}`)
  const [dropped, kept] = [await made.read(namesFrom(0)), await made.read(namesFrom(500))]
  const question = componentsIn([{ list: dropped }, { list: kept }])
  expect(question.next().value).toMatchObject({ name: 'ä0' })
  await made.lists.keepOnly(new Set([kept]))
  expect(kept.components?.table.count).toBe(1_000)
  expect(namesIn(kept)).toEqual(namesFrom(500))
  expect([...question]).toHaveLength(1_499)
})

test('a filter finds components by their names', async () => {
  await using made = newLists({})
  const list = await made.read(['a', 'b', '%40acme/web'])
  const found = [...componentsIn([{ list }], nameFilterOf(['b', '@acme/web', 'c']))]
  expect(found.map(({ name }) => name)).toEqual(['b', '@acme/web'])
})
