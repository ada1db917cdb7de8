import { expect, test } from 'vitest'
import { parsePackageRef } from './package-id.js'
import type { Version } from './version.js'
import { admittedBy, versionMatcher } from './version-matcher.js'

const ref = parsePackageRef('pypi:demo')
const available = ['1.0', '1.0+cpu', '1.1rc1', '2.0', '3.0.dev1'] as Version[]

test.each([
  ['*; extra == "a"', '1.0 1.0+cpu 2.0'],
  ['[fast]>=1,<2; python_version < "3.9"', '1.0 1.0+cpu'],
  ['>=1.1rc1', '1.1rc1 2.0 3.0.dev1'],
  ['>2', '3.0.dev1'],
  ['@ https://example.org/demo.whl', available.join(' ')],
])('the Python dependency %s admits %s', (originalRequirement, expected) => {
  const admits = admittedBy(
    { ...ref, requirement: 'unresolvable', kind: 'normal', originalRequirement },
    available,
  )
  expect(available.filter(admits).join(' ')).toBe(expected)
})

test('a semver range is no specifier', () => {
  expect(() => versionMatcher(ref, '^1.0')).toThrow('not a PEP 440 specifier')
})
