import { beforeEach, describe, expect, it } from 'vitest'
import { access, changes, realKey } from '../../../test/state/access.js'
import { configuration, NOON_MS, raise, register, requestId } from '../../../test/state/history.js'
import { packageChange, recordOrigin } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import { downloadsOf, removeRule, setRule } from '../../../test/state/retention.js'
import type { AccessChange } from '../../access/access-change.js'
import { NO_CONDITIONS, type RetentionConditions } from '../../access/policy-retention.js'
import { LIMITS } from '../../model/limit.js'
import type { HistoryId } from '../../model/node-id.js'
import { parsePackageId, parsePackageRef } from '../../model/package-id.js'
import type { Version } from '../../model/version.js'
import { decodeEvent } from '../../trust/transparency/registry-event.js'
import { type PackageRecord, withVersion } from '../package/packages.js'
import { arrivalOrders } from '../package/publish-order.js'
import { DAY_MS } from '../statistics/download-days.js'
import { keptBy } from './retention.js'

/** @param published in that order. `!` marks a yanked version */
function purged(conditions: Partial<RetentionConditions>, published: string, name = 'acme/web'): string {
  const record = published.split(' ').reduce<PackageRecord>(
    (before, text, publishedIndex) =>
      withVersion(before, {
        version: text.replace('!', '') as Version,
        yanked: text.endsWith('!'),
        publishedIndex,
        kind: 'library',
        publishedAtMs: 0,
        deprecated: false,
        hasContent: true,
      }),
    { ref: parsePackageRef(name), versions: [] },
  )
  const facts = {
    nowMs: NOON_MS,
    recordedSinceDay: 0,
    lastDownloadDay: () => undefined,
    lastFileAtMs: () => undefined,
    isImported: () => false,
    fileNames: () => [],
    publishOrders: arrivalOrders,
  }
  const judge = keptBy({ ...NO_CONDITIONS, ...conditions }, record, facts)
  return record.versions.flatMap((each) => (judge(each) ? [] : [each.version])).join(' ')
}

describe('which versions a rule purges', () => {
  const two = { keepLast: 2, releases: true }
  const all = { olderThanDays: 1, releases: true }
  it.each([
    [{ olderThanDays: 1 }, '1.0.dev1 1.0rc1 1.0 1.0.post1 1.1', '1.0.dev1 1.0rc1'],
    [all, '0.3 0.3.post1 1 1.9 1.10 1.10+cpu 1.10+gpu 2 2.post1 3', '0.3 1 1.9 2'],
  ])('by PEP 440 with %j', (conditions, published, expected) => {
    expect(purged(conditions, published, 'pypi:web')).toBe(expected)
  })

  it.each([
    [{ olderThanDays: 1 }, '1 2 3', '1 2'],
    [{ olderThanDays: 1 }, '1 2!', '1 2'],
    [all, '1 2', '1 2'],
    [two, '8 9 10', '8'],
    [{ versions: ['*'], releases: true }, '1 2', '1'],
    [{ ...all, keepLast: 1 }, '1 2', '1'],
    [{ ...all, packages: ['a/*'] }, '1', ''],
    [{ ...all, packages: ['A/*'] }, '1', '1'],
  ])('of a path with %j and the contents %s', (conditions, published, expected) => {
    expect(purged(conditions, published, 'file:A/b')).toBe(expected)
  })

  it.each([
    ['no releases without the flag', { keepLast: 1 }, '1.0.0-a 1.0.0 1.0.1-a 1.0.1 1.0.2', '1.0.0-a'],
    ['pre-releases push no release out', two, '1.0.0 1.1.0 1.2.0 2.0.0-a 2.0.0-b 2.0.0-c', '1.0.0 2.0.0-a'],
    [
      'backports stay, and push no high version out',
      two,
      '1.0.0 1.5.0 1.6.0 1.0.1 1.0.2 1.0.3',
      '1.0.0 1.0.1',
    ],
    ['yanked versions take no place', two, '1.0.0 1.1.0 1.2.0 1.3.0! 1.4.0!', '1.0.0'],
    [
      'each major version keeps its highest',
      all,
      '0.1.0 0.1.1 0.2.0 1.0.0 1.1.0 1.2.0! 2.0.0',
      '0.1.0 1.0.0 1.2.0',
    ],
    ['highest, latest and last published stay', all, '1.0.0 1.1.0 2.0.0-a 2.0.0-b 1.0.1', '1.0.0 2.0.0-a'],
    [
      'the last are those that fit',
      { keepLast: 1, versions: ['*-n.*'] },
      '1.0.0-n.1 1.0.0-n.2 1.0.0-rc.1 1.0.0-rc.2',
      '1.0.0-n.1',
    ],
    [
      'a pattern fits the whole version',
      { versions: ['1.*-a*a', '*-b'] },
      '1.0.0-a 1.0.0-aa 1.0.0-b+7 1.0.0-b.1 11.0.0-aa 12.0.0',
      '1.0.0-aa 1.0.0-b+7',
    ],
  ])('%s', (_, conditions, published, expected) => expect(purged(conditions, published)).toBe(expected))

  it('patterns of names ignore what names ignore', () => {
    const of = (name: string) => purged({ packages: ['kit', 'Web_*'] }, '1.0.0-a 1.0.0', name)
    expect(['acme/web-ui', 'kit', 'acme/web', 'acme/kits'].map(of)).toEqual(['1.0.0-a', '1.0.0-a', '', ''])
  })
})

describe('apply', () => {
  const old = ['1.0.0', '1.0.1', '1.0.2'].map((version) => `acme/web@${version}`)
  const unused = setRule('unused', { notDownloadedDays: 30, releases: true })
  let replica: Replica

  const sign = (change: AccessChange, by = 'ada') =>
    replica.apply(access(change, by, { signedAtMs: replica.log.stampMs }))
  const onDay = (day: number) => {
    replica.log.stampMs = NOON_MS + day * DAY_MS
  }
  /** Proposes all old versions, and returns those that are gone. */
  async function purge(proposed = old): Promise<string[]> {
    const ids = proposed.map((id) => parsePackageId(id))
    await replica.apply({
      type: 'purge',
      requestId: requestId(1),
      seenIndex: replica.machine.appliedIndex,
      ids,
    })
    await using view = replica.view()
    return ids.filter((id) => view.version(id)?.unpublished).map(({ version }) => version)
  }
  async function rules(): Promise<string[]> {
    await using view = replica.view()
    return (await view.policies.retention()).flatMap((each) => each.rules.map(({ rule }) => rule))
  }

  beforeEach(async () => {
    replica = await Replica.open()
    await replica.apply(raise(3))
    for (const id of [...old, 'acme/web@1.1.0'])
      await replica.apply(register(id, { verifiedKeys: [realKey('anna')] }))
    await sign(changes.claim('ada'))
  })

  it('days before the upgrade are unknown, and a download by id or hash keeps a version', async () => {
    expect(await sign(unused)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'action' })
    await replica.apply(downloadsOf(1, old))
    onDay(100)
    await replica.apply(raise(4))
    await sign(unused)
    onDay(130)
    expect(await purge()).toEqual([])
    await replica.apply(downloadsOf(2, old.slice(1, 2), old.slice(2)))
    onDay(131)
    expect(await purge()).toEqual(['1.0.0'])
    onDay(160)
    expect(await purge()).toEqual(['1.0.0'])
    onDay(161)
    expect(await purge()).toHaveLength(3)
  })

  it.each([
    [4, ['1.0.0', '1.0.1', '1.0.2']],
    [5, ['1.0.0', '1.0.1']],
  ])('with the recorded times of a backport, cluster version %i purges %j', async (version, expected) => {
    await replica.apply(raise(version))
    const times = { '1.0.0': 1, '1.0.1': 2, '1.1.0': 3, '1.0.2': 4 }
    await replica.apply(packageChange(recordOrigin('acme/web', times), 'ada'))
    await sign(setRule('last', { keepLast: 1, releases: true }))
    expect(await purge()).toEqual(expected)
  })

  it('an unfinished import goes by its ranks, and pushes out no version that was published here', async () => {
    await replica.apply(raise(5))
    const ranks = { 'acme/web@1.0.4': 3, 'acme/web@1.0.3': 1, 'acme/web@1.2.0': 2 }
    for (const [id, importRank] of Object.entries(ranks))
      await replica.apply(register(id, { verifiedKeys: [realKey('anna')], importRank }))
    await sign(setRule('last', { keepLast: 1, releases: true }))
    expect(await purge(['acme/web@1.1.0', ...Object.keys(ranks)])).toEqual(['1.0.3'])
  })

  describe('from cluster version 4 on', () => {
    beforeEach(() => replica.apply(raise(4)).then(() => {}))

    it('after a restore, rules wait for an admin, and the days since the backup are unknown', async () => {
      await sign(unused)
      await sign(setRule('first', { versions: ['1.0.0'], releases: true }))
      onDay(100)
      await replica.configure({ ...configuration(), historyId: 'b3'.repeat(16) as HistoryId })
      expect([await purge(), await rules()]).toEqual([[], []])
      await sign({ action: 'confirmTokens' })
      expect(await purge()).toEqual(['1.0.0'])
      await replica.apply(downloadsOf(1, ['acme/web@1.1.0']))
      onDay(130)
      expect(await purge()).toEqual(['1.0.0'])
      onDay(131)
      expect(await purge()).toHaveLength(3)
    })

    it('the version, the audit and the leaf name the rule', async () => {
      await sign(setRule('last-three', { keepLast: 3, releases: true }))
      await purge()
      await using view = replica.view()
      expect(view.version(parsePackageId('acme/web@1.0.0'))?.yankReason).toBe(
        'purged by the retention rule last-three',
      )
      const [set, leaf] = [2, 1].map((back) =>
        decodeEvent(view.tree.leaf(view.tree.size - back) as Uint8Array),
      )
      expect(set).toMatchObject({ action: 'access', change: 'setRetentionRule' })
      expect(leaf).toMatchObject({ action: 'purge', keyIds: set?.keyIds, proofSha256: set?.proofSha256 })
    })

    it('an owner sets and removes rules, but only an admin one that purges releases', async () => {
      expect(await sign(setRule('a', { keepLast: 3, releases: true }), 'anna')).toMatchObject({
        reason: 'NOT_ALLOWED',
      })
      expect(await sign(setRule('a', { keepLast: 3, releases: true }))).toMatchObject({ changed: true })
      expect(await sign(setRule('a', { keepLast: 3, releases: true }))).toMatchObject({ changed: false })
      expect(await sign(setRule('a', { keepLast: 1, releases: true }), 'anna')).toMatchObject({
        reason: 'NOT_ALLOWED',
      })
      for (const change of [setRule('b', { keepLast: 1 }), removeRule('a')]) {
        expect(await sign(change, 'eve')).toMatchObject({ reason: 'NOT_ALLOWED' })
        expect(await sign(change, 'anna')).toMatchObject({ changed: true })
      }
      expect([await purge(), await rules()]).toEqual([[], ['b']])
    })

    it('a rule ends with the stolen key that set it', async () => {
      await sign(setRule('good', { keepLast: 9 }))
      await sign(setRule('bad', { keepLast: 1 }), 'anna')
      await sign(changes.revoke('anna', NOON_MS))
      expect(await rules()).toEqual(['good'])
    })

    it.each([
      [{ releases: true }, 'keepLast'],
      [{ packages: ['web', '**'] }, 'keepLast'],
      [{ packages: ['acme/web'] }, 'packages'],
      [{ versions: ['^1.0.0'] }, 'versions'],
      [{ keepLast: LIMITS.versionsPerPackageMax + 1 }, 'keepLast'],
      [{ notDownloadedDays: LIMITS.purgeDaysMax + 1 }, 'notDownloadedDays'],
    ])('%j is refused', async (conditions, field) => {
      expect(await sign(setRule('a', conditions))).toMatchObject({
        reason: 'INVALID_ARGUMENT',
        field: `arguments.${field}`,
      })
    })

    it('a namespace with the most rules takes no other, but each can be replaced', async () => {
      for (let at = 0; at < LIMITS.retentionRulesMax; at++) await sign(setRule(`r${at}`, { keepLast: 1 }))
      expect(await sign(setRule('more', { keepLast: 1 }))).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
      expect(await sign(setRule('r0', { keepLast: 2 }))).toMatchObject({ changed: true })
    })
  })
})
