import { inspectArchive } from '../../archive/inspect.js'
import { fileInMemory, type StoredFile } from '../../archive/stored-file.js'
import type { PackageManager } from '../../format/format.js'
import { MarketplaceError } from '../../model/error.js'
import type { CachedVersion } from '../../model/upstream-package.js'
import type { RegistryContext } from '../context.js'
import { PYPI_CONTENTS } from './pypi-contents.js'

/** What nodes read from the archives of upstreams. An archive that they cannot read is cached all the same. */
export interface CachedContents {
  /** Returns what the document does not say. */
  inspect?(
    name: string,
    file: StoredFile,
    manifest: string,
  ): Promise<Partial<Pick<CachedVersion, 'license' | 'manifest'>>>
  /** Returns the metadata file; undefined if there is none, or not the one that the manifest announces. */
  copyOut?(name: string, file: StoredFile, manifest?: string): Promise<Uint8Array | undefined>
}

export const CACHED_CONTENTS: Readonly<Record<PackageManager, CachedContents>> = {
  npm: {},
  cargo: {
    async inspect(_, file) {
      try {
        return { license: (await inspectArchive(file.read(0, file.sizeBytes))).manifest.metadata.license }
      } catch (error) {
        if (error instanceof MarketplaceError) return {}
        throw error
      }
    },
  },
  pypi: PYPI_CONTENTS,
}

/** Opens an archive that is in memory, or else in the blob store. */
export function storedFileOf(
  blobs: Pick<RegistryContext['blobs'], 'read'>,
  {
    sha256,
    sizeBytes,
    archive,
  }: Pick<CachedVersion, 'sha256' | 'sizeBytes'> & { readonly archive?: Uint8Array | undefined },
): StoredFile {
  if (archive !== undefined) return fileInMemory(archive)
  return {
    sizeBytes,
    async *read(offset, lengthBytes) {
      yield* (await blobs.read(sha256, { offset, lengthBytes })).body
    },
  }
}
