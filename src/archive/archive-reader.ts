import { createHash, type Hash } from 'node:crypto'
import { constants, createGunzip, type Gunzip, gunzipSync } from 'node:zlib'
import { defined } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { ContentDigests } from '../model/metadata.js'
import { quietly } from '../model/quietly.js'
import { archiveInvalid, entrySegments, foldPath } from './entry-path.js'
import type { StoredFile } from './stored-file.js'
import { readTar, type TarEntry } from './tar-reader.js'

/** An entry with a checked path, within all limits. */
export interface ArchiveEntry extends Omit<TarEntry, 'checksum'> {
  /** Path below the top folder. Never empty. */
  readonly segments: readonly string[]
}

/** The bytes of an archive. A file is told how much is unpacked from it. */
export type ArchiveSource = AsyncIterable<Uint8Array> | StoredFile

/** Size of the pieces that go to and come from zlib's threads. Each piece costs two thread switches. */
const PIECE_BYTES = 128 * 1024
/** An archive that comes in one chunk and unpacks to at most this is unpacked on this thread, which costs less than those switches. */
export const AT_ONCE_BYTES_MAX = 512 * 1024
/**
 * Most unpacked bytes for each packed byte. An archive beyond this ratio is treated as a zip bomb, once it has unpacked
 * to `RATIO_FROM_BYTES`. Deflate itself reaches 1032 at most.
 */
export const UNPACKED_RATIO_MAX = 250
const RATIO_FROM_BYTES = 32 * 1024 * 1024
/** Most bytes of a tar are only hashed. They count less against the limit of the main thread than bytes that are parsed. */
const HASHED_BYTE_WEIGHT = 1 / 4

/**
 * Reads the .tar.gz of a package entry by entry, and refuses entries that are not allowed in packages. The digests
 * cover all bytes of the source. They are available after the last entry.
 */
export class ArchiveReader {
  readonly #source: AsyncIterable<Uint8Array>
  readonly #file: StoredFile | undefined
  readonly #sha1 = createHash('sha1')
  /** Undefined if the caller computes this hash. */
  readonly #sha256: Hash | undefined
  readonly #sha512 = createHash('sha512')
  readonly #tarHash = createHash('sha256')
  readonly #contents = new Contents()
  #sizeBytes = 0
  #tarBytes = 0
  readonly #knownSha256: Digest | undefined
  #digests: ContentDigests | undefined

  /**
   * @param knownSha256 hash of the source, if the caller computes and checks it anyway. Used in the digests unchecked.
   */
  constructor(source: ArchiveSource, knownSha256?: Digest) {
    const isStream = Symbol.asyncIterator in source
    this.#source = isStream ? source : source.read(0, source.sizeBytes)
    this.#file = isStream ? undefined : source
    this.#knownSha256 = knownSha256
    this.#sha256 = knownSha256 === undefined ? createHash('sha256') : undefined
  }

  /**
   * Returns the files and folders below the top folder, in the order of the archive. A file that occurs again with the
   * same bytes is returned once. With other bytes it is refused, because tools differ in which one they keep.
   * @throws ARCHIVE_INVALID, LIMIT_EXCEEDED, and every error of the source
   */
  async *entries(): AsyncGenerator<ArchiveEntry, void, undefined> {
    const hashes = new Map<string, string>()
    for await (const entry of readTar(this.#unpacked())) {
      this.countParsed(entry.path.length)
      const segments = this.#contents.admit(entry)
      if (segments === undefined) continue
      const path = segments.join('/')
      const earlier = entry.kind === 'file' ? hashes.get(path) : undefined
      if (earlier === undefined) {
        this.#contents.claim(entry, path)
        yield { ...entry, segments }
        if (entry.kind === 'file') hashes.set(path, await entry.checksum())
      } else if (earlier !== (await entry.checksum()))
        throw archiveInvalid(entry.path, 'another entry has the same path, and other content')
    }
    this.#digests = {
      sha256: this.#knownSha256 ?? (defined(this.#sha256, 'hash').digest('hex') as Digest),
      sizeBytes: this.#sizeBytes,
      sha1: hex(this.#sha1),
      sha512: hex(this.#sha512),
      tarSha256: hex(this.#tarHash) as Digest,
    }
  }

  /** Call it before parsing the body of an entry. It throws if that is too much for the main thread. */
  countParsed(bytes: number): void {
    this.#file?.countUnpacked?.(bytes)
  }

  get digests(): ContentDigests | undefined {
    return this.#digests
  }

  /** The folder that contains all entries; undefined before the first entry. */
  get topFolder(): string | undefined {
    return this.#contents.topFolder
  }

  get entryCount(): number {
    return this.#contents.entryCount
  }

  get unpackedBytes(): number {
    return this.#contents.unpackedBytes
  }

  async *#unpacked(): AsyncGenerator<Uint8Array, void, undefined> {
    const packed = this.#packed()
    const first = await packed.next()
    const tar = first.done ? undefined : gunzipAtOnce(first.value)
    const read = tar === undefined ? [first] : [first, await packed.next()]
    if (tar === undefined || !read[1]?.done) return yield* this.#unpackedInPieces(resumed(read, packed))
    this.#count(tar)
    yield tar
  }

  async *#unpackedInPieces(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    let failure: unknown
    const gunzip = createGunzip({ chunkSize: PIECE_BYTES })
    const fed = this.#feed(packed, gunzip).catch((error) => {
      failure = error
      gunzip.destroy(error)
    })
    try {
      for await (const chunk of gunzip as AsyncIterable<Uint8Array>) {
        this.#count(chunk)
        yield chunk
      }
    } catch (error) {
      throw error === failure ? error : asArchiveError(error)
    } finally {
      gunzip.destroy()
    }
    await fed
    if (failure !== undefined) throw failure
  }

  /**
   * Writes the source to gunzip. Only zeros may follow the gzip stream, with which some versions of tar fill their last block. Other bytes
   * would be part of the hash, but never unpacked or checked.
   */
  async #feed(packed: AsyncIterable<Uint8Array>, gunzip: Gunzip): Promise<void> {
    let done = () => {}
    gunzip.once('close', () => done())
    /** Resolves to the bytes of a chunk that lie behind the gzip stream. */
    const write = async (chunk: Uint8Array, start: number) => {
      if (gunzip.bytesWritten === start && !gunzip.destroyed)
        await new Promise<void>((resolve) => {
          done = resolve
          gunzip.write(chunk, () => resolve())
        })
      return chunk.subarray(Math.max(0, gunzip.bytesWritten - start))
    }
    const check = (rest: Uint8Array) => {
      if (rest.some((byte) => byte !== 0))
        throw archiveInvalid(undefined, 'other data follows its gzip stream')
    }
    // The next chunk is hashed while this one is unpacked.
    let rest = Promise.resolve<Uint8Array>(new Uint8Array())
    let start = 0
    for await (const chunk of packed) {
      check(await rest)
      rest = write(chunk, start)
      start += chunk.length
    }
    check(await rest)
    gunzip.end()
  }

  async *#packed(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of this.#source) {
      this.#sizeBytes += chunk.length
      this.#sha1.update(chunk)
      this.#sha256?.update(chunk)
      this.#sha512.update(chunk)
      yield chunk
    }
  }

  #count(chunk: Uint8Array): void {
    this.#file?.countUnpacked?.(chunk.length * HASHED_BYTE_WEIGHT)
    this.#tarHash.update(chunk)
    this.#tarBytes += chunk.length
    if (this.#tarBytes > RATIO_FROM_BYTES && this.#tarBytes > this.#sizeBytes * UNPACKED_RATIO_MAX) {
      throw new MarketplaceError({
        reason: 'LIMIT_EXCEEDED',
        field: 'content',
        message: `the archive unpacks to more than ${UNPACKED_RATIO_MAX} times its size`,
        help: 'remove files that consist mostly of repeated bytes',
      })
    }
  }
}

/** Returns undefined unless the bytes are a small, valid gzip stream with nothing behind it. */
function gunzipAtOnce(bytes: Uint8Array): Uint8Array | undefined {
  if (bytes.length < 4 || bytes.length > AT_ONCE_BYTES_MAX) return undefined
  // The stream ends with its unpacked size (RFC 1952 §2.3.1). That is only a claim, so zlib gets it as a limit.
  const sizeBytes = new DataView(bytes.buffer, bytes.byteOffset).getUint32(bytes.length - 4, true)
  if (sizeBytes === 0 || sizeBytes > AT_ONCE_BYTES_MAX) return undefined
  const options = { info: true, maxOutputLength: sizeBytes, chunkSize: sizeBytes + constants.Z_MIN_CHUNK }
  const result = quietly(() => gunzipSync(bytes, options) as unknown as { buffer: Buffer; engine: Gunzip })
  return result?.engine.bytesWritten === bytes.length ? result.buffer : undefined
}

/** Yields what was read from a stream already, and then its rest. */
async function* resumed(
  read: readonly IteratorResult<Uint8Array, void>[],
  rest: AsyncGenerator<Uint8Array, void, undefined>,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    for (const each of read) if (!each.done) yield each.value
    yield* rest
  } finally {
    await rest.return()
  }
}

/** Counts the entries read so far, and checks that no path occurs twice. */
class Contents {
  topFolder: string | undefined
  entryCount = 0
  unpackedBytes = 0
  #pathsBytes = 0
  /** Folded paths of files and folders, including folders without an entry. */
  readonly #kinds = new Map<string, 'file' | 'folder'>()

  /**
   * Checks an entry. Returns its path below the top folder, or undefined for the top folder itself and its attributes.
   */
  admit(entry: TarEntry): readonly string[] | undefined {
    this.entryCount++
    if (this.entryCount > LIMITS.archiveEntriesMax) throw tooMuch(`${LIMITS.archiveEntriesMax} entries`)
    this.unpackedBytes += entry.sizeBytes
    if (this.unpackedBytes > LIMITS.archiveUnpackedBytesMax)
      throw tooMuch(`${LIMITS.archiveUnpackedBytesMax} bytes unpacked`)
    this.#pathsBytes += Buffer.byteLength(entry.path)
    if (this.#pathsBytes > LIMITS.archivePathsBytesMax)
      throw tooMuch(`${LIMITS.archivePathsBytesMax} bytes of paths`)
    const [top, ...segments] = entrySegments(entry.path)
    // `tar -c .` begins with an entry for the folder around the top folder.
    if (top === undefined && entry.kind === 'folder') return undefined
    if (top === undefined) throw archiveInvalid(entry.path, 'it is not in a top folder')
    // The tar of macOS writes the attributes of the top folder to a file ._NAME next to it.
    if (segments.length === 0 && entry.kind === 'file' && top.startsWith('._')) return undefined
    if (this.topFolder === undefined) this.topFolder = top
    if (top !== this.topFolder)
      throw archiveInvalid(entry.path, `it is outside the top folder ${JSON.stringify(this.topFolder)}`)
    if (segments.length === 0) {
      if (entry.kind === 'folder') return undefined
      throw archiveInvalid(entry.path, 'it is not in a top folder')
    }
    return segments
  }

  /**
   * Adds the path of an entry and all folders above it. Stops at the first known folder, so many files in a deep folder
   * do not cost a walk through all its parents each.
   */
  claim(entry: TarEntry, pathBelowTop: string): void {
    const path = foldPath(pathBelowTop)
    const known = this.#kinds.get(path)
    if (known !== undefined && (known !== entry.kind || known === 'file')) throw samePath(entry)
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      const folder = path.slice(0, end)
      const kind = this.#kinds.get(folder)
      if (kind === 'file') throw samePath(entry)
      if (kind === 'folder') break
      this.#enter(folder, 'folder')
    }
    if (known === undefined) this.#enter(path, entry.kind)
  }

  /** Adds one path. The limit is separate from that of entries, because a few deep paths can imply many folders. */
  #enter(path: string, kind: 'file' | 'folder'): void {
    this.#kinds.set(path, kind)
    if (this.#kinds.size > 2 * LIMITS.archiveEntriesMax)
      throw tooMuch(`${2 * LIMITS.archiveEntriesMax} paths`)
  }
}

function samePath(entry: TarEntry): MarketplaceError {
  return archiveInvalid(entry.path, 'another entry has the same path, or one that differs only in case')
}

function tooMuch(what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'content',
    message: `the archive has more than ${what}`,
    help: 'split the package, or remove files that its users do not need',
  })
}

/** Converts an error of zlib, which means that the archive is damaged. Returns every other error unchanged. */
function asArchiveError(error: unknown): unknown {
  const code = error instanceof Error && 'code' in error ? error.code : undefined
  if (typeof code === 'string' && code.startsWith('Z_'))
    return archiveInvalid(undefined, `it is not a valid gzip stream (${(error as Error).message})`, error)
  return error
}

function hex(hash: Hash): string {
  return hash.digest('hex')
}
