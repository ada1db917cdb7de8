import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { open } from 'node:fs/promises'
import type { InspectedFile, StoredFile } from '../../archive/stored-file.js'
import { fileOfHandle } from '../../archive/stored-file.js'
import type { Content } from '../../client/calls/publish-call.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { formatBytes } from '../../model/size.js'

/** A file of a version on this machine. */
export interface VersionFile extends InspectedFile {
  readonly name: string
  readonly content: Content
}

type Inspect = (file: StoredFile) => Promise<InspectedFile>

/** Checks a file as a node does. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED; the system's errors for the file */
export async function inspectFileAt(path: string, name: string, inspect: Inspect): Promise<InspectedFile> {
  await using handle = await open(path)
  const file = await fileOfHandle(handle)
  if (file.sizeBytes > LIMITS.largeBlobBytesMax) throw tooLarge(name, file.sizeBytes)
  return await inspect(file).catch((cause: unknown) => {
    if (!(cause instanceof MarketplaceError) || cause.message.includes(name)) throw cause
    const { reason, field, message, help } = cause
    throw new MarketplaceError({ reason, field, message: `${name}: ${message}`, help, cause })
  })
}

/** Checks and hashes a file in bounded memory. @throws what {@link inspectFileAt} throws */
export async function readVersionFile(path: string, name: string, inspect: Inspect): Promise<VersionFile> {
  const inspected = await inspectFileAt(path, name, inspect)
  const read = () => createReadStream(path, { highWaterMark: LIMITS.chunkBytesMin })
  const hasher = createHash('sha256')
  let sizeBytes = 0
  for await (const chunk of read()) {
    hasher.update(chunk)
    sizeBytes += chunk.length
  }
  return { ...inspected, name, content: { sha256: hasher.digest('hex') as Digest, sizeBytes, read } }
}

function tooLarge(name: string, sizeBytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'content',
    message: `${name} has ${formatBytes(sizeBytes)}; the limit for a file is ${formatBytes(LIMITS.largeBlobBytesMax)}`,
    help: 'build it again without files that its users do not need',
  })
}
