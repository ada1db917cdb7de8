import { describe, expect, it } from 'vitest'
import { LIMITS } from '../../model/limit.js'
import { type ManifestName, type ManifestOptions, readManifest } from '../manifest.js'

const read = (name: ManifestName, text: string, options?: ManifestOptions) =>
  readManifest(new Map([[name, Buffer.from(text)]]), options)

const OURS = '[package]\nname = "kit"\nversion = "1.0.0"\n'
const GGENS = `${OURS}category = "starter"\n`

describe('a manifest of ggen', () => {
  it('is read from pack.toml, with the tags of its metadata', () => {
    const text = `[pack]\nname = "kit"\nversion = "26.7.1"\ndescription = "Makes a kit"\nproduction_ready = true
      [pack.metadata]\ntags = ["a"]\nkeywords = ["b", "a"]\n[[gate]]\nname = "g"`
    expect(read('pack.toml', text)?.metadata).toEqual({
      id: { name: 'kit', version: '26.7.1' },
      kind: 'template',
      description: 'Makes a kit',
      authors: [],
      keywords: ['b', 'a'],
      categories: [],
      capabilities: [],
      dependencies: [],
    })
  })

  it.each(['gpack', 'package'])('is read from [%s] of gpack.toml, and named by its id', (table) => {
    const text = `[${table}]\nid = "org.example.kit"\nname = "The Kit"\nversion = "1.0.0"\nggen_compat = ">=1"`
    expect(read('gpack.toml', text)?.metadata.id).toEqual({ name: 'org.example.kit', version: '1.0.0' })
  })

  it('is read from package.toml, with author, category, and lists that are wrapped in tables', () => {
    const text = `${GGENS}author = "a team"\ndependencies = []\n[package.tags]\ntags = ["x"]
      [package.capabilities]\nlanguages = ["go"]\n[dependencies]\nrequired = []\n[anything]\nkey = 1`
    expect(read('package.toml', text)).toMatchObject({
      isGgen: true,
      warnings: [],
      metadata: { authors: ['a team'], categories: ['starter'], keywords: ['x'], capabilities: [] },
    })
  })

  it('keeps a namespace, but not an id in its place', () => {
    expect(read('package.toml', `${GGENS}namespace = "acme"`)?.metadata.id.namespace).toBe('acme')
    const manifest = read('package.toml', `${GGENS}namespace = "org.example.kit"`)
    expect(manifest?.metadata.id).toEqual({ name: 'kit', version: '1.0.0' })
    expect(manifest?.warnings).toEqual([expect.stringContaining('"org.example.kit"')])
  })

  it.each([
    [`${GGENS}licence = "MIT"`, '"licence" is unknown'],
    [`${GGENS}descritpion = "x"`, '"descritpion" is unknown'],
    [`${GGENS}tag = ["x"]`, '"tag" is unknown'],
    [`${GGENS}[dependecies]`, '"dependecies" is unknown'],
    [`${GGENS}license = 1`, 'package.license is 1, which is not text'],
    [`${OURS}colour = "red"`, '"colour" is unknown'],
    [`${OURS}[needs]`, '"needs" is unknown'],
    ['[marketplace]', 'it has no [package] table'],
  ])('%j is refused', (text, why) => {
    expect(() => read('package.toml', text)).toThrow(why)
  })

  it('has its description cut between characters, only if it is too long', () => {
    const withText = (text: string) => read('package.toml', `${GGENS}description = "${text}"`)
    const fits = 'é'.repeat(LIMITS.descriptionBytesMax / 2)
    expect(withText(fits)).toMatchObject({ metadata: { description: fits }, warnings: [] })
    expect(withText(`${fits}x`)).toMatchObject({
      metadata: { description: `${fits.slice(2)}…` },
      warnings: [expect.stringContaining('cut to 8192 bytes')],
    })
  })
})

describe('the dependencies in a manifest of ggen', () => {
  it.each([
    ['[dependencies]\nserde = { version = "1", features = ["derive"] }', 'serde (1)'],
    ['[dependencies]\nrust_impl = "src/rust/"', 'rust_impl (src/rust/, not a version range)'],
    ['[dependencies.rust]\ntokio = "1"', 'rust ({"tokio":"1"}, not a version range)'],
    ['[dependencies]\nrequired = ["core"]', 'core (*)'],
    ['dependencies = ["core@1.2"]', 'core (1.2)'],
    ['[[dependencies]]\npack_id = "core"\nversion = "2"', 'core (2)'],
  ])('in the form %j are refused, or ignored with a warning', (lines, named) => {
    for (const foreign of ['refuse', 'keep'] as const)
      expect(() => read('package.toml', GGENS + lines, { foreign })).toThrow(
        expect.objectContaining({
          message: expect.stringContaining(named),
          help: expect.stringContaining('--ignore-dependencies'),
        }),
      )
    expect(read('package.toml', GGENS + lines, { ggenDependencies: 'ignore' })).toMatchObject({
      metadata: { dependencies: [] },
      warnings: [expect.stringContaining(named)],
    })
  })

  it('are kept on request, if they are version ranges', () => {
    const keep = (lines: string) => read('package.toml', GGENS + lines, { ggenDependencies: 'keep' })
    expect(keep('[dependencies]\nbase = "=1.0.0"\noptional = ["extra"]')?.metadata.dependencies).toEqual([
      { name: 'base', requirement: '=1.0.0', kind: 'normal' },
      { name: 'extra', requirement: '*', kind: 'optional' },
    ])
    expect(() => keep('[dependencies]\nrust_impl = "src/rust/"')).toThrow('not a version range')
  })

  it('do not change the meaning of a package.toml of this registry', () => {
    expect(
      read('package.toml', `${OURS}[dependencies]\nbase = "1"`, { ggenDependencies: 'ignore' }),
    ).toMatchObject({
      isGgen: false,
      metadata: { kind: 'library', dependencies: [{ name: 'base' }] },
    })
  })
})
