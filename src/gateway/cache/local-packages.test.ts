import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { sha256 } from '../../../test/state/history.js'
import { BlobPaths } from '../../blob/blob-path.js'
import { collect } from '../../interface/whole-content.js'
import { LocalPackages } from './local-packages.js'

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

test('one that the node does not have, or only in part, comes from elsewhere', async () => {
  expect(await local.read(sha256('missing'), 5)).toBeUndefined()
  await keep('cut', Buffer.from('cut'))
  expect(await local.read(sha256('cut'), 5)).toBeUndefined()
})
