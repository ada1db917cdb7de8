import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { FETCH_LIMITS, UpstreamFetches } from './upstream-fetches.js'

test.each([
  ['caller', { source: 'npmjs', caller: 'ci' }, { source: 'npmjs', caller: 'ada' }],
  ['upstream', { source: 'slow', caller: undefined }, { source: 'npmjs', caller: undefined }],
])('the stalled downloads of one %s do not delay that of another', async (_, busy, other) => {
  const fetches = new UpstreamFetches({ clock: new SimClock().forNode({}) } as never)
  const started: string[] = []
  const fetch = (name: string, { source, caller }: typeof busy) => {
    const id = { protocol: 'npm', name, version: '1.0.0' } as const
    const download = () => new Promise<never>(() => started.push(name))
    void fetches.fetch({ id, source, download, describe: async () => ({ manifest: '{}' }) }, caller)
  }
  for (let at = 0; at < 2 * FETCH_LIMITS.downloadsMax; at++) fetch(`busy-${at}`, busy)
  fetch('other', other)
  await setImmediate()
  expect(started.slice(FETCH_LIMITS.downloadsMax)).toEqual(['other'])
})
