import { expect, it } from 'vitest'
import { rightsOf } from './rights.js'

const nowMs = 1_000

it('an admin decides about everything, until the role ends', () => {
  const admin = rightsOf([{ role: 'admin', scope: '*' }], nowMs)
  expect([admin.isAdmin, admin.governs('*'), admin.governs('acme/web')]).toEqual([true, true, true])
  const former = rightsOf([{ role: 'admin', scope: '*', untilMs: nowMs }], nowMs)
  expect([former.isAdmin, former.grants, former.governs('zlib')]).toEqual([false, false, false])
})

it('an owner decides about its scope, and only an admin about the whole registry', () => {
  const owner = rightsOf([{ role: 'owner', scope: 'acme/' }], nowMs)
  expect(['acme/', 'acme/web', 'other/', 'zlib', '*'].map(owner.governs)).toEqual([
    true,
    true,
    false,
    false,
    false,
  ])
  expect(rightsOf([{ role: 'owner', scope: '*' }], nowMs).governs('*')).toBe(false)
})

it('a publisher may own packages, and a reader none', () => {
  expect(rightsOf([{ role: 'publisher', scope: 'acme/' }], nowMs).grants).toBe(true)
  expect(rightsOf([{ role: 'reader', scope: '*' }], nowMs).grants).toBe(false)
})
