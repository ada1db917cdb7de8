import { beforeEach, describe, expect, test } from 'vitest'
import { changes, realKey } from '../../test/state/access.js'
import { NOON_MS, raise } from '../../test/state/history.js'
import { ISSUER, PeopleReplica, people } from '../../test/state/people.js'
import { addFile } from '../../test/state/release-file.js'
import { setRule } from '../../test/state/retention.js'
import { extendLink, serviceToken } from '../../test/state/scope-commands.js'
import { LIMITS } from '../model/limit.js'
import { type Namespace, parsePackageId, parsePackageRef } from '../model/package-id.js'
import type { AccessChange } from './access-change.js'
import { parseAccessScope } from './access-scope.js'
import { holderOf, isPublisher, retentionReaches } from './authority.js'
import { scopesOf } from './name-scopes.js'
import { visibilityOf } from './people/visibility.js'

const { add, grant, mode } = changes
const { linkPrefix: link, unlinkPrefix: unlink, restrict } = people
let at: PeopleReplica

async function open(clusterVersion: number): Promise<void> {
  at = await PeopleReplica.open(clusterVersion)
  await at.all(add('bob'), grant('bob', 'publisher', 'acme/'))
}

beforeEach(() => open(6))

test('a name is in its prefixes, its format and the namespace of its longest linked prefix', async () => {
  await at.all(link('acme', 'maven:uk.co.acme.*'), link('pay', 'maven:uk.co.acme.pay.*'))
  expect(scopesOf(at.facts.book.settings, parsePackageRef('maven:uk.co.acme.pay:tax'))).toEqual([
    'maven:uk.co.acme.pay.*',
    'maven:uk.co.acme.*',
    'maven:uk.co.*',
    'maven:uk.*',
    'maven:*',
    'pay',
  ])
})

describe('in an open registry', () => {
  test('no name of a namespace with links is free', async () => {
    await at.all(mode('open'), link('acme', 'cargo:acme-*'))
    for (const name of ['crates/acme-a', 'acme/a']) {
      expect(await at.publish(name, 'eve')).toBe('NOT_ALLOWED')
      expect(await at.publish(name, 'bob')).toBe('ok')
    }
    expect(await at.publish('crates/other-a', 'eve')).toBe('ok')
  })

  test('what was published by a role does not become free', async () => {
    await at.all(link('acme', 'cargo:acme-*'))
    for (const name of ['crates/acme-a', 'acme/a']) await at.publish(name, 'bob')
    await at.all(mode('open'), unlink('acme', 'cargo:acme-*'))
    for (const name of ['crates/acme-a', 'acme/a', 'acme/b'])
      expect(await at.publish(name, 'eve')).toBe('NOT_ALLOWED')
    expect(await at.publish('crates/acme-b', 'eve')).toBe('ok')
  })

  test('at cluster version 5, a node refuses what apply would still accept', async () => {
    await open(5)
    await at.all(mode('open'), link('acme', 'cargo:acme-*'))
    const refusal = at.replica.view().owners.refusal(parsePackageRef('crates/acme-a'), [realKey('eve')])
    expect(refusal?.reason).toBe('NOT_ALLOWED')
    expect(await at.publish('crates/acme-a', 'eve')).toBe('ok')
  })
})

describe('a prefix', () => {
  test.each(['cargo:a-', 'pypi:a-', 'file:a/', 'maven:a.', 'nuget:a.'])(
    'that begins with %s has up to eight parts',
    (start) => {
      const withParts = (count: number) => `${start}${start.slice(-2).repeat(count - 1)}*`
      expect(parseAccessScope(withParts(8))).toEqual({ namespace: withParts(8) })
      expect(() => parseAccessScope(withParts(9))).toThrow('is not valid')
    },
  )

  test.each([4, 5])('that is long counts what was published at cluster version %i', async (version) => {
    await open(version)
    for (const name of ['crates/a-b-c-d-x', 'crates/a_b_c_d_y', 'crates/z']) await at.publish(name, 'ada')
    for (const [id, file] of [
      ['pypi:a-b-c-d-x@1.0', 'one.whl'],
      ['pypi:a-b-c-d-x@1.0', 'one.tar.gz'],
      ['pypi:a-b-c-d-x@2.0', 'two.whl'],
    ] as const)
      await at.replica.apply(addFile(id, file, { by: 'ada' }))
    await at.all({ action: 'takedown', target: parsePackageId('pypi:a-b-c-d-x@2.0'), reason: 'leak' })
    expect(await at.change(restrict('pypi:a-b-c-d-*'))).toMatch(/^INVALID_NAME/)

    await at.replica.apply(raise(6))
    for (const format of ['cargo', 'pypi']) {
      const { quotas } = at.replica.view()
      const { bytes } = quotas.use(`${format}:a-*` as Namespace)
      expect(bytes).toBeGreaterThan(0)
      expect(quotas.use(`${format}:a-b-c-d-*` as Namespace)).toMatchObject({ bytes, versions: 2 })
    }
  })
})

test('a token is that of a publisher if it meets its role only in an open link inside a restricted one', async () => {
  await at.all(add('cy'), grant('cy', 'publisher', 'pypi:*'), link('labs', 'pypi:a-b-*'), restrict('acme/'))
  await at.all(link('acme', 'pypi:a-*'), [changes.token('cy', 'narrow', 'pypi:a-*', 2 * NOON_MS), 'cy'])
  expect(isPublisher(at.facts, holderOf(at.facts, realKey('narrow').keyId))).toBe(true)
})

describe('a token with several scopes', () => {
  test('has its own role in each, also if its account has more', async () => {
    await at.all(serviceToken('ci', ['acme/', 'reader=pay/', 'pay/open']), restrict('pay/'), restrict('hr/'))
    await at.all(grant('ci', 'publisher', 'pay/'), grant('ci', 'publisher', 'hr/'))
    const visibility = visibilityOf(at.facts, holderOf(at.facts, realKey('ci').keyId))
    const rights = async (name: string) => [
      visibility.sees(parsePackageRef(name)),
      await at.publish(name, 'ci'),
    ]
    expect(await rights('acme/a')).toEqual([true, 'ok'])
    expect(await rights('pay/a')).toEqual([true, 'NOT_ALLOWED'])
    expect(await rights('pay/open')).toEqual([true, 'ok'])
    expect(await rights('hr/a')).toEqual([false, 'NOT_ALLOWED'])
  })

  test('names each once, and has a limit', async () => {
    const twice = {
      ...serviceToken('ci', ['acme/']),
      further: [{ role: 'reader', scope: { namespace: 'acme' } }],
    }
    expect(await at.change(twice as never)).toMatch(/^INVALID_ARGUMENT.*acme\/ again/)
    const scopes = Array.from({ length: LIMITS.tokenScopesMax + 1 }, (_, number) => `team${number}/`)
    expect(await at.change(serviceToken('ci', scopes))).toMatch(/^LIMIT_EXCEEDED/)
    expect(await at.change(serviceToken('ci', scopes.slice(1)))).toBe('changed')
  })
})

describe('what was made before a link', () => {
  const PREFIX = 'cargo:acme-*'
  const ref = parsePackageRef('crates/acme-a')
  const cleanup = () => {
    const { policies } = at.replica.view()
    const [rule = {}] = policies.in('acme' as Namespace).retention
    return {
      byRule: retentionReaches(at.facts.book, 'acme' as Namespace, rule, ref),
      byDefaults: policies.followsDefaults(ref),
    }
  }

  test('is extended only by an admin, and only as far as they have seen it', async () => {
    await at.all(serviceToken('seen', ['acme/']))
    const extend = extendLink('acme', PREFIX, at.replica.view().appliedIndex)
    expect(await at.change(extend)).toMatch(/is not part of @acme/)
    await at.all(serviceToken('unseen', ['acme/']), link('acme', PREFIX), grant('bob', 'owner', 'acme/'))
    expect(await at.change(extend, 'bob')).toMatch(/^NOT_ALLOWED/)
    expect(await at.publish('crates/acme-a', 'seen')).toBe('NOT_ALLOWED')
    await at.all(extend)
    expect(await at.publish('crates/acme-a', 'seen')).toBe('ok')
    expect(await at.publish('crates/acme-a', 'unseen')).toBe('NOT_ALLOWED')
    expect(await at.change(extend)).toBe('same')
  })

  test('includes trusted CI jobs', async () => {
    const job = {
      name: 'bob',
      use: 'build',
      issuer: ISSUER,
      claims: { sub: '7' },
      scope: { namespace: 'acme' },
    }
    const about = (action: string) => ({ action, ...job }) as AccessChange
    await at.all({
      action: 'setIssuer',
      issuer: ISSUER,
      title: 'CI',
      audience: 'https://packages.example.org',
    })
    await at.all(about('trustIdentity'), link('acme', PREFIX), extendLink('acme', PREFIX), [
      about('signIn'),
      'job',
    ])
    expect(await at.publish('crates/acme-a', 'job')).toBe('ok')
  })

  test('loses an extension that a stolen key signed, while the link stays', async () => {
    await at.all(serviceToken('ci', ['acme/']), link('acme', PREFIX), add('eve'), grant('eve', 'admin'))
    await at.all([extendLink('acme', PREFIX), 'eve'])
    await at.all({ action: 'revokeKey', keyId: realKey('eve').keyId, compromisedSinceMs: NOON_MS })
    expect(await at.publish('crates/acme-a', 'ci')).toBe('NOT_ALLOWED')
    expect(await at.publish('crates/acme-a', 'bob')).toBe('ok')
  })

  test('leaves the prefix to the default retention until its rule is extended', async () => {
    await at.all(setRule('old', { keepLast: 1 }), link('acme', PREFIX))
    expect(cleanup()).toEqual({ byRule: false, byDefaults: true })
    await at.all(extendLink('acme', PREFIX))
    expect(cleanup()).toEqual({ byRule: true, byDefaults: false })
  })

  test('purges nothing more after an upgrade', async () => {
    await open(5)
    await at.all(setRule('old', { keepLast: 1 }), link('acme', PREFIX))
    await at.replica.apply(raise(6))
    await at.all(link('acme', 'pypi:acme-*'))
    expect(cleanup()).toEqual({ byRule: false, byDefaults: false })
  })
})
