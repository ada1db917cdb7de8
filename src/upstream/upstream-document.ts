/** What rules need to know of a version. */
export interface OfferedVersion {
  readonly version: string
  /** How the upstream spells the name, if it was asked for in another spelling. */
  readonly spelling?: string | undefined
  readonly publishedAtMs?: number | undefined
  /** An SPDX expression, if there is one. */
  readonly license?: string | undefined
  /** The hash that the upstream names for the archive, as it writes it. */
  readonly hash?: string | undefined
  readonly tags?: readonly string[]
  readonly isDeprecated?: true
  readonly isYanked?: true
}

export type ProjectStatus = 'archived' | 'deprecated' | 'quarantined'

/** A document about a package, as it is kept in memory. */
export interface ReadDocument {
  /** Compressed with gzip. */
  readonly document: Uint8Array
  readonly versions: readonly OfferedVersion[]
  /** What the upstream says about the whole package (PEP 792). Absent if it is active. */
  readonly status?: ProjectStatus | undefined
}

/** What is needed to fetch a version. */
export interface Source {
  readonly url: string
  /** Hash of the archive that the upstream names, such as `sha512-…`, `sha1-…` (both in base64). */
  readonly integrity: string
  /** Of the archive, if the upstream states it. */
  readonly sizeBytes?: number | undefined
  /** The file itself, if the upstream has sent it when it was looked up. */
  readonly content?: Uint8Array | undefined
  /** The version in the document, to be kept beside its archive. */
  readonly manifest: string
}

/** A document, and the versions to take from it. */
export interface MergedPart {
  readonly document: Uint8Array
  readonly versions: readonly string[]
}
