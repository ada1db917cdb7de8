import { expect, test } from 'vitest'
import { attachmentsOf, RELATIVES_MAX } from './attachments.js'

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
