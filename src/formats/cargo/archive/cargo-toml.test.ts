import { describe, expect, it } from 'vitest'
import { type ManifestOptions, readManifest } from '../../../archive/manifest.js'
import { readCargoToml } from './cargo-toml.js'

const crate = (lines: string) => `[package]\nname = "x"\nversion = "1.0.0"\n${lines}`

function read(text: string, options?: ManifestOptions) {
  return readManifest(new Map([['Cargo.toml', new TextEncoder().encode(text)]]), options)
}

describe('publish', () => {
  it.each([
    ['publish = false', 'publish = false'],
    ['publish = []', 'publish = []'],
    ['publish = "false"', 'publish = "false"'],
    ['publish = ["other"]', 'publish = ["other"], which allows'],
  ])('%s keeps the crate from being published', (line, expected) => {
    expect(readCargoToml(crate(line)).keptPrivate).toContain(expected)
  })

  it.each(['', 'publish = true', 'publish = ["other", "ggen-market"]'])('%j does not', (line) => {
    expect(readCargoToml(crate(line)).keptPrivate).toBeUndefined()
  })
})

describe('a crate that is complete only in its workspace', () => {
  it.each([
    ['[package]\nname = "x"\nversion.workspace = true\n', 'package.version'],
    [crate('publish.workspace = true'), 'package.publish'],
    [crate('edition = { workspace = true }'), 'package.edition'],
    [crate('[dependencies]\nserde = { workspace = true, features = ["derive"] }'), 'dependencies.serde'],
    [crate('[dependencies.serde]\nworkspace = true'), 'dependencies.serde'],
    [
      crate('[target."cfg(unix)".dev-dependencies]\na.workspace = true'),
      'target.cfg(unix).dev-dependencies.a',
    ],
    [crate('[lints]\nworkspace = true'), 'lints'],
  ])('is refused, with the way out: %j', (text, field) => {
    expect(() => read(text)).toThrow(
      expect.objectContaining({
        message: `Cargo.toml cannot be read: it inherits ${field} from its workspace`,
        help: expect.stringContaining('cargo package'),
      }),
    )
  })

  it('is read by a server as far as it goes, which has taken such before', () => {
    expect(read(crate('license.workspace = true'), { foreign: 'keep' })?.metadata.id.name).toBe('x')
    expect(() => read('[package]\nname = "x"\nversion.workspace = true\n', { foreign: 'keep' })).toThrow(
      'from its workspace',
    )
  })

  it("is not one that holds the workspace, or a tool's own settings of that name", () => {
    const text = crate('[package.metadata.tool]\nworkspace = true\n[workspace]\nmembers = ["a"]\n')
    expect(read(text)?.metadata.id.name).toBe('x')
  })
})

describe('a development dependency', () => {
  it('by path alone does not keep the crate from being published', () => {
    const text = crate('[dev-dependencies]\nkit = { path = "../kit" }\n')
    expect(read(text)?.metadata.dependencies).toEqual([
      { name: 'kit', requirement: 'unresolvable', kind: 'dev', originalRequirement: '{"path":"../kit"}' },
    ])
  })
})

it('dependencies for building and testing are read in both spellings', () => {
  const text = crate('[build_dependencies]\ncc = "1"\n[target.x.dev_dependencies]\nkit = "2"\n')
  expect(read(text)?.metadata.dependencies).toMatchObject([
    { name: 'cc', kind: 'build' },
    { name: 'kit', kind: 'dev' },
  ])
})
