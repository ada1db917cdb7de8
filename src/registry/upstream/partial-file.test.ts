import { expect, test } from 'vitest'
import { once } from '../../runtime/streams.js'
import { PARTIAL_FILE_LIMITS, PartialFile } from './partial-file.js'

const { reserveBytes, tailBytes, trickleBytes, trickleMs } = PARTIAL_FILE_LIMITS

/** Returns the sizes of the first chunks of a file whose download pauses, and when each came. */
async function chunksOf(sizeBytes: number, count: number, isWhole = true) {
  let nowMs = 0
  const after = (delayMs: number, then: () => void) => {
    nowMs += delayMs
    queueMicrotask(then)
    return { cancel() {} }
  }
  const store = {
    isWhole,
    append: async () => {},
    readAt: async (_offset: number, lengthBytes: number) => Buffer.alloc(lengthBytes),
    [Symbol.asyncDispose]: async () => {},
  }
  const file = new PartialFile(store, { monotonicMs: () => nowMs, wallMs: () => nowMs, after })
  for await (const _ of file.recording(once(new Uint8Array(sizeBytes))));
  const chunks: [bytes: number, atMs: number][] = []
  for await (const { length } of file.read(0))
    if (chunks.push([length, nowMs]) === count) await file[Symbol.asyncDispose]()
  return chunks
}

test('a reader gets all but the reserve at once, and then a little of that every second', async () => {
  expect(await chunksOf(reserveBytes + 100, 3)).toEqual([
    [100, 0],
    [trickleBytes, trickleMs],
    [trickleBytes, 2 * trickleMs],
  ])
})

test('the last bytes never leave, and empty chunks say that the download still runs', async () => {
  const sizes = (await chunksOf(tailBytes + trickleBytes + 1, 4)).map(([bytes]) => bytes)
  expect(sizes).toEqual([trickleBytes, 1, 0, 0])
})

test('nothing is read from a store that has given up', async () => {
  expect((await chunksOf(2 * reserveBytes, 2, false)).map(([bytes]) => bytes)).toEqual([0, 0])
})
