import { setFlagsFromString } from 'node:v8'

/** Growth of the heap between two full garbage collections, in percent. */
const GROWTH_PERCENT = 300

/**
 * Makes V8 run fewer full garbage collections. V8 counts buffers as part of the heap. As long as collections are fast,
 * it lets the heap grow by only 8 MiB at a time. With 18 MiB of live objects, a body of 64 MiB caused twenty full
 * collections, which took more than half of the processor time. Call this at the start of a process that transfers
 * large bodies, but never from a library: it affects the whole process.
 */
export function growHeapInLargeSteps(): void {
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`)
}

/**
 * Keeps V8's young generation at its size until {@link letYoungGenerationGrow}. Nearly all that the start of a server allocates survives,
 * so V8 would grow it to 32 MiB, and an idle process would keep them.
 */
export function holdYoungGeneration(): void {
  setFlagsFromString('--semi-space-growth-factor=1')
}

/** Restores V8's default. */
export function letYoungGenerationGrow(): void {
  setFlagsFromString('--semi-space-growth-factor=2')
}

/**
 * Collects all garbage, and returns free memory to the system. It blocks the thread, so a node must not call it: it could miss a
 * heartbeat. It uses the inspector within the process, which opens no port. Without an inspector it does nothing.
 */
export async function releaseGarbage(): Promise<void> {
  try {
    const session = new (await import('node:inspector/promises')).Session()
    session.connect()
    await session.post('HeapProfiler.collectGarbage')
    // V8 holds a lock while it answers, and disconnecting needs the same one.
    setImmediate(() => session.disconnect())
  } catch {
    // V8 collects it later by itself.
  }
}
