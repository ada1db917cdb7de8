import type { Decoder } from '../../model/codec.js'
import type { CopiedCommand } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import type { CommandResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter, stateCorrupt } from '../stored-value.js'

/** The references that keep a blob from being collected. */
export interface BlobReference {
  /** Number of references by versions, as content or as readme. */
  readonly references: number
  /** 0 if only readmes refer to the blob: their size is not known. */
  readonly sizeBytes: number
  /** Whether tiered storage holds it too. */
  readonly isCopied: boolean
}

/** A blob that must be kept. The size is unknown if only readmes refer to it. */
export interface ReferencedBlob {
  readonly digest: Digest
  readonly sizeBytes: number | undefined
  readonly isCopied: boolean
}

/** Totals of the blobs that versions refer to, as content or as readme. */
export interface BlobUsage {
  readonly blobs: number
  /** Number of references to them by versions. */
  readonly references: number
  /** Total size of contents, each counted once. The sizes of readmes are not known. */
  readonly bytes: number
  /** Bytes saved because versions with the same content share one copy. */
  readonly sharedBytes: number
}

export function readBlobReference(reader: StateReader, digest: Digest): BlobReference | undefined {
  return readBody(reader, keys.blob(digest), decodeBlobReference)
}

export function decodeBlobReference(input: Decoder): BlobReference {
  const counts = { references: input.uint(), sizeBytes: input.uint() }
  return { ...counts, isCopied: input.remaining > 0 && input.bool() }
}

function writeBlobReference(writer: StateWriter, digest: Digest, reference: BlobReference): void {
  const out = bodyEncoder().uint(reference.references).uint(reference.sizeBytes)
  writer.put(keys.blob(digest), (reference.isCopied ? out.bool(true) : out).view())
}

/** Counts one more reference to the blob. */
export function addBlobReference(writer: StateWriter, digest: Digest, sizeBytes: number): void {
  const before = readBlobReference(writer, digest) ?? { references: 0, sizeBytes: 0, isCopied: false }
  writeBlobReference(writer, digest, {
    references: before.references + 1,
    sizeBytes: Math.max(before.sizeBytes, sizeBytes),
    isCopied: before.isCopied,
  })
}

/** Counts one reference less. Without any, the blob is garbage. */
export function removeBlobReference(writer: StateWriter, digest: Digest): void {
  const before = readBlobReference(writer, digest)
  if (before === undefined) throw stateCorrupt(`blob ${digest} has no references, but a version refers to it`)
  const { references } = before
  if (references > 1) return writeBlobReference(writer, digest, { ...before, references: references - 1 })
  writer.delete(keys.blob(digest))
  // The chain hash covers deletions too, and older cluster versions have no such key.
  if (writer.get(keys.lastDownload(digest)) !== undefined) writer.delete(keys.lastDownload(digest))
}

/** Notes which blobs tiered storage holds, or has lost. One that nothing refers to any more is left out. */
export function applyCopied(writer: StateWriter, { digests, lost }: CopiedCommand): CommandResult {
  for (const digest of digests) {
    const before = readBlobReference(writer, digest)
    if (before !== undefined) writeBlobReference(writer, digest, { ...before, isCopied: !lost })
  }
  return { type: 'ticked' }
}
