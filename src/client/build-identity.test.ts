import { expect, test } from 'vitest'
import { parseAccessScope } from '../access/access-scope.js'
import { parsePackageRef } from '../model/package-id.js'
import { buildIdentity } from './build-identity.js'

const identity = (account: string, scope: string, use: 'build' | 'person' = 'build') => {
  return { account, use, issuer: 'https://login.example.org', claims: { sub: '7' }, scope, index: 1 }
}
const all = [
  identity('eve', '*', 'person'),
  identity('ada', '*'),
  identity('bob', 'acme/'),
  identity('carl', 'acme/web'),
]

test.each([
  ['acme/web', 'carl'],
  ['acme/kit', 'bob'],
  ['zlib', 'ada'],
])('%s is published for the account that trusts the build for the least', (name, account) => {
  expect(buildIdentity(all, parseAccessScope(name))?.account).toBe(account)
})

test('a build that nobody trusts for the package still signs in, so that the refusal names the package', () => {
  expect(buildIdentity([identity('bob', 'acme/')], parseAccessScope('zlib'))?.account).toBe('bob')
  expect(buildIdentity([identity('eve', '*', 'person')], undefined)).toBeUndefined()
})

test('a job that two namespaces trust signs in to the one that a package is linked to', () => {
  const trusted = (account: string) =>
    ({
      account,
      use: 'build',
      issuer: '',
      claims: {},
      index: 1,
      scope: `${account}/`,
      linkedPrefixes: [`pypi:${account}-*`],
    }) as const
  expect(buildIdentity(['acme', 'labs'].map(trusted), parsePackageRef('pypi:labs-tools'))?.account).toBe(
    'labs',
  )
})
