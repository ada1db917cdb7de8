import { constants, crc32, inflateRawSync } from 'node:zlib'
import { quoted } from '../model/quoted.js'
import type { StoredFile } from './stored-file.js'

/** The bytes of a file of an archive, or why it cannot be read. */
export type Unzipped = { readonly bytes: Uint8Array } | { readonly problem: string }
export type ZippedFile = { readonly name: string } & Unzipped

/** An archive that cannot be read at all. */
export class ZipDamage extends Error {
  override readonly name = 'ZipDamage'
}

const DIRECTORY_END = 0x06054b50
const LONG_DIRECTORY_END = 0x06064b50
const LONG_LOCATOR = 0x07064b50
const DIRECTORY_ENTRY = 0x02014b50
const FILE_HEADER = 0x04034b50

const DIRECTORY_END_BYTES = 22
const LONG_DIRECTORY_END_BYTES = 56
const LONG_LOCATOR_BYTES = 20
const COMMENT_BYTES_MAX = 0xffff
const FILE_HEADER_BYTES = 30
/** Of the record that repeats checksum and sizes behind the data: with or without a signature, with short or long numbers. */
const DESCRIPTOR_BYTES = [12, 16, 20, 24]
/** A file up to this size is fetched with one call. */
const WHOLE_BYTES_MAX = 1024 * 1024
/** Up to this many bytes are read and dropped, because a new call may cost more. */
const SKIPPED_BYTES_MAX = 16 * 1024 * 1024
/** A number that does not fit stands in another record. */
const ELSEWHERE = 0xffff_ffff

const ENCRYPTED = 1
const HAS_DESCRIPTOR = 8
const LONG_NUMBERS = 1
const UNICODE_PATH = 0x7075

/** What the directory says of a file or folder. */
export interface ZipEntry {
  readonly name: string
  readonly isEncrypted: boolean
  /** 0 is stored, 8 is deflated. */
  readonly method: number
  readonly crc: number
  readonly packedBytes: number
  readonly bytes: number
  /** Of its local header. */
  readonly offset: number
}

interface Directory {
  readonly offset: number
  readonly bytes: number
  readonly count: number
  /** Whether the end records agree with each other, and end the file. */
  readonly isLast: boolean
}

/**
 * Reads the files of a zip archive in their order, one at a time. Only its directory stays in memory.
 * @param fileBytesMax a longer file is not unpacked
 * @throws ZipDamage
 */
export async function* zippedFiles(
  file: StoredFile,
  fileBytesMax: number,
): AsyncGenerator<ZippedFile, void, undefined> {
  await using zip = await ZipArchive.open(file)
  for (const entry of zip.entries())
    if (!entry.name.endsWith('/')) yield { name: entry.name, ...(await zip.unpack(entry, fileBytesMax)) }
}

/** A zip archive (PKWARE's APPNOTE), also one of more than 4 GiB. Each call must settle before the next, and may throw ZipDamage. */
export class ZipArchive implements AsyncDisposable {
  private constructor(
    private readonly file: StoredFile,
    private readonly cursor: Cursor,
    private readonly directory: Directory,
    private readonly records: Buffer,
  ) {}

  static async open(file: StoredFile, directoryBytesMax = Number.POSITIVE_INFINITY): Promise<ZipArchive> {
    const { sizeBytes } = file
    const tailBytes = DIRECTORY_END_BYTES + COMMENT_BYTES_MAX + LONG_LOCATOR_BYTES + LONG_DIRECTORY_END_BYTES
    const start = sizeBytes <= WHOLE_BYTES_MAX ? 0 : sizeBytes - tailBytes
    const tail = await readRange(file, start, sizeBytes - start)
    const directory = findDirectory(tail, start)
    const { offset, bytes } = directory
    if (bytes > directoryBytesMax)
      throw new ZipDamage(`the list of its files has ${bytes} bytes, the limit is ${directoryBytesMax}`)
    const records =
      offset >= start
        ? tail.subarray(offset - start).subarray(0, bytes)
        : await readRange(file, offset, bytes)
    return new ZipArchive(file, new Cursor(file, start, tail), directory, records)
  }

  *entries(): Generator<ZipEntry, void, undefined> {
    const { records } = this
    for (let at = 0; at < records.length; ) {
      if (at + 46 > records.length || records.readUInt32LE(at) !== DIRECTORY_ENTRY) throw damaged()
      const nameEnd = at + 46 + records.readUInt16LE(at + 28)
      const extraEnd = nameEnd + records.readUInt16LE(at + 30)
      const end = extraEnd + records.readUInt16LE(at + 32)
      if (end > records.length) throw damaged()
      const extra = extraEnd === nameEnd ? EMPTY : records.subarray(nameEnd, extraEnd)
      const number = numbersOf(records, extra)
      yield {
        name:
          extraField(extra, UNICODE_PATH)?.toString('utf8', 5) ?? records.toString('utf8', at + 46, nameEnd),
        isEncrypted: (records.readUInt16LE(at + 8) & ENCRYPTED) !== 0,
        method: records.readUInt16LE(at + 10),
        crc: records.readUInt32LE(at + 16),
        // In this order, the numbers stand in the other record.
        bytes: number(at + 24),
        packedBytes: number(at + 20),
        offset: number(at + 42),
      }
      at = end
    }
  }

  /** @returns also where the packed bytes begin */
  async unpack(entry: ZipEntry, bytesMax: number): Promise<Unzipped & { readonly start?: number }> {
    const { method, packedBytes, offset } = entry
    if (Math.max(entry.bytes, packedBytes) > bytesMax)
      return { problem: `it has more than ${bytesMax} bytes` }
    if (entry.isEncrypted) return { problem: 'it is encrypted' }
    if (method !== 0 && method !== 8) return { problem: `it is compressed in an unusual way (${method})` }
    this.file.countUnpacked?.(entry.bytes)
    const header = await this.cursor.read(offset, FILE_HEADER_BYTES)
    if (header?.readUInt32LE(0) !== FILE_HEADER) return { problem: 'the archive is damaged there' }
    const start = offset + FILE_HEADER_BYTES + header.readUInt16LE(26) + header.readUInt16LE(28)
    const packed = await this.cursor.read(start, packedBytes)
    if (packed === undefined) return { problem: 'the archive ends before it does' }
    const found = method === 0 ? { bytes: packed } : inflated(packed, entry.bytes)
    if ('problem' in found) return found
    if (crc32(found.bytes) !== entry.crc) return { problem: 'its checksum is wrong' }
    if (found.bytes.length === entry.bytes) return { bytes: found.bytes, start }
    return { problem: `it has ${found.bytes.length} bytes, but ${entry.bytes} are declared` }
  }

  /**
   * Checks that a program that reads the archive from its start finds the same files as one that reads the directory: each byte belongs to
   * exactly one entry, and the local headers agree with the directory. Unpacks nothing.
   * @param entries all of them
   */
  async checkLayout(entries: readonly ZipEntry[]): Promise<void> {
    const { directory, cursor } = this
    if (!directory.isLast) throw new ZipDamage('it has other data after its end')
    if (directory.count !== entries.length) throw damaged()
    const sorted = entries.toSorted((a, b) => a.offset - b.offset)
    if ((sorted[0] ?? directory).offset !== 0) throw new ZipDamage('it has other data before its first file')
    for (const [at, entry] of sorted.entries()) {
      const flawed = (flaw: string) => new ZipDamage(`its entry ${quoted(entry.name)} ${flaw}`)
      const header = await cursor.read(entry.offset, FILE_HEADER_BYTES)
      if (header?.readUInt32LE(0) !== FILE_HEADER) throw flawed('has no local header')
      const restBytes = header.readUInt16LE(26) + header.readUInt16LE(28)
      const rest = await cursor.read(entry.offset + FILE_HEADER_BYTES, restBytes)
      const end = entry.offset + FILE_HEADER_BYTES + restBytes + entry.packedBytes
      const gap = (sorted[at + 1] ?? directory).offset - end
      if (rest === undefined || gap < 0) throw flawed('overlaps another')
      if (!agrees(header, rest, entry)) throw flawed('has a local header that disagrees with the directory')
      if (header.readUInt16LE(6) & HAS_DESCRIPTOR ? !DESCRIPTOR_BYTES.includes(gap) : gap > 0)
        throw flawed(`is followed by ${gap} bytes that the directory does not list`)
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cursor.close()
  }
}

/** @param rest the name and the extra fields */
function agrees(header: Buffer, rest: Buffer, entry: ZipEntry): boolean {
  const [flags, nameBytes] = [header.readUInt16LE(6), header.readUInt16LE(26)]
  const extra = nameBytes === rest.length ? EMPTY : rest.subarray(nameBytes)
  const number = numbersOf(header, extra)
  // With a descriptor, the writer did not know the numbers yet.
  const isSame = (local: number, listed: number) =>
    local === listed || (local === 0 && (flags & HAS_DESCRIPTOR) !== 0)
  const [name, unicode] = [rest.toString('utf8', 0, nameBytes), extraField(extra, UNICODE_PATH)]
  // A second name may only spell what is not ASCII in another encoding.
  const ascii = (text: string) => text.replace(/[^\0-\x7f]+/g, '?')
  return (
    (unicode
      ? unicode.toString('utf8', 5) === entry.name && ascii(name) === ascii(entry.name)
      : name === entry.name) &&
    ((flags & ENCRYPTED) !== 0) === entry.isEncrypted &&
    header.readUInt16LE(8) === entry.method &&
    (entry.method !== 0 || entry.bytes === entry.packedBytes) &&
    isSame(header.readUInt32LE(14), entry.crc) &&
    isSame(number(22), entry.bytes) &&
    isSame(number(18), entry.packedBytes)
  )
}

/** Unpacks a deflate stream, and stops as soon as it is too long. */
export function inflated(packed: Uint8Array, bytesMax: number): Unzipped {
  try {
    // With one chunk, the result needs no second copy. Deflate unpacks to at most 1,032 times its size.
    const chunkSize = Math.min(bytesMax, 1_032 * packed.length) + constants.Z_MIN_CHUNK
    return { bytes: inflateRawSync(packed, { maxOutputLength: Math.max(bytesMax, 1), chunkSize }) }
  } catch (error) {
    const isTooLong = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE'
    return {
      problem: isTooLong
        ? `it has more than the declared ${bytesMax} bytes`
        : 'its compressed data is damaged',
    }
  }
}

const EMPTY: Buffer = Buffer.alloc(0)

/** Reads ranges of a file. Those that follow each other come from one call of `read`, which may cross the network. */
class Cursor {
  #chunks: AsyncIterator<Uint8Array> | undefined
  /** The last chunk, and its offset. */
  #chunk = EMPTY
  #start = 0

  /** @param tail the end of the file, which was read before */
  constructor(
    private readonly file: StoredFile,
    private readonly tailStart: number,
    private readonly tail: Buffer,
  ) {}

  /** Undefined if the file ends before. */
  async read(offset: number, length: number): Promise<Buffer | undefined> {
    const { file, tail, tailStart } = this
    const end = offset + length
    if (end > file.sizeBytes) return undefined
    if (offset >= tailStart) return tail.subarray(offset - tailStart, end - tailStart)
    const skipped = offset - this.#start - this.#chunk.length
    if (this.#chunks === undefined || offset < this.#start || skipped > SKIPPED_BYTES_MAX) {
      await this.close()
      this.#chunks = file.read(offset, file.sizeBytes - offset)[Symbol.asyncIterator]()
      this.#chunk = EMPTY
      this.#start = offset
    }
    const bytes = Buffer.allocUnsafe(length)
    for (let at = offset; at < end; ) {
      if (at < this.#start + this.#chunk.length) {
        at += this.#chunk.copy(bytes, at - offset, at - this.#start)
        continue
      }
      const next = await this.#chunks.next()
      if (next.done) throw shortened()
      this.#start += this.#chunk.length
      this.#chunk = bufferOf(next.value)
    }
    return bytes
  }

  async close(): Promise<void> {
    await this.#chunks?.return?.()
    this.#chunks = undefined
  }
}

/** @param start offset of the tail in the file */
function findDirectory(tail: Buffer, start: number): Directory {
  const first = Math.max(0, tail.length - DIRECTORY_END_BYTES - COMMENT_BYTES_MAX)
  let at = tail.length - DIRECTORY_END_BYTES
  while (at >= first && tail.readUInt32LE(at) !== DIRECTORY_END) at--
  if (at < first) throw new ZipDamage('the archive has no end, so a part of it is missing')
  let [count, bytes, offset] = [
    tail.readUInt16LE(at + 10),
    tail.readUInt32LE(at + 12),
    tail.readUInt32LE(at + 16),
  ]
  let isLast = at + DIRECTORY_END_BYTES + tail.readUInt16LE(at + 20) === tail.length
  const locator = at - LONG_LOCATOR_BYTES
  if (locator >= 0 && tail.readUInt32LE(locator) === LONG_LOCATOR) {
    at = Number(tail.readBigUInt64LE(locator + 8)) - start
    if (at < 0 || at + LONG_DIRECTORY_END_BYTES > locator || tail.readUInt32LE(at) !== LONG_DIRECTORY_END)
      throw damaged()
    isLast &&= at + LONG_DIRECTORY_END_BYTES === locator
    const long = (place: number, short: number, elsewhere: number) => {
      const number = Number(tail.readBigUInt64LE(at + place))
      isLast &&= short === elsewhere || short === number
      return number
    }
    count = long(32, count, 0xffff)
    bytes = long(40, bytes, ELSEWHERE)
    offset = long(48, offset, ELSEWHERE)
  }
  if (offset + bytes > start + at) throw damaged()
  if (offset + bytes < start + at) throw new ZipDamage('it has other data before its first file or its end')
  return { offset, bytes, count, isLast }
}

function extraField(extra: Buffer, id: number): Buffer | undefined {
  let found: Buffer | undefined
  for (let at = 0; at + 4 <= extra.length; at += 4 + extra.readUInt16LE(at + 2)) {
    if (extra.readUInt16LE(at) !== id) continue
    // Some programs take the first, and others the last.
    if (found !== undefined) throw new ZipDamage('an entry has the same extra field twice')
    found = extra.subarray(at + 4, at + 4 + extra.readUInt16LE(at + 2))
  }
  return found
}

/** Returns a reader of the numbers of a header. Each that does not fit there is the next one of the extra field for large archives. */
function numbersOf(header: Buffer, extra: Buffer): (place: number) => number {
  let next = 0
  return (place) => {
    const short = header.readUInt32LE(place)
    if (short !== ELSEWHERE) return short
    const numbers = extraField(extra, LONG_NUMBERS) ?? EMPTY
    if (next + 8 > numbers.length) throw damaged()
    next += 8
    return Number(numbers.readBigUInt64LE(next - 8))
  }
}

/** Returns a range of a file in one piece. @throws ZipDamage */
export async function readRange(file: StoredFile, offset: number, length: number): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  if (length > 0) for await (const chunk of file.read(offset, length)) chunks.push(chunk)
  const bytes = chunks.length === 1 ? bufferOf(chunks[0] as Uint8Array) : Buffer.concat(chunks)
  if (bytes.length !== length) throw shortened()
  return bytes
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

function shortened(): ZipDamage {
  return new ZipDamage('the archive became shorter while it was read')
}

function damaged(): ZipDamage {
  return new ZipDamage('the list of its files is damaged')
}
