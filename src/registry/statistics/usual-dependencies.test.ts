import { expect, test } from 'vitest'
import { placesIn } from './usual-dependencies.js'

test('the places of the sample span the log and stay where they are while it grows', () => {
  expect(placesIn(0)).toEqual([])
  expect(placesIn(3)).toEqual([1, 2, 3])
  expect(placesIn(1_000_000)).toHaveLength(122)
  const before = placesIn(1_000_000)
  expect(placesIn(1_000_500)).toEqual(before)
  expect(placesIn(1_010_000)).toEqual([...before, 123 * 8_192])
  const later = placesIn(2_000_000)
  expect(later.length).toBeLessThan(128)
  expect(before.filter((place) => later.includes(place))).toHaveLength(61)
})
