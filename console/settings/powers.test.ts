import { expect, it } from 'vitest'
import { parseAccessScope } from '../../src/access/access-scope.js'
import type { Role } from '../../src/access/role.js'
import type { KeyId } from '../../src/model/metadata.js'
import { rightsOf } from '../rights.js'
import { type Ownership, powersIn } from './powers.js'

const BOB = [{ keyId: '0'.repeat(16) as KeyId, account: 'bob' }]

it.each<[Role, string, Partial<Ownership>, string]>([
  ['reader', '*', {}, ''],
  ['publisher', 'other/', {}, ''],
  ['publisher', 'acme/', {}, 'publishes'],
  ['owner', 'acme/web', {}, 'publishes governs'],
  ['reader', '*', { owners: BOB }, 'publishes governs'],
  ['reader', '*', { above: BOB }, 'governs'],
  ['owner', 'acme/', { above: [] }, 'governs'],
  ['owner', '*', { restricted: true }, ''],
  ['admin', '*', { restricted: true, above: [] }, 'publishes governs'],
])('in acme/web, a %s in %s with %j: %s', (role, scope, ownership, expected) => {
  const reader = { viewer: 'bob', rights: rightsOf([{ role, scope }], 0) }
  const powers = powersIn(reader, parseAccessScope('acme/web'), { owners: [], ...ownership })
  expect(
    Object.entries(powers)
      .flatMap(([name, has]) => (has ? [name] : []))
      .join(' '),
  ).toBe(expected)
})
