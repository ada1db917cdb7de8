import { setTimeout as pause } from 'node:timers/promises'

/** What came of a spell of calls. */
export interface Load {
  readonly perSecond: number
  readonly latenciesMs: readonly number[]
}

export interface Spell {
  /** Calls under way at once. */
  readonly inFlight: number
  /** No call begins after this … */
  readonly forMs: number
  /** … or after so many. */
  readonly callsMax?: number
}

/** Keeps a number of calls under way and times each. A call that fails ends the bench: a figure with errors in it says nothing. */
export async function load(spell: Spell, call: (n: number) => Promise<unknown>): Promise<Load> {
  const latenciesMs: number[] = []
  const startMs = performance.now()
  let next = 0
  const worker = async () => {
    while (next < (spell.callsMax ?? Number.POSITIVE_INFINITY)) {
      const beganMs = performance.now()
      if (beganMs - startMs >= spell.forMs) return
      await call(next++)
      latenciesMs.push(performance.now() - beganMs)
    }
  }
  await Promise.all(Array.from({ length: spell.inFlight }, worker))
  const seconds = (performance.now() - startMs) / 1_000
  return { perSecond: latenciesMs.length / seconds, latenciesMs }
}

/** Calls a second, with one call for each request. They are made beforehand, so that the client takes little from the server. */
export async function rateOfAll<T>(
  requests: readonly T[],
  inFlight: number,
  call: (request: T) => Promise<unknown>,
): Promise<number> {
  const spell = { inFlight, forMs: Number.POSITIVE_INFINITY, callsMax: requests.length }
  return (await load(spell, (n) => call(requests[n] as T))).perSecond
}

/**
 * Begins calls at a fixed rate, whether earlier ones have ended or not, and times each from the moment at which it should have begun. So a
 * node that stands still is seen in all calls of that time.
 * @returns milliseconds of each call
 */
export async function openLoop(
  { perSecond, forMs }: { readonly perSecond: number; readonly forMs: number },
  call: (n: number) => Promise<unknown>,
): Promise<number[]> {
  const startMs = performance.now()
  const calls: Promise<number>[] = []
  for (let n = 0; n < (perSecond * forMs) / 1_000; n++) {
    const dueMs = startMs + (n * 1_000) / perSecond
    if (dueMs > performance.now()) await pause(dueMs - performance.now())
    calls.push(call(n).then(() => performance.now() - dueMs))
  }
  return Promise.all(calls)
}

/** Runs a round again and again, the first one only to warm up. */
export async function rounds<T>(count: number, round: (n: number) => Promise<T>): Promise<T[]> {
  await round(-1)
  const results: T[] = []
  for (let n = 0; n < count; n++) results.push(await round(n))
  return results
}

/** Milliseconds that something takes. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}
