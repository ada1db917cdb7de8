import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Readable } from 'node:stream'
import { afterAll, expect, test, vi } from 'vitest'
import { sha256 } from '../../../test/state/history.js'
import { BlobPaths } from '../../blob/blob-path.js'
import { collect } from '../../interface/whole-content.js'
import { LARGE_CHUNK_STREAMS_MAX, LocalPackages, WHOLE_BYTES_MAX } from './local-packages.js'

const folder = await mkdtemp(join(tmpdir(), 'ggen-local-packages-'))
afterAll(() => rm(folder, { recursive: true }))
const local = new LocalPackages(folder)
const LARGE_BYTES = WHOLE_BYTES_MAX + 1

/** Puts a file where the node keeps it. */
async function keep(name = '', bytes = Buffer.alloc(0)) {
  const path = new BlobPaths(folder).blob(sha256(name))
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, bytes)
}

test('a package of the node is read whole, whatever its size', async () => {
  for (const size of [1, WHOLE_BYTES_MAX, LARGE_BYTES]) {
    const text = 'p'.repeat(size)
    await keep(text, Buffer.from(text))
    for (const _ of ['by its hash', 'by its checksum'])
      expect((await textOf(await local.read(sha256(text), size))) === text).toBe(true)
  }
})

async function textOf(found: Buffer | Readable | undefined): Promise<string | undefined> {
  if (found === undefined || Buffer.isBuffer(found)) return found?.toString()
  return Buffer.from(await collect(found)).toString()
}

test.each([
  { size: WHOLE_BYTES_MAX, wasRead: false },
  { size: WHOLE_BYTES_MAX, wasRead: true },
  { size: LARGE_BYTES, wasRead: false },
  { size: LARGE_BYTES, wasRead: true },
])(
  'a damaged file of $size bytes is reported once, and not sent; read before: $wasRead',
  async ({ size, wasRead }) => {
    const text = (wasRead ? 'a' : 'b').repeat(size)
    const report = vi.fn(async () => {})
    const read = async () => textOf(await local.read(sha256(text), size, undefined, report))
    await keep(text, Buffer.from(text))
    if (wasRead) await read()
    await keep(text, Buffer.from(`c${text.slice(1)}`))
    if (size === LARGE_BYTES) await expect(read()).rejects.toMatchObject({ reason: 'BLOB_CORRUPT' })
    else expect(await read()).toBeUndefined()
    expect(await read()).toBeUndefined()
    expect(await local.has(sha256(text), size)).toBe(false)
    expect(report).toHaveBeenCalledOnce()
  },
)

test('only so many streams at once read in large chunks', async () => {
  await keep('large', Buffer.alloc(LARGE_BYTES))
  for (const _ of ['first', 'again after those have closed']) {
    const streams: Readable[] = []
    while (streams.length <= LARGE_CHUNK_STREAMS_MAX)
      streams.push((await local.read(sha256('large'), LARGE_BYTES)) as Readable)
    expect(streams.slice(-2).map((each) => each.readableHighWaterMark / 1024)).toEqual([1024, 256])
    await Promise.all(streams.map((each) => once(each.destroy(), 'close')))
  }
})

test('one that the node does not have, or only in part, comes from elsewhere', async () => {
  expect(await local.read(sha256('missing'), 5)).toBeUndefined()
  await keep('cut', Buffer.from('cut'))
  expect(await local.read(sha256('cut'), 5)).toBeUndefined()
})
