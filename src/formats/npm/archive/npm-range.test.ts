import fc from 'fast-check'
import semver from 'semver'
import { describe, expect, it } from 'vitest'
import { formatRequirement, parseRequirement, requirementMatcher } from '../../../model/requirement.js'
import { parseVersion } from '../../../model/version.js'
import { translateCaretRequirement } from '../../cargo/archive/caret-requirement.js'
import { translateNpmRange } from './npm-range.js'

describe('an npm range', () => {
  it.each([
    ['1.2.3', '=1.2.3'],
    ['=1.2.3', '=1.2.3'],
    ['v1.2.3', '=1.2.3'],
    ['=v1.2.3', '=1.2.3'],
    ['^1.2.3', '^1.2.3'],
    ['~1.2.3', '~1.2.3'],
    ['~> 1.2.3', '~1.2.3'],
    ['^1.2', '>=1.2.0, <2.0.0'],
    ['^0.2', '>=0.2.0, <0.3.0'],
    ['^0', '>=0.0.0, <1.0.0'],
    ['^0.0', '>=0.0.0, <0.1.0'],
    ['^0.0.x', '>=0.0.0, <0.1.0'],
    ['^1.x', '>=1.0.0, <2.0.0'],
    ['~1.2', '>=1.2.0, <1.3.0'],
    ['~1', '>=1.0.0, <2.0.0'],
    ['1', '>=1.0.0, <2.0.0'],
    ['1.2', '>=1.2.0, <1.3.0'],
    ['1.2.x', '>=1.2.0, <1.3.0'],
    ['1.X.x', '>=1.0.0, <2.0.0'],
    ['^=1.2.3', '^1.2.3'],
    ['1.2.x-rc || 3.0.0+b', '>=1.2.0, <1.3.0 || =3.0.0'],
    ['', '*'],
    ['*', '*'],
    ['x', '*'],
    ['>=*', '*'],
    ['<*', '<0.0.0'],
    ['>=1.2', '>=1.2.0'],
    ['>1.2', '>=1.3.0'],
    ['>1', '>=2.0.0'],
    ['<1.2', '<1.2.0'],
    ['<=1.2', '<1.3.0'],
    ['>= 1.2.3 < 2', '>=1.2.3, <2.0.0'],
    ['>=1.2.3  <2.0.0', '>=1.2.3, <2.0.0'],
    ['1.2.3 - 2.3.4', '>=1.2.3, <=2.3.4'],
    ['1.2 - 2.3', '>=1.2.0, <2.4.0'],
    ['1 - 2', '>=1.0.0, <3.0.0'],
    ['^14 || ^16.0.0 || >= 18', '>=14.0.0, <15.0.0 || ^16.0.0 || >=18.0.0'],
    ['1.0.0||2.0.0', '=1.0.0 || =2.0.0'],
    ['^1.0.0 ||', '^1.0.0 || *'],
    ['^1.2.3-beta.2', '^1.2.3-beta.2'],
    ['^1.2.3-beta.2+build', '^1.2.3-beta.2'],
    ['1.2.3+build', '=1.2.3'],
  ])('%j is %j', (range, expected) => {
    expect(translateNpmRange(range)).toBe(expected)
    expect(formatRequirement(parseRequirement(expected))).toBe(expected.replaceAll(', ', ' '))
  })

  it.each([
    'latest',
    'next',
    'npm:other@^1.0.0',
    'file:../x',
    'link:../x',
    'workspace:*',
    'workspace:^1.0.0',
    'git+ssh://git@example.org/x.git#semver:^5.0',
    'https://example.org/x.tgz',
    'user/repo',
    '1.2.3beta',
    '01.2.3',
    '1.2.3.4',
    '1.x.3',
    '*.1',
    'v 1.2.3',
    '9007199254740993.0.0',
    '>=',
    '^',
    '1.0.0 - ',
    '>=1.0.0, <2.0.0',
    '>>1.0.0',
    `^1.0.0 || ${'1.0.0 || '.repeat(60)}2.0.0`,
  ])('%j cannot be translated', (range) => {
    expect(translateNpmRange(range)).toBeUndefined()
  })
})

describe('of any text made of the signs of ranges', () => {
  const part = fc.constantFrom('0', '1', '2', '12', 'x', 'X', '*', '01')
  const suffix = fc.constantFrom('', '', '', '', '-rc.1', '-0', '+b', 'beta', '-')
  const version = fc
    .tuple(fc.array(part, { minLength: 1, maxLength: 4 }), suffix)
    .map(([parts, end]) => parts.join('.') + end)
  const operator = fc.constantFrom('', '', '^', '~', '~>', '>', '>=', '<', '<=', '=', 'v', '=v', '==', '! ')
  const comparator = fc.tuple(operator, fc.constantFrom('', '', ' '), version).map((words) => words.join(''))
  const joint = fc.constantFrom(' ', ' ', '||', ' || ', ' - ', '  ', ', ', '')
  const range = fc
    .array(fc.tuple(comparator, joint), { minLength: 1, maxLength: 4 })
    .map((pairs) => pairs.flat().slice(0, -1).join(''))
  const releases = [0, 1, 2, 3, 12, 13].flatMap((major) =>
    [0, 1, 2, 12, 13].flatMap((minor) => [0, 1, 2, 12, 13].map((patch) => `${major}.${minor}.${patch}`)),
  )

  it('those are ranges that node-semver takes, and they admit the same releases', () => {
    fc.assert(
      fc.property(range, (text) => {
        const translated = translateNpmRange(text)
        expect(translated === undefined).toBe(semver.validRange(text) === null)
        if (translated === undefined) return
        const matches = requirementMatcher(parseRequirement(translated))
        expect(releases.filter((each) => matches(parseVersion(each)))).toEqual(
          releases.filter((each) => semver.satisfies(each, text)),
        )
      }),
      { seed: 1, numRuns: 1_000 },
    )
  })
})

describe('a requirement where a bare version means caret', () => {
  it.each([
    ['1.2.3', '^1.2.3'],
    ['1.2', '>=1.2.0, <2.0.0'],
    ['1', '>=1.0.0, <2.0.0'],
    ['0.3', '>=0.3.0, <0.4.0'],
    ['0.0.3', '^0.0.3'],
    ['*', '*'],
    ['1.*', '>=1.0.0, <2.0.0'],
    ['1.2.*', '>=1.2.0, <1.3.0'],
    ['=1.2.3', '=1.2.3'],
    ['= 1.2', '>=1.2.0, <1.3.0'],
    ['>= 1.2, < 1.5', '>=1.2.0, <1.5.0'],
    ['>=1.2.0,<2', '>=1.2.0, <2.0.0'],
    ['~1.2.3', '~1.2.3'],
    ['1.0.0-rc.1', '^1.0.0-rc.1'],
    ['^1.0.0 || ^2.0.0', '^1.0.0 || ^2.0.0'],
  ])('%j is %j', (text, expected) => {
    expect(translateCaretRequirement(text)).toBe(expected)
    expect(formatRequirement(parseRequirement(expected))).toBe(expected.replaceAll(', ', ' '))
  })

  it.each(['', 'latest', '1.2.3.4', '1.x.3', '*.1', '!=1.0.0', '^', '1.0.0 ||', 'a.b.c'])(
    '%j is refused',
    (text) => {
      expect(translateCaretRequirement(text)).toBeUndefined()
    },
  )
})
