import { expect, it } from 'vitest'
import { access, changes, signerOf } from '../../../test/state/access.js'
import { NOON_MS, raise, sha256 } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import {
  keepVersion,
  npmVersion,
  setNpmUpstream,
  upstreamCommand,
} from '../../../test/state/upstream-cache.js'
import type { AccessChange } from '../../access/access-change.js'
import { toNamePattern, toUpstreamName } from '../../access/upstream/upstream.js'
import { LIMITS } from '../../model/limit.js'
import { dayOf } from '../statistics/download-days.js'
import { changeCache } from './cache-settings.js'

const DAY_MS = 86_400_000
const id = npmVersion('left')
const limit = { action: 'setUpstreamCacheLimit', sizeBytesMax: 1 } as const
const pin = (text: string) => ({ action: 'pinUpstreamPackages', packages: toNamePattern(text) }) as const
const unpin = (text: string) => ({ ...pin(text), action: 'unpinUpstreamPackages' }) as const
const use = upstreamCommand({ used: [id] })

/** A registry with the admins ada and zoe, and `left` in its cache. */
async function opened(clusterVersion = 4) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  const run = (change: AccessChange, by = 'ada') => replica.apply(access(change, by))
  for (const each of [changes.claim('ada'), changes.add('zoe'), changes.grant('zoe', 'admin')])
    await run(each)
  await run(setNpmUpstream())
  await replica.apply(keepVersion('left'))
  const evict = () => upstreamCommand({ evicted: { seenIndex: replica.machine.appliedIndex, ids: [id] } })
  const references = () => replica.view().blobs.reference(sha256('left'))?.references ?? 0
  return { replica, run, evict, references, upstreams: () => replica.view().upstreams }
}

it('only an admin sets limit and pins, and only from cluster version 4', async () => {
  const [{ run }, old] = [await opened(), await opened(3)]
  for (const change of [limit, pin('a*'), unpin('a*')]) {
    expect(await run(change, 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
    for (const changed of [true, false]) expect(await run(change)).toMatchObject({ changed })
    expect(await old.run(change)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'action' })
  }
  expect(await run({ ...limit, sizeBytesMax: 0 })).toMatchObject({ field: 'arguments.sizeBytesMax' })
  expect(old.upstreams().version(id)?.used).toBeUndefined()
})

it('the number of pins has a limit', () => {
  let body: Uint8Array | undefined
  const context = {
    writer: { get: () => body, put: (_: unknown, next: Uint8Array) => (body = next.slice()) },
  } as never
  for (let at = 0; at < LIMITS.upstreamPinsMax; at++) changeCache(context, pin(`p${at}`))
  expect(() => changeCache(context, pin('more'))).toThrow('the limit is')
})

it('a use is written once a day', async () => {
  const { replica, upstreams } = await opened()
  await replica.apply(use, NOON_MS + DAY_MS)
  const index = replica.machine.appliedIndex
  await replica.apply(use, NOON_MS + DAY_MS + 1)
  expect(upstreams().version(id)?.used).toEqual({ day: dayOf(NOON_MS) + 1, index })
})

it('eviction drops one reference and keeps the hash, and a repeated one spares the version that was fetched again', async () => {
  const { replica, run, evict, references } = await opened()
  await replica.apply(keepVersion('twin', 'left'))
  await replica.apply(evict())
  expect(references()).toBe(2)
  await run(limit)
  const command = evict()
  for (const each of [command, command]) await replica.apply(each)
  expect(references()).toBe(1)
  expect(await replica.apply(keepVersion('left', 'other'))).toMatchObject({ reason: 'HASH_MISMATCH' })
  for (const each of [keepVersion('left'), keepVersion('left'), command]) await replica.apply(each)
  expect(references()).toBe(2)
})

it.each([
  ['a use', use],
  ['a withdrawal', upstreamCommand({ withdrawn: [{ ...id, withdrawn: true }] })],
  ['a pin', pin('le*')],
  ['a higher limit', { ...limit, sizeBytesMax: 1_000 }],
  ['the removal of the limit', { action: limit.action }],
  ['the removal of the upstream', { action: 'removeUpstream', upstream: toUpstreamName('public') }],
  ['another upstream', setNpmUpstream('other', 'left')],
] as const)('an eviction that comes after %s does nothing', async (_, since) => {
  const { replica, run, evict, references } = await opened()
  await run(limit)
  const late = evict()
  await ('action' in since ? run(since) : replica.apply(since, NOON_MS + DAY_MS))
  await replica.apply(late)
  expect(references()).toBe(1)
})

it('the limit that a stolen key set ends with it, and its unpinning too', async () => {
  const { replica, run, upstreams } = await opened()
  await run(pin('left'))
  replica.log.stampMs = NOON_MS + 1_000
  for (const change of [limit, unpin('left')]) await run(change, 'zoe')
  await run({ action: 'revokeKey', keyId: signerOf('zoe').keyId, compromisedSinceMs: NOON_MS + 1_000 })
  expect(upstreams().cache).toMatchObject({ limit: { sizeBytesMax: undefined }, pins: ['left'] })
})
