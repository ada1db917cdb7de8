import { expect, test } from 'vitest'
import { isCovered, reserveCommand } from './upstream-reserved.js'

test.each([
  ['@acme/*', '@acme/*', true],
  ['@acme/*', '@ac*', true],
  ['@acme/*', '@acme/web', false],
  ['@acme/*', '@acme/web*', false],
  ['@acme/*', '@acme-labs/*', false],
])('all names of %s are reserved by %s: %s', (pattern, by, isSo) => {
  expect(isCovered(pattern, by)).toBe(isSo)
})

test('a shell passes the names on as they are', () => {
  expect(reserveCommand(['@a/*', '@b/*'])).toBe("ggen-market upstream reserve '@a/*' '@b/*'")
})
