import { expect, test } from 'vitest'
import { readDebianRelation, relationHolds } from './debian-relation.js'
import { debianVersion } from './debian-version.js'

const holds = (text: string, architecture = 'amd64') => {
  const relation = readDebianRelation(text)
  return relation && relationHolds(relation, architecture)
}

test.each([
  'dep (>= 2.0)',
  'dep (>=2.0)',
  'dep(>=2.0)',
  ' dep  ( >=\n 2.0 ) ',
  'dep:any (>= 2.0)',
  'dep (> 2.0)',
  'dep (>= 2.0) [amd64 i386]',
  'dep (>= 2.0)[ !hurd-any ] <!nocheck> <!cross !stage1>',
])('%j asks for 2.0 or later', (text) => {
  expect(readDebianRelation(text)).toMatchObject({
    name: 'dep',
    version: { operator: '>=', wanted: debianVersion('2.0') },
  })
})

test('each operator has its meaning: the old ones include the version, none at all means that version', () => {
  const operators = ['<<', '<=', '=', '>=', '>>', '<', '>', '']
  const read = operators.map((operator) => readDebianRelation(`dep (${operator} 1)`)?.version?.operator)
  expect(read).toEqual(['<', '<=', '=', '>=', '>', '<=', '>=', '='])
})

test.each(['', 'dep (>= 2.0', 'dep 2.0', 'dep (~> 2.0)', 'dep (>=)', 'dep [amd64', '(>= 2.0)'])(
  '%j is no relation',
  (text) => {
    expect(readDebianRelation(text)).toBeUndefined()
  },
)

test('a relation holds for the architectures that it names', () => {
  const texts = [
    'dep',
    'dep [amd64]',
    'dep [any-amd64]',
    'dep [linux-any]',
    'dep [i386]',
    'dep [!amd64]',
    'dep [!i386 !arm64]',
  ]
  expect(texts.map((text) => holds(text))).toEqual([true, true, true, true, false, false, true])
  expect(holds('dep [i386]', 'all')).toBe(true)
})

test('a relation holds if it asks for no build profile', () => {
  const texts = ['dep <!nocheck>', 'dep <cross>', 'dep <cross> <!stage1>', 'dep <!nocheck cross>']
  expect(texts.map((text) => holds(text))).toEqual([true, false, true, false])
})
