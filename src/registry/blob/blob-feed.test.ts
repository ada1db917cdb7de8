import { expect, test } from 'vitest'
import { runFor } from '../../../test/sim/run-until.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { register, sha256 } from '../../../test/state/history.js'
import type { ClusterId, HistoryId, NodeId } from '../../model/node-id.js'
import { MemoryState } from '../../node/memory-state.js'
import type { Flush } from '../../node/replicated-state.js'
import { silentLogger } from '../../runtime/logger.js'
import { MemoryKeyValueStore } from '../../storage/memory/memory-key-value-store.js'
import { BlobFeed, referencedBlobs } from './blob-feed.js'

/** A feed whose next reads of the state fail. The state has two entries. */
async function makeFeed(failures = 0) {
  const clock = new SimClock()
  const state = await MemoryState.open({
    clusterId: 'c1'.repeat(16) as ClusterId,
    historyId: 'a0'.repeat(16) as HistoryId,
    nodeId: 'node-1' as NodeId,
    store: new MemoryKeyValueStore(),
    clock: clock.forNode(),
  })
  const seen = { reads: 0, warnings: [] as string[], wanted: [] as unknown[], scrubs: 0 }
  const view = state.view.bind(state)
  state.view = async (options) => {
    if (++seen.reads <= failures) throw new Error('the disk fails')
    return await view(options)
  }
  const onLanded = state.onLanded.bind(state)
  const delivery = { of: (flush: Flush) => flush }
  state.onLanded = (listener) => onLanded((flush) => listener(delivery.of(flush)))
  const logger = { ...silentLogger, warn: (_: object, message: string) => void seen.warnings.push(message) }
  const feed = new BlobFeed({
    state,
    clock: clock.forNode(),
    logger,
    fromIndex: 0,
    wanted: (digests, index) => void seen.wanted.push([index, digests]),
    missed: () => void seen.scrubs++,
  })
  feed.start()
  return { clock, delivery, feed, seen, state }
}

test('what flushes is handed on, without reading the state', async () => {
  const { clock, feed, seen, state } = await makeFeed()
  await runFor(clock, 500)
  const readme = sha256('readme')
  await state.propose(register('acme/plain@1.0.0', { content: undefined }))
  await state.propose(register('acme/web@1.0.0', { content: 'web', metadata: { readmeSha256: readme } }))
  expect([seen.reads, feed.behind, feed.toldIndex]).toEqual([1, false, 4])
  expect(seen.wanted).toEqual([[4, [sha256('web'), readme]]])
})

// The change records of a state do not name every blob: a cached file of an upstream has none.
test.each([
  ['a snapshot', (flush: Flush) => ({ ...flush, changes: undefined })],
  ['a flush that was not heard', (flush: Flush) => ({ ...flush, after: flush.after + 1 })],
])('after %s, all referenced blobs are checked', async (_, of) => {
  const { clock, delivery, feed, seen, state } = await makeFeed()
  await runFor(clock, 500)
  seen.scrubs = 0
  await state.propose(register('acme/plain@1.0.0', { content: 'plain' }))
  expect(seen.scrubs).toBe(0)
  delivery.of = of
  await state.propose(register('acme/web@1.0.0', { content: 'web' }))
  await runFor(clock, 500)
  expect([seen.scrubs, feed.behind, feed.toldIndex]).toEqual([1, false, 4])
})

test('after a failed read, the missed changes are read again without a new change', async () => {
  const { clock, feed, seen } = await makeFeed(2)
  await runFor(clock, 500)
  expect([seen.reads, feed.behind, feed.toldIndex]).toEqual([1, true, 0])
  await runFor(clock, 5_000)
  expect([seen.reads, feed.behind, feed.toldIndex]).toEqual([3, false, 2])
  expect(seen.warnings).toEqual(Array(2).fill(expect.stringContaining('trying again')))
})

test('a stopped feed does not try again', async () => {
  const { clock, feed, seen } = await makeFeed(Number.POSITIVE_INFINITY)
  await runFor(clock, 500)
  feed.stop()
  expect(clock.pending).toBe(0)
  await runFor(clock, 5_000)
  expect([seen.reads, seen.warnings.length]).toEqual([1, 1])
})

test('a scrub holds no view while it checks a blob', async () => {
  const { state } = await makeFeed()
  await state.propose(register('acme/web@1.0.0', { content: 'web' }))
  let open = 0
  const view: typeof state.view = async (options) => {
    const opened = await state.view(options)
    const close = opened[Symbol.asyncDispose].bind(opened)
    open++
    return Object.assign(opened, { [Symbol.asyncDispose]: () => close().then(() => void open--) })
  }
  const openAtEach: number[] = []
  for await (const _ of referencedBlobs({ view }, undefined)) openAtEach.push(open)
  expect(openAtEach).toEqual([0])
})
