import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { idleDisk } from '../../test/sim/idle-disk.js'
import { runFor, runUntil } from '../../test/sim/run-until.js'
import { SimClock } from '../../test/sim/sim-clock.js'
import { Log, register } from '../../test/state/history.js'
import { MemoryKeyValueStore } from '../../test/state/memory-key-value-store.js'
import { LIMITS } from '../model/limit.js'
import { LevelKeyValueStore } from '../storage/level/level-key-value-store.js'
import type { StateFolders } from '../storage/state-folders.js'
import { READERS_GRACE_MS, StateHolder } from './state-holder.js'

/** State folders in memory: a current state and an empty next one. */
function memoryFolders(): StateFolders {
  let current = new MemoryKeyValueStore()
  let next = new MemoryKeyValueStore()
  return {
    openCurrent: async () => current,
    createNext: async () => {
      next = new MemoryKeyValueStore()
      return next
    },
    activateNext: async () => {
      current = next
    },
    installing: async () => false,
    installed: async () => {},
    syncCurrent: async () => {},
    condemnCurrent: async () => {},
    checkCurrent: async () => {},
  }
}

describe('StateHolder', () => {
  test('readers that come together share a view, which stays open until the last of them has closed it', async () => {
    const holder = await StateHolder.open(memoryFolders(), idleDisk(), new SimClock().forNode())
    const [first, second] = await Promise.all([holder.view(), holder.view()])
    expect(second).toBe(first)
    await first?.[Symbol.asyncDispose]()
    expect(second?.stats.packages).toBe(0)
    await second?.[Symbol.asyncDispose]()
    const later = await holder.view()
    expect(later).not.toBe(first)
    await later[Symbol.asyncDispose]()
  })

  test('a reader that comes after a flush does not share the view of before', async () => {
    const holder = await StateHolder.open(memoryFolders(), idleDisk(), new SimClock().forNode())
    const before = await holder.view()
    const { entries } = new Log().configuration().command(register('acme/web@1.0.0'))
    await holder.machine.land(holder.machine.apply(entries))
    const after = await holder.view()
    expect(before.appliedIndex).toBe(0)
    expect(after.appliedIndex).toBe(2)
    expect(after.stats.packages).toBe(1)
    await before[Symbol.asyncDispose]()
    await after[Symbol.asyncDispose]()
  })

  test('a swap waits for every reader of a shared view, and readers after it see the new state', async () => {
    const holder = await StateHolder.open(memoryFolders(), idleDisk(), new SimClock().forNode())
    const { entries } = new Log().configuration().command(register('acme/web@1.0.0'))
    await holder.machine.land(holder.machine.apply(entries))
    const [first, second] = await Promise.all([holder.view(), holder.view()])
    let swapped = false
    const swapping = holder
      .swap(async () => {})
      .then(() => {
        swapped = true
      })
    const waiting = holder.view()
    await first?.[Symbol.asyncDispose]()
    await new Promise<void>((resolve) => setImmediate(resolve))
    expect(swapped).toBe(false)
    expect(second?.appliedIndex).toBe(2)
    await second?.[Symbol.asyncDispose]()
    await swapping
    const fresh = await waiting
    expect(fresh.appliedIndex).toBe(0)
    await fresh[Symbol.asyncDispose]()
  })

  test.each(['view', 'snapshot'] as const)(
    'a view that stays open is revoked, so that a swap ends and the next reader gets its %s',
    async (kind) => {
      const clock = new SimClock()
      const holder = await StateHolder.open(memoryFolders(), idleDisk(), clock.forNode())
      await using slow = await holder.view()
      const swapping = holder.swap(async () => {})
      await using next = await runUntil<AsyncDisposable>(clock, holder[kind]())
      await swapping
      expect(clock.now).toBe(READERS_GRACE_MS)
      expect(next).not.toBe(slow)
      const revoked = { reason: 'INDEX_NOT_REACHED' }
      expect(() => slow.npmKeys).toThrow(expect.objectContaining(revoked))
      await expect(slow.listPackages({ limit: 1 })).rejects.toMatchObject(revoked)
    },
  )

  test('a scan of LevelDB whose reader stands still does not hold up a swap, and fails instead of ending early', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'ggen-holder-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    const clock = new SimClock()
    const folders = { ...memoryFolders(), openCurrent: () => LevelKeyValueStore.open(folder) }
    const holder = await StateHolder.open(folders, idleDisk(), clock.forNode())
    const snapshot = await holder.snapshot()
    const scan = snapshot.iterate({ from: Uint8Array.of(0), to: Uint8Array.of(255) })[Symbol.asyncIterator]()
    expect((await scan.next()).done).toBe(false)
    await Promise.all([holder.swap(async () => {}), runFor(clock, READERS_GRACE_MS)])
    await expect(scan.next()).rejects.toMatchObject({ reason: 'INDEX_NOT_REACHED' })
    await holder.close()
  })

  test('a reader waits for a swap that is only slow', async () => {
    const clock = new SimClock()
    const holder = await StateHolder.open(memoryFolders(), idleDisk(), clock.forNode())
    const swapping = holder.swap(() => runFor(clock, 3 * LIMITS.indexWaitMs))
    await using view = await holder.view()
    await swapping
    expect(view.appliedIndex).toBe(0)
    expect(clock.now).toBe(3 * LIMITS.indexWaitMs)
  })
})
