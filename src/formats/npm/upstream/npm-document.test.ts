import * as zlib from 'node:zlib'
import { expect, test } from 'vitest'
import { findNpmSource, readNpmDocument } from './npm-document.js'

const version = (text: string, fields: object = {}) => ({
  name: 'web',
  version: text,
  dist: { tarball: 'https://npm.example/web.tgz', attestations: { url: 'x' } },
  ...fields,
})
function read(versions: object, more: object = {}) {
  const body = Buffer.from(JSON.stringify({ name: 'web', versions, ...more }))
  const { document, versions: offered } = readNpmDocument({ body, encoding: '', type: '', url: '' }, 'web')
  return { document, offered, whole: JSON.parse(zlib.gunzipSync(document).toString()) }
}

test('everything that the upstream sent is kept', () => {
  const versions = { '1.0.0': version('1.0.0', { scripts: { install: 'x' }, 'ng-update': {}, _npmUser: {} }) }
  expect(read(versions, { users: { ada: true } }).whole).toEqual({
    name: 'web',
    versions,
    users: { ada: true },
  })
})

test('a version may be spelled otherwise than its key, but not be another one', () => {
  const { offered } = read({
    '1.0.0-canary.8': version('1.0.0-canary.8+abc'),
    '1.0.1-beta': version('v1.0.1beta'),
    '1.0.2': version('1.0.3'),
  })
  expect(offered.map((each) => each.version)).toEqual(['1.0.0-canary.8', '1.0.1-beta'])
})

test('a document may have another name if its versions have the right one', () => {
  expect(read({ '1.0.0': version('1.0.0') }, { name: 'Web' }).offered).toHaveLength(1)
  expect(() => read({ '1.0.0': version('1.0.0', { name: 'Web' }) }, { name: 'Web' })).toThrow(
    'it is not the document of web',
  )
})

test('a document is refused beyond 1,000 levels', () => {
  const nested = (levels: number) => ({ other: JSON.parse('['.repeat(levels) + ']'.repeat(levels)) })
  expect(read({}, nested(999)).offered).toEqual([])
  expect(() => read({}, nested(1_000))).toThrow('more than 1000 levels')
})

test.each([
  [{ license: { type: 'MIT' } }, 'MIT'],
  [{ licenses: [{ type: 'MIT' }, 'ISC'] }, 'MIT OR ISC'],
  [{ licenses: [] }, undefined],
])('the license of %j is %s', (fields, license) => {
  expect(read({ '1.0.0': version('1.0.0', fields) }).offered[0]?.license).toBe(license)
})

test('what is stored with an archive lacks fields above 16 KiB that no installer reads', () => {
  const [fits, large] = ['x'.repeat(16 * 1024 - 2), 'x'.repeat(16 * 1024 - 1)]
  const { document } = read({ '1.0.0': version('1.0.0', { fits, readme: large, dependencies: { large } }) })
  const stored = JSON.parse(findNpmSource(document, '1.0.0')?.manifest ?? '')
  expect(Object.keys(stored)).toEqual(['name', 'version', 'dist', 'fits', 'dependencies'])
})
