import { expect, it } from 'vitest'
import type { UpstreamDemand, UpstreamRule } from '../../access/upstream/upstream.js'
import type { PackageAdvisory } from '../../model/advisory.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import { verdictOn } from '../../upstream/upstream-rules.js'
import { describeVersions } from './described-versions.js'

const DAY_MS = 86_400_000
const VERSION = { version: '1.0.0', publishedAtMs: DAY_MS, license: 'MIT' }
const KEPT = { ...VERSION, sha256: 'ab', sizeBytes: 5, withdrawn: false } as StoredVersion
const age = (days: number): UpstreamDemand => ({ kind: 'minimumAge', days })

function described(demands: readonly UpstreamDemand[], more: object = {}, malware: PackageAdvisory[] = []) {
  const rules = demands.map((demand, at) => ({ rule: `rule-${at}`, packages: '*', demand }) as UpstreamRule)
  const known = {
    kept: [KEPT],
    offered: new Map([['1.0.0', VERSION]]),
    isFresh: true,
    takenDown: [],
    ...more,
  }
  return describeVersions({ ...known, of: { protocol: 'npm', name: 'ms' } }, (version, _, atMs = DAY_MS) =>
    verdictOn(rules, { protocol: 'npm', name: 'ms' }, version, atMs, malware),
  )[0]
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
  expect(described([], { offered: new Map(), isFresh: false })?.hold).toBeUndefined()
})
