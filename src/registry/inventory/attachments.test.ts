import { expect, test, vi } from 'vitest'
import { raise, sha256 } from '../../../test/state/history.js'
import { imageCommands } from '../../../test/state/image-commands.js'
import { Replica } from '../../../test/state/replica.js'
import { LIMITS } from '../../model/limit.js'
import { attachmentsOf, RELATIVES_MAX, RelationFinder } from './attachments.js'
import { ComponentLists, unread } from './component-lists.js'
import { Inventory, SBOMS_PER_KEY_MAX } from './inventory.js'

test("a publisher's later attachments do not push a scanner's out of the limit", async () => {
  const later = Array.from({ length: RELATIVES_MAX.attachments + 1 }, (_, at) => ({
    keyId: 'publisher',
    pushedIndex: 2 + at,
  }))
  const relations = {
    isScanner: (keyId: string) => keyId === 'scanner',
    referrers: async () => [{ keyId: 'scanner', pushedIndex: 1 }, ...later],
    tagsAbout: () => [],
    parents: async () => [],
  }
  const found = await attachmentsOf(relations as never, {} as never, { digest: 'image' } as never)
  expect(found).toHaveLength(RELATIVES_MAX.attachments + 1)
  expect(found.at(-1)?.keyIds).toEqual(['scanner'])
})

test.each([SBOMS_PER_KEY_MAX, RELATIVES_MAX.attachments])(
  "a publisher's index that ties %i of a scanner's other SBOMs to an image does not displace the image's own",
  async (count) => {
    const sbom = (digest: string, pushedIndex: number) => ({
      digest,
      pushedIndex,
      keyId: 'scanner',
      blobs: ['layer'],
    })
    const relations = {
      ref: {},
      isScanner: (keyId: string) => keyId === 'scanner',
      manifest: (digest: string) => sbom(digest, 2),
      referrers: async (subject: string) => (subject === 'image' ? [sbom('own', 1)] : []),
      tagsAbout: () => [],
      parents: async () => [{ digest: 'index', keyId: 'publisher' }],
    }
    const attestations = Array.from({ length: count }, (_, at) => ({
      digest: `other ${at}`,
      subject: 'image',
    }))
    await using inventory = new Inventory({} as never)
    vi.spyOn(inventory.roles, 'of').mockResolvedValue({ attestations, sboms: [{ digest: 'layer' }] } as never)
    using _ = vi.spyOn(ComponentLists.prototype, 'of').mockResolvedValue(unread('is not read'))
    const found = await inventory.sbomsOf(relations as never, { digest: 'image' } as never)
    expect(found.at(-1)).toMatchObject({ digest: 'own', keyIds: ['scanner'] })
  },
)

test('referrers beyond the first page are found, so those with low digests hide no other', async () => {
  const web = imageCommands('acme/web')
  const replica = await Replica.open()
  await replica.apply(raise(4))
  const count = LIMITS.pageEntriesMax + 1
  for (let at = 0; at < count; at++) await replica.apply(web.put(`referrer ${at}`, { subject: 'image' }))
  const step = vi.fn()
  const relations = new RelationFinder().of(replica.view(), web.ref, { step })
  expect((await relations.referrers(sha256('image'))).length).toBe(count)
  expect(step).toHaveBeenCalledTimes(count)
})

test("a publisher's indexes do not hide the one that has a scanner's SBOM", async () => {
  const indexes = Array.from({ length: RELATIVES_MAX.indexes + 1 }, (_, at) => ({ digest: `index ${at}` }))
  const relations = {
    isScanner: (keyId: string) => keyId === 'scanner',
    referrers: async (subject: string) => (subject === indexes.at(-1)?.digest ? [{ keyId: 'scanner' }] : []),
    tagsAbout: () => [],
    parents: async ({ digest }: { digest: string }) => (digest === 'image' ? indexes : []),
  }
  const roles = { of: async () => ({ attestations: [] }) }
  const found = await attachmentsOf(relations as never, roles as never, { digest: 'image' } as never)
  expect(found).toMatchObject([{ keyIds: ['scanner'] }])
})
