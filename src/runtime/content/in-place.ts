import { type ContentReader, isStoredFile, type StoredFile } from './content-reader.js'
import { withinExpansion } from './expansion.js'
import { bytesBesideFile } from './job-input.js'

/** Content of up to this size is read on the main thread, as long as no more than this is unpacked. A worker would cost more than it saves. */
export const IN_PLACE_BYTES_MAX = 128 * 1024

/**
 * Runs a reader on this thread, unless it turns out to need more than a little of it. Many files are not read at all.
 * @returns undefined if the job needs a worker
 */
export async function tryInPlace(
  { read, isLinear, moduleUrl }: ContentReader,
  input: readonly unknown[],
): Promise<{ readonly value: unknown } | undefined> {
  const file = input.find(isStoredFile)
  const isBounded = moduleUrl === undefined && (file !== undefined || isLinear)
  if (!isBounded || bytesBesideFile(input) > IN_PLACE_BYTES_MAX) return undefined
  if (file === undefined) return withinExpansion(IN_PLACE_BYTES_MAX, () => read(...(input as never[])))
  let unpackedBytes = 0
  let isTooLarge = false
  const check = (bytes: number): void => {
    isTooLarge ||= bytes > IN_PLACE_BYTES_MAX
    if (isTooLarge) throw new Error('this file is too large for the main thread')
  }
  const counted: StoredFile = {
    sizeBytes: file.sizeBytes,
    async *read(offset, lengthBytes) {
      check(file.sizeBytes)
      yield* file.read(offset, lengthBytes)
    },
    countUnpacked(bytes) {
      unpackedBytes += bytes
      check(unpackedBytes)
    },
  }
  // The reader may catch that error, or turn it into another one. So only the flag tells.
  try {
    const value = await read(...(input.map((each) => (each === file ? counted : each)) as never[]))
    return isTooLarge ? undefined : { value }
  } catch (error) {
    if (isTooLarge) return undefined
    throw error
  }
}
