import { expect, test } from 'vitest'
import { parseAccessScope } from '../../access/access-scope.js'
import { parsePatternArgument } from '../../client/typed-upstream.js'
import { parseScopeArgument } from './scope-argument.js'

test('a scope is a package, a namespace or everything', () => {
  expect(parseScopeArgument('acme/web', 'SCOPE')).toEqual({ namespace: 'acme', name: 'web' })
  expect(parseScopeArgument('acme/', 'SCOPE')).toEqual({ namespace: 'acme' })
  expect(parseScopeArgument('*', 'SCOPE')).toEqual({})
})

test.each(['acme//x', 'acme/x/y', '/x', '', '@', '@Acme', 'Acme/'])(
  '%j is refused as it was typed',
  (text) => {
    expect(() => parseScopeArgument(text, 'SCOPE')).toThrow(
      `the scope ${JSON.stringify(text)} is not valid: `,
    )
  },
)

test.each(['@acme', '@acme/*', 'acme/'])(
  '%s is the namespace, as a scope and as names of an upstream',
  (text) => {
    expect(parseScopeArgument(text, 'SCOPE')).toEqual({ namespace: 'acme' })
    expect(parsePatternArgument(text, 'NAMES')).toBe('@acme/*')
  },
)

test('other names of an upstream stay, and the namespace of crates is none', () => {
  expect(parsePatternArgument('acme-*', 'NAMES')).toBe('acme-*')
  expect(() => parsePatternArgument('crates/', 'NAMES')).toThrow('stands for no packages')
})

test('in a signed text, @acme stays the package', () => {
  expect(parseAccessScope('@acme')).toEqual({ name: 'acme' })
})
