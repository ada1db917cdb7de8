import { beforeEach, expect, test } from 'vitest'
import type { UpstreamPackage } from '../../client/calls/upstream-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { type ErrorReason, MarketplaceError } from '../../model/error.js'
import { parsePackageRef } from '../../model/package-id.js'
import type { Clock } from '../../runtime/clock.js'
import { nodeClock } from '../../runtime/node-clock.js'
import { GatewayCaller } from '../callers.js'
import { ArchiveCache } from './archive-cache.js'
import { PackageAbsent } from './package-cache.js'
import { findOnEitherSide, UpstreamCache } from './upstream-cache.js'

const anybody = {} as GatewayCaller
let nowMs = 0
const clock: Clock = { monotonicMs: () => nowMs, wallMs: () => nowMs, after: () => ({ cancel() {} }) }
const web = { protocol: 'npm', name: 'web' } as const

/** What the nodes were asked, and what they answer. */
let asked: string[]
let revision: string
let refused: ErrorReason | undefined
let upstreamCache: UpstreamCache
let minIndexes: number[]
const own = { index: 0, packagesIndex: 0 }
const upstreams = {
  async find(_: string, name: string, known = '', minIndex = 0): Promise<UpstreamPackage | undefined> {
    minIndexes.push(minIndex)
    asked.push(`find ${name} ${known}`)
    if (known === revision) return undefined
    return { revision, document: undefined, hidden: [], kept: [], withdrawn: [], yanked: [], stale: false }
  },
  async begin(_: string, name: string, version: string, minIndex = 0) {
    minIndexes.push(minIndex)
    asked.push(`fetch ${name} ${version}`)
    if (refused !== undefined) throw refusal(refused)
    return { sha256: 'a', sizeBytes: 1, notice: undefined }
  },
}
const ada = new GatewayCaller({ upstreams } as unknown as MarketplaceClient, undefined, nodeClock)

beforeEach(() => {
  nowMs = 0
  asked = []
  minIndexes = []
  own.index = 0
  revision = 'one'
  refused = undefined
  upstreamCache = new UpstreamCache(clock, 100, new ArchiveCache(10_000), own)
})

function refusal(reason: ErrorReason): MarketplaceError {
  return new MarketplaceError({ reason, message: reason, help: '' })
}

async function find(name = 'web', sizeBytes = 10): Promise<string> {
  const build = async (found: UpstreamPackage) => ({ sizeBytes, madeOf: found.revision })
  return (await upstreamCache.find('thing', { ...web, name }, ada, build)).item.madeOf
}

test('what was made serves while the nodes say that its revision is right', async () => {
  expect(await Promise.all([find(), find()])).toEqual(['one', 'one'])
  expect(await find()).toBe('one')
  revision = 'two'
  expect(await find()).toBe('two')
  expect(asked).toEqual(['find web ', 'find web one', 'find web one'])
})

test('above the limit, what was asked for longest ago goes', async () => {
  await find('web', 60)
  await find('net', 60)
  await find('web', 60)
  expect(asked).toEqual(['find web ', 'find net ', 'find web '])
})

test('one call fetches an archive for all who ask at the same time, and a refusal is not remembered', async () => {
  await Promise.all([upstreamCache.fetch(web, '1.0.0', ada), upstreamCache.fetch(web, '1.0.0', ada)])
  await upstreamCache.fetch(web, '1.0.0', ada)
  expect(asked).toHaveLength(1)
  refused = 'UPSTREAM_REFUSED'
  nowMs += 3_000
  for (const _ of 'ab')
    await expect(upstreamCache.fetch(web, '1.0.0', ada)).rejects.toMatchObject({ reason: 'UPSTREAM_REFUSED' })
  refused = undefined
  await upstreamCache.fetch(web, '1.0.0', ada)
  expect(asked).toHaveLength(4)
})

test('a question about an archive is asked again after a write, and if its node does not answer', async () => {
  const stalled = { upstreams: { begin: () => new Promise(() => {}) } } as unknown as MarketplaceClient
  void upstreamCache.fetch(web, '1.0.0', new GatewayCaller(stalled, undefined, nodeClock))
  nowMs += 3_000
  await upstreamCache.fetch(web, '1.0.0', ada)
  refused = 'PACKAGE_NOT_FOUND'
  own.index++
  await expect(upstreamCache.fetch(web, '1.0.0', ada)).rejects.toMatchObject({ reason: refused })
})

const failing = (error: Error) => () => Promise.reject(error)

test.each([true, false])(
  'a name is found on the side that has it (cached as an own package: %s)',
  async (isCached) => {
    const find = (own: () => Promise<string>, upstream: () => Promise<string>) =>
      findOnEitherSide({ packages: { isOnlyOwn: () => isCached }, clock }, anybody, parsePackageRef('web'), {
        own,
        upstream,
      })
    const absence = new PackageAbsent({ reason: 'PACKAGE_NOT_FOUND', message: 'absent', help: '' })
    const [missing, failed, old] = [
      refusal('PACKAGE_NOT_FOUND'),
      refusal('UPSTREAM_FAILED'),
      refusal('UNSUPPORTED'),
    ]
    for (const error of [missing, old]) expect(await find(async () => 'own', failing(error))).toBe('own')
    expect(await find(failing(absence), async () => 'foreign')).toBe('foreign')
    await expect(find(failing(absence), failing(missing))).rejects.toBe(missing)
    await expect(find(failing(absence), failing(failed))).rejects.toBe(failed)
    await expect(find(failing(absence), failing(old))).rejects.toBe(absence)
  },
)

test('an upstream is not asked for a cached package of this registry', async () => {
  const parts = { packages: { isOnlyOwn: () => true }, clock }
  const find = (own: () => Promise<string>) =>
    findOnEitherSide(parts, anybody, parsePackageRef('web'), { own, upstream: async () => 'foreign' })
  expect(await find(async () => 'own')).toBe('own')
  // Such as a package whose versions are all yanked.
  await expect(find(failing(refusal('PACKAGE_NOT_FOUND')))).rejects.toThrow()
})

test('a node must have applied what was written before a request, also if an earlier one is under way', async () => {
  const earlier = find()
  own.index = 7
  await find()
  await earlier
  await upstreamCache.fetch(web, '1.0.0', ada)
  expect(minIndexes).toEqual([0, 7, 7])
})

test('if the question for an upstream takes long, only packages of the upstream wait for it', async () => {
  const after: Clock['after'] = (_, callback) => {
    queueMicrotask(callback)
    return { cancel() {} }
  }
  let isOnlyOwn = false
  const web = parsePackageRef('web')
  const parts = { packages: { isOnlyOwn: () => isOnlyOwn }, clock: { ...clock, after } }
  let answer = (_: string) => {}
  const upstream = () =>
    new Promise<string>((resolve) => {
      answer = resolve
    })
  const merged = async () => {
    setImmediate(answer, 'both')
    return 'own'
  }
  expect(await findOnEitherSide(parts, anybody, web, { own: merged, upstream })).toBe('both')
  const own = async () => {
    isOnlyOwn = true
    return 'own'
  }
  expect(await findOnEitherSide(parts, anybody, web, { own, upstream })).toBe('own')
  const absent = async () => {
    setImmediate(answer, 'foreign')
    throw new PackageAbsent({ reason: 'PACKAGE_NOT_FOUND', message: 'absent', help: '' })
  }
  expect(await findOnEitherSide(parts, anybody, undefined, { own: absent, upstream })).toBe('foreign')
})
