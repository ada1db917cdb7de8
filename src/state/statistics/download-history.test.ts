import { expect, test } from 'vitest'
import { sha256 } from '../../../test/state/history.js'
import { bytesToHex } from '../../model/codec.js'
import type { KeyId } from '../../model/metadata.js'
import type { ApplyContext } from '../apply-context.js'
import { keys, TABLE } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { DAY_MS } from './download-days.js'
import { recordDownloaders, StoredHistory } from './download-history.js'

const FILE = sha256('file')
const keyOf = (number: number) => String(number).padStart(16, '0') as KeyId

function newHistory(rowsMax?: number) {
  const pairs = new Map([[bytesToHex(keys.blob(FILE)), Uint8Array.of(1)]])
  const writer = {
    get: (key: Uint8Array) => pairs.get(bytesToHex(key)),
    put: (key: Uint8Array, body: Uint8Array) => void pairs.set(bytesToHex(key), Uint8Array.from(body)),
    delete: (key: Uint8Array) => void pairs.delete(bytesToHex(key)),
  }
  const ranges = {
    async *pairs({ from }: { from: Uint8Array }) {
      for (const [key, body] of pairs)
        if (key.startsWith(bytesToHex(from))) yield [Buffer.from(key, 'hex'), body]
    },
  }
  const stored = new StoredHistory(writer, ranges as unknown as RangeReader)
  return {
    stored,
    record(day: number, numbers: number[], digest = FILE) {
      const context = { writer, counters: { logTimeMs: day * DAY_MS } } as unknown as ApplyContext
      recordDownloaders(
        context,
        numbers.map((number) => ({ digest, keyId: keyOf(number) })),
        rowsMax,
      )
    },
    async rows(today: number) {
      const found: Record<number, readonly number[]> = {}
      for await (const { keyId, days } of stored.of(FILE, today)) found[Number(keyId)] = days
      return found
    },
    pairCount: () =>
      [...pairs.keys()].filter((key) => key.startsWith(TABLE.downloadHistory.toString(16))).length,
  }
}

test('a key has each of its last 90 days once, and a row without any is deleted', async () => {
  const history = newHistory()
  history.record(1_000, [1, 2, 2])
  history.record(1_050, [1])
  history.record(1_050, [3], sha256('unknown'))
  expect(await history.rows(1_089)).toEqual({ 1: [1_000, 1_050], 2: [1_000] })
  history.record(1_090, [])
  expect([await history.rows(1_090), history.pairCount()]).toEqual([{ 1: [1_050] }, 3])
  history.record(1_180, [])
  expect(history.pairCount()).toBe(1)
})

test('beyond its limit the oldest rows go, and it says since when it is complete', async () => {
  const history = newHistory(2)
  history.record(1_000, [1])
  history.record(1_001, [2])
  expect(history.stored.completeSinceDay(1_001)).toBe(1_000)
  history.record(1_002, [3])
  expect([await history.rows(1_002), history.stored.completeSinceDay(1_002)]).toEqual([
    { 2: [1_001], 3: [1_002] },
    1_001,
  ])
})
