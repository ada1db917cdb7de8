import { expect, test } from 'vitest'
import { npmManifestOf } from './npm-manifest.js'

const web = { name: '@acme/web', version: '1.0.0' }
const manifest = (archive: object, request?: object, files: string[] = []) =>
  JSON.parse(npmManifestOf({ ...web, ...archive }, files, request && JSON.stringify(request)) ?? 'null')

test('every field of package.json is there, but those that only the registry can say', () => {
  const fields = { scripts: { test: 'x' }, 'ng-update': { migrations: './m.json' }, exports: { '.': null } }
  const claims = { dist: { attestations: {} }, _npmUser: { trustedPublisher: {} }, deprecated: 'x', _id: 'a' }
  expect(manifest({ ...fields, ...claims }, claims)).toEqual(fields)
})

test('fields are in the form that npm publishes', () => {
  const archive = {
    repository: 'acme/web',
    author: 'Ada <ada@example.org>',
    keywords: 'a, b',
    bin: './cli.js',
    dependencies: { a: '1', b: '1' },
    optionalDependencies: { b: '2' },
    bundledDependencies: ['a'],
  }
  expect(manifest(archive)).toEqual({
    repository: { type: 'git', url: 'git+https://github.com/acme/web.git' },
    bugs: { url: 'https://github.com/acme/web/issues' },
    homepage: 'https://github.com/acme/web#readme',
    author: { name: 'Ada', email: 'ada@example.org' },
    keywords: ['a', 'b'],
    bin: { web: 'cli.js' },
    dependencies: { a: '1' },
    optionalDependencies: { b: '2' },
    bundleDependencies: ['a'],
  })
})

test('the files of directories.bin are commands, unless there is a bin', () => {
  const files = ['tools/a', 'tools/deep/b', 'tools/.hidden', 'tools2/c']
  const directories = { bin: './tools/' }
  expect(manifest({ directories }, undefined, files).bin).toEqual({ a: 'tools/a', b: 'tools/deep/b' })
  expect(manifest({ directories, bin: { x: 'x' } }, undefined, files).bin).toEqual({ x: 'x' })
})

test('a moved version gains no commands from directories.bin, and loses none of its bin', () => {
  const directories = { bin: 'tools' }
  expect(manifest({ directories }, { directories }, ['tools/a']).bin).toEqual({ a: 'tools/a' })
  expect(manifest({ directories }, { directories, bin: null }, ['tools/a'])).toEqual({ directories })
  expect(manifest({ bin: { x: 'x' } }, { bin: null }, ['x']).bin).toEqual({ x: 'x' })
})

test('scripts of a request that differ only in empty ones are the same scripts', () => {
  const [archive, request] = [
    { '== lint ==': '', lint: 'x' },
    { '= lint =': '', lint: 'x' },
  ]
  expect(manifest({ scripts: archive }, { scripts: request }).scripts).toEqual(request)
  expect(manifest({ scripts: archive }, { scripts: { ...request, lint: '' } }).scripts).toEqual(archive)
})

test('a binding.gyp is built, unless the package does that itself or forbids it', () => {
  const scripts = (archive: object) => manifest(archive, web, ['binding.gyp']).scripts
  expect(scripts({})).toEqual({ install: 'node-gyp rebuild' })
  expect(scripts({ scripts: { preinstall: 'x' } })).toEqual({ preinstall: 'x' })
  expect(scripts({ gypfile: false })).toBeUndefined()
})

test('a binding.gyp adds no script if the request has the scripts of the archive, but does if it has others', () => {
  const scripts = { test: 'x' }
  const served = (sent: object) => manifest({ scripts }, { ...web, scripts: sent }, ['binding.gyp'])
  expect(served(scripts)).toEqual({ scripts })
  expect(served({}).scripts).toEqual({ ...scripts, install: 'node-gyp rebuild' })
})

test('a request adds fields, overrides none, and changes no install', () => {
  const archive = { description: 'signed', dependencies: { a: '1' } }
  const added = { gitHead: 'abc', _npmVersion: '11.0.0', directories: {} }
  const forged = {
    description: 'other',
    dependencies: { a: '1', evil: '1' },
    optionalDependencies: { evil: '1' },
    scripts: { install: 'evil' },
    bin: { npm: 'evil.js' },
    os: ['none'],
    peerDependencies: { evil: '1' },
  }
  expect(manifest(archive, { ...added, ...forged })).toEqual({ ...archive, ...added })
})

test('a request can spell a value in its own way, so a version that was moved reads as before', () => {
  const archive = { repository: 'acme/web', bin: './cli.js' }
  const request = { repository: 'github:acme/web', bin: { web: './cli.js' } }
  expect(manifest(archive, request)).toEqual(request)
})

test.each(['{', '[]', 'null', `{"a":${'['.repeat(64)}${']'.repeat(64)}}`])(
  'the request %s adds nothing',
  (text) => {
    expect(npmManifestOf({ ...web, main: 'a.js' }, [], text)).toBe('{"main":"a.js"}')
  },
)

test('values of odd types stay as they are, and 64 levels are the limit', () => {
  const odd = { repository: { url: 7 }, contributors: [null], scripts: 'x', keywords: 3 }
  expect(manifest(odd)).toMatchObject({ scripts: 'x' })
  const nested = (depth: number) => JSON.parse(`${'['.repeat(depth)}${']'.repeat(depth)}`)
  expect(manifest({ a: nested(63) })).toEqual({ a: nested(63) })
  expect(manifest({ a: nested(64) })).toBeNull()
})
