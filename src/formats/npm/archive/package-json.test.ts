import fc from 'fast-check'
import semver from 'semver'
import { describe, expect, it } from 'vitest'
import { type ManifestOptions, readManifest } from '../../../archive/manifest.js'
import { readPackageJson } from './package-json.js'

const raw = (fields: object) => readPackageJson(JSON.stringify({ name: 'x', version: '1.0.0', ...fields }))

function dependencies(fields: object, options?: ManifestOptions): string[] {
  const bytes = new TextEncoder().encode(JSON.stringify({ name: 'x', version: '1.0.0', ...fields }))
  const manifest = readManifest(new Map([['package.json', bytes]]), options)
  return (manifest?.metadata.dependencies ?? []).map(
    (each) => `${each.kind} ${each.name} ${each.requirement}`,
  )
}

describe('"private"', () => {
  it.each([true, 'true', 'false', 1, {}, []])(
    '%j keeps a package from being published, as with npm',
    (value) => {
      expect(raw({ private: value }).keptPrivate).toBe(`"private": ${JSON.stringify(value)}`)
    },
  )

  it.each([false, null, '', 0, undefined])('%j does not', (value) => {
    expect(raw({ private: value }).keptPrivate).toBeUndefined()
  })
})

describe('a form that npm puts right', () => {
  it.each([
    [{ keywords: 'parser, yaml' }, { keywords: ['parser', 'yaml'] }],
    [{ keywords: 'parser,\n yaml,fast ' }, { keywords: ['parser', 'yaml,fast'] }],
    [{ keywords: ['a, b', '', 7] }, { keywords: ['a, b'] }],
    [{ keywords: { a: 1 } }, { keywords: [] }],
    [
      { author: { name: 'Ada', mail: 'a@example.org', web: 'example.org' } },
      { authors: ['Ada <a@example.org> (example.org)'] },
    ],
    [{ licence: 'MIT' }, { license: 'MIT' }],
    [{ license: ['MIT', { type: 'ISC' }] }, { license: 'MIT OR ISC' }],
    [{ licenses: { type: 'MIT' } }, { license: 'MIT' }],
    [{ repositories: [{ url: 'https://example.org/r' }] }, { repository: 'https://example.org/r' }],
  ])('%j is read as %j', (fields, expected) => {
    expect(raw(fields)).toMatchObject(expected)
  })

  it('is a version, cleaned as node-semver does', () => {
    const version = fc
      .tuple(
        fc.constantFrom('', '', 'v', '=', '= v', 'x'),
        fc.array(fc.constantFrom('0', '1', '01', '20', '00'), { minLength: 2, maxLength: 4 }),
        fc.constantFrom('', '-rc.1', 'beta', '-01.0a.00', '-', '--', '+b.01', 'rc+b', '-a..b', '.'),
      )
      .map(([prefix, numbers, end]) => prefix + numbers.join('.') + end)
    fc.assert(
      fc.property(version, (text) => {
        const cleaned = semver.clean(text, true)
        // semver.clean drops build metadata, and the manifest keeps it.
        if (cleaned !== null) expect(raw({ version: text }).version?.split('+')[0]).toBe(cleaned)
      }),
      { seed: 1, numRuns: 1_000 },
    )
  })

  it('is a list or a text of dependencies', () => {
    expect(dependencies({ dependencies: ['a', 'b@^1.0.0', 'c >=2.0.0', '@s/d@3.0.0'] })).toEqual([
      'normal a *',
      'normal b ^1.0.0',
      'normal c >=2.0.0',
      'normal d =3.0.0',
    ])
    expect(dependencies({ dependencies: 'a, b@^1.0.0' })).toEqual(['normal a *', 'normal b ^1.0.0'])
  })
})

describe('devDependencies', () => {
  it('in any form keep no package from being published', () => {
    const devDependencies = {
      a: 'workspace:*',
      b: 'latest',
      c: `https://example.org/${'é'.repeat(2_000)}`,
      d: { not: 'text' },
      '@Up/e': '^1.0.0',
      f: '^1.0.0',
      // The package itself.
      x: 'file:.',
      X: '^0.1.0',
    }
    const expected = ['dev a', 'dev b', 'dev c', 'dev d'].map((each) => `${each} unresolvable`)
    expect(dependencies({ devDependencies })).toEqual([...expected, 'dev f ^1.0.0'])
    expect(dependencies({ devDependencies }, { foreign: 'keep' })).toEqual(dependencies({ devDependencies }))
  })
})
