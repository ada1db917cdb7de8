import { expect, test } from 'vitest'
import { Shares } from './shares.js'

function takeAll(shares: Shares, caller: string): number {
  while (shares.canTake(caller)) shares.take(caller)
  return shares.heldBy(caller)
}

test.each([1, 2, 4, 8, 9, 96, 1_000])(
  'a lone caller gets exactly a limit of %i, and another still gets in',
  (limit) => {
    const shares = new Shares(limit)
    expect(takeAll(shares, 'ci')).toBe(limit)
    expect(shares.canTake('ada')).toBe(true)
  },
)

test('all callers together get an eighth more than the limit, and the last place goes to a new one', () => {
  const shares = new Shares(32)
  expect(['a', 'b', 'c', 'd'].map((caller) => takeAll(shares, caller))).toEqual([32, 3, 1, 0])
})

test('a second busy caller gets about half, although the first always asks first', () => {
  const shares = new Shares(96)
  for (let round = 0; round < 200; round++) {
    takeAll(shares, 'first')
    takeAll(shares, 'second')
    shares.release('first')
  }
  expect(shares.heldBy('second')).toBeGreaterThanOrEqual(48)
})
