import type { FormatId } from '../../model/format.js'
import type { PackageVersion } from '../../model/metadata.js'
import type { PackageRef } from '../../model/package-id.js'
import type { PackageRecord } from './packages.js'

/** What the search index holds of a package. */
export interface PackageDocument {
  readonly ref: PackageRef
  /** The version with the tag `latest`. */
  readonly latest: PackageVersion
  /** The account of its first signer, if that key has one. */
  readonly publisher?: string | undefined
  readonly format: FormatId
  /** Log index of the first publish of any version. It identifies the package, is the same on every node and never changes. */
  readonly firstIndex: number
}

/** What a publish has written. With it, a view need not read and decode the same again. */
export interface PublishedVersion {
  readonly record: PackageRecord
  readonly version: PackageVersion
}

/** See {@link PackageDocument.firstIndex}. */
export function firstIndexOf(versions: PackageRecord['versions']): number {
  return versions.reduce((min, { publishedIndex }) => Math.min(min, publishedIndex), Number.POSITIVE_INFINITY)
}
