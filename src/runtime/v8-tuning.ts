// These functions affect the whole process, so a library must never call them.
import { setFlagsFromString } from 'node:v8'

/** Growth of the heap between two full garbage collections, in percent. */
export const GROWTH_PERCENT = 300
/** A command has loaded its modules by then, and a short one has ended. */
const LOADING_MS = 250
/** A server has answered the calls that waited for its start by then. */
const STARTING_MS = 10_000
/** V8's default: how much bytecode a function runs before it may be optimized. */
const INTERRUPT_BUDGET_BYTES = 67_584

/**
 * Call this at the start of a command that is no server. It waits, because once a flag of V8 has changed, Node 20 rejects the code
 * cache of its own modules.
 */
export function tuneForCommand(): void {
  setTimeout(growHeapInLargeSteps, LOADING_MS).unref()
}

/** Call this at the start of a node or a gateway, and {@link letYoungGenerationGrow} once it serves. */
export function tuneForServer(): void {
  growHeapInLargeSteps()
  holdYoungGeneration()
  optimizeLater()
}

/**
 * Makes V8 run fewer full garbage collections. V8 counts buffers as part of the heap. As long as collections are fast,
 * it lets the heap grow by only 8 MiB at a time. With 18 MiB of live objects, a body of 64 MiB caused twenty full
 * collections, which took more than half of the processor time.
 */
function growHeapInLargeSteps(): void {
  setHeapGrowth(GROWTH_PERCENT)
}

/** It counts from the next full garbage collection on. */
export function setHeapGrowth(percent: number): void {
  setFlagsFromString(`--heap-growing-percent=${percent}`)
}

/**
 * Keeps V8's young generation at its size until {@link letYoungGenerationGrow}. Nearly all that the start of a server allocates survives,
 * so V8 would grow it to 32 MiB, and an idle process would keep them.
 */
function holdYoungGeneration(): void {
  setFlagsFromString('--semi-space-growth-factor=1')
}

/** Restores V8's default. */
export function letYoungGenerationGrow(): void {
  setFlagsFromString('--semi-space-growth-factor=2')
}

/**
 * Collects all garbage, and returns free memory to the system. It blocks the thread, which could delay a heartbeat. So a node calls it
 * only at its start. It uses the inspector within the process, which opens no port. Without an inspector it does nothing.
 */
export async function releaseGarbage(): Promise<void> {
  try {
    const session = new (await import('node:inspector/promises')).Session()
    session.connect()
    await session.post('HeapProfiler.collectGarbage')
    // The answer comes from within the session, which must not be closed under it.
    setImmediate(() => session.disconnect())
  } catch {
    // V8 collects it later by itself.
  }
}

/**
 * Makes V8 wait six times as long before it optimizes a function, for the first seconds. Each call to a server uses many functions
 * once. With the default, optimizing them took more than a third of the processor time of the first 1,000 writes. Kept for longer, it
 * slows reads by a quarter.
 */
function optimizeLater(): void {
  // Only the V8 of Node 20 has this flag. Others print an error for it.
  if (!process.versions.v8.startsWith('11.3.')) return
  const setBudget = (bytes: number) => setFlagsFromString(`--interrupt-budget=${bytes}`)
  setBudget(6 * INTERRUPT_BUDGET_BYTES)
  setTimeout(setBudget, STARTING_MS, INTERRUPT_BUDGET_BYTES).unref()
}
