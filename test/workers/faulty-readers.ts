import { createHash } from 'node:crypto'
import { MarketplaceError } from '../../src/model/error.js'
import { defineReaders, type StoredFile } from '../../src/runtime/content/content-reader.js'

function hoard(make: () => unknown): never {
  const kept = []
  for (;;) kept.push(make())
}

/** Readers with planted faults, and some that tell where they ran. */
export const FAULTY_READERS = defineReaders({
  loop: (_content: Uint8Array) => {
    for (;;);
  },
  // In a thread with a limit for its heap, the first two abort the whole process, and nothing limits the third.
  array: (_content: Uint8Array) => hoard(() => 1),
  split: (_content: Uint8Array) => 'a '.repeat(50_000_000).split(' ').length,
  buffers: (_content: Uint8Array) => hoard(() => Buffer.alloc(1024 * 1024, 1)),
  killed: (_content: Uint8Array) => process.kill(process.pid, 'SIGKILL'),
  refuse: () => {
    throw new MarketplaceError({
      reason: 'ARCHIVE_INVALID',
      field: 'file',
      message: 'no zip',
      help: 'pack it',
    })
  },
  pid: (..._input: unknown[]) => process.pid,
  async drain(file: StoredFile) {
    for await (const _chunk of file.read(0, file.sizeBytes));
  },
  async hash(file: StoredFile, unpackedBytes = 0) {
    file.countUnpacked?.(unpackedBytes)
    const hash = createHash('sha256')
    for await (const chunk of file.read(1, file.sizeBytes - 1)) hash.update(chunk)
    return { sha256: hash.digest('hex'), pid: process.pid }
  },
})
