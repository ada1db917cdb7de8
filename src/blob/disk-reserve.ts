import { FileError, type FileSystem } from '../runtime/file-system.js'
import type { Expectation } from './blob-error.js'

/** Bytes between two readings of the free space. */
const READ_EVERY_BYTES = 4 * 1024 * 1024

/**
 * Passes a blob on while the disk has room for its rest, and for a reserve for the log: the blob's size, up to `reserveBytesMax`.
 * @throws FileError with ENOSPC; before the first byte, if the size is declared
 */
export async function* leavingReserve(
  source: AsyncIterable<Uint8Array>,
  { sizeBytes = 0 }: Expectation,
  files: Pick<FileSystem, 'freeBytes'>,
  reserveBytesMax = 0,
): AsyncGenerator<Uint8Array> {
  let passed = 0
  let due = 0
  const check = async () => {
    due = passed + READ_EVERY_BYTES
    const restBytes = Math.max(0, sizeBytes - passed)
    const neededBytes = restBytes + Math.min(reserveBytesMax, passed + restBytes)
    const freeBytes = neededBytes === 0 ? undefined : await files.freeBytes?.()
    if (freeBytes === undefined || freeBytes >= neededBytes) return
    const why = `${freeBytes} bytes are free, and the blob needs ${neededBytes} with the reserve for the log`
    throw new FileError('ENOSPC', 'store', 'the blob', new Error(why))
  }
  await check()
  for await (const chunk of source) {
    yield chunk
    passed += chunk.length
    if (passed >= due) await check()
  }
}
