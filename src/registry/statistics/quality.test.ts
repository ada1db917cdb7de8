import { describe, expect, test } from 'vitest'
import { metadataOf } from '../../../test/registry/signed-package.js'
import { debianVersion } from '../../archive/debian/debian-version.js'
import type { Digest } from '../../model/content-hash.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { ownQuality, type QualitySignals, qualityOf } from './quality.js'

const DAY_MS = 24 * 60 * 60_000
const NOW_MS = 5_000 * DAY_MS

const complete: Partial<PackageMetadata> = {
  description: 'does one thing and says which',
  readmeSha256: 'aa'.repeat(32) as Digest,
  license: 'MIT',
  repository: 'https://example.org/web',
  keywords: ['web'],
}

function publishedDaysAgo(...days: number[]): Pick<QualitySignals, 'publishedAtMs'> {
  return { publishedAtMs: days.map((each) => NOW_MS - each * DAY_MS) }
}

const best: QualitySignals = {
  latest: { metadata: metadataOf('acme/web@1.2.0', complete) },
  ...publishedDaysAgo(10, 110, 210, 310),
  logTimeMs: NOW_MS,
  isSignedByOwner: true,
  outdated: [],
  dependents: 100,
}

function partOf(name: string, facts: Partial<QualitySignals>) {
  return qualityOf({ ...best, ...facts }).parts.find((each) => each.name === name)
}

describe('the quality of a package', () => {
  test('is 1 if nothing is missing, and then there is no advice', () => {
    const { id, score, parts } = qualityOf(best)
    expect(id).toMatchObject({ name: 'web', version: '1.2.0' })
    expect(score).toBe(1)
    expect(parts.filter(({ advice }) => advice !== undefined)).toEqual([])
    expect(parts.reduce((sum, { weight }) => sum + Math.round(weight * 100), 0)).toBe(100)
  })

  test('falls by the weight of each part that is missing, and says how to add it', () => {
    const { description: _, readmeSha256: __, ...rest } = complete
    const { score, parts } = qualityOf({ ...best, latest: { metadata: metadataOf('acme/web@1.2.0', rest) } })
    const missing = parts.filter((each) => each.score < 1)
    expect(missing.map(({ name, advice }) => [name, advice])).toEqual([
      ['readme', 'add a README.md'],
      ['description', 'add a description'],
    ])
    expect(score).toBeCloseTo(1 - missing.reduce((sum, { weight }) => sum + weight, 0))
  })

  test('is halved if the owner deprecated the package', () => {
    const { latest } = best
    const { score } = qualityOf({ ...best, latest: { ...latest, deprecated: 'use acme/site' } })
    expect(score).toBe(0.45)
    expect(ownQuality({ ...latest, deprecated: 'use acme/site' })).toBeLessThan(0.5)
    expect(ownQuality(latest)).toBe(1)
  })

  test('counts neither 0.x nor a pre-release as stable', () => {
    const stable = (version: string) =>
      partOf('stable', { latest: { metadata: metadataOf(`acme/web@${version}`, complete) } })?.score
    expect(['0.9.0', '1.0.0-rc.1', '1.0.0', '10.0.0'].map(stable)).toEqual([0, 0, 1, 1])
    expect(stable(debianVersion('2.36-9'))).toBe(1)
  })

  test('falls with the age of the newest version, from one year to four', () => {
    const maintained = (...days: number[]) => partOf('maintenance', publishedDaysAgo(...days))?.score
    expect(maintained(364, 455, 546, 637)).toBe(1)
    expect(maintained(912)).toBe(0.33)
    expect(maintained(1460)).toBe(0)
    expect(maintained(4000)).toBe(0)
  })

  test('counts regular versions by quarter, so that many on one day count once', () => {
    const maintained = (...days: number[]) => partOf('maintenance', publishedDaysAgo(...days))?.score
    expect(maintained(1)).toBe(0.75)
    expect(maintained(1, 2, 3, 4, 5)).toBe(0.75)
    expect(maintained(1, 100)).toBe(0.83)
  })

  test('grows in steps with the packages that depend on it', () => {
    const scores = [0, 1, 9, 10, 99, 5_000].map((dependents) => partOf('dependents', { dependents })?.score)
    expect(scores).toEqual([0, 0.2, 0.4, 0.6, 0.8, 1])
    expect(partOf('dependents', { dependents: 1 })?.advice).toContain('1 does now, the next step is 3')
  })

  test('names outdated dependencies, but only the first of many', () => {
    expect(partOf('dependencies', { outdated: ['a', 'b', 'c', 'd', 'e'] })?.advice).toBe(
      'use current versions of a, b, c and 2 more',
    )
  })
})
