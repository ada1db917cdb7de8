import { expect, test } from 'vitest'
import { growthPercentFor } from './memory-upkeep.js'

test.each([
  [10, 300],
  [48, 100],
  [96, 50],
  [1_000, 40],
])('a heap of %i MiB may grow by %i percent', (mib, percent) => {
  expect(growthPercentFor(mib * 2 ** 20)).toBe(percent)
})
