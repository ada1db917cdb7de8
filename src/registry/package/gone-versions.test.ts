import { expect, test } from 'vitest'
import { access, changes, realKey } from '../../../test/state/access.js'
import { change, NOON_MS, raise, register, requestId } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import { setRule } from '../../../test/state/retention.js'
import { defined } from '../../model/assert.js'
import { parsePackageId, toNamespace } from '../../model/package-id.js'
import { DAY_MS } from '../../state/statistics/download-days.js'
import { refuseGone } from './lookup.js'

const OLD = 'acme/web@1.0.0-a'
const id = parsePackageId(OLD)
const unnamed = { action: 'setPolicy', namespace: toNamespace('acme'), purgePrereleasesDays: 1 } as const
const takedown = { action: 'takedown', target: id, reason: 'malware' } as const

test.each([
  ['purged as an old pre-release', 3, unnamed, 'a typo'],
  ['purged as an old pre-release', 4, unnamed, 'purged'],
  [
    'purged by the retention rule ci',
    4,
    setRule('ci', { olderThanDays: 1 }),
    'purged by the retention rule ci',
  ],
  ['taken down', 4, takedown, `taken down (${takedown.reason})`],
])(
  'a later yank does not hide that a version was %s, in cluster version %i',
  async (cause, version, rule, kept) => {
    const replica = await Replica.open()
    await replica.apply(raise(version))
    await replica.apply(access(changes.claim('anna'), 'anna'))
    for (const each of [OLD, 'acme/web@1.0.0'])
      await replica.apply(register(each, { verifiedKeys: [realKey('anna')] }))
    await replica.apply(access(rule, 'anna'))
    const signedAtMs = NOON_MS + 2 * DAY_MS
    const seenIndex = replica.machine.appliedIndex
    await replica.apply({ type: 'purge', requestId: requestId(1), seenIndex, ids: [id] }, signedAtMs)
    const yank = {
      ...change('yank', OLD, { request: 2, text: 'a typo', signedAtMs }),
      verifiedKey: realKey('anna'),
    }
    expect(await replica.apply(yank, signedAtMs)).toMatchObject({ type: 'changed' })
    await using view = replica.view()
    const gone = defined(view.version(id), OLD)
    expect(() => refuseGone(view, gone)).toThrow(`${OLD} was ${cause}`)
    expect(gone.yankReason).toBe(kept)
  },
)
