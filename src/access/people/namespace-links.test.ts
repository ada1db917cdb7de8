import { beforeEach, describe, expect, test, vi } from 'vitest'
import { changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, raise } from '../../../test/state/history.js'
import { DAY_MS, ISSUER, PeopleReplica, people } from '../../../test/state/people.js'
import { setRule } from '../../../test/state/retention.js'
import { LIMITS } from '../../model/limit.js'
import { type Namespace, parsePackageRef } from '../../model/package-id.js'
import type { AccessChange } from '../access-change.js'
import { parseAccessScope } from '../access-scope.js'
import type { AccountName } from '../account-name.js'
import { holderOf, isInTokenScope, retentionReaches } from '../authority.js'
import { visibilityOf } from './visibility.js'

const { add, grant, token } = changes
const { linkPrefix: link, unlinkPrefix: unlink } = people
const UNTIL_MS = NOON_MS + DAY_MS
const restrict = (scope: string): AccessChange => ({
  action: 'restrictScope',
  scope: parseAccessScope(scope),
})
let at: PeopleReplica

/** Bob publishes in acme, and Carl in labs. */
async function open(clusterVersion: number): Promise<void> {
  at = await PeopleReplica.open(clusterVersion)
  await at.all(add('bob'), grant('bob', 'owner', 'acme/'), add('carl'), grant('carl', 'publisher', 'labs/'))
}

beforeEach(() => open(5))

function readersOf(name: string): string[] {
  const sees = (who: string) =>
    visibilityOf(at.facts, holderOf(at.facts, realKey(who).keyId)).sees(parsePackageRef(name))
  return ['bob', 'carl'].filter(sees)
}

const versionsIn = (namespace: string) => at.replica.view().quotas.use(namespace as Namespace).versions

test('a role holds in a prefix while that is linked, whoever owns the package', async () => {
  await at.publish('crates/Acme_Web', 'ada')
  expect(await at.publish('crates/Acme_Web', 'bob')).toMatch(/^NOT_(OWNER|ALLOWED)/)
  await at.all(link('acme', 'cargo:acme-*'))
  expect(await at.publish('crates/Acme_Web', 'bob')).toBe('ok')
  for (const name of ['crates/acme', 'crates/acmeweb', 'acme-web'])
    expect(await at.publish(name, 'bob')).toBe('NOT_ALLOWED')
  await at.all(unlink('acme', 'cargo:acme-*'))
  expect(await at.publish('crates/Acme_Web', 'bob')).toMatch(/^NOT_(OWNER|ALLOWED)/)
})

test('a token reaches only the links that were there before it', async () => {
  await at.all([token('bob', 'old', 'acme/', UNTIL_MS), 'bob'], link('acme', 'cargo:acme-*'), [
    token('bob', 'new', 'acme/', UNTIL_MS),
    'bob',
  ])
  expect([
    await at.publish('crates/acme-a', 'old'),
    await at.publish('acme/a', 'old'),
    await at.publish('crates/acme-a', 'new'),
  ]).toEqual(['NOT_ALLOWED', 'ok', 'ok'])
})

test('a retention rule reaches a later link once it is set again', async () => {
  const rule = setRule('old', { keepLast: 1 })
  const reaches = () => {
    const [stored = {}] = at.replica.view().policies.in(rule.namespace).retention
    return retentionReaches(at.facts.book, 'acme' as Namespace, stored, parsePackageRef('pypi:acme-a'))
  }
  await at.all(rule, link('acme', 'pypi:acme-*'))
  expect(reaches()).toBe(false)
  await at.all(rule)
  expect(reaches()).toBe(true)
  expect(await at.change(rule)).toBe('same')
})

test('a quota counts the crates from before the cluster version and before the link', async () => {
  await open(4)
  for (const name of ['crates/acme-a', 'crates/acme_b', 'crates/other-a', 'acme/a'])
    await at.publish(name, 'ada')
  expect(await at.change(link('acme', 'pypi:acme-*'))).toMatch(/not an action/)
  await at.replica.apply(raise(5))
  await at.all(link('acme', 'cargo:acme-*'), {
    action: 'setQuota',
    namespace: 'acme' as Namespace,
    quota: { versionsMax: 4 },
  })
  expect(await at.publish('crates/acme-c', 'bob')).toBe('ok')
  for (const name of ['crates/acme-d', 'acme/b']) expect(await at.publish(name, 'bob')).toBe('QUOTA_EXCEEDED')
})

describe('a prefix inside that of another namespace', () => {
  beforeEach(() => at.all(link('acme', 'cargo:acme-*')))

  test('belongs to its own namespace alone, and to none after it is unlinked', async () => {
    await at.all(link('labs', 'cargo:acme-labs-*'))
    expect([
      await at.publish('crates/acme-labs-a', 'bob'),
      await at.publish('crates/acme-labs-a', 'carl'),
    ]).toEqual(['NOT_ALLOWED', 'ok'])
    expect([versionsIn('acme'), versionsIn('labs')]).toEqual([0, 1])
    await at.all(unlink('labs', 'cargo:acme-labs-*'))
    expect([
      await at.publish('crates/acme-labs-b', 'bob'),
      await at.publish('crates/acme-labs-b', 'carl'),
    ]).toEqual(['NOT_ALLOWED', 'NOT_ALLOWED'])
    expect([versionsIn('acme'), versionsIn('labs')]).toEqual([0, 0])
  })

  test('is out of reach of the owner of the other one, who cannot grant a role for a prefix', async () => {
    expect(await at.change(grant('carl', 'publisher', 'cargo:acme-*'), 'bob')).toMatch(/^NOT_ALLOWED/)
    expect(await at.change(grant('carl', 'publisher', 'crates/acme-a'), 'bob')).toBe('changed')
  })

  test('is not hidden with the other one', async () => {
    await at.all(link('labs', 'cargo:acme-labs-*'), restrict('acme/'))
    expect([readersOf('crates/acme-a'), readersOf('crates/acme-labs-a')]).toEqual([['bob'], ['bob', 'carl']])
    await at.all(restrict('labs/'))
    expect(readersOf('crates/acme-labs-a')).toEqual(['carl'])
  })

  test('is hidden with the other one after it is unlinked, and can then be linked to that', async () => {
    await at.all(link('labs', 'cargo:acme-labs-*'), restrict('acme/'), unlink('labs', 'cargo:acme-labs-*'))
    expect(readersOf('crates/acme-labs-a')).toEqual([])
    await at.all(link('acme', 'cargo:acme-labs-*'))
    expect(await at.publish('crates/acme-labs-a', 'bob')).toBe('ok')
  })

  test('is not opened by being linked or unlinked', async () => {
    await at.all(restrict('acme/'), link('labs', 'cargo:acme-labs-*'))
    expect(readersOf('crates/acme-labs-a')).toEqual([])
    await at.all(unlink('acme', 'cargo:acme-*'))
    expect(readersOf('crates/acme-a')).toEqual([])
  })
})

test.each(['cargo:acme-*', 'cargo:acme-a-*', 'crates/'])(
  'a link does not open %s, which is restricted by itself',
  async (scope) => {
    await at.all(restrict(scope), link('acme', 'cargo:acme-*'))
    expect(readersOf('crates/acme-a-b')).toEqual([])
    expect(await at.publish('crates/acme-a-b', 'bob')).toBe('NOT_ALLOWED')
  },
)

test('a link that a stolen key signed ends with the key', async () => {
  await at.all(add('eve'), grant('eve', 'admin'), [link('acme', 'cargo:tools-*'), 'eve'])
  await at.all({ action: 'revokeKey', keyId: realKey('eve').keyId, compromisedSinceMs: NOON_MS })
  expect(await at.publish('crates/tools-a', 'bob')).toBe('NOT_ALLOWED')
})

test('only an admin links, a prefix has one namespace, and links have a limit', async () => {
  expect(await at.change(link('acme', 'pypi:acme-*'), 'bob')).toMatch(/^NOT_ALLOWED/)
  await at.all(link('acme', 'pypi:acme-*'))
  expect(await at.change(link('labs', 'pypi:acme-*'))).toMatch(/^NAME_TAKEN/)
  expect(await at.change(unlink('labs', 'pypi:acme-*'))).toBe('same')
  for (const [namespace, prefix] of [
    ['acme', 'pypi:*'],
    ['acme', 'labs'],
    ['crates', 'pypi:a-*'],
  ] as const)
    expect(await at.change(link(namespace, prefix))).toMatch(/^INVALID_ARGUMENT/)
  using _limit = vi.spyOn(LIMITS, 'linkedPrefixesMax', 'get').mockReturnValue(1 as never)
  expect(await at.change(link('labs', 'pypi:labs-*'))).toMatch(/^LIMIT_EXCEEDED/)
})

test('a CI job reaches a link only if its account was trusted after it', async () => {
  const job = {
    name: 'bob' as AccountName,
    use: 'build',
    issuer: ISSUER,
    claims: { sub: '7' },
    scope: parseAccessScope('acme/'),
  }
  const trust = { action: 'trustIdentity', ...job } as AccessChange
  const signIn = { action: 'signIn', ...job } as AccessChange
  await at.all({ action: 'setIssuer', issuer: ISSUER, title: 'CI', audience: 'https://packages.example.org' })
  await at.all(link('acme', 'pypi:acme-*'), trust, link('acme', 'cargo:acme-*'), [signIn, 'job'])
  const reaches = (name: string) =>
    isInTokenScope(at.facts.book, holderOf(at.facts, realKey('job').keyId), parsePackageRef(name))
  expect(['pypi:acme-a', 'crates/acme-a'].map(reaches)).toEqual([true, false])
  expect(await at.publish('crates/acme-a', 'job')).toBe('NOT_ALLOWED')
})

test('a longer link takes a package from the rule of its namespace, but does not hand it to the defaults', async () => {
  const follows = () => at.replica.view().policies.followsDefaults(parsePackageRef('crates/acme-data-x'))
  await at.all(
    link('acme', 'cargo:acme-*'),
    setRule('own', { keepLast: 100 }),
    link('data', 'cargo:acme-data-*'),
  )
  expect(follows()).toBe(false)
  await at.all(unlink('acme', 'cargo:acme-*'))
  expect(follows()).toBe(true)
})
