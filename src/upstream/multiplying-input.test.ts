// Small answers of an upstream that would take a multiple of their size in memory or time.

import * as zlib from 'node:zlib'
import { expect, test } from 'vitest'
import { ScriptedUpstream, UPSTREAM } from '../../test/sim/scripted-upstream.js'
import { newPool } from '../../test/workers/new-pool.js'
import { readCargoSettings } from '../formats/cargo/upstream/cargo-settings.js'
import { readIndexDocument } from '../formats/cargo/upstream/index-document.js'
import { readNpmDocument } from '../formats/npm/upstream/npm-document.js'
import { readSimplePage } from '../formats/pypi/upstream/pypi-page.js'
import { IN_PLACE_BYTES_MAX, tryInPlace } from '../runtime/content/in-place.js'
import { requestsTo } from './document-requests.js'
import { ENTRIES_MAX } from './upstream-document.js'
import { UPSTREAM_READERS } from './upstream-readers.js'
import { isLicensed } from './upstream-rules.js'

const PAGE = { url: 'https://example.org/simple/a/', type: '' }
const answerOf = (body: Uint8Array, encoding = 'identity') => ({ ...PAGE, body, encoding })

test.each(['readNpmDocument', 'readIndexDocument', 'readPypiDocument'] as const)(
  '%s refuses a document that unpacks to too many bytes',
  async (reader) => {
    await using content = newPool()
    const params = { [zlib.constants.BROTLI_PARAM_QUALITY]: 4 }
    const answer = answerOf(zlib.brotliCompressSync(' '.repeat(20_000_000), { params }), 'br')
    await expect(content.run('', UPSTREAM_READERS[reader], answer, 'a')).rejects.toThrow(
      'unpack to more than',
    )
  },
)

test('only a document that stays small when it is unpacked is read in place', async () => {
  const read = (length: number) => {
    const body = zlib.gzipSync('{"name":"a"}'.padEnd(length))
    return tryInPlace(UPSTREAM_READERS.readNpmDocument, [answerOf(body, 'gzip'), 'a'])
  }
  expect(await read(IN_PLACE_BYTES_MAX)).toBeDefined()
  for (const length of [IN_PLACE_BYTES_MAX + 1, 10 * IN_PLACE_BYTES_MAX])
    expect(await read(length)).toBeUndefined()
})

test('a small page whose links repeat a long base address is not read in place', async () => {
  const page = Buffer.from(`<base href="/${'x'.repeat(2_000)}/">${'<a href=a.whl>'.repeat(100)}`)
  expect(await tryInPlace(UPSTREAM_READERS.readPypiDocument, [answerOf(page), 'a'])).toBeUndefined()
})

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
  expect(readIndexDocument(answerOf(line), 'a').versions).toEqual([])
})

test('a license expression that is too deep or too long allows nothing', () => {
  const nested = (levels: number): string => `${'('.repeat(levels)}MIT${')'.repeat(levels)}`
  expect(isLicensed(nested(16), ['MIT'])).toBe(true)
  expect(isLicensed(nested(17), ['MIT'])).toBe(false)
  expect(isLicensed(`${'MIT OR '.repeat(300)}MIT`, ['MIT'])).toBe(false)
})

test('an npm document loses times and tags that are texts instead of tables', () => {
  const body = Buffer.from(JSON.stringify({ name: 'a', time: 'xxx', 'dist-tags': 'xxx' }))
  const { document } = readNpmDocument(answerOf(body), 'a')
  expect(JSON.parse(zlib.gunzipSync(document).toString())).toEqual({ name: 'a', versions: {} })
})

test('a cargo registry is refused if its download template is very long', async () => {
  const script = new ScriptedUpstream().reply({ body: JSON.stringify({ dl: '{crate}'.repeat(1_000) }) })
  await expect(script.run(readCargoSettings(requestsTo(UPSTREAM, script)))).rejects.toThrow(
    'where crates are',
  )
})

test('a list with too many versions never reaches the main thread', () => {
  const lines = '{"name":"a","vers":"1","cksum":""}\n'.repeat(ENTRIES_MAX + 1)
  expect(() => readIndexDocument(answerOf(Buffer.from(lines)), 'a')).toThrow(
    `more than ${ENTRIES_MAX} versions`,
  )
})
