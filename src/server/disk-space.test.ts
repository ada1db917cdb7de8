import { statfsSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { nodeClock } from '../runtime/node-clock.js'
import { DiskSpace } from './disk-space.js'

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'disk-space-'))
})
afterEach(() => rm(folder, { recursive: true }))

async function startOn(day: number, path = folder) {
  const clock = { monotonicMs: () => 0, wallMs: () => day * 86_400_000, after: nodeClock.after }
  await using disk = new DiskSpace(path, clock)
  return await disk.read()
}

test('the history survives restarts, and a damaged file starts it again', async () => {
  const { blocks, bsize } = statfsSync(folder)
  for (const day of [1, 2, 3])
    expect(await startOn(day)).toMatchObject({ sizeBytes: blocks * bsize, growthBytesPerDay: undefined })
  expect(await startOn(4)).toMatchObject({ growthBytesPerDay: expect.any(Number) })
  await writeFile(join(folder, 'disk-samples'), '1 2\n')
  expect(await startOn(5)).toMatchObject({ sizeBytes: blocks * bsize, growthBytesPerDay: undefined })
})

test('a folder that cannot be read gives no reading and fails nothing', async () => {
  expect(await startOn(1, join(folder, 'absent'))).toBeUndefined()
})
