import { expect, test } from 'vitest'
import { SimClock } from '../../../../test/sim/sim-clock.js'
import { KnownSearches } from './known-searches.js'

function knownAt() {
  const clock = new SimClock()
  return { clock, known: new KnownSearches(clock.forNode()) }
}

test('an answer holds until the next change, and not for the state after it', () => {
  const { known } = knownAt()
  known.put('lamp', 3, 'three')
  expect(known.get('lamp', 3)).toBe('three')
  expect(known.get('lamp', 4)).toBeUndefined()
  known.put('lamp', 4, 'four')
  // A slow search, which began before the change.
  known.put('lamp', 3, 'three')
  expect(known.get('lamp', 4)).toBe('four')
})

test('downloads change the order of answers, so none is kept for long', () => {
  const { clock, known } = knownAt()
  known.put('lamp', 1, 'old')
  clock.forNode().after(10_001, () => {})
  clock.runNext()
  expect(known.get('lamp', 1)).toBeUndefined()
})

test('five hundred answers are kept, and no large one', () => {
  const { known } = knownAt()
  for (let n = 0; n < 600; n++) known.put(`search ${n}`, 1, 'answer')
  expect([0, 87, 88, 599].map((n) => known.get(`search ${n}`, 1))).toEqual([
    undefined,
    undefined,
    'answer',
    'answer',
  ])
  known.put('large', 1, 'x'.repeat(70_000))
  expect(known.get('large', 1)).toBeUndefined()
})
