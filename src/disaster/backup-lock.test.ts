import { mkdtemp, readdir, rename, rm, utimes } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { BackupLock, LOCK_TTL_MS } from './backup-lock.js'

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ggen-backup-lock-'))
})
afterEach(() => rm(folder, { recursive: true }))

const lockFile = async () => join(folder, (await readdir(folder))[0] ?? '')

test('a second run is refused until the lock expires, and the first then stops', async () => {
  await using first = await BackupLock.acquire(folder)
  await expect(BackupLock.acquire(folder)).rejects.toMatchObject({ reason: 'FOLDER_LOCKED' })
  const then = new Date(Date.now() - LOCK_TTL_MS - 1_000)
  await utimes(await lockFile(), then, then)
  await using _second = await BackupLock.acquire(folder)
  await expect(first.renew()).rejects.toMatchObject({ reason: 'FOLDER_LOCKED' })
})

test('the lock of a dead process on this machine is removed at once', async () => {
  await using _first = await BackupLock.acquire(folder)
  const path = await lockFile()
  await rename(path, path.replace(`-${process.pid}-`, '-2000000000-'))
  await using _second = await BackupLock.acquire(folder)
  expect(await readdir(folder)).toHaveLength(1)
})
