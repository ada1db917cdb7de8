/** A file of a Python index, as documents list it and as it is kept beside its bytes. */
export interface UpstreamFile {
  readonly filename: string
  /** The strongest that the index names, such as `sha256=9f…`. Empty if it names none. */
  readonly hash: string
  readonly size?: number | undefined
  readonly uploadTime?: string | undefined
  readonly requiresPython?: string | undefined
  /** The reason, which may be empty. */
  readonly yanked?: string | undefined
  /** As `hash`, of its metadata file. Absent if the index has none. */
  readonly metadataHash?: string | undefined
  /** Name and requirement of each dependency. Only a cached file has them, as it has `description`, `license` and `homepage`. */
  readonly requires?: readonly (readonly [name: string, requirement: string])[]
  /** Only in documents. */
  readonly url?: string | undefined
}
