import type { FileHandle } from 'node:fs/promises'
import { LIMITS } from '../model/limit.js'
import type { PackageMetadata } from '../model/metadata.js'
import type { AddedFile } from '../model/release-file.js'
import type { StoredFile } from '../runtime/content/content-reader.js'

export { fileInMemory } from '../runtime/content/content-reader.js'
export type { StoredFile }

/** The caller closes the handle. */
export async function fileOfHandle(handle: FileHandle): Promise<StoredFile> {
  return {
    sizeBytes: (await handle.stat()).size,
    async *read(offset, lengthBytes) {
      for (let at = offset, end = offset + lengthBytes; at < end; ) {
        const chunk = Buffer.allocUnsafe(Math.min(end - at, LIMITS.chunkBytesMax))
        const { bytesRead } = await handle.read(chunk, 0, chunk.length, at)
        if (bytesRead === 0) return
        at += bytesRead
        yield chunk.subarray(0, bytesRead)
      }
    },
  }
}

/** What a file of a version says about itself. */
export interface InspectedFile<IndexMetadata = unknown> extends Pick<AddedFile, 'identity'> {
  /** That of the version, if this file is its first. */
  readonly metadata: PackageMetadata
  readonly readme: Uint8Array | undefined
  /** What the index of its format says about the file. It is plain JSON data, which only that format reads. */
  readonly indexMetadata?: IndexMetadata
  /** The keys by which tools ask for the file without naming its package. They need cluster version 6. */
  readonly fileKeys?: readonly string[] | undefined
  /** Whether its license is that of another package. Whoever publishes it looks that up, and states it. */
  readonly inheritsLicense?: boolean
}
