import { expect, test } from 'vitest'
import { compareVersions } from '../../model/version.js'
import { compareMapped, debianVersion } from './debian-version.js'

test("Debian's versions keep their order as versions of this registry", () => {
  const ascending = [
    '0~~',
    '0~~a',
    '0~',
    '0',
    '0.1~rc1-1',
    '0.1-1~bpo11+1',
    '0.1-1',
    '0.1-1+b1',
    '0.1-1+deb12u1',
    '0.1-2',
    '0.1-10',
    '0.1a-1',
    '0.1+dfsg-1',
    '0.1.0-1',
    '0.9',
    '0.10',
    '1.2.3~beta2',
    '1.2.3',
    '1.2.3z',
    '1.2.3+git20210101.abcdef',
    '20230101-3',
    '1:0.1',
    '2:0.0.1',
  ]
  for (const [i, a] of ascending.entries())
    for (const [j, b] of ascending.entries()) {
      const [left, right] = [debianVersion(a), debianVersion(b)]
      expect([a, b, Math.sign(compareVersions(left, right))]).toEqual([a, b, Math.sign(i - j)])
      expect(Math.sign(compareMapped(left, right))).toBe(Math.sign(i - j))
    }
})

test('spellings that Debian takes for one version are one version here', () => {
  for (const [a, b] of [
    ['1.0', '0:1.0-0'],
    ['1.00', '1.0'],
    ['1.0-01', '1.0-1'],
  ] as const)
    expect(compareVersions(debianVersion(a), debianVersion(b))).toBe(0)
})

test('long versions that differ only at their end stay different', () => {
  const long = '1.0~git20210101.abcdefabcdefabcdefabcdefabcdefabcdefabcd'
  const versions = [
    `${long}`,
    `${long}a`,
    `${long}b`,
    `${long}a-1`,
    `${long}a-2`,
    `1:${long}a`,
    `${long}b+${long}`,
    `2-${long}`,
    `2-${long}a`,
    `2-${long}b`,
    `2-${long}1`,
    `2-${long}10200`,
  ]
  expect(new Set(versions.map(debianVersion)).size).toBe(versions.length)
  expect(debianVersion(`0:${long}a01.0-0`)).toBe(debianVersion(`${long}a1.`))
})

test('a long version keeps its order among others, as far as its number reaches', () => {
  const long = '1.0~git20210101.abcdefabcdefabcdefabcdefabcdefabcdefabcdef'
  const ascending = ['1.0~a', `${long}-1`, `${long}-2`, `${long}-10`, '1.0', `1.0-${long}`, '1.0-2'].map(
    debianVersion,
  )
  expect([...ascending].sort(compareVersions)).toEqual(ascending)
  expect([...ascending].sort(compareMapped)).toEqual(ascending)
})

test('the translation of a version never changes, because registries store it', () => {
  const long = '1.0~git20210101.abcdefabcdefabcdefabcdefabcdefabcdefabcdef-1'
  expect([debianVersion('1:2.4.0-1ubuntu2'), debianVersion(long)]).toEqual([
    '1.10201258020145802000200020002000200020002000200020002000200020002000200020002000200020002000200020002000200020.102011493049424849020120200020002000200020002000200020002000200020002000200020002000200020',
    '0.10201158020001353748020820210101582930313233342930313233342930313233342930313233342930313233342930313233342930.102011020002000200020002000200020002000200020002000200020002000200317525263941810227784912',
  ])
})
