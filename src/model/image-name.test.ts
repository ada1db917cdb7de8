import { expect, test } from 'vitest'
import { repositoryName, toImageDigest, toImageTag, toRepository } from './image-name.js'
import { LIMITS } from './limit.js'
import { foldedKey, packageKey, parsePackageRef, toFirstNamespace, toRefName } from './package-id.js'

const refusal = (reason: string) => expect.objectContaining({ reason })

test.each([
  ['alpine', 'oci:alpine'],
  ['acme/tools/web', 'acme/oci:tools/web'],
  ['a.b__c/d--e_f', 'a.b__c/oci:d--e_f'],
  ['oci/oci', 'oci/oci:oci'],
])('the repository %s has the key %s, and scopes take both spellings', (name, key) => {
  const ref = toRepository(name)
  expect([packageKey(ref), repositoryName(ref)]).toEqual([key, name])
  expect([parsePackageRef(key), parsePackageRef(`oci:${name}`)]).toEqual([ref, ref])
})

test.each([
  '',
  'Acme/web',
  'acme//web',
  'acme/',
  '/web',
  'a___b',
  'a..b',
  'a-',
  '_a',
  'a/../b',
  'a:b',
  'a\n',
  'ä',
])('the repository %j is refused', (name) =>
  expect(() => toRepository(name)).toThrow(refusal('INVALID_NAME')),
)

test('a name and its first part have limits', () => {
  const named = (first: number, all: number) => () => toRepository(`${'a'.repeat(first)}/`.padEnd(all, 'b'))
  const { namespaceLengthMax: first, repositoryLengthMax: all } = LIMITS
  expect(named(first, all)).not.toThrow()
  for (const tooLong of [named(first + 1, all), named(first, all + 1)])
    expect(tooLong).toThrow(refusal('INVALID_NAME'))
})

test('a-b and a_b are two repositories', () => {
  expect(foldedKey(toRepository('acme/a_b'))).not.toBe(foldedKey(toRepository('acme/a-b')))
})

test('no package can have the name of a repository, and cluster version 3 knows none', () => {
  expect(() => toRefName('oci:web', undefined)).toThrow(refusal('INVALID_NAME'))
  expect(() => parsePackageRef('acme/oci:web', 'name', toFirstNamespace)).toThrow(
    'package name "oci:web" is not valid',
  )
})

test('tags and digests follow the specification, with sha256 only', () => {
  for (const tag of ['_', 'V1.0_build-7', 'a'.repeat(128)]) expect(toImageTag(tag)).toBe(tag)
  for (const tag of ['', '.a', '-a', 'a+b', 'a'.repeat(129)])
    expect(() => toImageTag(tag)).toThrow(refusal('INVALID_VERSION'))
  for (const digest of ['a'.repeat(64), `sha256:${'A'.repeat(64)}`, `sha512:${'a'.repeat(128)}`])
    expect(() => toImageDigest(digest)).toThrow(refusal('INVALID_ARGUMENT'))
})
