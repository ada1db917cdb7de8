import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { download, type RemoteFile } from './download.js'

const FILE = Buffer.from('0123456789'.repeat(1000))
const HASH = { algorithm: 'sha256', value: hash('sha256', FILE, 'base64') } as const

interface Answer {
  readonly status?: number
  readonly headers?: Record<string, string>
  readonly bytes: Buffer
  /** Whether the connection breaks after the bytes. */
  readonly breaks?: boolean
}

const start = (headers = {}): Answer => ({
  headers: { 'content-length': '10000', ...headers },
  bytes: FILE.subarray(0, 6000),
  breaks: true,
})
const rest = (headers = {}): Answer => ({
  status: 206,
  headers: { 'content-range': 'bytes 6000-9999/10000', ...headers },
  bytes: FILE.subarray(6000),
})

/** Downloads from a server that gives these answers in order. @returns the outcome, and `Range` and `If-Range` of each request */
async function downloaded(answers: Answer[], expected?: typeof HASH) {
  const asked: string[] = []
  let open = 0
  const file: RemoteFile = {
    async open(headers) {
      asked.push([headers.range, headers['if-range']].join(' ').trim())
      const { status = 200, headers: sent = {}, bytes, breaks } = answers.shift() ?? start()
      async function* body() {
        yield bytes
        if (breaks) throw new Error('reset')
      }
      let isOpen = true
      open++
      const close = () => {
        if (isOpen) open--
        isOpen = false
      }
      return { status, headers: sent, body: body(), close }
    },
    retrying() {
      let tries = 0
      return async (error) => (++tries < 3 ? undefined : Promise.reject(error))
    },
    hash: expected,
    isGzip: false,
    mismatch: () => new Error('another hash'),
    unusable: (why) => new Error(why),
  }
  const outcome = await download(file, async ({ body }) => {
    const chunks = []
    for await (const chunk of body) chunks.push(chunk)
    return Buffer.concat(chunks).equals(FILE) ? 'whole' : 'other bytes'
  }).catch((error: Error) => error.message)
  expect(open).toBe(0)
  return [outcome, ...asked]
}

const CHANGED = 'the file has changed during its download'
const OLD = { 'last-modified': 'Thu, 01 Jan 2026 00:00:00 GMT', date: 'Thu, 01 Jan 2026 00:01:00 GMT' }

test('a file with a hash resumes without If-Range, and its hash covers both parts', async () => {
  expect(await downloaded([start({ etag: '"a"' }), rest({ etag: '"b"' })], HASH)).toEqual([
    'whole',
    '',
    'bytes=6000-',
  ])
  expect(await downloaded([start(), { ...rest(), bytes: Buffer.alloc(4000) }], HASH)).toContain(
    'another hash',
  )
})

test.each([
  ['a strong entity tag', { etag: '"a"' }, '"a"'],
  ['a date that is a minute old', OLD, OLD['last-modified']],
])('a file without a hash resumes with %s', async (_, headers, validator) => {
  expect(await downloaded([start(headers), rest(headers)])).toEqual(['whole', '', `bytes=6000- ${validator}`])
})

test.each([
  ['no validator', {}],
  ['a weak entity tag', { etag: 'W/"a"' }],
  ['a new date', { ...OLD, date: 'Thu, 01 Jan 2026 00:00:59 GMT' }],
])('with %s it is asked for again as a whole, and must begin with the same bytes', async (_, headers) => {
  expect(await downloaded([start(headers), { bytes: FILE }])).toEqual(['whole', '', ''])
  expect(await downloaded([start(headers), { bytes: Buffer.alloc(10_000) }])).toEqual([CHANGED, '', ''])
})

test.each([
  ['a server ignores If-Range', rest({ etag: '"b"' })],
  ['the size changes', rest({ etag: '"a"', 'content-range': 'bytes 6000-9999/10001' })],
  ['the new file is shorter than what has arrived', { bytes: FILE.subarray(0, 10) }],
])('parts of two files are never joined if %s', async (_, second) => {
  expect(await downloaded([start({ etag: '"a"' }), second])).toContain(CHANGED)
})

test.each([
  ['status 416', { status: 416, bytes: Buffer.alloc(0) }],
  ['another range', rest({ 'content-range': 'bytes 5000-9999/10000' })],
])('after %s, the whole file is asked for', async (_, second) => {
  expect(await downloaded([start(), second, { bytes: FILE }], HASH)).toEqual(['whole', '', 'bytes=6000-', ''])
})

test('connections that bring nothing new use up the tries', async () => {
  expect(await downloaded([], HASH)).toEqual(['reset', '', ...Array(3).fill('bytes=6000-')])
})

test('an answer that ends early is continued, and one that is too long is refused', async () => {
  expect(await downloaded([{ ...start(), breaks: false }, rest()], HASH)).toContain('whole')
  expect(await downloaded([{ ...start(), bytes: Buffer.alloc(10_001) }])).toContain(
    'it sends more than the 10000 bytes that it announced',
  )
})
