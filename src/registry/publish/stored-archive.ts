import { hash } from 'node:crypto'
import type { InspectedPackage } from '../../archive/inspect-package.js'
import { PACKAGE_READERS } from '../../archive/package-readers.js'
import { fileInMemory, type StoredFile } from '../../archive/stored-file.js'
import type { StoredContent } from '../../interface/package-store.js'
import type { Digest } from '../../model/content-hash.js'
import type { SignedVersion } from '../../model/signed-write.js'
import { senderOf } from '../content-sender.js'
import type { CallOptions, RegistryContext } from '../context.js'

type Archive = StoredFile & StoredContent

export function storedArchive(
  blobs: RegistryContext['blobs'],
  { sha256, sizeBytes }: StoredContent,
): Archive {
  return {
    sha256,
    sizeBytes,
    async *read(offset, lengthBytes) {
      // A read without a range is checked against the hash.
      const range = lengthBytes === sizeBytes ? undefined : { offset, lengthBytes }
      yield* (await blobs.read(sha256, range)).body
    },
  }
}

/** Reads an archive into memory. The pool remembers refusals by hash, so the hash that the sender has declared will not do. */
export async function heldArchive(source: AsyncIterable<Uint8Array>): Promise<Archive> {
  const chunks: Uint8Array[] = []
  for await (const chunk of source) chunks.push(chunk)
  const bytes = Buffer.concat(chunks)
  return { ...fileInMemory(bytes), sha256: hash('sha256', bytes, 'hex') as Digest }
}

/** Checks the archive of a new version under a budget. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED, FILE_INVALID */
export function inspectInPool(
  { content }: Pick<RegistryContext, 'content'>,
  archive: Archive,
  { metadata, npmManifest }: SignedVersion,
  options: CallOptions,
): Promise<InspectedPackage> {
  return content.run(
    senderOf(options),
    PACKAGE_READERS.inspectPackage,
    archive,
    metadata,
    archive.sha256,
    npmManifest,
  )
}
