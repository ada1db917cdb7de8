import { expect, it } from 'vitest'
import { nativeNameIn, nativePage, UPSTREAM_FORMATS } from './upstream-formats.js'

const { npm, cargo } = UPSTREAM_FORMATS
const versions = ['3.0.0-rc.1', '2.2.0', '2.1.0', '1.1.0', '1.0.0'].map((version) => ({
  version,
  tags: { '2.1.0': ['latest'], '3.0.0-rc.1': ['next'] }[version] ?? [],
  isDeprecated: version === '1.1.0',
}))

it.each([
  ['^2', '2.1.0'],
  ['>2.1.0', '2.2.0'],
  ['^1', '1.0.0'],
  ['1.1.0', '1.1.0'],
  ['next', '3.0.0-rc.1'],
  ['^4', undefined],
])('npm takes for %s the version %s', (requirement, version) => {
  expect(npm.matching(versions, requirement)[0]?.version).toBe(version)
})

it('cargo takes the highest version of a caret', () => {
  expect(cargo.matching(versions, '2.1')[0]?.version).toBe('2.2.0')
})

it.each([
  ['acme/web#main', 'from git'],
  ['git+ssh://git@example.org/web.git', 'from git'],
  ['https://example.org/web.tgz', 'from that URL'],
  ['file:../web', 'a local path'],
  ['~1.2', undefined],
])('the dependency %s of npm is %s', (web, elsewhere) => {
  expect(npm.declaredThere({ dependencies: { web } })[0]?.elsewhere).toBe(elsewhere)
})

it('a crate has its real name, and says which registry it is from', () => {
  const deps = [
    { name: 'old', package: 'rand', req: '^0.7', optional: true, registry: 'sparse+https://x.example/' },
  ]
  expect(cargo.declaredThere({ deps })).toMatchObject([
    { name: 'rand', notes: ['optional', 'as old'], elsewhere: 'from the registry sparse+https://x.example/' },
  ])
})

it('fields of other types are no dependencies', () => {
  expect(
    npm.declaredThere({ dependencies: null, peerDependenciesMeta: { a: null }, bundleDependencies: 1 }),
  ).toEqual([])
  expect(cargo.declaredThere({ deps: {} })).toEqual([])
})

it.each(['_/ms', 'types/node', 'crates/serde'])('the name in the path %s leads back to it', (path) => {
  expect(nativePage(nativeNameIn(...(path.split('/') as [string, string])))).toBe(`/packages/${path}`)
})
