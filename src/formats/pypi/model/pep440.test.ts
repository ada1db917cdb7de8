import { expect, test } from 'vitest'
import { LIMITS } from '../../../model/limit.js'
import { normalPep440, PEP_440 } from './pep440.js'
import { isSpecifier, matchesSpecifier } from './pep440-specifier.js'

const { parse, compare, identity, isPrerelease } = PEP_440

test.each([
  [' V01.0-ALPHA_2\n', '1.0a2'],
  ['0!1.0preview', '1.0rc0'],
  ['1.0-1', '1.0.post1'],
  ['2!1.0rev-dev', '2!1.0.post0.dev0'],
  ['1.0+Ubuntu-01_0a', '1.0+ubuntu.1.0a'],
])('%j has the normal form %s', (text, normal) => expect(parse(text)).toBe(normal))

test.each(['', '1.', '1.0-', '1.0+', '2012d', '1.0.dev1.post1', '1.*', '\u0661', '1+\u212a', '\ufeff1'])(
  '%j is no version',
  (text) => expect(() => parse(text)).toThrow('is not a PEP 440 version'),
)

test('the limit of the length also applies to the normal form', () => {
  const digits = '1'.repeat(LIMITS.versionLengthMax - 2)
  expect([normalPep440(`${digits}.1`), normalPep440(`${digits}-1`)]).toEqual([`${digits}.1`, undefined])
})

test('versions have the order of PEP 440, also with numbers that no double holds', () => {
  const ordered =
    `1.dev0 1a1.dev0 1a1 1a1.post0 1b0 1rc2 1rc10 1 1+cpu 1+cpu.1 1+2 1+10 1.post0.dev0 1.post0 1.0.1
    18446744073709551616 18446744073709551617 1!0`
      .split(/\s+/)
      .map((text) => parse(text))
  expect(ordered.toReversed().sort(compare)).toEqual(ordered)
  expect(new Set(ordered.map(identity)).size).toBe(ordered.length)
  expect(ordered.filter(isPrerelease).join(' ')).toBe(
    '1.dev0 1a1.dev0 1a1 1a1.post0 1b0 1rc2 1rc10 1.post0.dev0',
  )
})

test('trailing zeros of the release make no other version', () => {
  expect(['1.0.0rc1+a.0', '0.0', '10.0'].map((text) => identity(parse(text)))).toEqual([
    '1rc1+a.0',
    '0',
    '10',
  ])
})

test.each([
  ['==1.0', '1 1.0.0+cpu', '1.0.post0 1rc1'],
  ['==1.0+cpu', '1+cpu', '1 1+gpu'],
  ['==1.0.*', '1 1.0.9 1.0a1', '1.1 1!1.0'],
  ['~=1.2.3', '1.2.3 1.2.9', '1.3 1.3.dev0 1.2.3rc1'],
  ['<2', '1.9 1.9rc1', '2rc1 2.dev0 2'],
  ['>2', '2.0.1', '2.post1 2+cpu'],
  ['>2.post1', '2.post2', '2.post1+cpu'],
  ['>= 1, != 1.5.*, <=2', '1 1.6 2+cpu', '1.5.1 2.post0'],
  ['===1.0', '1.0', '1'],
  ['', '1a1', 'x'],
])('%j matches %s, and not %s', (specifier, yes, no) => {
  expect(`${yes} ${no}`.split(' ').filter((each) => matchesSpecifier(specifier, each))).toEqual(
    yes.split(' '),
  )
})

test.each(['1', '^1', '~=1', '>=1.*', '>=1+cpu', '==1a1.*'])(
  '%j is no specifier, and matches nothing',
  (text) => {
    expect([isSpecifier(text), matchesSpecifier(text, '1')]).toEqual([false, false])
  },
)
