import { expect, test } from 'vitest'
import type { Digest } from '../../model/content-hash.js'
import { UsageGroups } from './usage-groups.js'

test('an archive counts once in a group, and is shared only if something outside the group needs it', () => {
  const archive = (sizeBytes: number, references: number) => ({
    sha256: `${sizeBytes}` as Digest,
    sizeBytes,
    references,
  })
  const groups = new UsageGroups()
  groups.add('small', archive(100, 3))
  for (const each of [archive(1, 1), archive(10, 2), archive(10, 2), archive(100, 3), archive(100, 3)])
    groups.add('large', each)
  expect(groups.list()).toEqual([
    { name: 'large', versions: 5, bytes: 111, sharedBytes: 100 },
    { name: 'small', versions: 1, bytes: 100, sharedBytes: 100 },
  ])
})
