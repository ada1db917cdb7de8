import { expect, test } from 'vitest'
import { BodyCache, CACHED_BODY_BYTES_MAX } from './body-cache.js'
import { TABLE } from './key-layout.js'

/** Reads keys through a cache of two entries, and returns the number of reads that reached the source. */
function sourceReads(body: Uint8Array | undefined, table: number, names: readonly number[]): number {
  let reads = 0
  const get = () => {
    reads++
    return body
  }
  const cache = new BodyCache({ get }, 2)
  for (const name of names) expect(cache.get(Uint8Array.of(table, name))).toBe(body)
  return reads
}

test('a value and its absence are read once', () => {
  expect(sourceReads(new Uint8Array(CACHED_BODY_BYTES_MAX), TABLE.access, [1, 2, 1, 2])).toBe(2)
  expect(sourceReads(undefined, TABLE.access, [1, 2, 1, 2])).toBe(2)
})

test('long values, other tables and more keys than fit are read again', () => {
  expect(sourceReads(new Uint8Array(CACHED_BODY_BYTES_MAX + 1), TABLE.access, [1, 1])).toBe(2)
  expect(sourceReads(undefined, TABLE.version, [1, 1])).toBe(2)
  expect(sourceReads(undefined, TABLE.access, [1, 2, 3, 1])).toBe(4)
})
