import { expect, test } from 'vitest'
import type { BackupManifest } from './backup-manifest.js'
import { expired, type Generation, KEEP_DEFAULTS, nextName } from './generations.js'

const HOUR_MS = 3_600_000
/** A Monday. */
const START_MS = Date.parse('2026-11-02T03:15:00Z')

/** Takes a backup at each of these hours, and returns day and hour of those that stay. */
function keptAfter(hours: readonly number[], lostFrom = Number.POSITIVE_INFINITY): string[] {
  let kept: Generation[] = []
  for (const hour of hours) {
    const manifest = { lost: hour < lostFrom ? undefined : ['ab'] } as unknown as BackupManifest
    kept.push({ name: nextName(kept, START_MS + hour * HOUR_MS), manifest })
    const old = expired(kept, KEEP_DEFAULTS)
    kept = kept.filter((each) => !old.includes(each))
  }
  return kept.map(({ name }) => name.slice(5, 13))
}

const nights = (count: number) => Array.from({ length: count }, (_, night) => night * 24)

test('nightly backups leave the last seven days, and the last of four weeks', () => {
  const days = ['11-15', '11-22', '11-29', '11-30', '12-01', '12-02', '12-03', '12-04', '12-05', '12-06']
  expect(keptAfter(nights(35))).toEqual(days.map((day) => `${day}T03`))
})

test('many backups on one day push out no earlier day, and a long pause ages out nothing', () => {
  expect(keptAfter([0, 24, 25, 26, 27, 28, 29, 30, 31, 32]).slice(0, 2)).toEqual(['11-02T03', '11-03T05'])
  expect(keptAfter([0, 24, 24 * 400])).toHaveLength(3)
})

test('the last whole backup outlasts any number with lost files', () => {
  expect(keptAfter(nights(60), 24)[0]).toBe('11-02T03')
})

test.each([24 * 4000, -24 * 4000])(
  'one backup with a clock that is %i hours off ages out like any other',
  (hour) => {
    expect(keptAfter([-24, hour, ...nights(35)])).toEqual(keptAfter(nights(35)))
  },
)

test('backups within one second get rising names, and never the same', () => {
  const all: Generation[] = []
  for (let count = 0; count < 100; count++)
    all.push({ name: nextName(all, START_MS), manifest: {} as BackupManifest })
  expect(all.at(-1)?.name).toBe('2026-11-02T03-16-39Z')
  expect(nextName(all.slice(1, 2), START_MS)).toBe('2026-11-02T03-15-02Z')
})
