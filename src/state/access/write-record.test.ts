import { expect, it } from 'vitest'
import { access, changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, quota, raise, register, requestId } from '../../../test/state/history.js'
import { MemoryKeyValueStore } from '../../../test/state/memory-key-value-store.js'
import { packageChange, setTag } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import { readAccessChange } from '../../access/access-change.js'
import type { ClientProtocol } from '../../model/client-protocol.js'
import { LIMITS } from '../../model/limit.js'
import { ZERO_COUNTERS } from '../meta.js'
import { WorkingSet } from '../working-set.js'
import { DETAIL_LENGTH_MAX } from './write-details.js'
import { keepWrite } from './write-record.js'

const ada = { verifiedKeys: [realKey('ada')] }
const HOUR_MS = 3_600_000

async function claimed(clusterVersion = 3): Promise<Replica> {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  for (const change of [changes.claim('ada'), changes.add('bob'), changes.token('ada', 'token')])
    await replica.apply(access(change, 'ada'))
  return replica
}

async function written(replica: Replica, limit = 1) {
  await using view = replica.view()
  return (await view.access.listWrites(undefined, limit)).map(({ position: _, ...record }) => record)
}

async function usedBy(replica: Replica, who: string) {
  await using view = replica.view()
  return view.access.keyUse(realKey(who).keyId)
}

const uses = (who: string, door: ClientProtocol) =>
  ({
    type: 'keyUses',
    requestId: requestId(9_000),
    uses: [{ keyId: realKey(who).keyId, door }],
  }) as const

it('each write leaves a record, also a refused one, and a repeated one leaves no second one', async () => {
  const replica = await claimed()
  await replica.apply(register('acme/web@1.0.0', ada))
  const { keyId } = realKey('ada')
  const expected = {
    index: replica.machine.appliedIndex,
    atMs: NOON_MS,
    action: 'publish',
    scope: 'acme/web@1.0.0',
    about: undefined,
    keyId,
    account: 'ada',
    door: 'grpc',
    outcome: 'ok',
  }
  await replica.apply(register('acme/web@1.0.0', ada))
  expect(await written(replica)).toEqual([expected])
  const other = register('acme/web@1.0.0', { ...ada, request: 7, content: 'other', door: 'npm' })
  await replica.apply(other)
  expect(await written(replica)).toMatchObject([{ door: 'npm', outcome: 'VERSION_EXISTS', account: 'ada' }])
})

it('records say what a change is about', async () => {
  const replica = await claimed()
  await replica.apply(register('acme/web@1.0.0', ada))
  await replica.apply(access(changes.grant('bob', 'publisher', 'acme/'), 'ada'))
  await replica.apply(packageChange(setTag('next', 'acme/web@1.0.0'), 'ada', { request: 8 }))
  await replica.apply(quota('acme', {}, 9))
  await replica.apply(access(changes.revoke('bob'), 'ada'))
  await replica.apply(access(changes.mode('private'), 'stranger'))
  expect(await written(replica, 5)).toMatchObject([
    { action: 'setAccessMode', account: undefined, outcome: 'NOT_ALLOWED' },
    { action: 'revokeKey', about: 'bob', account: 'ada' },
    { action: 'setQuota', scope: 'acme', keyId: undefined, outcome: 'NOT_ALLOWED' },
    { action: 'setTag', scope: 'acme/web@1.0.0', account: 'ada' },
    { action: 'grantRole', scope: 'acme/', about: 'bob', account: 'ada' },
  ])
})

it.each([3, 4])(
  'records name their other objects from cluster version 4 on, and no address: %s',
  async (version) => {
    const replica = await claimed(version)
    const sign = (action: string, given: object) =>
      replica.apply(access(readAccessChange(action, given), 'ada'))
    await replica.apply(register('acme/web@1.0.0', ada))
    await replica.apply(packageChange(setTag('next', 'acme/web@1.0.0'), 'ada', { request: 8 }))
    await replica.apply(access(changes.grant('bob', 'publisher', 'acme/'), 'ada'))
    await replica.apply(access(changes.revoke('bob'), 'ada'))
    const url = 'https://example.org/secret'
    await sign('setWebhook', { webhook: 'chat', scope: '*', url, secretSha256: '00'.repeat(32) })
    await sign('setUpstream', { upstream: 'paid', protocol: 'npm', url, packages: '*' })
    await sign('takedown', {
      package: 'acme/web',
      version: '1.0.0',
      reason: '🎈'.repeat(DETAIL_LENGTH_MAX + 1),
    })
    const found = (await written(replica, 6)).reverse().map(({ details }) => details)
    const named = [
      ['tag=next'],
      ['role=publisher'],
      [`keyId=${realKey('bob').keyId}`],
      ['webhook=chat'],
      ['upstream=paid', 'packages=*'],
      [`reason=${'🎈'.repeat(DETAIL_LENGTH_MAX)}…`],
    ]
    expect(found).toEqual(named.map((each) => (version === 4 ? each : undefined)))
  },
)

it('a text that cannot be read leaves a record of its refusal', async () => {
  const replica = await claimed()
  const { statement, ...command } = access(changes.mode('private'), 'ada')
  await replica.apply({ ...command, statement: { ...statement, text: '{}' } })
  expect(await written(replica)).toMatchObject([{ action: 'unreadable', outcome: 'SIGNATURE_INVALID' }])
})

it('before the cluster version that has them, there are no records', async () => {
  const replica = await Replica.open()
  await replica.apply(register('acme/web@1.0.0'))
  expect(await written(replica)).toEqual([])
})

it('the use of a key is known to the hour, from writes and from what nodes note, if the key has an account', async () => {
  const replica = await claimed()
  expect(await usedBy(replica, 'token')).toBeUndefined()
  await replica.apply(uses('token', 'cargo'), NOON_MS + 1)
  const hourMs = Math.floor(NOON_MS / HOUR_MS) * HOUR_MS
  expect(await usedBy(replica, 'token')).toEqual({ hourMs, door: 'cargo' })
  await replica.apply(register('acme/web@1.0.0', { verifiedKeys: [realKey('token')] }), NOON_MS + HOUR_MS - 1)
  expect(await usedBy(replica, 'token')).toEqual({ hourMs: hourMs + HOUR_MS, door: 'grpc' })
  await replica.apply(uses('stranger', 'npm'))
  expect(await usedBy(replica, 'stranger')).toBeUndefined()
})

it('only the newest 100,000 records stay', () => {
  const working = new WorkingSet(new MemoryKeyValueStore())
  const counters = { ...ZERO_COUNTERS }
  const record = { index: 1, atMs: 1, action: 'publish', door: 'grpc', outcome: 'ok' } as const
  for (let count = 0; count < LIMITS.auditWritesMax; count++) keepWrite(working, counters, record)
  expect(working.endGroup().operations.filter(({ type }) => type === 'del')).toEqual([])
  for (let count = 0; count < 3; count++) keepWrite(working, counters, record)
  const { operations } = working.endGroup()
  expect(operations.filter(({ type }) => type === 'del')).toHaveLength(3)
  expect(counters.writes).toBe(LIMITS.auditWritesMax + 3)
})
