import { expect, test } from 'vitest'
import { blobOf } from '../../../test/integration/image-fixture.js'
import { cycloneDxOf } from '../../../test/integration/sbom-fixture.js'
import { SBOM_LIMITS } from '../../formats/oci/archive/sbom.js'
import { SideThread } from '../../runtime/side-thread.js'
import { once } from '../../runtime/streams.js'
import {
  type ComponentListParts,
  ComponentLists,
  INVENTORY_LIMITS,
  SBOM_FUNCTIONS,
  SBOM_LIBRARY,
} from './component-lists.js'

function newLists(limits: object) {
  const stored = new Map<string, Buffer>()
  const blobs = {
    read: async (digest: string) => ({ body: once(stored.get(digest) as Buffer) }),
  } as unknown as ComponentListParts['blobs']
  const thread = new SideThread(SBOM_FUNCTIONS, SBOM_LIBRARY)
  const lists = new ComponentLists({ blobs, thread, limits: { ...INVENTORY_LIMITS, ...limits } })
  const read = (names: string[], padding = '') => {
    const { sha256, bytes } = blobOf(
      JSON.stringify(cycloneDxOf(names.map((name) => `pkg:npm/${name}@1.0.0`))) + padding,
    )
    stored.set(sha256, bytes)
    return lists.of({ digest: sha256, sizeBytes: bytes.length })
  }
  return { lists, read, [Symbol.asyncDispose]: () => thread[Symbol.asyncDispose]() }
}

test.each([{ componentsMax: 2 }, { entriesMax: 3 }, { componentCharactersMax: 30 }])(
  'beyond %o, an SBOM waits until another is gone',
  async (limits) => {
    await using made = newLists(limits)
    const { lists, read } = made
    await read(['a', 'b'])
    expect((await read(['c', 'd'])).problem).toMatch(/does not fit/)
    lists.keepOnly(new Set())
    expect((await read(['c', 'd'])).components).toHaveLength(2)
  },
)

test('a large SBOM is read on the side thread, and one above the limit not at all', async () => {
  await using made = newLists({})
  const [large, small] = [await made.read(['a'], ' '.repeat(300_000)), await made.read(['a'])]
  expect(large.components[0]).toBe(small.components[0])
  expect(large.components).toMatchObject([{ name: 'a' }])
  const tooLarge = await made.lists.of({ digest: blobOf('').sha256, sizeBytes: SBOM_LIMITS.bytesMax + 1 })
  expect(tooLarge.problem).toMatch(/the limit is 33554432/)
})
