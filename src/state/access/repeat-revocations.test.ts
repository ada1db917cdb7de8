import { expect, test } from 'vitest'
import { PeopleReplica, people } from '../../../test/state/people.js'
import { setRule } from '../../../test/state/retention.js'
import { type AccessChange, accessArguments } from '../../access/access-change.js'
import { LIMITS } from '../../model/limit.js'
import { parsePackageRef } from '../../model/package-id.js'
import { followsDefaults, readPolicy } from '../policy/policies.js'
import { WorkingSet } from '../working-set.js'
import { repeatRevocations } from './repeat-revocations.js'
import { readAccessSettings } from './state-access-store.js'

const keep = setRule('keep', { olderThanDays: 365 })
const remove: AccessChange = { action: 'removeRetentionRule', namespace: keep.namespace, rule: 'keep' }
const link = people.linkPrefix('acme', 'pypi:acme-*')

test.each([
  ['was replaced', [link, keep], [setRule('longer', { olderThanDays: 730 }), remove], false],
  ['was changed', [link, keep], [setRule('keep', { keepLast: 1 })], false],
  ['was set', [link], [setRule('keep', { keepLast: 1 })], false],
  ['got the prefix', [keep], [link], false],
  ['was removed', [link, keep], [remove], true],
])(
  'if a rule %s after the backup, the defaults purge only what they did before the restore',
  async (_, inBackup, lost, follows) => {
    const at = await PeopleReplica.open(6)
    await at.all(...inBackup)
    const logged = (offsetMs: number) => (change: AccessChange) => ({
      changedAt: new Date(at.nowMs + offsetMs).toISOString(),
      statement: { action: change.action, arguments: JSON.parse(JSON.stringify(accessArguments(change))) },
    })
    const { store } = at.replica
    const { notRepeated } = await repeatRevocations(
      store,
      [...inBackup.map(logged(-1)), ...lost.map(logged(1))],
      [],
    )
    expect(notRepeated).toEqual([])

    const reader = new WorkingSet(store)
    expect(followsDefaults(reader, readAccessSettings(reader), parsePackageRef('pypi:acme-web'))).toBe(
      follows,
    )
    // No lost rule comes back: it may be the reason for the restore.
    for (const { olderThanDays } of readPolicy(reader, keep.namespace).retention)
      expect([365, LIMITS.purgeDaysMax]).toContain(olderThanDays)
  },
)
