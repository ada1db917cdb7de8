import { expect, test } from 'vitest'
import type { NodeState } from '../../client/cluster/cluster-status.js'
import { judgeSpace } from './space-check.js'

test.each([
  [1_499, 100, ['the disk of a is full in 13 days: 1.5 KiB are free, and its use grows by 100 B a day']],
  [1_500, 100, []],
  [101, 0, []],
  [101, undefined, []],
  [100, undefined, ['the disk of a is full, or will be within a day: 100 B are free']],
])('with a reserve of 100, %s free and a growth of %s', (freeBytes, growthBytesPerDay, messages) => {
  const disk = { freeBytes, sizeBytes: 9_000, reserveBytes: 100, growthBytesPerDay }
  const nodes = [{ id: 'a', disk }, { id: 'down' }] as NodeState[]
  expect(judgeSpace({ nodes }).map(({ message }) => message)).toEqual(messages)
})
