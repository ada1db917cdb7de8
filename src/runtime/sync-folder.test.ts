import { EventEmitter } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { runInNewContext } from 'node:vm'
import { expect, test, vi } from 'vitest'
import { NodeFileSystem } from './node-file-system.js'
import { FILE_THREAD_PROGRAM } from './node-file-system-worker.js'
import { syncFolder } from './sync-folder.js'

test('a folder on a disk is synced; one that is not there is an error', async () => {
  expect(await syncFolder(tmpdir())).toBe(true)
  await expect(syncFolder('/nothing/here')).rejects.toMatchObject({ code: 'ENOENT' })
})

test.runIf(process.platform === 'linux')(
  'a file system without a sync of folders will do for copies, and for nothing else',
  async () => {
    expect(await syncFolder('/proc')).toBe(false)
    await new NodeFileSystem('/proc', true).syncFolder('')
    await expect(new NodeFileSystem('/proc').syncFolder('')).rejects.toMatchObject({ name: 'FileError' })
  },
)

test.runIf(process.platform === 'linux')(
  'on Windows, no folder is synced, and that is no error',
  async () => {
    // Like all folders of Windows, this one refuses the call.
    expect(await syncFolder('/proc', 'win32')).toBe(true)
  },
)

test('on Windows, the file thread syncs no folder either', () => {
  const syncOn = (platform: string) => {
    const parentPort = Object.assign(new EventEmitter(), { postMessage: vi.fn() })
    const fsyncSync = () => {
      throw Object.assign(new Error('refused'), { code: 'EPERM' })
    }
    const require = () => ({ ...fs, fsyncSync, parentPort, MessageChannel })
    runInNewContext(FILE_THREAD_PROGRAM, { require, process: { platform } })
    parentPort.emit('message', { id: 1, operation: 'syncFolder', parameters: [tmpdir()] })
    return parentPort.postMessage.mock.calls[0]?.[0].error?.code
  }
  expect(['linux', 'win32'].map(syncOn)).toEqual(['EPERM', undefined])
})
