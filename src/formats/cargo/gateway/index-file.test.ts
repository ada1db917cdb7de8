import { expect, test } from 'vitest'
import { factsOf } from '../../../archive/index-metadata.js'
import { NO_INDEX_METADATA } from '../../../model/index-metadata.js'
import type { PackageVersion } from '../../../model/metadata.js'
import type { DescribedVersion } from '../../../model/package-description.js'
import { parsePackageRef } from '../../../model/package-id.js'
import { indexFileOf, isOwnIndex } from './index-file.js'

const ref = parsePackageRef('crates/web')

const SHA256 = 'ab'.repeat(32)
const OWN = 'registry-index = "sparse+http://localhost:7702/cargo/index/"'

/** A version as the registry describes it, with the manifest that cargo writes into the archive. */
function described(manifest: string, parts: Partial<PackageVersion> = {}): DescribedVersion {
  const version = {
    metadata: { id: { namespace: 'crates', name: 'Rich', version: '0.3.0-rc.1+b' } },
    content: { sha256: SHA256 },
    publishedAtMs: Date.UTC(2030, 0, 2, 3, 4, 5, 678),
    yanked: false,
    ...parts,
  }
  const cargoToml = new TextEncoder().encode(manifest)
  const files = { beside: new Set<string>(), fileCount: 1, unpackedBytes: cargoToml.length }
  const facts = factsOf(new Map([['Cargo.toml', cargoToml]]), files)
  return { version: version as PackageVersion, facts }
}

function entryOf(manifest: string, parts?: Partial<PackageVersion>) {
  return JSON.parse(indexFileOf({ ref, versions: [described(manifest, parts)] }))
}

const PLAIN = {
  features: [],
  optional: false,
  default_features: true,
  target: null,
  kind: 'normal',
  registry: null,
  package: null,
}

test('a simple crate has every field that cargo needs', () => {
  expect(entryOf('[package]\nname = "Rich"')).toEqual({
    name: 'Rich',
    vers: '0.3.0-rc.1+b',
    deps: [],
    cksum: SHA256,
    features: {},
    v: 1,
    yanked: false,
    links: null,
    pubtime: '2030-01-02T03:04:05Z',
  })
})

test('dependencies have the name in the code first, and that in the registry as package', () => {
  const { deps } = entryOf(`
[dependencies.small]
version = "1"
${OWN}
features = ["fast"]
optional = true
default-features = false
package = "Up_Per"
[dev-dependencies.tried]
version = "1.0.0"
${OWN}
[build-dependencies.made]
version = "=1.0.0"
${OWN}
[target."cfg(unix)".dependencies.unixy]
version = "~1.0"
${OWN}`)
  expect(deps).toEqual([
    {
      ...PLAIN,
      name: 'small',
      req: '1',
      features: ['fast'],
      optional: true,
      default_features: false,
      package: 'Up_Per',
    },
    { ...PLAIN, name: 'tried', req: '1.0.0', kind: 'dev' },
    { ...PLAIN, name: 'made', req: '=1.0.0', kind: 'build' },
    { ...PLAIN, name: 'unixy', req: '~1.0', target: 'cfg(unix)' },
  ])
})

test('a dependency is in crates.io, in this registry at any of its addresses, or in another one', () => {
  const { deps } = entryOf(`
[dependencies]
a = "1"
b = { version = "1", registry-index = "sparse+https://packages.example.org/cargo/index/" }
c = { version = "1", registry-index = "sparse+https://other.example.org/index/" }
d = { version = "1", registry-index = "https://other.example.org/git/cargo/index/" }`)
  expect(deps.map(({ registry }: { registry: unknown }) => registry)).toEqual([
    'https://github.com/rust-lang/crates.io-index',
    null,
    'sparse+https://other.example.org/index/',
    'https://other.example.org/git/cargo/index/',
  ])
  expect(isOwnIndex('sparse+https://example.org/team/cargo/index/')).toBe(true)
})

test('features with newer syntax are apart, and make it a line of version 2', () => {
  const features =
    '[features]\ndefault = ["quick"]\nquick = ["small/fast"]\nextra = ["dep:maybe"]\nmore = ["a?/b"]'
  expect(entryOf(features)).toMatchObject({
    features: { default: ['quick'], quick: ['small/fast'] },
    features2: { extra: ['dep:maybe'], more: ['a?/b'] },
    v: 2,
  })
})

test('links and a plain rust-version are there; a rust-version that would hide the line is left out', () => {
  const rust = (version: string) =>
    entryOf(`[package]\nlinks = "z"\nrust-version = ${JSON.stringify(version)}`)
  expect(rust('1.70')).toMatchObject({ links: 'z', rust_version: '1.70' })
  for (const version of ['>=1.70', '^1', '1.70.0-nightly', '01.2', '1.2.3.4', ''])
    expect(rust(version), version).not.toHaveProperty('rust_version')
})

test('each version has a line, yanked ones included, unless it is no crate or has no archive', () => {
  const manifest = '[package]\nname = "Rich"'
  const versions = [
    described(manifest, { yanked: true }),
    described(manifest),
    described(manifest, { content: undefined as never }),
    { ...described(manifest), facts: NO_INDEX_METADATA },
  ]
  const lines = indexFileOf({ ref, versions }).split('\n')
  expect(lines).toHaveLength(3)
  expect(lines.slice(0, 2).map((line) => JSON.parse(line).yanked)).toEqual([true, false])
  expect(lines[2]).toBe('')
  expect(indexFileOf({ ref, versions: versions.slice(2) })).toBe('')
})
