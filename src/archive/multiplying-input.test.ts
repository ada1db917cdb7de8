// Small inputs that would take a multiple of their size in memory or time.
import { describe, expect, test } from 'vitest'
import { tarGzOf } from '../../test/integration/wheel-fixture.js'
import { npmManifestOf } from '../formats/npm/archive/npm-manifest.js'
import { parseManifest } from '../formats/oci/archive/image-manifest.js'
import { listedAnnotations, manifestContents } from '../formats/oci/archive/stored-manifest.js'
import { readCoreMetadata } from '../formats/pypi/archive/core-metadata.js'
import { markdownOf } from '../formats/pypi/archive/long-description.js'
import { LIMITS } from '../model/limit.js'
import { once } from '../runtime/streams.js'
import { factsOf, readBin } from './index-metadata.js'
import { readArchive } from './inspect.js'
import { type ManifestName, readManifest } from './manifest.js'
import { namedReadme } from './readme.js'

const keys = (count: number): string[] => Array.from({ length: count }, (_, at) => `k${at}`)
const table = (count: number, value = '') => Object.fromEntries(keys(count).map((key) => [key, value]))

describe('the description of a Python package', () => {
  const url = `http://example.org/${'x'.repeat(10_000)}`
  const readmeOf = (rest: string): string => {
    const { readme } = readCoreMetadata(Buffer.from(`Name: a\nVersion: 1\n${rest}`), 'METADATA')
    return new TextDecoder().decode(readme)
  }

  test.each(['a_ ', '`a`_\n', 'a_\n===\n\n', '.. note:: a_\n'])(
    'stops expanding the reference in %j',
    (use) => {
      const markdown = markdownOf(`.. _a: ${url}\n\n${use.repeat(2_000)}`)
      expect(markdown.length).toBeLessThan(2 * LIMITS.readmeBytesMax)
    },
  )

  test('has all its links as far as it is stored', () => {
    const expected = `[a](${url}) `.repeat(20).slice(0, LIMITS.readmeBytesMax)
    expect(readmeOf(`\n.. _a: ${url}\n\n${'a_ '.repeat(2_000)}`)).toBe(expected)
  })

  test('fills a readme also if it is folded into more lines than are read', () => {
    const fields = `Description-Content-Type: text/markdown\rDescription: a${'\r\n        '.repeat(500_000)}b`
    expect(readmeOf(fields)).toBe('a'.padEnd(LIMITS.readmeBytesMax, '\n'))
  })
})

describe('the manifest of a package', () => {
  const json = (fields: object): string => JSON.stringify({ name: 'a', version: '1.0.0', ...fields })
  const toml = (rest: string): string => `[package]\nname = "a"\nversion = "1.0.0"\n${rest}`
  const lines = (count: number): string =>
    keys(count)
      .map((key) => `${key} = "1"\n`)
      .join('')
  const read = (file: ManifestName, text: string) => readManifest(new Map([[file, Buffer.from(text)]]))
  const longTarget = toml(`[target.${'t'.repeat(100_000)}.dependencies]\n${lines(1_000)}`)

  test.each<[ManifestName, string, string]>([
    ['package.json', '200000 values', json({ a: Array(LIMITS.jsonValuesMax).fill(0) })],
    ['package.json', '256 levels', `{"private":${'['.repeat(50_000)}${']'.repeat(50_000)}}`],
    ['package.json', '4000 dependencies', json({ dependencies: 'b '.repeat(100_000) })],
    ['package.json', '10000 commands', json({ bin: keys(LIMITS.commandsMax + 1) })],
    ['package.json', '262144 bytes', json({ dependencies: table(1_000, '1 '.repeat(250)) })],
    ['Cargo.toml', '50000 of the characters', toml(`${'a.'.repeat(100_000)}a = 1`)],
    ['Cargo.toml', '256 levels', toml(`${'a.'.repeat(20_000)}a = 1`)],
    ['Cargo.toml', '100000000 characters in the index', longTarget],
    ['package.toml', '4000 dependencies', toml(`[dependencies]\n${lines(4_001)}`)],
  ])('%s is refused for its %s', (file, why, text) => {
    expect(() => read(file, text)).toThrow(why)
  })

  test('gives no index metadata with a repeated target, also if it is not the one that is published', () => {
    const files = { beside: new Set<string>(), fileCount: 1, unpackedBytes: 1 }
    expect(() => factsOf(new Map([['Cargo.toml', Buffer.from(longTarget)]]), files)).toThrow('its targets')
  })

  test('of a pack has only its first keys checked for misspellings', () => {
    expect(() => read('gpack.toml', toml('licence = "MIT"'))).toThrow('"licence" is unknown')
    const many = toml(`${'k'.repeat(1_000_000)} = 1\n${lines(256)}licence = "MIT"`)
    expect(read('gpack.toml', many)?.metadata.id.name).toBe('a')
  })

  test('names no file by a longer path than an archive can have', () => {
    const path = `a${'/b/..'.repeat(1_000)}`
    expect(readBin([path, { toString: 1 }, 'b'], 'a')).toEqual([{ name: 'b', value: 'b' }])
    expect(namedReadme(path)).toBeUndefined()
    expect(JSON.parse(npmManifestOf({ directories: { bin: path } }, ['a/run']) ?? '').bin).toBeUndefined()
  })

  test('has a limited number of commands, also through directories.bin', () => {
    const many = keys(LIMITS.commandsMax + 1)
    const long = keys(2_000).map((key) => key.padEnd(1_000, 'x'))
    expect(() => readBin(many, 'a')).toThrow('10000 commands')
    for (const files of [many, long])
      expect(npmManifestOf({ directories: { bin: '.' } }, files)).toBeUndefined()
  })

  test("is not expanded by npm's library if it is very large, nor by a request with too many values", () => {
    const fields = { keywords: 'a, '.repeat(100_000) }
    const request = json({ added: Array(LIMITS.jsonValuesMax).fill(0) })
    expect(npmManifestOf(fields, [], request)).toBe(JSON.stringify(fields))
  })
})

test('an archive is refused once its paths exceed their limit', { timeout: 120_000 }, async () => {
  const folder = `package/${`${'a'.repeat(250)}/`.repeat(4)}`
  const archive = tarGzOf(keys(33_200).map((key) => [folder + key, '']))
  await expect(readArchive(once(archive))).rejects.toThrow(`${LIMITS.archivePathsBytesMax} bytes of paths`)
})

describe('the manifest of an image', () => {
  const manifest = (fields: object) =>
    Buffer.from(JSON.stringify({ schemaVersion: 2, manifests: [], ...fields }))

  test('is refused with too many values, and is shown without contents if it is stored already', () => {
    const bytes = manifest({ annotations: table(LIMITS.manifestValuesMax) })
    expect(() => parseManifest(bytes)).toThrow('more than 65536 values')
    expect(manifestContents(bytes)).toMatchObject({ isOmitted: true })
    expect(listedAnnotations(bytes)).toEqual({})
  })

  test('is listed with its annotations up to their limits, however large its other fields are', () => {
    const annotations = table(LIMITS.listedAnnotationsMax)
    expect(listedAnnotations(manifest({ other: table(100_000), annotations }))).toEqual(annotations)
    for (const fields of [
      { annotations: { ...annotations, more: '' } },
      { annotations: { a: 'x'.repeat(LIMITS.listedAnnotationsBytesMax) } },
    ])
      expect(listedAnnotations(manifest(fields))).toEqual({})
  })
})
