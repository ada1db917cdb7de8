// A small document can unpack to a large one. Readers count what they unpack, so that such a job leaves the main thread in time.

import { constants } from 'node:buffer'
import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import type { ContentReader } from './content-reader.js'
import { defineReaders } from './content-reader.js'

/** What the reader that runs in place may still unpack. Such readers never wait, so only one runs at a time. */
let leftBytes = Number.POSITIVE_INFINITY

/** As `defineReaders`, for synchronous functions whose work is in proportion to their arguments and to what they count here. */
export function defineDocumentReaders<Table extends Readonly<Record<string, ContentReader['read']>>>(
  table: Table,
): ReturnType<typeof defineReaders<Table>> {
  return defineReaders(table, { isLinear: true })
}

/** Runs a reader. @returns undefined if it has unpacked too much, even if it has caught that error */
export function withinExpansion(
  bytesMax: number,
  read: () => unknown,
): { readonly value: unknown } | undefined {
  leftBytes = bytesMax
  try {
    const value = read()
    return leftBytes < 0 ? undefined : { value }
  } catch (error) {
    if (leftBytes < 0) return undefined
    throw error
  } finally {
    leftBytes = Number.POSITIVE_INFINITY
  }
}

/** Counts bytes that a reader is about to make. It throws if they are too many for the main thread. */
export function countExpanded(bytes: number): void {
  leftBytes -= bytes
  if (leftBytes < 0) throw new Error('this document is too large for the main thread')
}

/** Its message names the limit. */
export class TooLargeUnpacked extends Error {}

/** @param encoding `gzip` or `br`. Any other one counts as none @throws TooLargeUnpacked, and the errors of zlib */
export function unpackedText(
  bytes: Uint8Array,
  encoding = 'gzip',
  bytesMax = constants.MAX_STRING_LENGTH,
): string {
  if (encoding !== 'gzip' && encoding !== 'br')
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()
  const unpack = encoding === 'gzip' ? gunzipSync : brotliDecompressSync
  const maxOutputLength = Math.min(bytesMax, leftBytes + 1)
  try {
    const unpacked = unpack(bytes, { maxOutputLength })
    countExpanded(unpacked.length)
    return unpacked.toString()
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') throw cause
    countExpanded(maxOutputLength)
    throw new TooLargeUnpacked(`its ${bytes.length} bytes unpack to more than ${bytesMax}`, { cause })
  }
}
