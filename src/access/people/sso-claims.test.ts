import { expect, test } from 'vitest'
import { LIMITS } from '../../model/limit.js'
import type { AccountName } from '../account-name.js'
import { accountNameOf, admittedGroups, isNameOf } from './sso-claims.js'
import type { SsoRule } from './sso-rule.js'

function ruleOf(allow: string[], ...groups: string[]): SsoRule {
  const teams = groups.map((group) => ({ group, team: 'web' as AccountName, index: 1 }))
  return { issuer: '', allow, groupsClaim: 'groups', oauthScopes: [], expiresDays: 30, teams, index: 1 }
}

test.each([
  ['Keycloak', ruleOf(['groups=/staff'], '/web'), { groups: ['/web', '/staff', '/web'] }, ['/web']],
  ['one group as a text', ruleOf(['groups=web'], 'web'), { groups: 'web' }, ['web']],
  ['an LDAP name', ruleOf(['groups=cn=staff,dc=example']), { groups: ['cn=staff,dc=example'] }, []],
  ['Google', ruleOf(['hd=example.org']), { hd: 'example.org' }, []],
  ['an address', ruleOf(['email=a@example.org']), { email: 'a@example.org', email_verified: true }, []],
  [
    'a nested claim',
    { ...ruleOf(['realm.roles=staff'], 'web'), groupsClaim: 'realm.roles' },
    { realm: { roles: ['staff', 'web'] } },
    ['web'],
  ],
  [
    'a claim with dots in its name',
    ruleOf(['https://example.org/roles=a']),
    { 'https://example.org/roles': 'a' },
    [],
  ],
  ['no groups that matter', ruleOf(['*'], 'web'), { groups: [] }, []],
])('%s is let in', (_, rule, token, groups) => {
  expect(admittedGroups(rule, token)).toEqual(groups)
})

test.each([
  [
    ruleOf(['groups=staff']),
    { groups: ['staffer', 'Staff'], nonce: 'secret' },
    /needs groups=staff\. These claims arrived: groups=\["staffer","Staff"\]$/,
  ],
  [ruleOf(['hd=example.org']), { email: 'a@example.org' }, /needs hd=example.org/],
  [
    ruleOf(['email=a@example.org']),
    { email: 'a@example.org', email_verified: false },
    /needs a verified email/,
  ],
  [ruleOf(['constructor=x']), {}, /needs constructor=x/],
  [ruleOf(['*'], 'web'), { sub: '7' }, /has no claim groups.*sub="7"/],
])('a refusal says why, and shows the claims: %#', (rule, token, message) => {
  expect(admittedGroups(rule, token)).toMatchObject({
    reason: 'NOT_ALLOWED',
    message: expect.stringMatching(message),
  })
})

test('too many groups, for Entra or for us, are named', () => {
  expect(admittedGroups(ruleOf(['groups=a']), { _claim_names: { groups: 'src1' } })).toMatchObject({
    help: expect.stringContaining('too many groups'),
  })
  const groups = Array.from({ length: LIMITS.accountTeamsMax + 1 }, (_, at) => `g${at}`)
  expect(admittedGroups(ruleOf(['*'], ...groups), { groups })).toMatchObject({ reason: 'NOT_ALLOWED' })
})

test.each([
  [{ preferred_username: 'Ada.Byron@example.org' }, 'ada-byron'],
  [{ preferred_username: '李', email: '_zoë+x@example.org' }, 'zoe-x'],
  [{ name: 'a'.repeat(55).concat(' b') }, 'a'.repeat(55)],
  [{ preferred_username: {} }, 'user'],
])('%j gives a valid name', (token, name) => {
  expect(accountNameOf(token)).toBe(name)
})

test('a person may add a number to their name, and take no other', () => {
  const names = ['bob', 'bob-2', 'bob-admin', 'bobby', 'ada']
  expect(names.filter((name) => isNameOf({ email: 'bob@example.org' }, name))).toEqual(['bob', 'bob-2'])
})
