// Small answers of an upstream that would take a multiple of their size in memory or time.

import * as zlib from 'node:zlib'
import { expect, test } from 'vitest'
import { ScriptedUpstream, UPSTREAM } from '../../test/sim/scripted-upstream.js'
import { newPool } from '../../test/workers/new-pool.js'
import { readCargoSettings } from '../formats/cargo/upstream/cargo-settings.js'
import { readIndexDocument } from '../formats/cargo/upstream/index-document.js'
import { readNpmDocument } from '../formats/npm/upstream/npm-document.js'
import { readSimplePage } from '../formats/pypi/upstream/pypi-page.js'
import { DOCUMENT_LIMITS } from './upstream-documents.js'
import { UPSTREAM_READERS } from './upstream-readers.js'
import { isLicensed } from './upstream-rules.js'

const PAGE = { url: 'https://example.org/simple/a/', type: '' }
const { textBytesMax } = DOCUMENT_LIMITS

test.each(['npm.read', 'cargo.read', 'pypi.read'] as const)(
  '%s refuses a document that unpacks to too many bytes, values or levels',
  async (reader) => {
    await using content = newPool()
    const params = { [zlib.constants.BROTLI_PARAM_QUALITY]: 4 }
    const read = (text: string) =>
      content.run(
        '',
        UPSTREAM_READERS[reader],
        zlib.brotliCompressSync(text, { params }),
        'br',
        'a',
        textBytesMax,
        PAGE,
      )
    await expect(read(' '.repeat(20_000_000))).rejects.toThrow('unpack to more than')
    await expect(read(`{"a":[${'{},'.repeat(400_000)}1]}`)).rejects.toThrow(/more than \d+ values/)
    await expect(read('['.repeat(2_000))).rejects.toThrow('levels deep')
  },
)

test.each([
  ['links expand to more than', `<base href="/${'x'.repeat(60_000)}/">${'<a href=a>'.repeat(1_000)}`],
  ['more than 200000 links', '<a href=a>'.repeat(200_001)],
  ['more than 200000 links', `{"files":[${'0,'.repeat(200_000)}0]}`],
  ['a tag of more than', `<a ${'b '.repeat(40_000)}>`],
])('a page of a Python project is refused: %s', (why, text) => {
  expect(() => readSimplePage(text, PAGE.type, PAGE.url)).toThrow(why)
})

test('a crate is left out if its download address would repeat a long checksum', () => {
  const line = Buffer.from(JSON.stringify({ name: 'a', vers: '1.0.0', cksum: 'a'.repeat(257) }))
  expect(readIndexDocument(line, 'identity', 'a', textBytesMax).versions).toEqual([])
})

test('a license expression that is too deep or too long allows nothing', () => {
  const nested = (levels: number): string => `${'('.repeat(levels)}MIT${')'.repeat(levels)}`
  expect(isLicensed(nested(16), ['MIT'])).toBe(true)
  expect(isLicensed(nested(17), ['MIT'])).toBe(false)
  expect(isLicensed(`${'MIT OR '.repeat(300)}MIT`, ['MIT'])).toBe(false)
})

test('an npm document loses times and tags that are texts instead of tables', () => {
  const body = Buffer.from(JSON.stringify({ name: 'a', time: 'xxx', 'dist-tags': 'xxx' }))
  const { document } = readNpmDocument(body, 'identity', 'a', textBytesMax)
  expect(JSON.parse(zlib.gunzipSync(document).toString())).toEqual({ name: 'a', versions: {} })
})

test('a cargo registry is refused if its download template is very long', async () => {
  const script = new ScriptedUpstream().reply({ body: JSON.stringify({ dl: '{crate}'.repeat(1_000) }) })
  await expect(script.run(readCargoSettings(script.client, UPSTREAM))).rejects.toThrow('where crates are')
})
