import { expect, it } from 'vitest'
import type { UpstreamDemand, UpstreamRule } from '../../access/upstream/upstream.js'
import type { PackageAdvisory } from '../../model/advisory.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import { describeVersions } from './described-versions.js'
import { listEntries } from './listing.js'

const DAY_MS = 86_400_000
const VERSION = { version: '1.0.0', publishedAtMs: DAY_MS, license: 'MIT' }
const KEPT = { ...VERSION, protocol: 'npm', sha256: 'ab', sizeBytes: 5, withdrawn: false } as StoredVersion
const age = (days: number): UpstreamDemand => ({ kind: 'minimumAge', days })

function described(demands: readonly UpstreamDemand[], more: object = {}, malware: PackageAdvisory[] = []) {
  const rules = demands.map((demand, at) => ({ rule: `rule-${at}`, packages: '*', demand }) as UpstreamRule)
  const of = { protocol: 'npm', name: 'ms' } as const
  const offered = new Map([['1.0.0', VERSION]])
  const sides = { hosted: [], cached: [KEPT], offered, answer: 'complete' } as const
  const entries = listEntries({ of, ...sides, rules, malware, takenDown: [], nowMs: DAY_MS, ...more })
  return describeVersions(of, entries, new Map([['1.0.0', 'public']]))[0]
}

it('a version is free when it is old enough for the strictest rule', () => {
  expect(described([age(3), age(7)])).toMatchObject({ heldBy: 'rule-1', freeAtMs: 8 * DAY_MS })
})

it('no date is promised if another rule would still hold the version', () => {
  const version = described([age(3), { kind: 'licenses', licenses: ['ISC'] }])
  expect([version?.heldBy, version?.freeAtMs, version?.sha256]).toEqual(['rule-1', undefined, undefined])
})

it('malware names its advisory, and not its archive', () => {
  const version = described([], {}, [{ id: 'MAL-1', ranges: [{}], versions: [] } as never])
  expect([version?.hold, version?.heldBy, version?.sha256]).toEqual(['malware', 'MAL-1', undefined])
})

it('a cached version that is not offered is withdrawn only if the answer is fresh', () => {
  expect(described([], { offered: new Map() })).toMatchObject({ hold: 'withdrawn', sha256: 'ab' })
  expect(described([], { offered: new Map(), answer: 'partial' })?.hold).toBeUndefined()
})

it('an own version takes the place of a public one, and no rule for upstreams holds it', () => {
  const hosted = [{ version: '1.0.0', publishedAtMs: DAY_MS, yanked: false }]
  expect(described([age(3)], { hosted })).toMatchObject({
    origin: 'hosted',
    upstream: 'public',
    hold: undefined,
    sha256: undefined,
  })
})

it('an own version that was unpublished still hides the public one', () => {
  expect(described([], { hosted: [{ version: '1.0.0', unpublished: true }] })).toBeUndefined()
})

it('a version comes from the cache once its upstream names other bytes', () => {
  const cached = [{ ...KEPT, manifest: '{"dist":{"integrity":"first"}}' }]
  const originWith = (hash: string) =>
    described([], { cached, offered: new Map([['1.0.0', { ...VERSION, hash }]]) })?.origin
  expect(['first', 'second'].map(originWith)).toEqual(['upstream', 'cache'])
})
