import { expect, test } from 'vitest'
import { MarketplaceError } from '../../../model/error.js'
import { indexPathOf } from '../model/cargo-format.js'
import { crateAtIndexPath, parseCrateName } from './crate-name.js'

test('the path in the index follows from the length of the name, in lower case', () => {
  expect(['a', 'Ab', 'abc', 'Cargo', 'T_dep', 'serde_json'].map(indexPathOf)).toEqual([
    '1/a',
    '2/ab',
    '3/a/abc',
    'ca/rg/cargo',
    't_/de/t_dep',
    'se/rd/serde_json',
  ])
})

test('a path names a crate only if it is the path of that crate', () => {
  expect(crateAtIndexPath('se/rd/serde_json')).toEqual({ namespace: 'crates', name: 'serde_json' })
  const others = [
    '',
    'serde',
    'ca/rg/serde',
    'Se/rd/Serde',
    'se/rd/../serde',
    '3/x/x.y',
    '1/1',
    'se/rd/serde/',
  ]
  for (const path of others) expect(() => crateAtIndexPath(path), path).toThrow(/the index has no file/)
})

test('a name that cargo would refuse is refused with the rule', () => {
  for (const name of ['', '1st', '-x', 'a.b', 'a/b', 'ü', 'x'.repeat(65)])
    expect(() => parseCrateName(name), name).toThrow(MarketplaceError)
  expect(parseCrateName('x'.repeat(64)).name).toHaveLength(64)
})
