import { expect, it } from 'vitest'
import { access, changes, realKey, signerOf } from '../../../test/state/access.js'
import { NOON_MS, raise, register } from '../../../test/state/history.js'
import { packageChange } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import { toNamePattern, toUpstreamName } from '../../access/upstream/upstream.js'
import { toIndexAlias } from '../../model/index-alias.js'
import { LIMITS } from '../../model/limit.js'
import { parsePackageRef } from '../../model/package-id.js'

const ref = parsePackageRef('crates/units')
const url = toIndexAlias('sparse+https://old.example/index/')
const addresses = (count: number) =>
  Array.from({ length: count }, (_, at) => toIndexAlias(`https://${at}.example`))
const [alias, unhide] = [
  { action: 'addIndexAlias', url },
  { action: 'unhidePackage', ref },
] as const

/** A registry with the admins ada and zoe, a crate of bob, and an upstream for all crates. */
async function opened(clusterVersion = 4) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  let request = 0
  const publish = (version: string) =>
    replica.apply(register(`crates/units@${version}`, { request: ++request, verifiedKeys: [realKey('bob')] }))
  const run = (change: AccessChange, by = 'ada') => replica.apply(access(change, by))
  const record = (indexAliases: readonly (typeof url)[], by = 'ada') =>
    replica.apply(packageChange({ action: 'recordOrigin', ref, times: [], indexAliases }, by))
  await publish('1.0.0')
  for (const each of [changes.claim('ada'), changes.add('zoe'), changes.grant('zoe', 'admin')])
    await run(each)
  await run({
    action: 'setUpstream',
    upstream: toUpstreamName('public'),
    protocol: 'cargo',
    url: 'https://example.org',
    packages: [toNamePattern('*')],
    mayBePrivate: false,
  })
  const state = async () => {
    await using view = replica.view()
    const { upstreams } = view
    return [upstreams.indexAliases(), upstreams.indexAliases(ref), upstreams.unhiding(ref) === 'upstream']
  }
  return { replica, publish, run, record, state }
}

it('spellings of an address are one alias, and what is no address is refused', () => {
  for (const each of ['https://old.example/index', 'registry+https://old.example/index.git/'])
    expect(toIndexAlias(each)).toBe(url)
  const longest = 'https://'.padEnd(LIMITS.indexAliasLengthMax, 'a')
  expect(toIndexAlias(longest)).toBe(longest)
  for (const each of ['old', 'https://a b', `${longest}a`])
    expect(() => toIndexAlias(each)).toThrow('not the address')
})

it('only an admin redirects dependencies or unhides a package, and only from cluster version 4', async () => {
  const { run, record, state } = await opened()
  for (const result of [await run(alias, 'bob'), await run(unhide, 'bob'), await record([url], 'bob')])
    expect(result).toMatchObject({ reason: 'NOT_ALLOWED' })
  for (const changed of [true, false])
    for (const result of [await run(alias), await run(unhide), await record([url])])
      expect(result).toMatchObject({ changed })
  expect(await state()).toEqual([[url], [url], true])
  await run({ action: 'removeIndexAlias', url })
  await record([])
  expect(await state()).toEqual([[], [], true])
  const old = await opened(3)
  for (const result of [await old.run(alias), await old.run(unhide), await old.record([url])])
    expect(result).toMatchObject({ reason: 'INVALID_ARGUMENT' })
})

it('the number of aliases has a limit', async () => {
  const { run, record } = await opened()
  const most = addresses(LIMITS.indexAliasesMax)
  for (const each of most) expect(await run({ ...alias, url: each })).toMatchObject({ changed: true })
  expect(await run(alias)).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
  expect(await record(most)).toMatchObject({ changed: true })
  expect(await record([...most, url])).toMatchObject({ reason: 'INVALID_ARGUMENT' })
})

it('an unhidden package takes no versions until its name is reserved, and gateways learn of both', async () => {
  const { replica, run, publish, state } = await opened()
  expect(await run({ ...unhide, ref: parsePackageRef('none') })).toMatchObject({
    reason: 'PACKAGE_NOT_FOUND',
  })
  await run(unhide)
  expect(replica.machine.access?.changedIndex).toBe(replica.machine.appliedIndex)
  expect(await publish('1.1.0')).toMatchObject({ reason: 'NAME_NOT_RESERVED' })
  await run({ action: 'reserveNames', packages: toNamePattern('unit*') })
  expect(replica.machine.access?.changedIndex).toBe(replica.machine.appliedIndex)
  expect(await state()).toEqual([[], [], false])
  expect(await publish('1.1.0')).toMatchObject({ created: true })
})

it('what a stolen key aliased or unhid ends with it', async () => {
  const { replica, run, state } = await opened()
  const kept = toIndexAlias('https://kept.example')
  await run({ ...alias, url: kept })
  replica.log.stampMs = NOON_MS + 1_000
  for (const change of [alias, unhide]) await run(change, 'zoe')
  await run({ action: 'revokeKey', keyId: signerOf('zoe').keyId, compromisedSinceMs: NOON_MS + 1_000 })
  expect(await state()).toEqual([[kept], [], false])
})

it.each([
  [5, false],
  [6, true],
])(
  'in cluster version %i, unhide frees a name from a reserved prefix: %s',
  async (clusterVersion, isFreed) => {
    const { run, state } = await opened(clusterVersion)
    await run({ action: 'reserveNames', packages: toNamePattern('*') })
    await run(unhide)
    expect((await state())[2]).toBe(isFreed)
    expect((await run({ action: 'unhidePackage', ref, merge: true })).type).toBe(
      isFreed ? 'accessChanged' : 'refused',
    )
  },
)

it('a freed name does not free the names that look like it', async () => {
  const { run, replica } = await opened(6)
  await run({ action: 'reserveNames', packages: toNamePattern('acme*') })
  await run({ action: 'unhidePackage', ref: parsePackageRef('acme-web'), merge: true })
  await using view = replica.view()
  const unhidings = ['acme-web', 'acme_web'].map((name) => view.upstreams.unhiding(parsePackageRef(name)))
  expect(unhidings).toEqual(['merged', undefined])
})
