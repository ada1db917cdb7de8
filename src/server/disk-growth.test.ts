import { expect, test } from 'vitest'
import { type DiskSample, growthPerDay, withSample } from './disk-growth.js'

const DAY_MS = 86_400_000

/** Offers a reading each day. */
const sampled = (used: readonly number[]) =>
  used.reduce<readonly DiskSample[]>(
    (all, usedBytes, day) => withSample(all, { atMs: day * DAY_MS, usedBytes }),
    [],
  )

test.each([
  ['two days are too few', [0, 10, 20], undefined],
  ['three days are enough', [0, 10, 20, 30], 10],
  ['one large upload is no trend', [0, 0, 0, 9_000, 9_000, 9_000], 0],
  ['nor is one that was removed again', [0, 10, 9_020, 30, 40], 10],
  ['one cleanup does not hide the trend', [9_000, 9_010, 20, 30, 40], 10],
  ['a log that grows and is compacted is no trend', [0, 60, 0, 60, 0, 60, 0], 0],
  ['weekends count', [0, 10, 20, 30, 40, 50, 50, 50], 8],
  ['only the last week counts', [0, 100, 200, 300, 301, 302, 303, 304, 305, 306, 307], 1],
  ['shrinking is no growth', [40, 30, 20, 10], 0],
])('%s', (_, used, growth) => {
  expect(growthPerDay(sampled(used))).toBe(growth)
})

test('the growth while a node was down is spread over those days', () => {
  const samples = [0, 1, 5, 10].map((day) => ({ atMs: day * DAY_MS, usedBytes: day * 10 }))
  expect(growthPerDay(samples)).toBe(10)
})

test('a day has one sample, and samples of a wrong clock or of long ago are dropped', () => {
  const samples = sampled([0, 10, 20, 30])
  const daysAfter = (day: number) =>
    withSample(samples, { atMs: day * DAY_MS, usedBytes: 5 }).map(({ atMs }) => atMs / DAY_MS)
  expect(daysAfter(3.9)).toEqual([0, 1, 2, 3])
  expect(daysAfter(2.9)).toEqual([0, 1, 2, 3])
  expect(daysAfter(1)).toEqual([0, 1])
  expect(daysAfter(33)).toEqual([3, 33])
})
