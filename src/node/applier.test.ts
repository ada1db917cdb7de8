import { describe, expect, test } from 'vitest'
import { SimClock } from '../../test/sim/sim-clock.js'
import { Log, register, requestId } from '../../test/state/history.js'
import { MemoryKeyValueStore } from '../../test/state/memory-key-value-store.js'
import type { Command } from '../model/command.js'
import { keys } from '../state/key-layout.js'
import type { KeyValueStore } from '../state/key-value-store.js'
import { StateMachine } from '../state/state-machine.js'
import { APPLIER_DEFAULTS, Applier } from './applier.js'

/** A store whose writes wait until the test releases them, one by one. */
function gated(store: KeyValueStore) {
  const waiting: { go(): void; fail(): void }[] = []
  const write: KeyValueStore['write'] = async (operations, options) => {
    await new Promise<void>((resolve, reject) => {
      waiting.push({ go: resolve, fail: () => reject(new Error('disk gone')) })
    })
    await store.write(operations, options)
  }
  const held: KeyValueStore = {
    getSync: (key) => store.getSync(key),
    snapshot: () => store.snapshot(),
    write,
    [Symbol.asyncDispose]: () => store[Symbol.asyncDispose](),
  }
  return { held, waiting }
}

async function setUp() {
  const store = new MemoryKeyValueStore()
  await StateMachine.open(store)
  const { held, waiting } = gated(store)
  const machine = await StateMachine.open(held)
  const applied: number[] = []
  const flushed: number[] = []
  const faults: unknown[] = []
  const checkpoints: unknown[] = []
  const clock = new SimClock()
  const waiters = { are: true }
  const applier = new Applier(
    {
      clock: clock.forNode(),
      isAwaited: () => waiters.are,
      isStoreOpen: () => true,
      machine: () => machine,
      onApplied: (entries) => applied.push(...entries.map((entry) => entry.index)),
      onLanded: ({ lastIndex }) => flushed.push(lastIndex),
      onCheckpoint: (index) => checkpoints.push([index, machine.landedIndex, store.getSync(keys.applied())]),
      onFault: (error) => faults.push(error),
    },
    { ...APPLIER_DEFAULTS, groupEntriesMax: 3 },
  )
  /** Lets the time pass for which applied entries wait for others. */
  const gathered = () => clock.runNext()
  const { entries } = new Log()
    .configuration()
    .command(...['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((name) => register(`acme/${name}@1.0.0`)))
  const give = (index: number) => applier.enqueue(entries.slice(index - 1, index))
  const settled = () => new Promise<void>((resolve) => setImmediate(resolve))
  const giveAll = (commands: readonly Command[]) => {
    const log = new Log().configuration().command(...commands)
    applier.enqueue(log.entries)
  }
  return {
    applier,
    store,
    waiting,
    applied,
    flushed,
    faults,
    checkpoints,
    give,
    giveAll,
    settled,
    gathered,
    waiters,
  }
}

describe('Applier', () => {
  test('at a checkpoint the store holds everything up to it and nothing after, however much is queued', async () => {
    const { store, waiting, applied, flushed, checkpoints, giveAll, settled, gathered } = await setUp()
    giveAll([
      register('acme/a@1.0.0'),
      { type: 'checkpoint', requestId: requestId(90) },
      register('acme/b@1.0.0'),
      register('acme/c@1.0.0'),
    ])
    await settled()
    // Entry 3 is the checkpoint: later entries are not even applied before it is flushed.
    expect([applied, flushed, checkpoints]).toEqual([[1, 2, 3], [], []])
    waiting.shift()?.go()
    await settled()
    const frozen = checkpoints[0] as [number, number, Uint8Array]
    expect([frozen[0], frozen[1], applied]).toEqual([3, 3, [1, 2, 3, 4, 5]])
    gathered()
    await settled()
    waiting.shift()?.go()
    await settled()
    expect([flushed, checkpoints.length]).toEqual([[3, 5], 1])
    expect(store.getSync(keys.applied())).not.toEqual(frozen[2])
  })

  test('results are out at once, and what was applied meanwhile flushes together', async () => {
    const { waiting, applied, flushed, give, settled, gathered } = await setUp()
    give(1)
    give(2)
    expect([applied, waiting]).toEqual([[1, 2], []])
    gathered()
    await settled()
    give(3)
    expect(applied).toEqual([1, 2, 3])
    waiting.shift()?.go()
    await settled()
    expect([flushed, waiting]).toEqual([[2], []])
    gathered()
    await settled()
    waiting.shift()?.go()
    await settled()
    expect(flushed).toEqual([2, 3])
  })

  test('entries whose results nobody awaits are applied together, and flush at once', async () => {
    const { applier, waiting, applied, flushed, give, settled, gathered, waiters } = await setUp()
    waiters.are = false
    give(1)
    give(2)
    expect(applied).toEqual([])
    gathered()
    expect(applied).toEqual([1, 2])
    await settled()
    give(3)
    waiting.shift()?.go()
    await settled()
    expect([applied, flushed]).toEqual([[1, 2], [2]])
    applier.hurry()
    await settled()
    waiting.shift()?.go()
    await settled()
    expect([applied, flushed]).toEqual([
      [1, 2, 3],
      [2, 3],
    ])
  })

  test('a full group flushes without waiting; with one flushing and the next one full, entries wait', async () => {
    const { waiting, applied, flushed, give, settled } = await setUp()
    for (const index of [1, 2, 3, 4, 5, 6, 7]) give(index)
    await settled()
    expect([applied, waiting.length]).toEqual([[1, 2, 3, 4, 5, 6], 1])
    waiting.shift()?.go()
    await settled()
    expect([applied, flushed, waiting.length]).toEqual([[1, 2, 3, 4, 5, 6, 7], [3], 1])
    waiting.shift()?.go()
    await settled()
    expect(flushed).toEqual([3, 6])
  })

  test('whoever needs an entry does not wait for others to flush with it', async () => {
    const { applier, waiting, flushed, give, settled } = await setUp()
    applier.hurry()
    give(1)
    await settled()
    expect(waiting).toEqual([])
    applier.hurry()
    give(2)
    applier.hurry()
    await settled()
    waiting.shift()?.go()
    await settled()
    // The second was wanted while the first was flushing, so it follows at once.
    waiting.shift()?.go()
    await settled()
    expect(flushed).toEqual([1, 2])
  })

  test('a pause resolves when everything applied is flushed, and nothing is applied until it is over', async () => {
    const { applier, waiting, applied, flushed, give, settled, gathered } = await setUp()
    give(1)
    gathered()
    give(2)
    let paused = false
    const pausing = applier.pause().then(() => {
      paused = true
    })
    give(3)
    await settled()
    waiting.shift()?.go()
    await settled()
    expect(paused).toBe(false)
    waiting.shift()?.go()
    await pausing
    expect(flushed).toEqual([1, 2])
    expect(applied).toEqual([1, 2])
    applier.resume()
    expect(applied).toEqual([1, 2, 3])
  })

  test('a failed write is one fault, and nothing after it flushes or is applied', async () => {
    const { waiting, applied, flushed, faults, give, settled, gathered } = await setUp()
    give(1)
    gathered()
    give(2)
    await settled()
    waiting.shift()?.fail()
    await settled()
    give(3)
    await settled()
    expect(faults).toHaveLength(1)
    expect(flushed).toEqual([])
    expect(applied).toEqual([1, 2])
  })
})

test('a checkpoint is applied at once, although no caller of this node waits for it', async () => {
  const { applied, giveAll, waiters } = await setUp()
  waiters.are = false
  giveAll([{ type: 'checkpoint', requestId: requestId(1) }])
  expect(applied).toEqual([1, 2])
})
