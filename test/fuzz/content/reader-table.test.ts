import { expect, test } from 'vitest'
import { SMALL_FILL_BYTES } from './cost.js'
import { Filler } from './filler.js'
import { READER_TABLE } from './reader-table.js'

// A generator of invalid content would only measure how quickly that is refused.
test.each(READER_TABLE.map((row) => [row.title, row] as const))(
  'a small input is accepted: %s',
  async (_, row) => {
    for (const seed of [1, 2, 3]) {
      const input = await row.inputOf(new Filler(seed, SMALL_FILL_BYTES))
      expect(await row.reader.read(...input)).toSatisfy(row.isAccepted)
    }
  },
)

test.each<[string, (fill: Filler) => string]>([
  ['repeat', (fill) => fill.repeat('é ')],
  ['pattern', (fill) => fill.pattern(['a', 'bc'])],
  ['nest', (fill) => fill.nest('<a>', '', '</a>')],
  ['join', (fill) => fill.join((name) => name)],
])('%s fills the size that it is given', (_, generate) => {
  for (const sizeBytes of [1_000, 10_000]) {
    const text = generate(new Filler(1, sizeBytes))
    expect(Buffer.byteLength(text) / sizeBytes).toBeCloseTo(1, 1)
  }
})

test('names are unique, and depend only on the seed', () => {
  const namesOf = (seed: number) => new Filler(seed, 100_000).list((name) => name)
  expect([...new Set(namesOf(1))]).toEqual(namesOf(1))
  expect(namesOf(2)).not.toEqual(namesOf(1))
})
