import { expect, test } from 'vitest'
import { SeededRandom } from '../../../test/sim/seeded-random.js'
import { changes, realKey } from '../../../test/state/access.js'
import { configuration, NOON_MS } from '../../../test/state/history.js'
import { DAY_MS, PeopleReplica, people } from '../../../test/state/people.js'
import type { AccessChange } from '../../access/access-change.js'
import { parseAccessScope } from '../../access/access-scope.js'
import type { AccountName } from '../../access/account-name.js'
import { parsePackageRef } from '../../model/package-id.js'
import type { ReplicatedState } from '../../node/replicated-state.js'
import { nodeRandom } from '../../runtime/node-random.js'
import { OpensslCrypto } from '../../trust/openssl-crypto.js'
import { formatTrustPath, trustPath } from '../../trust/trust-path.js'
import { TrustChains } from './trust-chains.js'

const { add, end, grant, key, token, withdraw } = changes
const { accept, invite, issuer, join, leave, link, map, rule, service, signIn, team, unmap } = people
const WEB = parsePackageRef('acme/web')
const crypto = new OpensslCrypto(nodeRandom)
crypto.addTrustedKey(realKey('ada').publicKey)

/** Returns the chain of the newest version as a node sends it, and what an installer checks it for. */
async function chainOf({ replica, nowMs }: PeopleReplica, by: string, ref = WEB) {
  const { clusterId, historyId } = configuration()
  const state = { clusterId, historyId, view: async () => replica.view() } as unknown as ReplicatedState
  const { changes: links } = await new TrustChains({ state }).find(ref, {})
  const publishedIndex = replica.log.entries.at(-1)?.index ?? 0
  const claim = {
    clusterId,
    package: ref,
    publicKey: realKey(by).publicKey,
    publishedIndex,
    publishedAtMs: nowMs,
  }
  return { links, claim, actions: links.map(({ statement }) => JSON.parse(statement.text).action as string) }
}

const WEB_TEAM = [team('web'), team('idle'), grant('web', 'publisher', 'acme/')]
const teams = ['idle', 'web'] as AccountName[]

test.each([
  [
    'an invitation with a role',
    [invite('bob', { role: 'publisher', scope: parseAccessScope('acme/') }), [accept('bob'), 'to bob']],
    'bob (publisher of acme/)',
  ],
  [
    'an invitation to a team',
    [...WEB_TEAM, invite('bob', { teams }), [accept('bob'), 'to bob']],
    'bob (publisher of acme/, in the team web)',
  ],
  [
    'a member',
    [...WEB_TEAM, add('bob'), join('idle', 'bob'), join('web', 'bob')],
    'bob (publisher of acme/, in the team web)',
  ],
  ['a service token', [service('ci', 'bob', 'acme/')], 'ci (publisher of acme/, with the token "ci")'],
  [
    'a group',
    [
      issuer(),
      rule(),
      ...WEB_TEAM,
      map('a', 'idle'),
      map('b', 'web'),
      [signIn('bob', ['a', 'b'], true), 'bob'],
    ],
    'bob (publisher of acme/, in the team web, through SSO at https://login.example.org)',
  ],
] as const)(
  'the chain through %s verifies offline, and not without any one of its links',
  async (_, all, path) => {
    const at = await PeopleReplica.open()
    await at.all(...all)
    expect(await at.publish('acme/web', 'bob')).toBe('ok')
    const { links, claim } = await chainOf(at, 'bob')
    expect(crypto.verifyTrust(links, claim)).toMatchObject({ trusted: true })
    expect(formatTrustPath(trustPath(links, claim))).toBe(`ada (admin) > ${path}`)
    for (const gone of links)
      expect(
        crypto.verifyTrust(
          links.filter((each) => each !== gone),
          claim,
        ),
      ).toMatchObject({ trusted: false })
  },
)

test('a chain leaves out teams if it can, so that released clients verify it', async () => {
  const at = await PeopleReplica.open()
  await at.all(...WEB_TEAM, add('bob'), join('web', 'bob'), grant('bob', 'publisher'))
  await at.publish('acme/web', 'bob')
  expect((await chainOf(at, 'bob')).actions).toEqual(['claimRegistry', 'addAccount', 'grantRole'])
})

test('the chain through a linked prefix verifies offline, and not without the link', async () => {
  const at = await PeopleReplica.open(5)
  await at.all(
    ...WEB_TEAM,
    add('bob'),
    join('web', 'bob'),
    people.linkPrefix('acme', 'cargo:acme-*'),
    people.linkPrefix('acme', 'pypi:acme-*'),
  )
  await at.publish('crates/acme-web', 'bob')
  const { links, claim, actions } = await chainOf(at, 'bob', parsePackageRef('crates/acme-web'))
  expect(actions.filter((action) => action === 'linkPrefix')).toHaveLength(1)
  expect(crypto.verifyTrust(links, claim)).toMatchObject({ trusted: true })
  expect(formatTrustPath(trustPath(links, claim))).toBe(
    'ada (admin) > bob (publisher of acme/, in the team web)',
  )
  expect(crypto.verifyTrust(links.slice(0, -1), claim)).toMatchObject({ trusted: false })
})

test('a chain has few of the sign-ins of a person', async () => {
  const at = await PeopleReplica.open()
  await at.all(issuer(), rule(), ...WEB_TEAM, map('devs', 'web'), [signIn('bob', ['devs'], true), 'day 0'])
  for (let day = 1; day < 40; day++) {
    at.nowMs += DAY_MS
    await at.all([signIn('bob', ['devs']), `day ${day}`])
    if (day === 5) await at.all([token('bob', 'npm', '*', NOON_MS + 90 * DAY_MS), 'day 5'])
  }
  await at.publish('acme/web', 'npm')
  const { links, claim, actions } = await chainOf(at, 'npm')
  expect(crypto.verifyTrust(links, claim)).toMatchObject({ trusted: true })
  expect(actions.filter((action) => action === 'signInWithSso')).toHaveLength(3)
})

test.each([1, 2])(
  'whoever may publish through random changes has a chain that verifies: seed %i',
  async (seed) => {
    const random = new SeededRandom(seed)
    const choose = <T>(all: readonly T[]) => all[random.below(all.length)] as T
    const at = await PeopleReplica.open()
    await at.all(issuer(), rule({ admins: true, expiresDays: 1 }), team('web'), team('ops'), add('bob'))
    const keys = ['bob']
    const fresh = () => `key ${keys.push(`key ${keys.length}`) - 1}`
    let published = 0
    for (let step = 0; step < 150; step++) {
      at.nowMs += choose([0, 0, 1_000, DAY_MS / 4])
      const [name, of, scope] = [
        choose(['bob', 'carl', 'dora']),
        choose(['web', 'ops']),
        choose(['*', 'acme/', 'zlib']),
      ]
      const [by, untilMs] = [choose(['ada', 'ada', choose(keys)]), at.nowMs + 9 * DAY_MS]
      const isNew = at.facts.book.account(name as AccountName) === undefined
      const steps = choose<() => (readonly [AccessChange, string])[]>([
        () => [[grant(choose([of, of, name, 'ci']), choose(['publisher', 'owner', 'admin']), scope), by]],
        () => [[choose([withdraw(of, scope), leave(of, name), unmap(of, of), link(name)]), by]],
        () => [[choose([join(of, name), join(of, 'ci'), map(of, of)]), by]],
        () => [[signIn(name, choose([[], [of], ['ops', 'web']]), isNew || undefined), fresh()]],
        () => [
          [choose([key, (n: string, k: string) => token(n, k, '*', untilMs)])(name, fresh()), choose(keys)],
        ],
        () => [[service('ci', fresh(), scope, { untilMs }), by]],
        () => {
          const terms = isNew ? { teams: [of as AccountName] } : ({ existing: true } as const)
          return [
            [invite(name, { ...terms, untilMs }, `link ${step}`), by],
            [accept(name, fresh(), `link ${step}`), `link ${step}`],
          ]
        },
      ])()
      for (const [change, signer] of step === 120 ? [[end('ops'), 'ada'] as const] : steps)
        await at.change(change, signer)
      const signer = choose(keys)
      if ((await at.publish('acme/web', signer)) !== 'ok') continue
      const { links, claim } = await chainOf(at, signer)
      expect([step, crypto.verifyTrust(links, claim)]).toMatchObject([step, { trusted: true }])
      published++
    }
    expect(published).toBeGreaterThan(10)
  },
)
