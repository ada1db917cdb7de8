import { expect, test } from 'vitest'
import { canonicalScope } from '../model/typed-namespace.js'
import { formatAccessScope, parseAccessScope } from './access-scope.js'
import { displayScope } from './display-name.js'

test.each([
  ['*', '*'],
  ['acme/', '@acme'],
  ['acme/web', 'npm:@acme/web'],
  ['zlib', 'npm:zlib'],
  ['crates/', 'cargo:*'],
  ['crates/serde', 'cargo:serde'],
  ['cargo:acme-*', 'cargo:acme-*'],
  ['pypi:six', 'pypi:six'],
  ['acme/oci:tools/web', 'oci:acme/tools/web'],
  ['file:acme/*', 'file:acme/*'],
])('the scope %s is shown as %s, which commands take back', (stored, shown) => {
  expect(displayScope(stored)).toBe(shown)
  expect(formatAccessScope(parseAccessScope(canonicalScope(shown)))).toBe(stored)
})
