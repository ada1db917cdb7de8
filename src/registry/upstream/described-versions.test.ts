import { expect, it } from 'vitest'
import type { UpstreamDemand, UpstreamRule } from '../../access/upstream/upstream.js'
import type { PackageAdvisory } from '../../model/advisory.js'
import type { Clock } from '../../runtime/clock.js'
import { nodeClock } from '../../runtime/node-clock.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import { LongWork } from '../long-work.js'
import { describeVersions } from './described-versions.js'
import { shadowedBy } from './listing.js'

const DAY_MS = 86_400_000
const VERSION = { version: '1.0.0', publishedAtMs: DAY_MS, license: 'MIT' }
const KEPT = { ...VERSION, protocol: 'npm', sha256: 'ab', sizeBytes: 5, withdrawn: false } as StoredVersion
const age = (days: number): UpstreamDemand => ({ kind: 'minimumAge', days })

async function described(
  demands: readonly UpstreamDemand[],
  more: object = {},
  malware: PackageAdvisory[] = [],
) {
  const rules = demands.map((demand, at) => ({ rule: `rule-${at}`, packages: '*', demand }) as UpstreamRule)
  const of = { protocol: 'npm', name: 'ms' } as const
  const offered = new Map([['1.0.0', VERSION]])
  const sides = { hosted: [], cached: [KEPT], offered, answer: 'complete' } as const
  const known = { of, ...sides, rules, malware, takenDown: [], nowMs: DAY_MS, ...more }
  const work = new LongWork(nodeClock, 'a listing', Number.POSITIVE_INFINITY, {})
  return (await describeVersions(known, new Map([['1.0.0', 'public']]), work))[0]
}

it('a version is free when it is old enough for the strictest rule', async () => {
  expect(await described([age(3), age(7)])).toMatchObject({ heldBy: 'rule-1', freeAtMs: 8 * DAY_MS })
})

it('no date is promised if another rule would still hold the version', async () => {
  const version = await described([age(3), { kind: 'licenses', licenses: ['ISC'] }])
  expect([version?.heldBy, version?.freeAtMs, version?.sha256]).toEqual(['rule-1', undefined, undefined])
})

it('malware names its advisory, and not its archive', async () => {
  const version = await described([], {}, [{ id: 'MAL-1', ranges: [{}], versions: [] } as never])
  expect([version?.hold, version?.heldBy, version?.sha256]).toEqual(['malware', 'MAL-1', undefined])
})

it('a cached version that is not offered is withdrawn only if the answer is fresh', async () => {
  expect(await described([], { offered: new Map() })).toMatchObject({ hold: 'withdrawn', sha256: 'ab' })
  expect((await described([], { offered: new Map(), answer: 'partial' }))?.hold).toBeUndefined()
})

it('an own version takes the place of a public one, and no rule for upstreams holds it', async () => {
  const hosted = [{ version: '1.0.0', publishedAtMs: DAY_MS, yanked: false }]
  expect(await described([age(3)], { hosted })).toMatchObject({
    origin: 'hosted',
    upstream: 'public',
    hold: undefined,
    sha256: undefined,
  })
})

it('an own version that was unpublished still hides the public one', async () => {
  expect(await described([], { hosted: [{ version: '1.0.0', unpublished: true }] })).toBeUndefined()
})

it('a version comes from the cache once its upstream names other bytes', async () => {
  const cached = [{ ...KEPT, manifest: '{"dist":{"integrity":"first"}}' }]
  const originWith = async (hash: string) =>
    (await described([], { cached, offered: new Map([['1.0.0', { ...VERSION, hash }]]) }))?.origin
  expect(await Promise.all(['first', 'second'].map(originWith))).toEqual(['upstream', 'cache'])
})

it('a long list is sorted in slices, with pauses for other calls', async () => {
  let ticks = 0
  let pauses = 0
  const after: Clock['after'] = (_, callback) => {
    pauses++
    queueMicrotask(callback)
    return { cancel() {} }
  }
  const work = new LongWork(
    { ...nodeClock, after, monotonicMs: () => ticks++ },
    'a sort',
    Number.POSITIVE_INFINITY,
    {},
  )
  const items = Array.from({ length: 1_000 }, (_, at) => ({ at, key: (at * 7_919) % 101 }))
  const compare = (one: { key: number }, other: { key: number }) => one.key - other.key
  expect(await work.sorted(items, compare)).toEqual(items.toSorted(compare))
  expect(pauses).toBeGreaterThan(10)
})

it.each([
  ['npm', '1.0.0', 'v1.0.0', true],
  ['npm', '1.0.0-beta', '=01.0.0beta', true],
  ['npm', '1.0.0-acme', '1.0.0', false],
  ['pypi', '1.0', 'ms-1.0.0+pub.tar.gz', true],
  ['pypi', '1.0+acme', 'ms-1.0.tar.gz', false],
] as const)('for %s, an own %s hides a public %s: %s', (protocol, version, file, isHidden) => {
  expect(shadowedBy({ protocol, name: 'ms' }, [{ version }])(file)).toBe(isHidden)
})
