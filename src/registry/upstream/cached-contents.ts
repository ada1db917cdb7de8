import { fileInMemory, type StoredFile } from '../../archive/stored-file.js'
import type { CachedVersion } from '../../model/upstream-package.js'
import type { RegistryContext } from '../context.js'

/** Opens an archive that is in memory, or else in the blob store. */
export function storedFileOf(
  blobs: Pick<RegistryContext['blobs'], 'read'>,
  {
    sha256,
    sizeBytes,
    archive,
  }: Pick<CachedVersion, 'sha256' | 'sizeBytes'> & { readonly archive?: Uint8Array | undefined },
): StoredFile {
  if (archive !== undefined) return { ...fileInMemory(archive), sha256 }
  return {
    sha256,
    sizeBytes,
    async *read(offset, lengthBytes) {
      yield* (await blobs.read(sha256, { offset, lengthBytes })).body
    },
  }
}
