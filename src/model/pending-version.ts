// In some formats, one file has the metadata of a version, and it may come after the others, or never. Until it is there, the version has
// only its name. If rules demand more, such as a license, it is pending: it takes files, and clients get none of them.
// Apply uses this file, so its results never change.
import { fileFormatOf } from './name-prefix.js'
import type { PackageId } from './package-id.js'

/** The `kind` of a pending version. */
export const PENDING_KIND = 'pending'

/** Whether a file is the one with the metadata of its version, in a format that has such a file. */
export function isManifestOf({ name, version }: PackageId, file: string): boolean {
  return fileFormatOf(name)?.isManifest?.(file, version) === true
}

/** Whether another file has the metadata of this one. */
export function lacksMetadata(id: PackageId, file: string): boolean {
  return fileFormatOf(id.name)?.isManifest !== undefined && !isManifestOf(id, file)
}
