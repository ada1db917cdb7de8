import { expect, test } from 'vitest'
import { foldName } from '../../../model/package-id.js'
import { namespacesOf } from '../../../model/prefix-scope.js'
import { pathOfTile, tileAt, tileOfVersion, versionOfTile } from './checksum-database.js'
import { GO } from './go-format.js'
import { GO_RANGES, GO_VERSIONS, latestAmong, majorProblem } from './go-versions.js'
import { escaped, modulePathProblem, PATH_LENGTH_MAX, unescaped } from './module-path.js'

test('a scope covers the module that it begins with, and no sibling with a longer name', () => {
  const scopes = (path: string) => namespacesOf({ name: `go:${path}` })
  expect(scopes('a.org/b')).toEqual(['go:a.org/b/*', 'go:a.org/*', 'go:*'])
  expect(scopes('a.org/bc/d/e')).toEqual([
    'go:a.org/bc/d/e/*',
    'go:a.org/bc/d/*',
    'go:a.org/bc/*',
    'go:a.org/*',
    'go:*',
  ])
  expect(foldName('go:a.org/B_c')).toBe('go:a.org/B_c/')
})

test.each<readonly [string, boolean]>([
  ['a.org/B/v2', true],
  ['gopkg.in/yaml.v3', true],
  [`a.org/${'b'.repeat(PATH_LENGTH_MAX - 6)}`, true],
  [`a.org/${'b'.repeat(PATH_LENGTH_MAX - 5)}`, false],
  ...[
    'web',
    'A.org/b',
    'a.org/../b',
    'a.org/.b',
    'a.org/b/v1',
    'a.org/b/v2.1',
    'a.org/nul.x',
    'a.org/b~1',
    'gopkg.in/yaml',
  ].map((path) => [path, false] as const),
])('the path %s can be downloaded: %s', (path, isValid) => {
  expect(modulePathProblem(path) === undefined).toBe(isValid)
})

test.each([
  ['a.org/b', 'v1.2.3', true],
  ['a.org/b', 'v2.0.0', false],
  ['a.org/b', 'v2.0.0+incompatible', true],
  ['a.org/b', 'v1.0.0+incompatible', false],
  ['a.org/b/v2', 'v2.0.0', true],
  ['a.org/b/v2', 'v3.0.0', false],
  ['gopkg.in/check.v1', 'v0.0.0-20161208181325-20d25e280405', true],
])('%s can have the version %s: %s', (path, version, fits) => {
  expect(majorProblem(path, version) === undefined).toBe(fits)
})

test('people may leave out the v, and only +incompatible can follow a version', () => {
  expect([
    GO_VERSIONS.parse('1.2.3'),
    GO_RANGES.isOnly('1.2.3', 'v1.2.3'),
    GO_RANGES.parse('<v1.3')?.('v1.2.3'),
  ]).toEqual(['v1.2.3', true, true])
  for (const text of ['v1.2', 'v1.2.3+build', 'v01.2.3', `v1.2.3-${'a'.repeat(122)}`])
    expect(() => GO_VERSIONS.parse(text), text).toThrow('not valid')
  expect(GO.advisories?.comparing('v1.10.0')?.('v1.9.0')).toBe(1)
})

test('a release is the latest version before a pre-release, and that before a commit', () => {
  const versions = ['v1.0.0', 'v1.1.0-rc.1', 'v1.1.0-rc.1.0.20260101120000-abcdef123456'].map((version) => ({
    version,
  }))
  expect([0, 1, 2].map((from) => latestAmong(versions.slice(from)))).toEqual(versions)
})

test('capitals are escaped, and an address with one is none of a module', () => {
  expect([
    escaped('a.org/BurntSushi'),
    unescaped('a.org/!burnt!sushi'),
    unescaped('a.org/B'),
    unescaped('a.org/!1'),
  ]).toEqual(['a.org/!burnt!sushi', 'a.org/BurntSushi', undefined, undefined])
})

test('a tile has one path, which its version keeps', () => {
  for (const path of ['tile/8/0/000', 'tile/8/1/x001/148.p/19', 'tile/8/0/x001/x000/002']) {
    const tile = tileAt(path) ?? expect.unreachable()
    expect(pathOfTile(tileOfVersion(versionOfTile(tile)) ?? expect.unreachable())).toBe(path)
  }
  for (const path of ['tile/8/0/x000/001', 'tile/8/0/001.p/0', 'tile/8/0/001.p/256', 'tile/4/0/001'])
    expect(tileAt(path), path).toBeUndefined()
})
