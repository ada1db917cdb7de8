import { describe, expect, it } from 'vitest'
import { DecodeError } from '../model/codec.js'
import { decodeIndexMetadata, encodeIndexMetadata, type IndexMetadata } from '../model/index-metadata.js'
import { factsOf } from './index-metadata.js'
import type { ManifestName } from './manifest.js'

function facts(files: Partial<Record<ManifestName, string>>, ...beside: string[]): IndexMetadata {
  const encoder = new TextEncoder()
  const entries = Object.entries(files).map(
    ([name, text]) => [name as ManifestName, encoder.encode(text)] as const,
  )
  return factsOf(new Map(entries), { beside: new Set(beside), fileCount: 3, unpackedBytes: 4_096 })
}

function npm(manifest: object, ...beside: string[]) {
  return facts({ 'package.json': JSON.stringify(manifest) }, ...beside).npm
}

const NOTHING = {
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

describe('the facts of a package.json', () => {
  it('are its commands, engines, platforms and whether it runs code when it is installed', () => {
    const manifest = {
      name: 'web',
      bin: { web: './cli.js', 'web-dev': 'dev.js' },
      engines: { node: '>=20', npm: '^10' },
      os: ['linux', '!win32'],
      cpu: 'x64',
      libc: ['glibc'],
      scripts: { postinstall: 'node build.js' },
    }
    expect(npm(manifest)).toEqual({
      ...NOTHING,
      bin: [
        { name: 'web', value: 'cli.js' },
        { name: 'web-dev', value: 'dev.js' },
      ],
      engines: [
        { name: 'node', value: '>=20' },
        { name: 'npm', value: '^10' },
      ],
      os: ['linux', '!win32'],
      cpu: ['x64'],
      libc: ['glibc'],
      hasInstallScript: true,
    })
    expect(npm({ name: 'web', scripts: { test: 'vitest', install: '' }, engines: ['node'] })).toEqual(NOTHING)
  })

  it('a single command has the name of the package, without its scope', () => {
    expect(npm({ name: '@acme/web', bin: 'cli.js' })?.bin).toEqual([{ name: 'web', value: 'cli.js' }])
    expect(npm({ name: 'web', bin: ['bin/a.js'] })?.bin).toEqual([{ name: 'a.js', value: 'bin/a.js' }])
  })

  it('no command leaves its folder', () => {
    const bin = { '../../usr/bin/ls': '../../../etc/passwd', '..': 'x.js', 'c:\\evil': 'a\\b.js', none: 7 }
    expect(npm({ name: 'web', bin })?.bin).toEqual([
      { name: 'evil', value: 'a/b.js' },
      { name: 'ls', value: 'etc/passwd' },
    ])
  })

  it('a binding.gyp is built at installation, unless the manifest says no', () => {
    expect(npm({ name: 'web' }, 'binding.gyp')?.hasInstallScript).toBe(true)
    expect(npm({ name: 'web', gypfile: false }, 'binding.gyp')?.hasInstallScript).toBe(false)
  })

  it('are its dependencies as written, also those that this registry cannot express', () => {
    const manifest = {
      dependencies: { b: '^1', a: 'npm:other@~2', c: 'file:../c', odd: 7 },
      optionalDependencies: { d: 'latest' },
      peerDependencies: { react: '>=18', vue: '*' },
      peerDependenciesMeta: { vue: { optional: true }, react: {} },
      bundledDependencies: ['b'],
    }
    expect(npm(manifest, 'npm-shrinkwrap.json')).toEqual({
      ...NOTHING,
      dependencies: [
        { name: 'a', value: 'npm:other@~2' },
        { name: 'b', value: '^1' },
        { name: 'c', value: 'file:../c' },
      ],
      optionalDependencies: [{ name: 'd', value: 'latest' }],
      peerDependencies: [
        { name: 'react', value: '>=18' },
        { name: 'vue', value: '*' },
      ],
      optionalPeers: ['vue'],
      bundled: ['b'],
      hasShrinkwrap: true,
    })
    expect(npm({ dependencies: { a: '1' }, bundleDependencies: true })?.bundled).toEqual(['a'])
  })
})

describe('the facts of a Cargo.toml', () => {
  it('are its features, its native library and its Rust version', () => {
    const text = `
      [package]
      name = "zed"
      links = "z"
      rust-version = "1.74"
      [features]
      std = []
      default = ["std", "dep:serde"]
    `
    expect(facts({ 'Cargo.toml': text, 'package.json': '{"name":"zed"}' })).toEqual({
      npm: NOTHING,
      cargo: {
        dependencies: [],
        features: [
          { name: 'default', enables: ['std', 'dep:serde'] },
          { name: 'std', enables: [] },
        ],
        links: 'z',
        rustVersion: '1.74',
      },
    })
  })

  it('are its dependencies, with what cargo needs to choose them', () => {
    const text = `
      [package]
      name = "zed"
      [dependencies]
      plain = "1"
      [dependencies.json]
      version = "1.0.9"
      package = "serde_json"
      features = ["std"]
      default-features = false
      optional = true
      registry-index = "sparse+http://localhost:7701/cargo/index/"
      [build-dependencies]
      cc = "1"
      [target.'cfg(windows)'.dev-dependencies]
      winapi = "0.3"
    `
    const plain = {
      package: undefined,
      kind: 'normal',
      target: undefined,
      optional: false,
      defaultFeatures: true,
      features: [],
      registryIndex: undefined,
    }
    expect(facts({ 'Cargo.toml': text }).cargo?.dependencies).toEqual([
      { ...plain, name: 'plain', requirement: '1' },
      {
        ...plain,
        name: 'json',
        package: 'serde_json',
        requirement: '1.0.9',
        features: ['std'],
        defaultFeatures: false,
        optional: true,
        registryIndex: 'sparse+http://localhost:7701/cargo/index/',
      },
      { ...plain, name: 'cc', requirement: '1', kind: 'build' },
      { ...plain, name: 'winapi', requirement: '0.3', kind: 'dev', target: 'cfg(windows)' },
    ])
  })

  it('what comes from the workspace is absent', () => {
    const text = '[package]\nname = "zed"\nrust-version.workspace = true'
    expect(facts({ 'Cargo.toml': text }).cargo).toEqual({
      dependencies: [],
      features: [],
      links: undefined,
      rustVersion: undefined,
    })
  })
})

describe('encoded facts', () => {
  const all = facts({
    'package.json':
      '{"name":"a","bin":"a.js","engines":{"node":"20"},"os":["linux"],"dependencies":{"b":"1"}}',
    'Cargo.toml': '[package]\nname = "a"\nlinks = "z"\n[features]\na = ["b"]\n[dependencies]\nc = "1"',
  })

  it('decode to the same', () => {
    for (const each of [all, facts({ 'package.toml': '' })])
      expect(decodeIndexMetadata(encodeIndexMetadata(each))).toEqual(each)
    const bytes = encodeIndexMetadata(all)
    for (const wrong of [[], [9, ...bytes.slice(1)], [...bytes, 0]])
      expect(() => decodeIndexMetadata(Uint8Array.from(wrong))).toThrow(DecodeError)
  })

  it('have a limit', () => {
    const features = Array.from({ length: 5_000 }, (_, at) => `feature-with-a-long-name-${at} = []`).join(
      '\n',
    )
    const large = facts({ 'Cargo.toml': `[package]\nname = "a"\n[features]\n${features}` })
    expect(() => encodeIndexMetadata(large)).toThrow(/the limit is 131072/)
  })
})
