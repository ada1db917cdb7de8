const DAY_MS = 86_400_000
/** A week of growth. */
const SAMPLES_MAX = 8
/** Older samples say nothing about today, even if the node was down since. */
const SAMPLE_AGE_MS_MAX = 30 * DAY_MS

/** How much of a disk was in use. Unlike free space, this does not change if the disk is made larger. */
export interface DiskSample {
  readonly atMs: number
  readonly usedBytes: number
}

/** Adds a sample if the last one is a day old. Drops samples that are too old, or from a clock that was ahead. */
export function withSample(samples: readonly DiskSample[], now: DiskSample): readonly DiskSample[] {
  const kept = samples.filter(({ atMs }) => Math.abs(now.atMs - atMs) <= SAMPLE_AGE_MS_MAX)
  const last = kept.at(-1)
  if (last !== undefined && Math.abs(now.atMs - last.atMs) < DAY_MS) return kept
  return [...kept.filter(({ atMs }) => atMs < now.atMs), now].slice(-SAMPLES_MAX)
}

/**
 * Returns the trimmed mean of the daily growth, in bytes: the highest and the lowest day do not count, so neither does one import or one
 * cleanup. 0 if the use shrinks. Undefined with less than three days.
 */
export function growthPerDay(samples: readonly DiskSample[]): number | undefined {
  const rates = samples.slice(1).map(({ atMs, usedBytes }, at) => {
    const before = samples[at] as DiskSample
    return ((usedBytes - before.usedBytes) * DAY_MS) / (atMs - before.atMs)
  })
  const usual = rates.sort((a, b) => a - b).slice(1, -1)
  if (usual.length === 0) return undefined
  return Math.max(0, Math.round(usual.reduce((sum, rate) => sum + rate) / usual.length))
}
