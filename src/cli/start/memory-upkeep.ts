// It affects the whole process, so a library must never call it.

import { constants, PerformanceObserver } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'
import { unlessRefused } from '../../model/error.js'
import { loadNativeModule } from '../../runtime/native-module.js'
import { GROWTH_PERCENT, releaseGarbage, setHeapGrowth } from '../../runtime/v8-tuning.js'

/** About how much garbage may gather between two full collections. */
const GARBAGE_BYTES = 48 * 1024 * 1024
/** With less, a large heap would be collected too often. */
const GROWTH_PERCENT_MIN = 40
/** After a full collection, V8 needs a moment to free the buffers that it found dead. */
const TRIM_DELAY_MS = 3_000
/** A smaller process has little to give back, and an idle gateway need not load the native module for it. */
const TRIM_FROM_BYTES = 128 * 1024 * 1024

/** Returns by how many percent a heap may grow until its next full collection. */
export function growthPercentFor(liveBytes: number): number {
  const percent = Math.round((100 * GARBAGE_BYTES) / liveBytes)
  return Math.min(Math.max(percent, GROWTH_PERCENT_MIN), GROWTH_PERCENT)
}

/**
 * Keeps the memory of a node or a gateway close to what it uses. A small heap grows in large steps, and a large one in small steps. Some time after each full
 * collection, free memory goes back to the system. An idle process has no collections, so it does nothing.
 */
export function keepMemoryLow(): Disposable {
  let trim: NodeJS.Timeout | undefined
  const afterFullCollection = () => {
    setHeapGrowth(growthPercentFor(getHeapStatistics().used_heap_size))
    trim ??= setTimeout(() => {
      trim = undefined
      if (process.memoryUsage.rss() >= TRIM_FROM_BYTES) unlessRefused(() => loadNativeModule())?.trimMemory()
    }, TRIM_DELAY_MS).unref()
  }
  const observer = new PerformanceObserver((list) => {
    const details = list.getEntries().map((entry) => entry.toJSON() as { detail?: { kind: number } })
    if (details.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR))
      afterFullCollection()
  })
  observer.observe({ type: 'gc' })
  // A node has read whole segments of its log at its start. While it is idle, no collection would free them.
  if (getHeapStatistics().external_memory > GARBAGE_BYTES) void releaseGarbage()
  return {
    [Symbol.dispose]() {
      observer.disconnect()
      clearTimeout(trim)
    },
  }
}
