import { createHash } from 'node:crypto'
import type { ArchiveEntry } from '../../src/archive/archive-reader.js'
import { FILE_LIMITS } from './limits.js'
import { type ListedFile, Listing, type ListingData } from './listing.js'

/** A file or folder of an archive of any kind, with a checked path. */
export type Entry = Pick<ArchiveEntry, 'segments' | 'kind' | 'sizeBytes' | 'executable' | 'body'>

export interface Block {
  readonly bytes: Uint8Array
  /** Only the first block lists the files. */
  readonly listing: ListingData
}

/** The only types that files of packages are sent with, by their first bytes. A name can lie, as that of a Git LFS pointer does. */
const PICTURES = Object.entries({
  'image/png': /^\x89PNG\r\n/,
  'image/jpeg': /^\xff\xd8\xff/,
  'image/gif': /^GIF8[79]a/,
  'image/webp': /^RIFF.{4}WEBP/s,
  'image/avif': /^.{4}ftypavi[fs]/s,
})
const HEAD_BYTES = 64
/** About what a row of a listing has beside its path. */
const ROW_BYTES = 160

/** Reads a whole archive, and keeps one block of it. */
export async function unpack(
  entries: AsyncIterable<Entry>,
  wanted: number,
  limits = FILE_LIMITS,
): Promise<Block> {
  const files: ListedFile[] = []
  const kept: Uint8Array[] = []
  let [block, offset, listingBytes] = [0, 0, 0]
  for await (const { kind, segments, sizeBytes, executable, body } of entries) {
    if (kind !== 'file') continue
    if (offset >= limits.blockBytes) [block, offset] = [block + 1, 0]
    const fits = sizeBytes <= limits.fileBytesMax
    const hash = createHash('sha256')
    let head = ''
    for await (const chunk of body) {
      hash.update(chunk)
      head += String.fromCharCode(...chunk.subarray(0, HEAD_BYTES - head.length))
      // A copy, because a chunk can be a small part of a large buffer.
      if (fits && block === wanted) kept.push(Buffer.from(chunk))
    }
    const path = segments.join('/')
    listingBytes += ROW_BYTES + Buffer.byteLength(path)
    if (listingBytes > limits.listingBytesMax)
      throw new Error(`the list of its files has more than ${limits.listingBytesMax} bytes`)
    const stored = fits && { place: [block, offset] as const, picture: pictureOf(path, head) }
    if (wanted === 0) files.push({ path, sha256: hash.digest('hex'), sizeBytes, executable, ...stored })
    if (fits) offset += sizeBytes
  }
  return { bytes: Buffer.concat(kept), listing: Listing.of(files).data }
}

function pictureOf(path: string, head: string): string | undefined {
  if (/\.svg$/i.test(path) && /^(\xef\xbb\xbf)?\s*</.test(head)) return 'image/svg+xml'
  return PICTURES.find(([, start]) => start.test(head))?.[0]
}
