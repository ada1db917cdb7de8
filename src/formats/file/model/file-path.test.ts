import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatPackageId, parsePackageId } from '../../../model/package-id.js'
import { quietly } from '../../../model/quietly.js'
import { canonicalPath, encodePath, normalPath } from './file-path.js'

test.each([
  ['a b', 'a%20b'],
  ['%61%2b', 'a+'],
  ['a%2Fb', 'a/b'],
  ['%2520', '%2520'],
  ["@,*!'():", '%40%2C%2A%21%27%28%29%3A'],
  ['%c3%b6', '%C3%B6'],
])('%s is stored as %s', (text, stored) => {
  expect(normalPath(text, 'path')).toBe(stored)
})

test('a pattern keeps the star at its end', () => {
  expect(canonicalPath('a b/*/c*')).toBe('a%20b/%2A/c*')
})

test('a stored path gives back its name, is its own spelling, and can stand in an id', () => {
  const names = fc.string({
    unit: fc.oneof(fc.constantFrom(...'/.%@ *'), fc.string({ unit: 'grapheme', maxLength: 1 })),
  })
  const check = (name: string) => {
    const stored = quietly(() => normalPath(encodePath(name), 'path'))
    fc.pre(stored !== undefined)
    expect(decodeURIComponent(stored)).toBe(name)
    expect(normalPath(stored, 'path')).toBe(stored)
    expect(formatPackageId(parsePackageId(`file:${stored}@1`))).toBe(`file:${stored}@1`)
  }
  fc.assert(fc.property(names, check), { seed: 1, numRuns: 500 })
})
