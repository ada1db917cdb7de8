import { expect, it } from 'vitest'
import type { SharedName } from '../model/upstream-package.js'
import { hidingWarnings, mayHide } from './hidden-names.js'

const shared = (name: string, more: Partial<SharedName> = {}): SharedName => ({
  package: name,
  name,
  upstream: 'npmjs',
  isOwn: false,
  isReserved: true,
  isCached: false,
  ...more,
})

it.each([
  ['@acme/web', {}, false],
  ['@acme/web', { isCached: true }, true],
  ['@acme/web', { isReserved: false }, true],
  ['acme-web', { package: 'pypi:acme-web' }, false],
  ['acme-web', { package: 'pypi:acme-web', isCached: true }, true],
  ['left-pad', {}, true],
  ['left-pad', { isOwn: true, isReserved: false, isMerged: true }, false],
  ['left-pad', { isOwn: true }, false],
  ['left-pad', { isOwn: true, isReserved: false }, true],
])('%s with %j needs a warning: %s', (name, more, expected) => {
  expect(mayHide(shared(name, more))).toBe(expected)
})

it('one warning names ten packages, and the command that fits them', () => {
  const many = Array.from({ length: 12 }, (_, at) => shared(`p${at}`, { isReserved: false }))
  const serde = shared('serde', { package: 'crates/serde', upstream: 'crates-io', isCached: true })
  expect(hidingWarnings([...many, serde])).toEqual([
    expect.stringMatching(
      /^p0, .*, p9 and 2 more: .* any package .* reserve NAME`, or undo .* unhide NAME`$/,
    ),
    'serde: a package here hides the package of the upstream crates-io, which projects install through this registry. ' +
      'An admin can undo it with `ggen-market upstream unhide serde --cargo`',
  ])
})
