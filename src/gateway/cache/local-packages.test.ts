import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Readable } from 'node:stream'
import { afterAll, expect, test } from 'vitest'
import { sha256 } from '../../../test/state/history.js'
import { BlobPaths } from '../../blob/blob-path.js'
import { collect } from '../../interface/whole-content.js'
import { LARGE_CHUNK_STREAMS_MAX, LocalPackages } from './local-packages.js'

const folder = await mkdtemp(join(tmpdir(), 'ggen-local-packages-'))
afterAll(() => rm(folder, { recursive: true }))
const local = new LocalPackages(folder)

/** Puts a file where the node keeps it. */
async function keep(name = '', bytes = Buffer.alloc(0)) {
  const path = new BlobPaths(folder).blob(sha256(name))
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, bytes)
}

test('a package of the node is read whole, whatever its size', async () => {
  for (const size of [1, 300_000]) {
    const bytes = Buffer.alloc(size, 'package')
    await keep(`size ${size}`, bytes)
    const found = (await local.read(sha256(`size ${size}`), size)) ?? Buffer.alloc(0)
    expect(Buffer.isBuffer(found) ? found : Buffer.from(await collect(found))).toEqual(bytes)
  }
})

test('only so many streams at once read in large chunks', async () => {
  await keep('large', Buffer.alloc(300_000))
  for (const _ of ['first', 'again after those have closed']) {
    const streams: Readable[] = []
    while (streams.length <= LARGE_CHUNK_STREAMS_MAX)
      streams.push((await local.read(sha256('large'), 300_000)) as Readable)
    expect(streams.slice(-2).map((each) => each.readableHighWaterMark / 1024)).toEqual([1024, 256])
    await Promise.all(streams.map((each) => once(each.destroy(), 'close')))
  }
})

test('one that the node does not have, or only in part, comes from elsewhere', async () => {
  expect(await local.read(sha256('missing'), 5)).toBeUndefined()
  await keep('cut', Buffer.from('cut'))
  expect(await local.read(sha256('cut'), 5)).toBeUndefined()
})
