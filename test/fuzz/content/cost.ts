import { IN_PLACE_BYTES_MAX, tryInPlace } from '../../../src/runtime/content/in-place.js'
import { Filler } from './filler.js'
import type { ReaderRow } from './reader-row.js'

export const COST_LIMITS = {
  /** Ten times the size may cost this many times the processor time, plus the allowance. */
  growthMax: 12,
  /** The same in CI, which no sound reader may come near. Quadratic work gives up to 100. */
  quickGrowthMax: 20,
  /** A reader that sorts may grow this much more: 2,000 versions need 15 times the comparisons of 200. */
  sortingFactor: 1.5,
  /** Large tables and texts do not fit the processor's caches, so they cost more for each byte even if the work is linear. */
  allowanceNsPerByte: 60,
  /** Of one job on the main thread. It leaves room for slow machines. */
  inPlaceMsMax: 500,
  /** A reader fails only if it is over a limit in this many rounds in a row. Noise does not last that long. */
  roundsMax: 12,
  /** A reader that takes seconds gets fewer rounds. */
  roundsMsMax: 20_000,
} as const

/** The rest of the content fits beside it. */
export const IN_PLACE_FILL_BYTES = IN_PLACE_BYTES_MAX - 4_096
/** Every reader accepts this much of every generator. */
export const SMALL_FILL_BYTES = 60

export interface Growth {
  /** Less than was asked for, if the reader refuses that. */
  readonly sizeBytes: number
  readonly largeMs: number
  /** At a tenth of the size. Undefined if the allowance alone covers the large input. */
  readonly smallMs: number | undefined
  readonly isProportional: boolean
  readonly rounds: number
}

/** Compares the cost of a size with that of its tenth. A size that is refused is halved, since work can also explode below a limit. */
export async function measureGrowth(
  row: ReaderRow,
  seed: number,
  sizeBytes: number,
  growthMax: number,
): Promise<Growth> {
  if (sizeBytes < SMALL_FILL_BYTES / 2) throw new Error('it is refused at every size')
  const large = await row.inputOf(new Filler(seed, sizeBytes)).catch(unlessBug)
  const first = large && (await timed(() => isAccepted(row, large)))
  if (large === undefined || !first?.value)
    return measureGrowth(row, seed, Math.floor(sizeBytes / 2), growthMax)

  const allowanceMs = (Math.max(sizeBytes, IN_PLACE_BYTES_MAX) * COST_LIMITS.allowanceNsPerByte) / 1e6
  let largeMs = first.ms
  if (largeMs <= allowanceMs)
    return { sizeBytes, largeMs, smallMs: undefined, isProportional: true, rounds: 0 }
  const small = await row.inputOf(new Filler(seed, sizeBytes / 10))
  for (let rounds = 1; ; rounds++) {
    const smallMs = await leastMs(3, () => isAccepted(row, small))
    const isProportional = largeMs <= growthMax * smallMs + allowanceMs
    const isLastRound = rounds === COST_LIMITS.roundsMax || rounds * largeMs > COST_LIMITS.roundsMsMax
    if (isProportional || isLastRound) return { sizeBytes, largeMs, smallMs, isProportional, rounds }
    largeMs = Math.min(largeMs, await leastMs(1, () => isAccepted(row, large)))
  }
}

/**
 * Returns the most that the main thread spends on a generator's input. A refusal counts too, and so does an attempt that ends in a worker.
 * @param acceptedBytes the largest size that the reader accepts
 * @param notableMs a cost above this is measured again
 */
export async function measureInPlaceMs(
  row: ReaderRow,
  seed: number,
  acceptedBytes: number,
  notableMs: number,
): Promise<number> {
  let worstMs = 0
  for (const sizeBytes of new Set([IN_PLACE_FILL_BYTES, acceptedBytes])) {
    // Headers and encodings make some content larger than its filling.
    for (const share of [1, 0.7, 0.45]) {
      const input = await row.inputOf(new Filler(seed, sizeBytes * share)).catch(unlessBug)
      if (input === undefined) break
      const endsInPlace = () => tryInPlace(row.reader, input).then(Boolean, () => true)
      const first = await timed(endsInPlace)
      let { ms } = first
      for (let round = 1; round < COST_LIMITS.roundsMax && ms > notableMs; round++)
        ms = Math.min(ms, await leastMs(1, endsInPlace))
      worstMs = Math.max(worstMs, ms)
      if (first.value) break
    }
  }
  return worstMs
}

async function isAccepted(row: ReaderRow, input: never[]): Promise<boolean> {
  try {
    return row.isAccepted(await row.reader.read(...input))
  } catch (error) {
    unlessBug(error)
    return false
  }
}

/** An error of the engine, such as a stack overflow, is no refusal. */
function unlessBug(error: unknown): undefined {
  if (error instanceof RangeError || error instanceof TypeError) throw error
}

/** Noise only adds time, so the quickest run is the truest. */
async function leastMs(runs: number, work: () => Promise<unknown>): Promise<number> {
  let least = Number.POSITIVE_INFINITY
  for (let run = 0; run < runs; run++) least = Math.min(least, (await timed(work)).ms)
  return least
}

async function timed<T>(work: () => Promise<T>): Promise<{ readonly value: T; readonly ms: number }> {
  const before = process.cpuUsage()
  const value = await work()
  const { user, system } = process.cpuUsage(before)
  return { value, ms: (user + system) / 1_000 }
}
