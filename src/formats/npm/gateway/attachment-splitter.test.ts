import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseJson } from '../../../gateway/edge/json-body.js'
import { BODIES } from '../../../gateway/edge/route-table.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { collect } from '../../../interface/whole-content.js'
import { AttachmentSplitter } from './attachment-splitter.js'

async function split(chunks: Iterable<Buffer>, hold = (_: number) => {}) {
  const splitter = new AttachmentSplitter(hold)
  async function* body() {
    yield* chunks
  }
  const archive = Buffer.from(await collect(splitter.archiveIn(body())))
  return { archive, document: parseJson(splitter.rest(), BODIES.npmPackage) }
}

/** A text in one chunk, in chunks of one byte, and cut in two at each place. */
function chunkings(text: string): Buffer[][] {
  const bytes = Buffer.from(text)
  const places = [...bytes.keys()]
  return [
    places.map((at) => bytes.subarray(at, at + 1)),
    ...places.map((at) => [bytes.subarray(0, at), bytes.subarray(at)]),
  ]
}

const bodyWith = (data: string) => `{"_attachments":{"a.tgz":{"data":"${data}"}}}`

/** Writes JSON as some encoder might: fields in any order, with spaces and needless escapes. */
function write(value: unknown, next: () => number): string {
  const gap = () => ['', ' ', '\r\n\t'][next() % 3]
  const escaped = (char: string) =>
    next() % 8 === 0
      ? `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`
      : char === '/' && next() % 2 === 0
        ? '\\/'
        : JSON.stringify(char).slice(1, -1)
  if (typeof value === 'string') return `${gap()}"${value.split('').map(escaped).join('')}"${gap()}`
  if (Array.isArray(value)) return `[${value.map((each) => write(each, next))}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value).map(([key, each]) => `${write(key, next)}:${write(each, next)}`)
  return `${gap()}{${fields.sort(() => (next() % 2) - 0.5)}}${gap()}`
}

test('archive and document are those of JSON.parse, however the JSON is written and cut', async () => {
  const decoy = { 'a.tgz': { data: 'AAAA' } }
  const other = fc.oneof(
    fc.constantFrom<unknown>(
      decoy,
      { _attachments: decoy },
      ['data', 'AAAA'],
      'data',
      '\\',
      '"}]{[:,é',
      1,
      null,
    ),
    fc.array(fc.string({ maxLength: 4 }), { maxLength: 2 }),
  )
  const encodings = fc.constantFrom<(bytes: Buffer) => string>(
    (bytes) => bytes.toString('base64'),
    (bytes) => bytes.toString('base64url'),
    (bytes) => bytes.toString('base64').replace(/.{7}/g, '$&\r\n'),
  )
  const choices = fc.infiniteStream(fc.noBias(fc.nat(1_000)))
  const others = fc.tuple(other, other, other)
  await fc.assert(
    fc.asyncProperty(
      fc.uint8Array({ maxLength: 40, size: 'max' }),
      encodings,
      others,
      choices,
      async (bytes, encode, [a, b, c], numbers) => {
        const file = { data: encode(Buffer.from(bytes)), b }
        const body = { a, _attachments: { '@a/b.tgz': file, 'b.sigstore': { data: '{"c"}' }, c } }
        const text = write(body, () => numbers.next().value)
        const document = JSON.parse(text)
        document._attachments['@a/b.tgz'].data = ''
        for (const chunks of chunkings(text))
          expect(await split(chunks)).toEqual({ archive: Buffer.from(bytes), document })
      },
    ),
    { seed: 1, numRuns: 20 },
  )
})

test.each([
  'AAA!',
  'AAAAA',
  'AA==AAAA',
  'AAAA====',
  'AA\\"A',
  'AA\\\\A',
  'AAAA\\u00',
  'AAA\\u0141',
  'AAé',
  'AA\nAA',
])('%j is refused as base64, wherever it is cut', async (data) => {
  for (const chunks of chunkings(bodyWith(data)))
    await expect(split(chunks)).rejects.toThrow('not valid base64')
})

test('a body that ends early, has two archives or is too deep is refused', async () => {
  const body = Buffer.from(bodyWith('AAAA'))
  for (let end = 0; end < body.length; end++)
    await expect(split([body.subarray(0, end)])).rejects.toThrow('not valid JSON')
  await expect(split([Buffer.from(bodyWith('AAAA","data":"BBBB'))])).rejects.toThrow('several archives')
  await expect(split([Buffer.from('['.repeat(300))])).rejects.toThrow('levels deep')
})

test('only what is beside the archive occupies memory, and it has a limit', async () => {
  let heldBytes = 0
  await split([Buffer.from(bodyWith('A'.repeat(1e6)))], (bytes) => {
    heldBytes += bytes
  })
  expect(heldBytes).toBeLessThan(1_000)
  const spaces = Array(GATEWAY_LIMITS.npmDocumentBytesMax / 2 ** 20 + 1).fill(Buffer.alloc(2 ** 20, ' '))
  await expect(split(spaces)).rejects.toMatchObject({ status: 413 })
})
