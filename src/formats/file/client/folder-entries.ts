import type { MarketplaceClient } from '../../../client/marketplace-client.js'
import type { PackageListOptions } from '../../../interface/registry.js'
import { defined } from '../../../model/assert.js'
import type { Digest } from '../../../model/content-hash.js'
import type { PackageId } from '../../../model/package-id.js'
import { FILE } from '../model/file-format.js'
import { normalPath } from '../model/file-path.js'

/** A file or a subfolder. */
export interface FolderEntry {
  /** From the top, in its stored spelling and without `file:`. That of a subfolder ends with a slash. */
  readonly path: string
  /** Absent for a subfolder. */
  readonly file?: {
    readonly id: PackageId
    readonly sha256: Digest
    readonly sizeBytes: number
    readonly modifiedAtMs: number
  }
}

/** Returns the stored spelling of a folder, which is empty or ends with a slash. @throws INVALID_NAME */
export function normalFolder(text: string, field: string): string {
  return text === '' ? '' : `${normalPath(text.slice(0, -1), field)}/`
}

/** Reads one page of a folder. @param folder as {@link normalFolder} returns it */
export async function listFolder(
  client: MarketplaceClient,
  folder: string,
  options: PackageListOptions,
): Promise<{ readonly entries: readonly FolderEntry[]; readonly nextPageToken?: string | undefined }> {
  const prefix = FILE.qualifiedName(folder)
  const page = await client.registry.listPackages(undefined, { ...options, folder: prefix })
  // A node of an earlier release lists all packages, and has no files.
  if (page.entries.some(({ id }) => !id.name.startsWith(prefix))) return { entries: [] }
  const entries = page.entries.map(({ id, contentHash, sizeBytes = 0, publishedAtMs }): FolderEntry => {
    const path = FILE.nativeName(id)
    const slash = path.indexOf('/', folder.length)
    if (slash >= 0) return { path: path.slice(0, slash + 1) }
    const sha256 = defined(contentHash, 'the hash of a listed file').digest
    return { path, file: { id, sha256, sizeBytes, modifiedAtMs: publishedAtMs } }
  })
  return { entries, nextPageToken: page.nextPageToken }
}
