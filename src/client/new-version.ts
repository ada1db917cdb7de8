import type { RequestId } from '../model/command.js'
import type { PackageMetadata } from '../model/metadata.js'
import type { SignedFile } from '../model/signed-write.js'
import type { TagName } from '../model/tag-name.js'
import type { Signer } from '../trust/signer.js'

/** A version to publish or register. */
export interface NewVersion {
  readonly metadata: PackageMetadata
  /** The readme whose hash is `metadata.readmeSha256`. */
  readonly readme?: Uint8Array | undefined
  /** At least one. The first publish of a package makes their keys its owners. */
  readonly signers: readonly Signer[]
  /** Tag that stands for this version from now on. */
  readonly tag?: TagName | undefined
  /** The version as npm's publish request has it, as JSON. The registry keeps the fields that the archive lacks, such as `gitHead`. */
  readonly npmManifest?: string | undefined
  /** For an import: a positive integer, higher for a version that the source published later. Retention rules go by it. */
  readonly importRank?: number | undefined
  /** For `register`, if the package has files instead of archives. `addFile` sets it, and uploads a large one. */
  readonly file?: Omit<SignedFile, 'signatures'> | undefined
  /** Default: a new id. Within 15 minutes, a second call with the same id counts as a retry of the same write. */
  readonly requestId?: RequestId
}
