import { generateKeyPairSync, sign } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { PackageAnswer } from '../../../interface/registry.js'
import type { Digest } from '../../../model/content-hash.js'
import type { NpmIndexMetadata } from '../../../model/index-metadata.js'
import { NO_INDEX_METADATA } from '../../../model/index-metadata.js'
import type { KeyId, PackageMetadata, PackageVersion } from '../../../model/metadata.js'
import type { HistoryId } from '../../../model/node-id.js'
import { parsePackageId, parsePackageRef } from '../../../model/package-id.js'
import { toTagName } from '../../../model/tag-name.js'
import { parseVersion } from '../../../model/version.js'
import { integrityOf } from '../../../trust/npm-signature.js'
import type { PackumentForm } from './listed-package.js'
import * as index from './npm-index.js'

const SHA256 = 'a'.repeat(64) as Digest
const EMPTY_NPM: NpmIndexMetadata = {
  dependencies: [],
  optionalDependencies: [],
  peerDependencies: [],
  optionalPeers: [],
  bundled: [],
  bin: [],
  engines: [],
  os: [],
  cpu: [],
  libc: [],
  hasInstallScript: false,
  hasShrinkwrap: false,
  fileCount: 3,
  unpackedBytes: 4_096,
}

interface Given {
  readonly facts?: Partial<NpmIndexMetadata> | undefined
  readonly metadata?: Partial<PackageMetadata>
  readonly version?: Partial<PackageVersion>
}

/** A version, published as many seconds after 1970 as its patch number says. */
function described(id: string, { facts = {}, metadata, version }: Given = {}) {
  const parsed = parsePackageId(id)
  const second = Number(parsed.version.split('.')[2]?.split('-')[0])
  return {
    facts: { ...NO_INDEX_METADATA, npm: { ...EMPTY_NPM, ...facts } },
    version: {
      metadata: {
        id: parsed,
        kind: 'library',
        authors: [],
        keywords: [],
        categories: [],
        capabilities: [],
        dependencies: [],
        ...metadata,
      },
      signatures: [],
      content: {
        sha256: SHA256,
        sizeBytes: 10,
        sha1: 'b'.repeat(40),
        sha512: 'ff'.repeat(64),
        tarSha256: SHA256,
      },
      publishedAtMs: second * 1_000,
      publishedIndex: second,
      yanked: false,
      signedFormSha256: SHA256,
      ...version,
    },
  }
}

function answer(versions: PackageAnswer['versions'], tags: Record<string, string> = {}): PackageAnswer {
  return {
    ref: parsePackageRef('@acme/web'),
    changedIndex: 42,
    tags: Object.entries(tags).map(([name, version]) => ({
      name: toTagName(name),
      version: parseVersion(version),
    })),
    owners: [{ keyId: '0123456789abcdef' as KeyId }, { keyId: 'f'.repeat(16) as KeyId, account: 'ada' }],
    versions,
    index: 50,
    historyId: 'h' as HistoryId,
  }
}

const options = { registryUrl: 'https://packages.example/npm', short: false }

test('a full document has what npm view and npm publish read', () => {
  const metadata = {
    description: 'Web',
    license: 'MIT',
    authors: ['Ada <ada@example.org> (https://ada.example)'],
  }
  const found = packumentOf(answer([described('acme/web@1.0.1', { metadata })]), {
    ...options,
    readme: '# Web',
  })
  expect(found).toMatchObject({
    _id: '@acme/web',
    _rev: '42',
    name: '@acme/web',
    'dist-tags': { latest: '1.0.1' },
    time: {
      created: '1970-01-01T00:00:01.000Z',
      modified: '1970-01-01T00:00:01.000Z',
      '1.0.1': '1970-01-01T00:00:01.000Z',
    },
    maintainers: [
      { name: '0123456789abcdef', email: '' },
      { name: 'ada', email: '' },
    ],
    description: 'Web',
    author: { name: 'Ada', email: 'ada@example.org', url: 'https://ada.example' },
    readme: '# Web',
    versions: {
      '1.0.1': {
        _id: '@acme/web@1.0.1',
        name: '@acme/web',
        version: '1.0.1',
        license: 'MIT',
        dist: {
          tarball: 'https://packages.example/npm/@acme/web/-/web-1.0.1.tgz',
          integrity: `sha512-${'/'.repeat(85)}w==`,
          shasum: 'b'.repeat(40),
          fileCount: 3,
          unpackedSize: 4_096,
        },
      },
    },
  })
})

test('a short document has what installers need, and nothing that people read', () => {
  const facts = {
    dependencies: [
      { name: 'fs-extra', value: '^1.0.0' },
      { name: 'left', value: 'npm:right@2' },
    ],
    optionalDependencies: [{ name: 'fs-extra', value: '^1.0.0' }],
    peerDependencies: [{ name: 'react', value: '>=18' }],
    optionalPeers: ['react'],
    bin: [{ name: 'web', value: 'cli.js' }],
    os: ['!win32'],
    hasInstallScript: true,
  }
  const metadata = { description: 'Web' }
  const found = packumentOf(answer([described('acme/web@1.0.1', { facts, metadata })]), {
    ...options,
    short: true,
  }) as Record<string, Record<string, object>>
  expect(Object.keys(found).sort()).toEqual(['dist-tags', 'modified', 'name', 'time', 'versions'])
  expect(found.versions?.['1.0.1']).toEqual({
    name: '@acme/web',
    version: '1.0.1',
    dependencies: { left: 'npm:right@2' },
    optionalDependencies: { 'fs-extra': '^1.0.0' },
    peerDependencies: { react: '>=18' },
    peerDependenciesMeta: { react: { optional: true } },
    bin: { web: 'cli.js' },
    os: ['!win32'],
    hasInstallScript: true,
    _hasShrinkwrap: false,
    dist: expect.objectContaining({ shasum: 'b'.repeat(40) }),
  })
})

test('a yanked version is left out, and so are its tags', () => {
  const versions = [
    described('acme/web@1.0.1'),
    described('acme/web@1.0.2', { version: { yanked: true } }),
    described('acme/web@1.0.3-rc.1'),
  ]
  const found = packumentOf(answer(versions, { next: '1.0.2', beta: '1.0.3-rc.1' }), options)
  expect(found).toMatchObject({ 'dist-tags': { latest: '1.0.1', beta: '1.0.3-rc.1' } })
  expect(found).not.toHaveProperty(['dist-tags', 'next'])
  expect(found).not.toHaveProperty(['versions', '1.0.2'])
})

test('a tag latest that an owner set counts more than the highest version', () => {
  const versions = [described('acme/web@1.0.1'), described('acme/web@1.0.2')]
  expect(packumentOf(answer(versions, { latest: '1.0.1' }), options)).toMatchObject({
    'dist-tags': { latest: '1.0.1' },
  })
})

test('a package with prereleases only has the highest of them as latest', () => {
  const versions = [described('acme/web@1.0.1-rc.1'), described('acme/web@1.0.1-rc.2')]
  expect(packumentOf(answer(versions), options)).toMatchObject({ 'dist-tags': { latest: '1.0.1-rc.2' } })
})

test('a signature of the registry names its key', () => {
  const npmSignature = { publicKey: new Uint8Array(91), signature: Uint8Array.of(1, 2, 3) }
  const { versions } = packumentOf(answer([{ ...described('acme/web@1.0.1'), npmSignature }]), options) as {
    versions: object
  }
  expect(versions).toMatchObject({
    '1.0.1': {
      dist: { signatures: [{ keyid: 'SHA256:J5XskxtbF8ng5eWtss54fUE6sMK7Kc+/VUZo/qCQ7uo=', sig: 'AQID' }] },
    },
  })
})

test('a deprecated version says why', () => {
  const version = described('acme/web@1.0.1', { version: { deprecated: 'use acme/net' } })
  expect(packumentOf(answer([version]), options)).toMatchObject({
    versions: { '1.0.1': { deprecated: 'use acme/net' } },
  })
})

test('a package without a package.json, without content or with yanked versions alone is nothing for npm', () => {
  const withoutFacts = { ...described('acme/web@1.0.1'), facts: NO_INDEX_METADATA }
  const { content: _, ...recordOnly } = described('acme/web@1.0.2').version
  const yanked = described('acme/web@1.0.3', { version: { yanked: true } })
  const versions = [withoutFacts, { ...described('acme/web@1.0.2'), version: recordOnly }, yanked]
  expect(packumentOf(answer(versions), options)).toBeUndefined()
})

test('a version has all fields of its manifest, and the abbreviated document those that installers read', () => {
  const npmManifest = JSON.stringify({ gitHead: 'abc', bin: { web: 'cli.js' }, bugs: { url: 'u' } })
  const found = answer([{ ...described('acme/web@1.0.1'), npmManifest }])
  expect(packumentOf(found, options)).toMatchObject({
    bugs: { url: 'u' },
    versions: { '1.0.1': { name: '@acme/web', version: '1.0.1', gitHead: 'abc', bin: { web: 'cli.js' } } },
  })
  const short = JSON.stringify(packumentOf(found, { ...options, short: true }))
  expect([short.includes('cli.js'), short.includes('gitHead')]).toEqual([true, false])
})

test('build metadata is nowhere, and a signature that covers it is left out', () => {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const signedAs = (text: string) => {
    const version = described('acme/web@1.0.0-1+build.7')
    const signed = Buffer.from(`@acme/web@${text}:${integrityOf(version.version.content)}`)
    const npmSignature = {
      publicKey: publicKey.export({ format: 'der', type: 'spki' }),
      signature: sign('sha256', signed, privateKey),
    }
    return JSON.stringify(
      packumentOf(answer([{ ...version, npmSignature }], { next: '1.0.0-1+build.7' }), options),
    )
  }
  expect(signedAs('1.0.0-1')).toMatch(/"next":"1.0.0-1".*"signatures"/)
  expect(signedAs('1.0.0-1')).not.toContain('build.7')
  expect(signedAs('1.0.0-1+build.7')).not.toContain('signatures')
})

test('time.modified is the time of the last change of any kind', () => {
  expect(
    packumentOf({ ...answer([described('acme/web@1.0.1')]), changedAtMs: 9_000 }, options),
  ).toMatchObject({
    time: { created: '1970-01-01T00:00:01.000Z', modified: '1970-01-01T00:00:09.000Z' },
  })
})

function packumentOf(hosted: index.PackumentSides['hosted'], options: PackumentForm & { readme?: string }) {
  return index.packumentOf('', { hosted, readme: options.readme }, options)
}

test('no tag of an upstream stands for an own version, and an own patch does not become the latest', () => {
  const offered = {
    versions: { '2.0.0': {} },
    'dist-tags': { latest: '2.0.0', '1.0.1': '2.0.0', 'v1.0.1': '2.0.0' },
  }
  const upstream = { document: gzipSync(JSON.stringify(offered)), hidden: [], kept: [], yanked: [] }
  const found = index.packumentOf(
    '@acme/web',
    { hosted: answer([described('acme/web@1.0.1')]), upstream },
    options,
  )
  expect(found).toHaveProperty('dist-tags', { latest: '2.0.0' })
})
