import type { Digest } from '../../model/content-hash.js'
import { formatPackageId, parsePackageId } from '../../model/package-id.js'
import type { NamedFile } from '../../model/release-file.js'
import type { RegistryEvent } from './registry-event.js'

// Released clients throw on a new kind of leaf. So an added file has that of a change to access, whose text is free.

/** Returns the text of the leaf for an added file. Clients hash it too, so it never changes. */
export function fileChangeText({ id, name, sha256 }: NamedFile): string {
  return `addFile ${formatPackageId(id)} ${name} sha256:${sha256}`
}

/** Returns the file that a leaf adds; undefined for other leaves. @throws INVALID_NAME, INVALID_VERSION */
export function addedFileOf(event: RegistryEvent | undefined): NamedFile | undefined {
  const found = event?.action === 'access' && /^addFile (\S+) (\S+) sha256:(\S+)$/.exec(event.change)
  if (!found) return undefined
  const [, id = '', name = '', sha256] = found
  return { id: parsePackageId(id), name, sha256: sha256 as Digest }
}
