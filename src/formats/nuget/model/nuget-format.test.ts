import { expect, test } from 'vitest'
import { parsePackageRef } from '../../../model/package-id.js'
import { namespacesOf } from '../../../model/prefix-scope.js'
import { NUGET } from './nuget-format.js'
import { NUGET_DEPENDENCIES, NUGET_RANGES, NUGET_VERSIONS, normalVersion } from './nuget-versions.js'

test('an id is stored in lower case, and its scopes begin with itself', () => {
  const ref = parsePackageRef('nuget:Acme.Web_Api')
  expect([ref.name, namespacesOf(ref)]).toEqual([
    'nuget:acme.web_api',
    ['nuget:acme.web_api.*', 'nuget:acme.*', 'nuget:*'],
  ])
  expect(NUGET.normalize('a'.repeat(100), 'id')).toHaveLength(100)
  for (const id of ['a..b', '-a', 'a/b', 'é', 'a'.repeat(101)])
    expect(() => NUGET.normalize(id, 'id'), id).toThrow('not valid')
})

test('the normal form has three numbers or four, and no metadata', () => {
  const texts = [
    '1',
    '1.02.0.0-Beta.1+abc',
    '1.2.3.4',
    '1.2.3.4.5',
    '1.0-01',
    '2147483648',
    `1-${'a'.repeat(127)}`,
  ]
  expect(texts.map(normalVersion)).toEqual([
    '1.0.0',
    '1.2.0-Beta.1',
    '1.2.3.4',
    undefined,
    undefined,
    undefined,
    undefined,
  ])
})

test('labels are compared without case, and numbers come first', () => {
  const ordered = ['1.0-2', '1.0-10', '1.0-alpha', '1.0-Beta', '1.0-beta.1', '1.0', '1.0.0.1', '1.10'].map(
    (each) => NUGET_VERSIONS.parse(each),
  )
  expect(ordered.toReversed().sort(NUGET_VERSIONS.compare)).toEqual(ordered)
})

test('in a rule a version stands for itself, and a dependency needs the lowest one of its range', () => {
  const fitting = (range: string) =>
    ['1.0.0', '1.5.0', '2.0.0'].filter(NUGET_RANGES.parse(range) ?? expect.unreachable())
  expect(['1.0', '[1.0, 2.0)', '(1.0,]'].map(fitting)).toEqual([
    ['1.0.0'],
    ['1.0.0', '1.5.0'],
    ['1.5.0', '2.0.0'],
  ])
  expect(['1.0', '[1.5, )', '[2]', '(1.0, 2.0)', '1.*'].map(NUGET_DEPENDENCIES.rangeIn)).toEqual([
    '1.0.0',
    '1.5.0',
    '2.0.0',
    '(1.0, 2.0)',
    '*',
  ])
})
