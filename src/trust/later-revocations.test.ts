import { expect, test } from 'vitest'
import { changes as made } from '../../test/state/access.js'
import { people } from '../../test/state/people.js'
import { type AccessChange, accessArguments } from '../access/access-change.js'
import { hiddenPrefixes, narrowed, replacedKeys, revocationsOf } from './later-revocations.js'

const logged = (action: string, fields: object) => ({ statement: { action, arguments: fields } })
const scope = '*'
const secretSha256 = 'a0'.repeat(32)
const set = (webhook: string) =>
  logged('setWebhook', { webhook, scope, url: 'https://example.org/', secretSha256 })
const remove = (webhook: string) => logged('removeWebhook', { webhook, scope })

test('what took something away is repeated in its order, but no webhook is removed that was added again', () => {
  const changes = [
    set('old'),
    remove('old'),
    remove('ci'),
    logged('endAccount', { name: 'bob' }),
    logged('setAccessMode', { mode: 'open' }),
    set('ci'),
    logged('withdrawRole', { name: 'eve', scope }),
  ]
  expect(revocationsOf(changes).map(({ action }) => action)).toEqual([
    'removeWebhook',
    'endAccount',
    'withdrawRole',
  ])
})

const rule = { issuer: 'https://id.example', groupsClaim: 'groups', oauthScopes: [], expiresDays: 30 }

test.each([
  [{ allow: ['*'] }, { allow: ['hd=a'] }, { allow: ['hd=a'] }],
  [
    { allow: ['hd=a'] },
    { allow: ['*'], expiresDays: 90, admins: true },
    { allow: ['hd=a'], expiresDays: 30, admins: undefined },
  ],
  [
    { allow: ['hd=a', 'hd=b'], admins: true },
    { allow: ['hd=b', 'hd=c'], expiresDays: 7 },
    { allow: ['hd=b'], expiresDays: 7, admins: undefined },
  ],
  [{ allow: ['hd=a'] }, { allow: ['hd=b'] }, { action: 'removeSsoRule' }],
  [{ allow: ['*'] }, { allow: ['*'], groupsClaim: 'roles' }, { action: 'removeSsoRule' }],
] as const)('the rule %j, later %j, keeps what both allow', (kept, later, expected) => {
  expect(narrowed([{ ...rule, ...kept }], { ...rule, ...later })).toMatchObject(expected)
})

test('a retention rule that was changed since the backup is removed', () => {
  const named = { namespace: 'acme', rule: 'ci' }
  const changes = [
    logged('setRetentionRule', { ...named, keepLast: 50 }),
    logged('removeRetentionRule', named),
  ]
  expect(revocationsOf(changes)).toEqual(changes.map(() => ({ action: 'removeRetentionRule', ...named })))
})

test('the links and login tokens that were replaced after the backup are revoked', () => {
  const entry = (change: AccessChange) =>
    logged(change.action, JSON.parse(JSON.stringify(accessArguments(change))))
  const login = (name: string) =>
    ({ ...made.token(name, `login of ${name}`), purpose: 'login' }) as AccessChange
  const inBackup = [
    people.invite('bob'),
    people.invite('carl'),
    login('ada'),
    login('eve'),
    made.token('ada', 'ci'),
  ]
  const lost = [entry(people.invite('bob', {}, 'again')), logged('setPassword', { name: 'ada' })]
  expect(replacedKeys(inBackup.map(entry), lost)).toEqual([
    made.revoke('to bob'),
    made.revoke('login of ada'),
  ])
})

test('a later link is not repeated, but a prefix that it has hidden is restricted', () => {
  const link = (name: string) => logged('linkPrefix', { scope: `${name}/`, prefix: `pypi:${name}-*` })
  const restrict = (name: string) => logged('restrictScope', { scope: `${name}/` })
  const inBackup = [restrict('early'), restrict('opened'), logged('unrestrictScope', { scope: 'opened/' })]
  const lost = [...['early', 'late', 'opened', 'never'].map(link), restrict('late')]
  expect(revocationsOf(lost).map(({ action }) => action)).toEqual(['restrictScope'])
  expect(hiddenPrefixes(inBackup, lost)).toEqual(
    ['pypi:early-*', 'pypi:late-*'].map((namespace) => ({ action: 'restrictScope', scope: { namespace } })),
  )
})
