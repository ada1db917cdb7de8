import { describe, expect, test } from 'vitest'
import { changes, realKey, signerOf } from '../../../test/state/access.js'
import { NOON_MS, raise } from '../../../test/state/history.js'
import { DAY_MS, PeopleReplica, people } from '../../../test/state/people.js'
import { LIMITS } from '../../model/limit.js'
import type { AccessChange } from '../access-change.js'
import { parseAccessScope } from '../access-scope.js'
import type { AccountName } from '../account-name.js'
import { canRead, holderOf } from '../authority.js'
import { backupRightOf } from './backup-right.js'
import { visibilityOf } from './visibility.js'

const { add, end, grant, key, mode, revoke, token } = changes
const { accept, invite, join, leave, restrict, service, team } = people
const names = (...all: string[]) => all as AccountName[]
const holder = (at: PeopleReplica, who: string) => holderOf(at.facts, realKey(who).keyId)
const longToken = (name: string, who: string, scope = '*') => token(name, who, scope, NOON_MS + 90 * DAY_MS)

/** The team web publishes in acme/. */
async function withTeam(): Promise<PeopleReplica> {
  const at = await PeopleReplica.open()
  await at.all(team('web'), grant('web', 'publisher', 'acme/'))
  return at
}

describe('a team', () => {
  test('gives its roles to members and their tokens, until they leave or it is deleted', async () => {
    const at = await withTeam()
    await at.all(add('bob'), [longToken('bob', 'ci'), 'bob'])
    const both = async () => [await at.publish('acme/web', 'bob'), await at.publish('acme/web', 'ci')]
    expect(await both()).toEqual(['NOT_ALLOWED', 'NOT_ALLOWED'])
    await at.all(join('web', 'bob'))
    await at.replica.reopen()
    expect(await both()).toEqual(['ok', 'ok'])
    expect(await at.publish('other/web', 'bob')).toBe('NOT_ALLOWED')
    await at.all(leave('web', 'bob'))
    expect(await both()).toEqual(['NOT_ALLOWED', 'NOT_ALLOWED'])
    await at.all(join('web', 'bob'), end('web'))
    expect(await both()).toEqual(['NOT_ALLOWED', 'NOT_ALLOWED'])
  })

  test('has no key, no team as a member, and only admins change it', async () => {
    const at = await withTeam()
    await at.all(team('ops'), add('bob'), grant('bob', 'owner'), {
      ...add('shared'),
      kind: 'team',
    } as AccessChange)
    for (const change of [key('web', 'k'), join('web', 'ops'), invite('web', { existing: true })])
      expect(await at.change(change)).toMatch(/^NOT_ALLOWED: \w+ is a team/)
    for (const change of [
      join('shared', 'bob'),
      join('nobody', 'bob'),
      invite('carl', { teams: names('bob') }),
    ])
      expect(await at.change(change)).toMatch(/^ACCOUNT_UNKNOWN: there is no team/)
    expect(await at.change(team('shared'))).toMatch(/^ACCOUNT_EXISTS/)
    expect(await at.change(team('web'))).toBe('same')
    for (const change of [
      join('web', 'bob'),
      team('own'),
      invite('carl'),
      service('ci', 'ci'),
      restrict('acme/'),
    ])
      expect(await at.change(change, 'bob')).toBe('NOT_ALLOWED: this change needs the role admin')
  })

  test('can make admins, who do not count as the last one', async () => {
    const at = await withTeam()
    await at.all(add('bob'), join('web', 'bob'), grant('web', 'admin'), [add('carl'), 'bob'])
    expect(await at.change(end('ada'), 'bob')).toMatch(/^LAST_ADMIN/)
  })

  test('an account is in a limited number, of which deleted ones are not', async () => {
    const at = await PeopleReplica.open()
    await at.all(add('bob'), team('more'))
    for (let count = 0; count < LIMITS.accountTeamsMax; count++)
      await at.all(team(`t${count}`), join(`t${count}`, 'bob'))
    expect(await at.change(join('more', 'bob'))).toMatch(/^LIMIT_EXCEEDED/)
    await at.all(end('t0'), join('more', 'bob'))
  })
})

describe('an invitation', () => {
  test('gives the account, its role and its teams once, and reads nothing itself', async () => {
    const at = await withTeam()
    await at.all(invite('bob', { teams: names('web'), role: 'owner', scope: parseAccessScope('zlib') }))
    expect(canRead(at.facts, holder(at, 'to bob'))).toBe(false)
    expect(await at.replica.view().access.listInvitations()).toMatchObject([
      { invitation: { inviter: 'ada' } },
    ])
    await at.all([accept('bob'), 'to bob'])
    expect(holder(at, 'bob').roles.map(({ role, team }) => [role, team])).toEqual([
      ['reader', undefined],
      ['owner', undefined],
      ['publisher', 'web'],
    ])
    expect(await at.change(accept('bob', 'eve'), 'to bob')).toMatch(
      /^KEY_REVOKED: the invitation for bob was used/,
    )
    expect(await at.replica.view().access.listInvitations()).toEqual([])
  })

  test('can do nothing else, needs the signature of the new key, and survives refusals', async () => {
    const at = await withTeam()
    await at.all(invite('bob'), invite('carl'), add('dora'))
    for (const other of [
      accept('carl', 'bob', 'to bob'),
      add('bob'),
      key('ada', 'bob'),
      token('ada', 'bob'),
      invite('eve'),
    ])
      expect(await at.change(other, 'to bob')).toMatch(
        /^NOT_ALLOWED: this invitation can only be accepted, as bob/,
      )
    const ofOther = { ...accept('bob', 'eve'), publicKey: signerOf('victim').publicKey } as AccessChange
    for (const unsigned of [ofOther, accept('bob', 'bob', 'to carl')])
      expect(await at.change(unsigned, 'to bob')).toMatch(/^SIGNATURE_INVALID/)
    for (const taken of ['dora', 'to bob', 'to carl'])
      expect(await at.change(accept('bob', taken), 'to bob')).toMatch(/^KEY_REVOKED: key \w+ belongs to/)
    for (const by of ['ada', 'eve'])
      expect(await at.change(accept('bob', 'bob', by), by)).toMatch(
        /^NOT_ALLOWED: this is not signed by an invitation/,
      )
    expect(at.facts.book.account('bob' as AccountName)).toBeUndefined()
    await at.all([accept('bob'), 'to bob'])
  })

  test.each([
    ['it has expired', [], /^KEY_REVOKED: the invitation for bob expired/],
    ['it was revoked', [revoke('to bob')], /^KEY_REVOKED/],
    [
      'its inviter lost the role',
      [grant('zoe', 'owner')],
      /^NOT_ALLOWED: zoe, who made this invitation, is no admin/,
    ],
    ['its inviter was deleted', [end('zoe')], /^NOT_ALLOWED: zoe/],
    ['the key of its inviter was stolen', [revoke('zoe', NOON_MS)], /^KEY_REVOKED/],
    ['somebody else has the name', [add('bob', 'other')], /^ACCOUNT_EXISTS/],
  ] as const)('gives nothing after %s', async (_, before, refusal) => {
    const at = await withTeam()
    await at.all(
      add('zoe'),
      grant('zoe', 'admin'),
      [invite('bob', { teams: names('web') }), 'zoe'],
      ...before,
    )
    if (before.length === 0) at.nowMs += 7 * DAY_MS
    expect(await at.change(accept('bob'), 'to bob')).toMatch(refusal)
    expect(await at.publish('acme/web', 'bob')).toBe('NOT_ALLOWED')
  })

  test('outlasts the key that signed it, as that of a browser', async () => {
    const at = await withTeam()
    await at.all(key('ada', 'browser', NOON_MS + 1_000), [invite('bob'), 'browser'])
    at.nowMs += DAY_MS
    await at.all([accept('bob'), 'to bob'])
  })

  test('adds a key to an existing account only if it says so', async () => {
    const at = await withTeam()
    await at.all(add('bob'), join('web', 'bob'))
    expect(await at.change(invite('bob'))).toMatch(/^ACCOUNT_EXISTS/)
    expect(await at.change(invite('bob', { existing: true, role: 'admin' }))).toMatch(/only adds a key/)
    expect(await at.change(invite('carl', { existing: true }))).toMatch(/^ACCOUNT_UNKNOWN/)
    await at.all(invite('bob', { existing: true }), [accept('bob', 'phone'), 'to bob'])
    expect(await at.publish('acme/web', 'phone')).toBe('ok')
  })

  test('is suspended after a restore, since it may have been used after the backup', async () => {
    const at = await withTeam()
    await at.all(invite('bob'))
    const { book } = at.facts
    const settings = book.settings && { ...book.settings, restoredIndex: 1_000 }
    const restored = { book: Object.assign(Object.create(book), { settings }), nowMs: at.nowMs }
    expect(() => holderOf(restored, realKey('to bob').keyId)).toThrow(/is suspended/)
  })
})

describe('a service token', () => {
  test('publishes in its scope after its maker has left, and never administers', async () => {
    const at = await PeopleReplica.open()
    await at.all(add('zoe'), grant('zoe', 'admin'), [service('ci', 'one', 'acme/'), 'zoe'], end('zoe'))
    await at.all(service('ci', 'two', 'acme/', { role: 'reader' }), grant('ci', 'admin'))
    expect(holder(at, 'one').key?.token).toMatchObject({ createdBy: 'zoe' })
    expect([
      await at.publish('acme/web', 'one'),
      await at.publish('zlib', 'one'),
      await at.publish('acme/web', 'two'),
    ]).toEqual(['ok', 'NOT_ALLOWED', 'NOT_ALLOWED'])
    expect(await at.change(add('eve'), 'one')).toMatch(/^NOT_ALLOWED/)
    await at.all(key('ci', 'automation'), [add('bob'), 'automation'])
    expect(await at.change(service('bob', 'three'))).toMatch(/^ACCOUNT_EXISTS/)
  })

  test('claims a free name in an open registry for its account, which has no key', async () => {
    const at = await PeopleReplica.open()
    await at.all(mode('open'), service('ci', 'one', '*'), changes.withdraw('ci'))
    expect([await at.publish('zlib', 'one'), await at.publish('zlib', 'eve')]).toEqual(['ok', 'NOT_OWNER'])
  })
})

describe('a restricted scope', () => {
  async function restricted() {
    const at = await PeopleReplica.open()
    await at.all(
      mode('open'),
      add('old'),
      add('wide'),
      grant('wide', 'owner'),
      add('one'),
      add('bob'),
      team('finance'),
    )
    await at.publish('payroll/api', 'old')
    await at.all(
      grant('finance', 'reader', 'payroll/'),
      join('finance', 'bob'),
      grant('one', 'publisher', 'payroll/Api'),
    )
    await at.all([longToken('bob', 'all'), 'bob'], [longToken('bob', 'acme', 'acme/'), 'bob'])
    await at.all([longToken('ada', 'narrow', 'payroll/web'), 'ada'], restrict('payroll/'), restrict('empty/'))
    return at
  }

  test('is seen by admins and roles in it, and by tokens that cover it', async () => {
    const at = await restricted()
    const seen = (who?: string) => {
      const visibility = visibilityOf(at.facts, who === undefined ? undefined : holder(at, who))
      return ['payroll/api', 'payroll/web', 'acme/web']
        .map((each) => +visibility.sees(parseAccessScope(each)))
        .join('')
    }
    const all = ['ada', 'bob', 'all', 'one', 'narrow', 'acme', 'wide', 'old', undefined]
    expect(all.map(seen)).toEqual(['111', '111', '111', '101', '011', '001', '001', '001', '001'])
    await at.all(people.unrestrict('payroll/'))
    expect(seen()).toBe('111')
  })

  test('takes no write from a role in the whole registry, an owner by key, or an unknown key', async () => {
    const at = await restricted()
    for (const by of ['wide', 'old']) {
      expect(await at.publish('payroll/api', by)).toMatch(/^NOT_/)
      expect(await at.change(grant(by, 'reader', 'payroll/'), by)).toMatch(/^NOT_ALLOWED/)
    }
    expect(await at.publish('empty/new', 'eve')).toMatch(/^NOT_/)
    expect(await at.publish('payroll/api', 'bob')).toMatch(/^NOT_/)
    expect(await at.change(restrict('payroll/api'))).toMatch(/not a namespace/)
  })
})

describe('the right to back up', () => {
  const right = (at: PeopleReplica, who: string) => backupRightOf(at.facts, holder(at, who))
  const backer = (name: string, who: string) => ({ ...longToken(name, who), backup: true }) as AccessChange
  const allow = (name: string, who?: string, action = 'allowBackup') =>
    ({ action, name, keyId: who && realKey(who).keyId }) as AccessChange

  test('is for admins, and for accounts and tokens that were given it', async () => {
    const at = await PeopleReplica.open()
    await at.all(add('bob'), grant('bob', 'owner'), longToken('ada', 'plain'), backer('ada', 'nightly'))
    await at.all(
      service('ci', 'ci'),
      service('saver', 'saver', '*', { backup: true }),
      service('saver', 'other'),
    )
    expect(await at.change(backer('bob', 'his'), 'bob')).toMatch(
      /^NOT_ALLOWED: only a key that can take backups/,
    )
    await at.all(allow('bob'), [backer('bob', 'his'), 'bob'])
    const all = ['ada', 'nightly', 'saver', 'bob', 'his', 'plain', 'ci', 'other']
    expect(all.filter((who) => right(at, who))).toEqual(all.slice(0, 5))
    await at.all(allow('bob', undefined, 'denyBackup'), allow('ada', 'nightly', 'denyBackup'))
    expect(all.filter((who) => right(at, who))).toEqual(['ada', 'saver'])
  })

  test('stays with what existed before the upgrade until an admin confirms, which a restriction waits for', async () => {
    const at = await PeopleReplica.open(3)
    await at.all(
      add('bob'),
      grant('bob', 'reader'),
      [longToken('bob', 'nightly'), 'bob'],
      longToken('ada', 'laptop'),
    )
    await at.replica.apply(raise(4))
    await at.all(add('carl'), grant('carl', 'reader'), [longToken('bob', 'new'), 'bob'])
    const rights = () => ['bob', 'nightly', 'laptop', 'carl', 'new'].map((who) => right(at, who))
    expect(rights()).toEqual(['inherited', 'inherited', 'inherited', undefined, undefined])
    expect(await at.change(restrict('payroll/'))).toMatch(/^NOT_ALLOWED: payroll\/ cannot be restricted/)
    await at.all(allow('bob', 'nightly'), { action: 'confirmBackups' }, restrict('payroll/'))
    expect(rights()).toEqual(['granted', 'granted', undefined, undefined, undefined])
  })
})

test('before cluster version 4, all of this is refused as the released nodes refuse it', async () => {
  const at = await PeopleReplica.open(3)
  expect(await at.change(team('web'))).toBe(
    'INVALID_ARGUMENT: "createTeam" is not an action that this release knows',
  )
  expect(await at.change({ ...token('ada', 'ci'), backup: true } as AccessChange)).toBe(
    'INVALID_ARGUMENT: arguments.backup is not known to this release',
  )
  expect(await at.change(grant('ada', 'reader', 'acme/'))).toBe(
    'INVALID_ARGUMENT: the role reader is for the whole registry, not for acme/',
  )
})

test('a theft takes back the invitations, members, service tokens and lifted restrictions of the key', async () => {
  const at = await withTeam()
  await at.all(
    add('zoe'),
    grant('zoe', 'admin'),
    add('bob'),
    add('carl'),
    join('web', 'carl'),
    restrict('payroll/'),
  )
  at.nowMs += 1_000
  const stolen = [
    invite('eve', { teams: names('web') }),
    join('web', 'bob'),
    service('ci', 'ci'),
    people.unrestrict('payroll/'),
  ]
  await at.all(...[...stolen, invite('carl', { existing: true })].map((each) => [each, 'zoe'] as const))
  await at.all([accept('eve'), 'to eve'], [accept('carl', 'phone'), 'to carl'], revoke('zoe', at.nowMs))
  const outcomes = []
  for (const by of ['eve', 'bob', 'ci', 'phone', 'carl']) outcomes.push(await at.publish('acme/web', by))
  expect(outcomes).toEqual(['KEY_REVOKED', 'NOT_ALLOWED', 'KEY_REVOKED', 'KEY_REVOKED', 'ok'])
  expect(at.facts.book.settings?.restricted).toEqual(['payroll'])
  expect(at.facts.book.account('eve' as AccountName)).toBeUndefined()
})

test('nobody but an admin adds a key that owns packages without an account', async () => {
  const at = await PeopleReplica.open()
  await at.all(mode('open'), add('eve'))
  await at.publish('zlib', 'owner')
  for (const change of [key('eve', 'owner'), token('eve', 'owner')])
    expect(await at.change(change, 'eve')).toMatch(/^NOT_ALLOWED: key \w+ was used here without an account/)
  expect(await at.publish('zlib', 'eve')).toBe('NOT_OWNER')
  await at.all(key('eve', 'owner'))
})

test('expired keys make room for new ones', async () => {
  const at = await PeopleReplica.open()
  for (let count = 1; count < LIMITS.accountKeysMax; count++)
    await at.all(key('ada', `k${count}`, NOON_MS + 1_000))
  expect(await at.change(key('ada', 'new'))).toMatch(/^LIMIT_EXCEEDED/)
  at.nowMs += 1_000
  await at.all(key('ada', 'new'))
})
