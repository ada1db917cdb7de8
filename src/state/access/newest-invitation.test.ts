import { expect, test } from 'vitest'
import { realKey } from '../../../test/state/access.js'
import { raise } from '../../../test/state/history.js'
import { PeopleReplica, people } from '../../../test/state/people.js'

const { accept, invite } = people

test('an invitation replaces the earlier ones for its name, also those from before cluster version 5', async () => {
  const at = await PeopleReplica.open(4)
  const open = async (): Promise<string[]> => {
    await at.replica.reopen()
    return (await at.replica.view().access.listInvitations()).map(({ keyId }) => keyId).sort()
  }
  await at.all(invite('bob', { role: 'admin' }, 'first'), invite('bob', {}, 'second'), invite('carl'))
  expect(await open()).toHaveLength(3)
  await at.replica.apply(raise(5))
  await at.all(invite('bob', {}, 'third'), invite('bob'))
  // A refused invitation replaces nothing.
  expect(await at.change(invite('bob', { existing: true }, 'refused'))).toMatch(/^ACCOUNT_UNKNOWN/)
  expect(await open()).toEqual([realKey('to bob').keyId, realKey('to carl').keyId].sort())
  for (const link of ['first', 'second', 'third'])
    expect(await at.change(accept('bob', 'bob', link), link)).toMatch(/^KEY_REVOKED/)
  await at.all([accept('bob'), 'to bob'], [accept('carl'), 'to carl'])
})
