import { hash } from 'node:crypto'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import type { StoredFile } from '../../../archive/stored-file.js'
import { readTar } from '../../../archive/tar-reader.js'
import { ZipArchive, ZipDamage, type ZipEntry } from '../../../archive/zip-file.js'
import type { Digest } from '../../../model/content-hash.js'
import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'
import type { ZipMember } from '../../../model/release-file.js'
import { invalid, tooLarge } from './refusal.js'

/** The result of checking the entries of an archive. */
export interface Contents {
  /** Of all files. */
  readonly paths: ReadonlyMap<string, unknown>
  /** Of the file with the metadata, and its bytes. */
  readonly path: string
  readonly bytes: Uint8Array
  readonly member?: ZipMember
}

/** Where a source archive has its metadata. Those in deeper folders belong to its `.egg-info`, or to other projects. */
const PKG_INFO = /^(?:[^/]+\/)?PKG-INFO$/

/** Returns the path of `METADATA` in a wheel. */
export function wheelMetadataPath(paths: Iterable<string>): string {
  const folders = new Set<string>()
  for (const path of paths) {
    const top = /^[^/]*\.dist-info(?=\/|$)/i.exec(path)
    if (top !== null) folders.add(top[0])
  }
  const [first, second] = folders
  if (first === undefined) throw invalid('it has no .dist-info folder')
  if (second !== undefined)
    throw invalid(`it has two .dist-info folders, ${quoted(first)} and ${quoted(second)}`)
  return `${first}/METADATA`
}

/** Returns the path of `PKG-INFO` in a source archive. */
export function sdistMetadataPath(paths: Iterable<string>): string {
  const [first, second] = [...paths].filter((path) => PKG_INFO.test(path))
  if (first === undefined) throw invalid('it has no PKG-INFO in its top folder')
  if (second !== undefined) throw invalid(`it has both ${quoted(first)} and ${quoted(second)}`)
  return first
}

/** Checks a zip, and unpacks only its metadata. Installers unpack no more of an entry than the directory declares. */
export async function zipContents(
  file: StoredFile,
  metadataPath: (paths: Iterable<string>) => string,
): Promise<Contents> {
  try {
    await using zip = await ZipArchive.open(file, LIMITS.distributionListBytesMax)
    const entries: ZipEntry[] = []
    const paths = new Map<string, ZipEntry>()
    let unpackedBytes = 0
    for (const entry of zip.entries()) {
      checkCount(entries.push(entry))
      unpackedBytes += entry.bytes
      const path = normalPath(entry.name)
      if (entry.isEncrypted) throw invalid(`its entry ${quoted(path)} is encrypted`)
      if (entry.name.endsWith('/')) continue
      if (paths.has(path)) throw twice(path)
      paths.set(path, entry)
    }
    checkUnpacked(unpackedBytes, file)
    await zip.checkLayout(entries)
    const path = metadataPath(paths.keys())
    const entry = paths.get(path)
    if (entry === undefined) throw invalid(`it has no ${quoted(path)}`)
    // On macOS and Windows, another spelling would replace the metadata.
    const folded = path.toLowerCase()
    for (const other of paths.keys())
      if (other.length === path.length && other !== path && other.toLowerCase() === folded) throw twice(other)
    checkMetadataSize(path, entry.bytes)
    const found = await zip.unpack(entry, LIMITS.distributionMetadataBytesMax)
    if ('problem' in found) throw invalid(`${quoted(path)} cannot be read: ${found.problem}`)
    const member = {
      sha256: hash('sha256', found.bytes, 'hex') as Digest,
      offset: found.start as number,
      packedBytes: entry.packedBytes,
      isDeflated: entry.method !== 0,
    }
    return { paths, path, bytes: found.bytes, member }
  } catch (error) {
    throw error instanceof ZipDamage ? invalid(`it is not a valid zip: ${error.message}`, error) : error
  }
}

/** Checks a .tar.gz. Real ones have links, and repeat files with the same content. */
export async function tarContents(file: StoredFile): Promise<Contents> {
  const paths = new Map<string, string>()
  let metadata: Uint8Array = new Uint8Array(0)
  let [count, listBytes] = [0, 0]
  try {
    for await (const entry of readTar(unpacked(file), { isLenient: true })) {
      checkCount(++count)
      listBytes += entry.path.length
      if (listBytes > LIMITS.distributionListBytesMax)
        throw tooLarge(`its paths have at least ${listBytes} bytes`, LIMITS.distributionListBytesMax)
      const path = normalPath(entry.path)
      const isMetadata = PKG_INFO.test(path)
      const { target } = entry
      if (target !== undefined && isMetadata) throw invalid(`${quoted(path)} is a link`)
      if (target !== undefined && leavesFolder(target))
        throw invalid(`the link ${quoted(path)} leads out of its folder, to ${quoted(target)}`)
      if (entry.kind === 'folder' || target !== undefined) continue
      if (isMetadata) {
        checkMetadataSize(path, entry.sizeBytes)
        const chunks: Uint8Array[] = []
        for await (const chunk of entry.body) chunks.push(chunk)
        metadata = Buffer.concat(chunks)
      }
      const checksum = await entry.checksum()
      if ((paths.get(path) ?? checksum) !== checksum) throw twice(path)
      paths.set(path, checksum)
    }
  } catch (error) {
    if (String((error as NodeJS.ErrnoException).code).startsWith('Z_'))
      throw invalid(`it is not a valid .tar.gz: ${(error as Error).message}`, error)
    // The tar reader's advice is for the registry's own archives.
    const isOfTar =
      error instanceof MarketplaceError && error.reason === 'ARCHIVE_INVALID' && error.field === 'content'
    throw isOfTar
      ? invalid(error.message.replace('the archive is refused: ', '').replace(' is refused', ''), error)
      : error
  }
  return { paths, path: sdistMetadataPath(paths.keys()), bytes: metadata }
}

async function* unpacked(file: StoredFile): AsyncGenerator<Uint8Array, void, undefined> {
  const gunzip = createGunzip({ chunkSize: 64 * 1024 })
  let bytes = 0
  for await (const chunk of pipeline(file.read(0, file.sizeBytes), gunzip, () => {})) {
    bytes += chunk.length
    file.countUnpacked?.(chunk.length)
    checkUnpacked(bytes, file, LIMITS.archiveUnpackedBytesMax)
    yield chunk
  }
  // pip would unpack a zip that follows instead. Some tar programs pad with zeros.
  const end = gunzip.bytesWritten
  if (end < file.sizeBytes)
    for await (const chunk of file.read(end, file.sizeBytes - end))
      if (chunk.some((byte) => byte !== 0)) throw invalid('it has other data after its end')
}

/** Returns the path as an installer on any system understands it. */
function normalPath(name: string): string {
  if (!/^[./]|\/[./]|[\\:\0]/.test(name)) return name
  if (leavesFolder(name)) throw invalid(`the path ${quoted(name)} leads out of its folder`)
  if (name.includes('\0')) throw invalid(`the path ${quoted(name)} contains a NUL character`)
  return name
    .split(/[/\\]/)
    .filter((segment) => segment !== '' && segment !== '.')
    .join('/')
}

function leavesFolder(path: string): boolean {
  return /^(?:[/\\]|[a-z]:)|(?:^|[/\\])\.\.(?:[/\\]|$)/i.test(path)
}

function twice(path: string): MarketplaceError {
  return invalid(`it has two entries named ${quoted(path)}`)
}

function checkCount(count: number): void {
  if (count > LIMITS.archiveEntriesMax)
    throw tooLarge(`it has at least ${count} entries`, LIMITS.archiveEntriesMax)
}

/** @param cap for an archive that has to be unpacked to be checked */
function checkUnpacked(bytes: number, { sizeBytes }: StoredFile, cap = Number.POSITIVE_INFINITY): void {
  const max = Math.max(
    LIMITS.distributionUnpackedBytesMax,
    Math.min(sizeBytes * LIMITS.distributionRatioMax, cap),
  )
  if (bytes > max) throw tooLarge(`its ${sizeBytes} bytes unpack to at least ${bytes}`, max)
}

function checkMetadataSize(path: string, bytes: number): void {
  const max = LIMITS.distributionMetadataBytesMax
  if (bytes > max) throw tooLarge(`${quoted(path)} has ${bytes} bytes`, max)
}
