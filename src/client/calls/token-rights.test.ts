import { expect, test } from 'vitest'
import { effectiveRole, formatTokenRole } from './token-rights.js'

test.each([
  ['reader', '*', '*', 'reader'],
  ['admin', '*', 'acme/', 'publisher'],
  ['publisher', 'acme/web', 'acme/', 'publisher'],
  ['owner', 'other/', 'acme/', 'reader'],
] as const)('with the role %s in %s, a publisher token for %s is a %s', (role, scope, limit, expected) => {
  expect(effectiveRole([{ role, scope }], { role: 'publisher', scope: limit })).toBe(expected)
})

test('a token has no more than it asked for, and nothing from a role that has expired', () => {
  const roles = [{ role: 'owner', scope: '*', untilMs: 5 }] as const
  const token = { role: 'publisher', scope: '*' } as const
  expect(formatTokenRole(roles, { ...token, role: 'reader' })).toBe('reader')
  expect(formatTokenRole(roles, token, { nowMs: 4 })).toBe('publisher')
  expect(formatTokenRole(roles, token, { nowMs: 5 })).toBe('reader (asked for publisher)')
  expect(formatTokenRole(roles, token, { nowMs: 5, mode: 'open' })).toBe('publisher')
})

test('a token for a linked prefix has the role that its account has in the namespace', () => {
  const roles = [{ role: 'publisher', scope: 'acme/' }] as const
  const token = { role: 'publisher', scope: 'pypi:acme-*' } as const
  const links = [{ prefix: 'pypi:acme-*', namespace: 'acme', index: 1 }] as never
  expect([effectiveRole(roles, token), effectiveRole(roles, token, { links })]).toEqual([
    'reader',
    'publisher',
  ])
})
