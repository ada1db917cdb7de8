import { expect, test } from 'vitest'
import { covers } from '../../../access/upstream/upstream-names.js'
import { foldName, parsePackageRef } from '../../../model/package-id.js'
import { namespacesOf, toNamespaceOrPrefix } from '../../../model/prefix-scope.js'
import type { Version } from '../../../model/version.js'
import { matchesWrite } from '../../../model/write-filter.js'
import { versionOfFile } from './file-version.js'
import { parseMavenPath } from './maven-path.js'
import { MAVEN_RANGES, MAVEN_VERSIONS, sortedMavenVersions } from './maven-versions.js'

test('only the group makes scopes, and a folded name begins like them', () => {
  const ref = parsePackageRef('maven:com.acme:web.api')
  expect(namespacesOf(ref)).toEqual(['maven:com.acme.*', 'maven:com.*', 'maven:*'])
  expect(foldName(foldName(ref.name))).toBe('maven:com.acme.:web.api')
  expect(() => toNamespaceOrPrefix('maven:com.acme:*')).toThrow('is not valid')
})

test.each([
  ['com.acme:web', true],
  ['com.acme.tools:cli', true],
  ['com.acmecorp:web', false],
  ['com:acme.web', false],
])('maven:com.acme.* covers %s: %s', (name, isCovered) => {
  const scope = 'maven:com.acme.*'
  expect(covers(scope as never, { protocol: 'maven', name })).toBe(isCovered)
  expect(matchesWrite({ scope }, { action: 'addFile', outcome: 'ok', scope: `maven:${name}@1` })).toBe(
    isCovered,
  )
})

test.each(['web', 'com..acme:web', 'com.acme:..', 'com.acme:a:b', `a:${'b'.repeat(199)}`])(
  '%s is no name',
  (name) => {
    expect(() => parsePackageRef(`maven:${name}`)).toThrow('is not valid')
  },
)

test('builds stand where their snapshot does, by their time', () => {
  const sorted = [
    '1-alpha',
    '1-rc1',
    '1-20260101.120000-9',
    '1-20260102.120000-1',
    '1',
    '1.0',
    '1-sp',
    '1.2',
    '1.10',
  ] as Version[]
  expect(sorted.toReversed().sort(MAVEN_VERSIONS.compare)).toEqual(sorted)
  expect(sortedMavenVersions(sorted.toReversed())).toEqual(sorted)
  expect(sorted.filter(MAVEN_VERSIONS.isPrerelease)).toEqual(sorted.slice(0, 4))
})

test.each([
  ['[1,2)', ['1', '1.5']],
  ['(,1],[2,)', ['1', '2']],
  ['[1.0]', ['1']],
  ['1.5 || 2', ['1.5', '2']],
  ['[1,', undefined],
  ['[]', undefined],
])('the range %s', (text, expected) => {
  const fits = MAVEN_RANGES.parse(text)
  expect(fits && ['1', '1.5', '2'].filter(fits)).toEqual(expected)
})

test.each([
  'a/b/../b-1.jar',
  'a/./b/1/b-1.jar',
  'a//b/1/b-1.jar',
  'b/1/b-1.jar',
  'a.b/c/1/c-1.jar',
  'a/b/1/.sha1',
  'maven-metadata.xml',
])('%s is no path', (path) => expect(parseMavenPath(path)).toBeUndefined())

test('the name of a file says which build it is of', () => {
  const folder = '1-SNAPSHOT'
  expect(versionOfFile({ folder, file: 'a-1-20260101.120000-12-sources.jar' })).toBe('1-20260101.120000-12')
  expect(versionOfFile({ folder, file: 'a-2-20260101.120000-12.jar' })).toBe(folder)
})
