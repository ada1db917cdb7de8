import { describe, expect, test } from 'vitest'
import type { KeyId } from '../model/metadata.js'
import { parsePackageRef } from '../model/package-id.js'
import { parseAccessScope } from './access-scope.js'
import type { AccessContext, AccountKey } from './access-store.js'
import { toAccountName } from './account-name.js'
import { canRead, governs, holderOf, isAdmin, publishes } from './authority.js'
import { MemoryAccessStore } from './memory-access-store.js'
import { ACCESS_MODES, type AccessMode } from './mode.js'
import type { Role } from './role.js'

const NOW_MS = 1_000
const name = toAccountName('bob')
const keyId = '0000000000000001' as KeyId
const web = parsePackageRef('acme/web')
const token = (role: 'reader' | 'publisher', scope: string, more = {}) => ({
  role,
  scope: parseAccessScope(scope),
  label: '',
  ...more,
})

/** The columns of the table. */
const KEYS = [
  undefined,
  token('publisher', '*'),
  token('publisher', 'acme/'),
  token('publisher', 'other/'),
  token('reader', '*'),
  token('publisher', '*', { purpose: 'login' }),
]

/** What bob may do about acme/web, which somebody else owns: read, publish, govern, administer. */
const TABLE: readonly (readonly [Role | undefined, string, string])[] = [
  //                        own key, then tokens: *, acme/, other/, reader, login
  [undefined, '*', '---- ---- ---- ---- ---- ----'],
  ['reader', '*', 'r--- r--- r--- r--- r--- r---'],
  ['reader', 'other/', 'r--- r--- r--- r--- r--- r---'],
  ['publisher', '*', 'rp-- rp-- rp-- r--- r--- r---'],
  ['publisher', 'acme/', 'rp-- rp-- rp-- r--- r--- r---'],
  ['publisher', 'acme/web', 'rp-- rp-- rp-- r--- r--- r---'],
  ['publisher', 'acme/net', 'r--- r--- r--- r--- r--- r---'],
  ['publisher', 'other/', 'r--- r--- r--- r--- r--- r---'],
  ['owner', '*', 'rpg- rp-- rp-- r--- r--- r---'],
  ['owner', 'acme/', 'rpg- rp-- rp-- r--- r--- r---'],
  ['owner', 'acme/web', 'rpg- rp-- rp-- r--- r--- r---'],
  ['owner', 'other/', 'r--- r--- r--- r--- r--- r---'],
  ['admin', '*', 'rpga rp-- rp-- r--- r--- r---'],
]

function factsOf(
  mode: AccessMode,
  role: Role | undefined,
  scope: string,
  key: Partial<AccountKey>,
  untilMs?: number,
): AccessContext {
  const book = new MemoryAccessStore(() => keyId)
  book.writeSettings({ mode, claimedIndex: 1, changedIndex: 1, admins: [], members: [] })
  const roles = role === undefined ? [] : [{ role, scope: parseAccessScope(scope), index: 1, untilMs }]
  book.writeAccount({ name, kind: 'person', keyIds: [], tokenIds: [], roles })
  book.writeKey({ keyId, account: name, addedIndex: 1, addedAtMs: 0, ...key })
  return { book, nowMs: NOW_MS }
}

function rightsOf(context: AccessContext, isOwned = true): string {
  const holder = holderOf(context, keyId)
  const owners = isOwned ? { keyIds: ['0000000000000002' as KeyId], areSeparate: false } : undefined
  const rights = [
    canRead(context, holder),
    publishes(context, holder, web, owners),
    governs(context, holder, web),
    isAdmin(context, holder),
  ]
  return rights.map((has, at) => (has ? 'rpga'[at] : '-')).join('')
}

describe.each(ACCESS_MODES)('in a registry that is %s', (mode) => {
  test.each(TABLE)('the role %s in %s gives %s', (role, scope, expected) => {
    const row = (isOwned: boolean, untilMs?: number) =>
      KEYS.map((each) => rightsOf(factsOf(mode, role, scope, { token: each }, untilMs), isOwned)).join(' ')
    expect(row(true)).toBe(expected)
    expect(row(true, NOW_MS + 1)).toBe(expected)
    expect(row(true, NOW_MS)).toBe('---- ---- ---- ---- ---- ----')
    // A free name in an open registry needs no role, but a token stays within its limits.
    const free = expected
      .split(' ')
      .map((rights, at) => (mode === 'open' && at < 3 ? `${rights[0]}p${rights.slice(2)}` : rights))
    expect(row(false)).toBe(free.join(' '))
  })

  test('a key that has expired or is revoked has no holder', () => {
    expect(rightsOf(factsOf(mode, 'admin', '*', { untilMs: NOW_MS + 1 }))).toBe('rpga')
    expect(() => rightsOf(factsOf(mode, 'admin', '*', { untilMs: NOW_MS }))).toThrow('expired')
    expect(() => rightsOf(factsOf(mode, 'admin', '*', { revoked: { index: 2, atMs: 0 } }))).toThrow('revoked')
  })
})
