import { createCipheriv, generateKeySync } from 'node:crypto'
import { posix } from 'node:path'
import { assert } from '../model/assert.js'
import { archiveInvalid } from './entry-path.js'
import {
  BLOCK_BYTES,
  decodePaxRecords,
  decodeTarHeader,
  type StoredTarHeader,
  shownName,
  utf8,
} from './tar-header.js'

/** One file or folder of an archive. Its path is not checked yet. */
export interface TarEntry {
  readonly path: string
  readonly kind: 'file' | 'folder'
  /** 0 for folders. */
  readonly sizeBytes: number
  readonly executable: boolean
  /** Only with `isLenient`, for a link, which counts as an empty file: its target, from the top of the archive or absolute. */
  readonly target: string | undefined
  /** The content. It can be read only before the next entry is requested, and may be skipped. */
  readonly body: AsyncIterable<Uint8Array>
  /** Reads the rest of the content, and returns a checksum of all of it, valid in this archive. Call it once, before the next entry is requested. */
  readonly checksum: () => Promise<string>
}

/**
 * Limit for one extended header. It contains a path and the attributes of a file, which have at most 64 KiB each on
 * Linux.
 */
const EXTENDED_HEADER_BYTES_MAX = 1024 * 1024

/** The data of extended headers for the next entry. */
interface Extension {
  readonly path?: string | undefined
  readonly sizeBytes?: number | undefined
  readonly link?: string | undefined
}

const NO_EXTENSION: Extension = {}

/**
 * In this order: pax records for the next entry and for all entries; GNU's long name, long link target and volume
 * label.
 */
const EXTENDED_TYPES = ['x', 'g', 'L', 'K', 'V']

const REFUSED_TYPES: Readonly<Record<string, string>> = {
  '1': 'it is a hard link',
  '2': 'it is a symbolic link',
  '3': 'it is a character device',
  '4': 'it is a block device',
  '6': 'it is a named pipe',
}

/**
 * Reads a tar archive, one entry at a time, in constant memory. Supports ustar, pax and GNU long names. Refuses links
 * and devices. Also refuses everything that other tar programs could read differently: bytes after the end, a missing
 * end, malformed numbers, unknown types.
 * @param options.isLenient accepts links, and names that are not UTF-8. For archives that are never unpacked here.
 * @throws ARCHIVE_INVALID
 */
export async function* readTar(
  source: AsyncIterable<Uint8Array>,
  { isLenient = false } = {},
): AsyncGenerator<TarEntry, void, undefined> {
  const decode = isLenient ? shownName : utf8
  const input = new ByteReader(source)
  try {
    let extension = NO_EXTENSION
    for (;;) {
      const block = await input.exactly(BLOCK_BYTES)
      if (block === undefined) throw archiveInvalid(undefined, 'it is truncated')
      if (isZero(block)) break
      const header = decodeTarHeader(block)
      if (extension.sizeBytes !== undefined && extension.sizeBytes !== header.sizeBytes)
        throw archiveInvalid(extension.path ?? shownName(header.nameBytes), SECOND_SIZE)
      if (EXTENDED_TYPES.includes(header.type)) {
        const {
          path = extension.path,
          sizeBytes = extension.sizeBytes,
          link = extension.link,
        } = await readExtension(input, header, decode)
        extension = { path, sizeBytes, link }
        continue
      }
      const isLink = isLenient && (header.type === '1' || header.type === '2') && header.sizeBytes === 0
      const link = isLink ? (extension.link ?? decode(header.linkBytes)) : undefined
      const entry = toEntry(header, extension.path ?? decode(header.nameBytes), input, link)
      extension = NO_EXTENSION
      yield entry
      await input.skip(entry.sizeBytes + padding(entry.sizeBytes) - input.takenOfEntry())
    }
    await expectZerosToEnd(input)
  } finally {
    await input.close()
  }
}

const SECOND_SIZE = 'an extended header gives it a second size'

async function readExtension(
  input: ByteReader,
  header: StoredTarHeader,
  decode: typeof utf8,
): Promise<Extension> {
  const own = shownName(header.nameBytes)
  if (header.sizeBytes > EXTENDED_HEADER_BYTES_MAX)
    throw archiveInvalid(own, `an extended header has more than ${EXTENDED_HEADER_BYTES_MAX} bytes`)
  const bytes = await input.exactly(header.sizeBytes + padding(header.sizeBytes))
  if (bytes === undefined) throw archiveInvalid(own, 'the archive is truncated within it')
  const content = bytes.subarray(0, header.sizeBytes)
  // A link that follows is refused later, with its own name.
  if (header.type === 'K') return { link: shownName(withoutTrailingZeros(content)) }
  if (header.type === 'V') return NO_EXTENSION
  if (header.type === 'L') return { path: decode(withoutTrailingZeros(content)) }
  const records = decodePaxRecords(content)
  // GNU tar unpacks such an entry to another name and content than programs that ignore these records.
  for (const key of records.keys())
    if (key.startsWith('GNU.sparse.')) throw archiveInvalid(own, 'it is a sparse file')
  const path = records.get('path')
  const size = records.get('size')
  if (header.type === 'g' && path !== undefined)
    throw archiveInvalid(shownName(path), 'a global header gives the same path to all entries')
  if (header.type === 'g' && size !== undefined) throw archiveInvalid(own, SECOND_SIZE)
  const link = records.get('linkpath')
  return { path: path && decode(path), sizeBytes: size && readSize(size, own), link: link && shownName(link) }
}

/**
 * Reads the size in a pax record. npm's tar writes one for each file, and it must match the size in the next header.
 */
function readSize(bytes: Uint8Array, entry: string): number {
  const digits = shownName(bytes)
  if (!/^[0-9]{1,15}$/.test(digits)) throw archiveInvalid(entry, SECOND_SIZE)
  return Number(digits)
}

function toEntry(
  header: StoredTarHeader,
  path: string,
  input: ByteReader,
  link: string | undefined,
): TarEntry {
  if (link === undefined && header.type !== '0' && header.type !== '5')
    throw archiveInvalid(
      path,
      REFUSED_TYPES[header.type] ?? `its type ${JSON.stringify(header.type)} is not a file or folder`,
    )
  // In archives from before POSIX, a folder is a file whose name ends in a slash.
  const folder = header.type === '5' || path.endsWith('/')
  if (folder && header.sizeBytes > 0) throw archiveInvalid(path, 'it is a folder with content')
  input.beginEntry()
  return {
    path: folder && path.endsWith('/') ? path.slice(0, -1) : path,
    kind: folder ? 'folder' : 'file',
    sizeBytes: header.sizeBytes,
    executable: (header.mode & 0o100) !== 0,
    target: link && header.type === '2' && !link.startsWith('/') ? posix.join(path, '..', link) : link,
    body: input.body(header.sizeBytes, path),
    checksum: () => input.checksumOfEntry(header.sizeBytes, path),
  }
}

async function expectZerosToEnd(input: ByteReader): Promise<void> {
  for (let rest = await input.some(); rest !== undefined; rest = await input.some())
    if (!isZero(rest)) throw archiveInvalid(undefined, 'it has data after its end')
}

function padding(sizeBytes: number): number {
  return (BLOCK_BYTES - (sizeBytes % BLOCK_BYTES)) % BLOCK_BYTES
}

function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0)
}

function withoutTrailingZeros(bytes: Uint8Array): Uint8Array {
  let end = bytes.length
  while (end > 0 && bytes[end - 1] === 0) end--
  return bytes.subarray(0, end)
}

const NONCE = new Uint8Array(12)

/** Reads given numbers of bytes from a stream of chunks. */
class ByteReader {
  readonly #chunks: AsyncIterator<Uint8Array>
  #chunk: Uint8Array = new Uint8Array(0)
  #takenOfEntry = 0
  /**
   * Entries are compared by GMAC (NIST SP 800-38D), which costs a tenth of SHA-256. Nobody can make two contents collide without the key, and
   * neither key nor tags leave this process, so the nonce may repeat.
   */
  readonly #key = generateKeySync('aes', { length: 128 })
  #macOfEntry = createCipheriv('aes-128-gcm', this.#key, NONCE)

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#chunks = source[Symbol.asyncIterator]()
  }

  /** Returns the next available bytes, from one up to max. Returns undefined at the end. */
  async some(max = Number.POSITIVE_INFINITY): Promise<Uint8Array | undefined> {
    while (this.#chunk.length === 0) {
      const next = await this.#chunks.next()
      if (next.done) return undefined
      this.#chunk = next.value
    }
    const taken = this.#chunk.subarray(0, Math.min(max, this.#chunk.length))
    this.#chunk = this.#chunk.subarray(taken.length)
    return taken
  }

  /** Returns exactly `length` bytes, or undefined if the stream ends before. Use it only for small lengths. */
  async exactly(length: number): Promise<Uint8Array | undefined> {
    const bytes = new Uint8Array(length)
    for (let have = 0; have < length; ) {
      const part = await this.some(length - have)
      if (part === undefined) return undefined
      bytes.set(part, have)
      have += part.length
    }
    return bytes
  }

  async skip(length: number): Promise<void> {
    assert(length >= 0, () => `skip of ${length} bytes`)
    for (let left = length; left > 0; ) {
      const part = await this.some(left)
      if (part === undefined) throw archiveInvalid(undefined, 'it is truncated within an entry')
      left -= part.length
    }
  }

  beginEntry(): void {
    this.#takenOfEntry = 0
    this.#macOfEntry = createCipheriv('aes-128-gcm', this.#key, NONCE)
  }

  takenOfEntry(): number {
    return this.#takenOfEntry
  }

  async *body(sizeBytes: number, path: string): AsyncGenerator<Uint8Array, void, undefined> {
    while (this.#takenOfEntry < sizeBytes) {
      const part = await this.some(sizeBytes - this.#takenOfEntry)
      if (part === undefined) throw archiveInvalid(path, 'the archive is truncated within it')
      this.#takenOfEntry += part.length
      this.#macOfEntry.setAAD(part)
      yield part
    }
  }

  async checksumOfEntry(sizeBytes: number, path: string): Promise<string> {
    for await (const _ of this.body(sizeBytes, path));
    this.#macOfEntry.final()
    return this.#macOfEntry.getAuthTag().toString('base64')
  }

  async close(): Promise<void> {
    await this.#chunks.return?.()
  }
}
