import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { open, readdir, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { fileOfHandle, type InspectedFile } from '../../../archive/stored-file.js'
import { readTar } from '../../../archive/tar-reader.js'
import type { Content } from '../../../client/calls/publish-call.js'
import type { Digest } from '../../../model/content-hash.js'
import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { formatBytes } from '../../../model/size.js'
import { inspectDistribution } from '../archive/distribution.js'
import { parseDistributionName } from '../archive/file-name.js'

/** A wheel or a source archive on this machine. */
export interface DistributionFile extends InspectedFile {
  readonly name: string
  readonly content: Content
}

const ENDING = /\.(whl|tar\.gz|zip)$/

/** Returns the wheels and source archives that a path stands for: itself, or the files of a folder without others. Else it returns none. */
export async function distributionsAt(path: string): Promise<string[]> {
  const found = await stat(path).catch(() => undefined)
  if (found?.isFile()) return (await isDistribution(path)) ? [path] : []
  // uv puts a .gitignore there.
  const names = found?.isDirectory() ? (await readdir(path)).filter((name) => !name.startsWith('.')) : []
  return names.every((name) => ENDING.test(name)) ? names.sort().map((name) => join(path, name)) : []
}

/** Only `PKG-INFO` tells a source archive from other packages: it may have a package.json or a Cargo.toml too. */
async function isDistribution(path: string): Promise<boolean> {
  if (!path.endsWith('.tar.gz'))
    return path.endsWith('.whl') || parseDistributionName(basename(path)) !== undefined
  try {
    const unpacked = pipeline(createReadStream(path), createGunzip(), () => {})
    for await (const { path: inside } of readTar(unpacked, { isLenient: true }))
      if (/^(\.\/)?(?!package\/)[^/.][^/]*\/PKG-INFO$/.test(inside)) return true
  } catch {
    // The reader of packages says what is wrong with it.
  }
  return false
}

/** Checks a file as a node does. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED; the system's errors for the file */
export async function inspectPath(path: string, name = basename(path)): Promise<InspectedFile> {
  await using handle = await open(path)
  const file = await fileOfHandle(handle)
  if (file.sizeBytes > LIMITS.largeBlobBytesMax) throw tooLarge(name, file.sizeBytes)
  return await inspectDistribution(name, file).catch((cause: unknown) => {
    if (!(cause instanceof MarketplaceError) || cause.message.includes(name)) throw cause
    const { reason, field, message, help } = cause
    throw new MarketplaceError({ reason, field, message: `${name}: ${message}`, help, cause })
  })
}

/** Checks and hashes a file in bounded memory. @throws what {@link inspectPath} throws */
export async function readDistribution(path: string, name = basename(path)): Promise<DistributionFile> {
  const inspected = await inspectPath(path, name)
  const read = () => createReadStream(path, { highWaterMark: LIMITS.chunkBytesMin })
  const hasher = createHash('sha256')
  let sizeBytes = 0
  for await (const chunk of read()) {
    hasher.update(chunk)
    sizeBytes += chunk.length
  }
  return { ...inspected, name, content: { sha256: hasher.digest('hex') as Digest, sizeBytes, read } }
}

/** A release keeps the metadata of its first file, and a source archive may not know its dependencies. */
export function wheelsFirst<T extends { readonly name: string }>(files: readonly T[]): T[] {
  const rank = ({ name }: T) => (name.endsWith('.whl') ? 0 : 1)
  return files.toSorted((one, other) => rank(one) - rank(other))
}

function tooLarge(name: string, sizeBytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'content',
    message: `${name} has ${formatBytes(sizeBytes)}; the limit for a file is ${formatBytes(LIMITS.largeBlobBytesMax)}`,
    help: 'build it again without files that its users do not need',
  })
}
