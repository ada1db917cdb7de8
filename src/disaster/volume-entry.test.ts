import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { ClusterId, HistoryId } from '../model/node-id.js'
import { BackupFolder } from './backup-folder.js'
import { isOfVolume } from './volume-entry.js'

const historyId = 'e1'.repeat(16) as HistoryId
let disk: string

beforeEach(async () => {
  disk = await mkdtemp(join(tmpdir(), 'volume-'))
})
afterEach(() => rm(disk, { recursive: true }))

async function* text(content: string) {
  yield new TextEncoder().encode(content)
}

/** Writes a backup of the state at `index`, without blobs. */
async function takeBackup(index: number): Promise<void> {
  const folder = await BackupFolder.openOrMake(disk)
  const state = await folder.writeState(index, text(`state ${index}`))
  const clusterId = 'c1'.repeat(16) as ClusterId
  const manifest = {
    clusterId,
    historyId,
    index,
    term: 1,
    logTimeMs: 1,
    state,
    blobs: { count: 0, bytes: 0 },
  }
  await folder.complete(manifest)
  await folder.removeOtherStates([{ name: 'latest', manifest }])
}

test('a backup ignores the files and folders of the volume, and does not remove them', async () => {
  const kept = ['lost+found', '.Trash-1000', 'System Volume Information', '.snapshot']
  for (const name of kept) await mkdir(join(disk, name))
  await writeFile(join(disk, '.DS_Store'), '')
  await takeBackup(1)
  await takeBackup(2)
  expect((await readdir(disk)).sort()).toEqual(
    [...kept, '.DS_Store', 'blobs', 'manifest', 'state-a130a9a4-2.snapshot'].sort(),
  )
  expect((await BackupFolder.open(disk)).manifest.index).toBe(2)
})

test('a backup into a folder with other files is refused, and the error suggests a subfolder', async () => {
  await writeFile(join(disk, 'thesis.odt'), '')
  await expect(takeBackup(1)).rejects.toMatchObject({
    message: expect.stringContaining('thesis.odt'),
    help: expect.stringContaining(join(disk, 'backup')),
  })
  expect(await readdir(disk)).toEqual(['thesis.odt'])
})

test('files of users and of this project are not taken for files of the volume', () => {
  for (const name of ['identity', 'wal', 'blobs', 'manifest', 'lost', '.git', 'Trash', 'notes.txt', '.ggen'])
    expect(isOfVolume(name), name).toBe(false)
})
