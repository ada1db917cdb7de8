import { expect, test } from 'vitest'
import { readNpmLock } from './npm-lock.js'

test.each([
  ['https://npm.git.example.org/web/-/web-1.0.0.tgz', 0],
  ['https://example.org/api/v4/acme.git/web/-/web-1.0.0.tgz', 0],
  ['https://example.org/web.git/-/web.git-1.0.0.tgz', 0],
  ['https://example.org/acme/web.git#4f2a', 1],
  ['git+ssh://git@example.org/acme/web.git#4f2a', 1],
  ['gitlab:acme/web', 1],
  ['file:../web', 1],
])('of a package from %s, %i are left out', (resolved, leftOut) => {
  const packages = { 'node_modules/web': { version: '1.0.0', resolved } }
  expect(readNpmLock({ packages })?.leftOut).toBe(leftOut)
})
