import { expect, it } from 'vitest'
import { access, changes } from '../../../test/state/access.js'
import { raise } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import type { RequestId } from '../../model/command.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import type { NodeId } from '../../model/node-id.js'

const set = (path: string, more = {}) =>
  ({ action: 'setOldAddress', path, format: 'npm', folder: '', needsLogin: false, ...more }) as AccessChange

async function opened(clusterVersion = 5) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  const run = (change: AccessChange, by = 'ada') => replica.apply(access(change, by))
  await run(changes.claim('ada'))
  return { replica, run }
}

it('only an admin sets an old address, and only from cluster version 5', async () => {
  const [{ run, replica }, old] = [await opened(), await opened(4)]
  expect(await run(set('/repository/js'), 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
  expect(await old.run(set('/repository/js'))).toMatchObject({ type: 'refused' })
  await run(set('/repository/js', { needsLogin: true }))
  expect(replica.view().upstreams.oldAddresses).toMatchObject([{ path: '/repository/js', needsLogin: true }])
})

it.each([
  set('/npm/js'),
  set('/repository/'),
  set('/repository/../admin'),
  set(`/repository/${'a'.repeat(256)}`),
  set('/repository/js/inside'),
  set('/repository/raw', { format: 'file' }),
  set('/repository/raw', { format: 'file', folder: '../other' }),
  set('/repository/other', { folder: 'tools' }),
])('refuses $path $format $folder', async (change) => {
  const { run } = await opened()
  await run(set('/repository/js'))
  expect(await run(change)).toMatchObject({ reason: 'INVALID_ARGUMENT' })
})

it('limits the addresses, and the keys of each, which go with their address', async () => {
  const { run, replica } = await opened()
  for (let at = 0; at < LIMITS.oldAddressesMax; at++) await run(set(`/repository/r${at}`))
  expect(await run(set('/repository/more'))).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
  const path = '/repository/r0'
  const keyIds = Array.from(
    { length: LIMITS.oldAddressKeysMax + 1 },
    (_, at) => at.toString(16).padStart(16, '0') as KeyId,
  )
  await replica.apply({
    type: 'dailyDownloads',
    requestId: 'f'.repeat(32) as RequestId,
    nodeId: 'node-1' as NodeId,
    epoch: 1,
    counts: [],
    oldAddressUses: keyIds.map((keyId) => ({ path, keyId })),
  })
  const usesOf = () => replica.view().upstreams.lastUsesOf(path)
  expect(usesOf().map(({ keyId }) => keyId)).toEqual(keyIds.slice(1).reverse())
  await run({ action: 'removeOldAddress', path })
  expect(usesOf()).toEqual([])
})
