import { crc32 } from 'node:zlib'
import { Zip, ZipDeflate } from 'fflate'
import { describe, expect, test } from 'vitest'
import {
  type Distribution,
  type Entries,
  longs,
  sdistOf,
  shorts,
  tarGzOf,
  wheelOf,
  zipOf,
} from '../../../../test/integration/wheel-fixture.js'
import { fileInMemory, type StoredFile } from '../../../archive/stored-file.js'
import { encodePaxRecord } from '../../../archive/tar-header.js'
import { LIMITS } from '../../../model/limit.js'
import { checkMetadata } from '../../../model/metadata-rules.js'
import type { ZipMember } from '../../../model/release-file.js'
import { readCoreMetadata } from './core-metadata.js'
import { inspectDistribution, readZipMember } from './distribution.js'
import { parseDistributionName } from './file-name.js'
import { licenseOf } from './license.js'
import { markdownOf } from './long-description.js'

const [WHEEL, SDIST] = ['demo-1.0-py3-none-any.whl', 'demo-1.0.tar.gz']
const UNICODE_PATH = 0x7075
const HEAD = 'Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n'
const info = (metadata = HEAD, folder = 'demo-1.0.dist-info'): Entries => [
  [`${folder}/METADATA`, metadata],
  [`${folder}/WHEEL`, 'Wheel-Version: 1.0\n'],
  [`${folder}/RECORD`, ''],
]
const zip = (...more: Entries) => zipOf([...info(), ...more])
const tar = (...more: Entries) => tarGzOf([['demo-1.0/PKG-INFO', HEAD], ...more])
const link = (path: string, target: string, type = '2'): Entries => [
  ['pax', encodePaxRecord('linkpath', target), 'x'],
  [path, '', type],
]
const inspect = ({ name, bytes }: Distribution) => inspectDistribution(name, fileInMemory(bytes))
const read = (fields: string, encoding?: 'latin1') =>
  readCoreMetadata(Buffer.from(HEAD + fields, encoding), 'METADATA')

/** Overwrites a field of the first entry. @param at its offset in the local header */
function patched(bytes: Buffer, at: number, value: Buffer, where: 'local' | 'both' = 'both'): Buffer {
  value.copy(bytes, at)
  if (where === 'both') value.copy(bytes, bytes.indexOf('PK\x01\x02') + at + 2)
  return bytes
}

/** Returns a wheel of a writer that cannot seek. @param extra extra fields of its first entry, which is then named `a` */
function streamed(extra: Record<number, Uint8Array> = {}): Buffer {
  const chunks: Uint8Array[] = []
  const writer = new Zip((_, chunk) => chunks.push(chunk))
  const isRenamed = Object.keys(extra).length > 0
  for (const [at, [path, content]] of info().entries()) {
    const entry = at === 0 && isRenamed ? Object.assign(new ZipDeflate('a'), { extra }) : new ZipDeflate(path)
    writer.add(entry)
    entry.push(Buffer.from(content), true)
  }
  writer.end()
  return Buffer.concat(chunks)
}

describe('names of files', () => {
  test.each([
    ['Zope.Interface-4.1.3-cp27-none-win32.whl', undefined, 'zope-interface 4.1.3 wheel'],
    ['a-1!2.0+cpu-7b-py3-none-any.whl', undefined, 'a 1!2.0+cpu wheel'],
    ['Flask-SQLAlchemy-0.9-beta.tar.gz', undefined, 'flask-sqlalchemy 0.9b0 sdist'],
    ['demo-2-1.zip', undefined, 'demo 2.post1 sdist'],
    ['demo-2-1.zip', 'pypi:Demo_2', 'demo-2 1 sdist'],
    ['demo-2.zip', 'other', 'demo 2 sdist'],
  ])('%s of %s is %s', (name, known, expected) => {
    const found = parseDistributionName(name, known)
    expect(`${found?.project} ${found?.version} ${found?.kind}`).toBe(expected)
  })

  test.each([
    'a.zip',
    'a-x.zip',
    'a-1.egg',
    '../a-1.zip',
    'a-1-none-any.whl',
    'a-1-x-py3-none-any.whl',
    'a-1-py3.-none-any.whl',
    'a-1.zip\n',
  ])('%j is no distribution', (name) => expect(parseDistributionName(name)).toBeUndefined())

  test('spellings of one file have one identity, and other files another', () => {
    const groups = [
      ['a_b-1.0-py2.py3-none-any.whl', 'A.B-1.0.0-py3.PY2.py3-none-any.whl'],
      ['a_b-1-1-py2.py3-none-any.whl', 'a_b-1-01-py2.py3-none-any.whl'],
      ['a_b-1.post1-py2.py3-none-any.whl'],
      ['a_b-1+cpu-py2.py3-none-any.whl'],
      ['a_b-1-py3-none-any.whl'],
      ['a_b-1.tar.gz', 'A-b-1.0.tar.gz'],
      ['a_b-1.zip'],
    ].map((names) => [...new Set(names.map((name) => parseDistributionName(name)?.identity))])
    expect(groups.map((each) => each.length)).toEqual(groups.map(() => 1))
    expect(new Set(groups.flat()).size).toBe(groups.length)
  })
})

describe('metadata', () => {
  test('a wheel and a source archive say the same, and only the wheel serves its metadata', async () => {
    const options = {
      name: 'Demo.Pkg',
      version: '1.0+cpu',
      requiresPython: '>=3.9',
      readme: '# Demo',
      license: 'MIT',
    }
    const [wheel, sdist] = [await inspect(wheelOf(options)), await inspect(sdistOf(options))]
    expect(wheel.metadata).toMatchObject({
      id: { name: 'pypi:demo-pkg', version: '1.0+cpu' },
      license: 'MIT',
    })
    expect(sdist).toMatchObject({
      metadata: wheel.metadata,
      indexMetadata: { requiresPython: '>=3.9', coreMetadata: undefined },
    })
    const [file, member] = [
      fileInMemory(wheelOf(options).bytes),
      wheel.indexMetadata?.coreMetadata as ZipMember,
    ]
    expect(Buffer.from(await readZipMember(file, member)).toString()).toMatch(/^Metadata-Version.*# Demo$/s)
    const other = fileInMemory(wheelOf({ ...options, license: 'ISC' }).bytes)
    await expect(readZipMember(other, member)).rejects.toMatchObject({ reason: 'HASH_MISMATCH' })
  })

  test('an old file has latin-1, CRLF, UNKNOWN and a folded description', () => {
    const fields =
      'Summary: Caf\xe9\nHome-page: UNKNOWN\nAuthor: Team\nAuthor-email: team@example.com\nKeywords: a b a\nDescription: Demo\n        ====\n        \n        Text\nLicense: UNKNOWN\n'
    const { metadata, readme } = read(fields.replaceAll('\n', '\r\n'), 'latin1')
    expect(metadata).toMatchObject({
      description: 'Café',
      authors: ['Team <team@example.com>'],
      keywords: ['a', 'b'],
    })
    expect([metadata.homepage, metadata.license]).toEqual([undefined, undefined])
    expect(Buffer.from(readme ?? []).toString()).toBe('# Demo\n\nText\n')
  })

  test('links are found by their label, and only web addresses count', () => {
    const { metadata } = read(
      'Home-page: javascript:x\nProject-URL: Home Page, https://example.com\nProject-URL: Source-Code, https://example.com/git\n',
    )
    expect(metadata).toMatchObject({ homepage: 'https://example.com', repository: 'https://example.com/git' })
  })

  test('dependencies keep their markers, without repeats and without the project itself', () => {
    const given = ['c;extra=="x"', 'A.b[x] (>=1)', 'a_b[x]>=1', 'Demo[x]; extra == "all"', 'd']
    const { dependencies } = read(given.map((each) => `Requires-Dist: ${each}\n`).join('')).metadata
    expect(dependencies.map((each) => `${each.kind} ${each.name} ${each.originalRequirement}`)).toEqual([
      'normal pypi:a-b [x]>=1',
      'normal pypi:d *',
      'optional pypi:c *; extra=="x"',
    ])
  })

  test.each([1, 600])('metadata beyond all limits is trimmed, with texts of %i characters', (length) => {
    const many = (count: number, line: (text: string) => string) =>
      Array.from({ length: count }, (_, at) => line(`${at}${'é'.repeat(length)}\0`)).join('')
    const { metadata, readme } = read(
      [
        many(2_100, (text) => `Requires-Dist: a; "${text}"\n`),
        many(
          300,
          (text) => `Keywords: ${text}\nClassifier: Topic :: ${text}\nClassifier: License :: ${text}\n`,
        ),
        `Summary: ${'😀'.repeat(9_000)}\nAuthor-email: ${many(300, (text) => `${text},`)}\n\n${'é'.repeat(200_000)}`,
      ].join(''),
    )
    checkMetadata(metadata)
    expect(metadata.dependencies.length).toBeGreaterThan(100)
    expect(readme?.length).toBe(LIMITS.readmeBytesMax)
  })

  test.each([
    ['Apache License, Version 2.0', [], 'Apache-2.0'],
    ['MIT License\n  \n  Copyright', [], 'MIT'],
    ['GPLv3+', [], 'GPL-3.0-or-later'],
    ['MIT OR Apache-2.0', ['MIT License'], 'MIT OR Apache-2.0'],
    ['GPL', ['GNU General Public License v2 (GPLv2)'], 'GPL-2.0-only'],
    ['GPL', ['MIT License'], 'GPL AND MIT'],
    ['Dual License', ['BSD License', 'Apache Software License'], 'BSD OR Apache-2.0'],
    ['Permission is granted\n  to all', [], undefined],
    ['Permission is granted '.repeat(9), [], undefined],
    ['Internal use', [], 'Internal use'],
  ])('the license %j with %j is %s', (field, names, expected) => {
    expect(
      licenseOf(
        field,
        names.map((name) => `License :: OSI Approved :: ${name}`),
      ),
    ).toBe(expected)
  })

  test.each([
    ['text/plain', 'a ``` b', '````\na ``` b\n````\n'],
    ['', '# A\n\n[b](https://example.com)', '# A\n\n[b](https://example.com)'],
    ['', '===\n A\n===\n\nBcd\n---\n|badge|\n\n.. |badge| image:: x\n   :alt: y', '# A\n\n## Bcd\n'],
    [
      'text/x-rst',
      'Run::\n\n  a_\n\n.. code:: python\n   :linenos:\n\n   b\n\n>>> c',
      'Run:\n\n```\na_\n```\n\n```python\nb\n```\n\n```pycon\n>>> c\n```\n',
    ],
    ['text/x-rst', '`A <http://a>`_, b_, :mod:`c`\n\n.. _B: http://b', '[A](http://a), [b](http://b), `c`\n'],
    ['text/x-rst', 'See `the\nmanual <http://a>`_.', 'See [the manual](http://a).\n'],
  ])('a description of type %j becomes Markdown: %j', (type, text, expected) =>
    expect(markdownOf(text, type)).toBe(expected),
  )
})

describe('archives', () => {
  test.each<[string, string, Uint8Array]>([
    [
      'links, a repeated file and other PKG-INFO',
      SDIST,
      tar(
        ...link('demo-1.0/a/b', '../c'),
        ...link('demo-1.0/d', 'demo-1.0/c', '1'),
        ['./demo-1.0/PKG-INFO', HEAD],
        ['demo-1.0/x.egg-info/PKG-INFO', ''],
      ),
    ],
    ['sizes that follow the data', WHEEL, streamed()],
    ['zeros behind the gzip', SDIST, Buffer.concat([tar(), Buffer.alloc(99)])],
    [
      'an old zip',
      'Demo-1.0.0.zip',
      zipOf([
        ['Demo-1.0/', ''],
        ['Demo-1.0/PKG-INFO', HEAD],
      ]),
    ],
    [
      'a bundled .dist-info, and names that differ in case',
      WHEEL,
      zip(['demo/x-1.dist-info/METADATA', ''], ['a', ''], ['A', '']),
    ],
    [
      'an escaped local version',
      'demo-1.0+a-py3-none-any.whl',
      zipOf(info(HEAD.replace('1.0', '1.0+a'), 'Demo-1.0_a.dist-info')),
    ],
  ])('accepted: %s', async (_, name, bytes) =>
    expect((await inspect({ name, bytes })).metadata.id.name).toBe('pypi:demo'),
  )

  test.each<[string, Uint8Array]>([
    ['other-1.0-py3-none-any.whl', zip()],
    ['demo-1.0+cpu-py3-none-any.whl', zip()],
    ['demo-1.1.tar.gz', tar()],
    [WHEEL, zipOf(info(HEAD, 'demo_x-1.0.dist-info'))],
    [WHEEL, zipOf(info(HEAD, 'demo-2.dist-info'))],
  ])('name, folder and metadata disagree: %s', (name, bytes) =>
    expect(inspect({ name, bytes })).rejects.toMatchObject({ reason: 'MANIFEST_MISMATCH' }),
  )

  const overlapping = () => {
    const bytes = zip(['a', 'x'], ['b', 'x'])
    bytes.writeUInt32LE(bytes.readUInt32LE(bytes.length - 22 - 47 - 5), bytes.length - 22 - 5)
    return bytes
  }
  test.each<[string, string, () => Uint8Array]>([
    ['is not named', 'demo.whl', zip],
    ['no .dist-info', WHEEL, () => zipOf([])],
    ['two .dist-info', WHEEL, () => zip(['b-1.dist-info/x', ''])],
    ['no "demo-1.0.dist-info/METADATA"', WHEEL, () => zipOf(info().slice(1))],
    ['no "demo-1.0.dist-info/RECORD"', WHEEL, () => zipOf(info().slice(0, 2))],
    ['has no Name', WHEEL, () => zipOf(info('Version: 1.0'))],
    ['has Version twice', WHEEL, () => zipOf(info(`${HEAD}version: 2`))],
    ['byte order mark', WHEEL, () => zipOf(info(`\ufeff${HEAD}`))],
    ['two entries named "a/b"', WHEEL, () => zip(['a/b', ''], ['./a\\b', ''])],
    [
      'two entries named "demo-1.0.dist-info/metadata"',
      WHEEL,
      () => zip(['demo-1.0.dist-info/metadata', '']),
    ],
    ...['../a', '/a', 'a/../../b', 'a\\..\\b', 'C:a'].map((path): [string, string, () => Buffer] => [
      `${JSON.stringify(path)} leads out`,
      WHEEL,
      () => zip([path, '']),
    ]),
    ['NUL', WHEEL, () => zip(['a\0b', ''])],
    ['encrypted', WHEEL, () => patched(zip(), 6, shorts(1))],
    ['unusual way (12)', WHEEL, () => patched(zip(), 8, shorts(12))],
    ['checksum is wrong', WHEEL, () => patched(zip(), 14, longs(1))],
    ['more than the declared 9 bytes', WHEEL, () => patched(zip(), 22, longs(9))],
    ['but 999 are declared', WHEEL, () => patched(zip(), 22, longs(999))],
    ['disagrees with the directory', WHEEL, () => patched(zip(), 30, Buffer.from('x'), 'local')],
    ['local header that disagrees', WHEEL, () => patched(zip(), 18, longs(1), 'local')],
    ['the directory does not list', WHEEL, () => patched(zip(), 18, longs(1))],
    [
      'entry "demo-1.0.dist-info/METADATA" has a local',
      WHEEL,
      () => streamed({ [UNICODE_PATH]: Buffer.from('\x01....demo-1.0.dist-info/METADATA') }),
    ],
    ['overlaps', WHEEL, overlapping],
    ['data before', WHEEL, () => Buffer.concat([zip(), zip()])],
    ['data after', WHEEL, () => Buffer.concat([zip(), Buffer.from('x')])],
    ['has no end', WHEEL, () => zip().subarray(0, -1)],
    ['not a valid .tar.gz: incorrect header', SDIST, zip],
    ['not a valid .tar.gz: unexpected end', SDIST, () => tar().subarray(0, -9)],
    ['not a valid .tar.gz', SDIST, () => Buffer.concat([tar(), zip()])],
    ['other data after', SDIST, () => Buffer.concat([tar(), Buffer.alloc(9), zip()])],
    ['no PKG-INFO', SDIST, () => tarGzOf([['demo-1.0/a/PKG-INFO', HEAD]])],
    ['has both', SDIST, () => tar(['b/PKG-INFO', HEAD])],
    ['two entries', SDIST, () => tar(['demo-1.0/PKG-INFO', `${HEAD}\n`])],
    ['is a link', SDIST, () => tar(...link('demo-1.0/PKG-INFO', 'a'))],
    ['"../a" leads out', SDIST, () => tar(['../a', ''])],
    ['to "../a"', SDIST, () => tar(...link('demo-1.0/a', '../../a'))],
    ['to "/a"', SDIST, () => tar(...link('demo-1.0/a', '/a', '1'))],
    ['"a": it is a named pipe', SDIST, () => tar(['a', '', '6'])],
  ])('refused: %s', (text, name, make) =>
    expect(inspect({ name, bytes: make() })).rejects.toMatchObject({
      reason: 'ARCHIVE_INVALID',
      field: 'file',
      message: expect.stringContaining(text),
    }),
  )

  const declaring = (bytes: number, filler: Entries = []) =>
    patched(zipOf([['a', ''], ...info(), ...filler]), 22, longs(bytes))
  const { distributionUnpackedBytesMax: unpackedMax, distributionRatioMax: ratioMax } = LIMITS
  test.each<[keyof typeof LIMITS, string, () => Uint8Array]>([
    ['distributionUnpackedBytesMax', WHEEL, () => declaring(unpackedMax)],
    ['distributionUnpackedBytesMax', SDIST, () => tar(['a', new Uint8Array(unpackedMax)])],
    [
      'distributionMetadataBytesMax',
      WHEEL,
      () => patched(zip(), 22, longs(LIMITS.distributionMetadataBytesMax + 1)),
    ],
    ['distributionFieldsMax', WHEEL, () => zipOf(info(HEAD + 'a:\n'.repeat(LIMITS.distributionFieldsMax)))],
    ['textBytesMax', WHEEL, () => zipOf(info(`${HEAD}Requires-Python: ${'>1,'.repeat(400)}`))],
    ['archiveEntriesMax', WHEEL, () => listing(LIMITS.archiveEntriesMax + 1)],
  ])('%s refuses a %s', (limit, name, make) =>
    expect(inspect({ name, bytes: make() })).rejects.toMatchObject({
      reason: 'LIMIT_EXCEEDED',
      details: { limit: String(LIMITS[limit]) },
    }),
  )

  /** Only a directory, of one folder again and again. */
  function listing(count: number): Buffer {
    const record = zipOf([['a/', '']]).subarray(-22 - 48, -22)
    return Buffer.concat([
      Buffer.alloc(count * 48, record),
      longs(0x06054b50, 0, 0, count * 48, 0),
      shorts(0),
    ])
  }

  test('a longer list of files than the limit is not read', () =>
    expect(
      inspect({ name: WHEEL, bytes: listing(Math.ceil(LIMITS.distributionListBytesMax / 48)) }),
    ).rejects.toThrow(`the limit is ${LIMITS.distributionListBytesMax}`))

  test('a large wheel may unpack to a multiple of its size', async () => {
    const filler: Entries = Array.from({ length: 1_000 }, (_, at) => [`${at}`.padEnd(400, 'x'), ''])
    const max = declaring(0, filler).length * ratioMax
    expect(max).toBeGreaterThan(unpackedMax)
    await inspect({ name: WHEEL, bytes: declaring(max - 100, filler) })
    await expect(inspect({ name: WHEEL, bytes: declaring(max, filler) })).rejects.toThrow(
      `the limit is ${max}`,
    )
  })

  test('a wheel of 5 GiB with 12,000 files takes few reads, which skip its large file and are all closed', async () => {
    const small: Entries = Array.from({ length: 12_000 }, (_, at) => [`demo/${at}.py`, 'x'.repeat(99)])
    const [file, seen] = zip64Of(5 * 2 ** 30, [...small, ...info()])
    const { indexMetadata } = await inspectDistribution(WHEEL, file)
    expect(seen.reads).toBeLessThanOrEqual(5)
    expect(seen.bytes).toBeLessThan(8 * 2 ** 20)
    expect(seen.open).toBe(0)
    expect(Buffer.from(await readZipMember(file, indexMetadata?.coreMetadata as ZipMember)).toString()).toBe(
      HEAD,
    )
  })
})

/** Returns a zip64 of stored files. The first has `holeBytes` zeros, which need no memory. */
function zip64Of(holeBytes: number, entries: Entries) {
  const wide = (...numbers: number[]) => Buffer.from(BigUint64Array.from(numbers, BigInt).buffer)
  const [parts, directory]: [Buffer[], Buffer[]] = [[], []]
  let offset = 0
  for (const [path, content] of [['big', ''], ...entries] as const) {
    const [name, size] = [Buffer.from(path), offset === 0 ? holeBytes : content.length]
    const shared = Buffer.concat([shorts(45, 0, 0, 0, 0), longs(crc32(content), -1, -1), shorts(name.length)])
    parts.push(
      Buffer.concat([
        longs(0x04034b50),
        shared,
        shorts(20),
        name,
        shorts(1, 16),
        wide(size, size),
        Buffer.from(content),
      ]),
    )
    directory.push(
      longs(0x02014b50),
      shorts(45),
      shared,
      shorts(28, 0, 0, 0),
      longs(0, -1),
      name,
      shorts(1, 24),
      wide(size, size, offset),
    )
    offset += 50 + name.length + size
  }
  const [list, head] = [Buffer.concat(directory), parts[0] as Buffer]
  const rest = Buffer.concat([
    ...parts.slice(1),
    list,
    longs(0x06064b50, 44, 0, 0, 0, 0),
    wide(parts.length, parts.length, list.length, offset),
    longs(0x07064b50, 0),
    wide(offset + list.length),
    longs(1, 0x06054b50, 0, -1, -1, -1),
    shorts(0),
  ])
  const [seen, restStart] = [{ reads: 0, open: 0, bytes: 0 }, head.length + holeBytes]
  const file: StoredFile = {
    sizeBytes: restStart + rest.length,
    async *read(start, lengthBytes) {
      seen.reads++
      seen.open++
      try {
        for (let at = start; at < start + lengthBytes; ) {
          const source =
            at >= restStart
              ? rest.subarray(at - restStart)
              : at < head.length
                ? head.subarray(at)
                : new Uint8Array(Math.min(9_999, restStart - at))
          const chunk = source.subarray(0, Math.min(9_999, start + lengthBytes - at))
          at += chunk.length
          seen.bytes += chunk.length
          yield chunk
        }
      } finally {
        seen.open--
      }
    },
  }
  return [file, seen] as const
}
