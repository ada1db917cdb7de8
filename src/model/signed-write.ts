import type { ChangeCommand, OwnerCommand, RequestId, SignedStatement } from './command.js'
import type { ContentHash } from './content-hash.js'
import type { KeyId, PackageMetadata, Signature } from './metadata.js'
import type { OwnerScope } from './owner-scope.js'
import type { PackageId } from './package-id.js'
import type { FileHead } from './release-file.js'

/** A file for a version that has files, such as a wheel. The signers of the version sign it too (`fileForm`). */
export interface SignedFile extends FileHead {
  /** In the order of the version's signatures. */
  readonly signatures: readonly Signature[]
  /** Its bytes, up to `LIMITS.inlineFileBytesMax`. Absent: it was uploaded before. */
  readonly content?: Uint8Array | undefined
}

/** The signed description of a new version. The content is sent separately. */
export interface SignedVersion {
  readonly metadata: PackageMetadata
  /** Absent on a metadata-only version. */
  readonly contentHash?: ContentHash | undefined
  /** Size of the content, if the caller knows it. */
  readonly sizeBytes?: number | undefined
  readonly signatures: readonly Signature[]
  /** Raw, 32 bytes each. */
  readonly publicKeys: readonly Uint8Array[]
  /** Empty if there is none, or if it was uploaded before. */
  readonly readme: Uint8Array
  /** Sets a tag to the version in the same log entry. Signed by a key that signs the version (`trust/package-change.ts`). */
  readonly tagging?: SignedStatement | undefined
  /** The version as npm's publish request has it, as JSON. It is not signed, so it only adds fields such as `gitHead`. */
  readonly npmManifest?: string | undefined
  /** Set by an import: a version that its source published later has a higher one. Only retention rules read it. */
  readonly importRank?: number | undefined
  /** Instead of a content hash, for a package such as `pypi:requests`. If the version exists, it gains the file and keeps its metadata. */
  readonly file?: SignedFile | undefined
  /** Absent: the registry makes one for the call, so a second call is another request. */
  readonly requestId?: RequestId | undefined
}

/** A signed yank, unyank or deprecation. */
export interface SignedChange {
  readonly action: ChangeCommand['type']
  readonly id: PackageId
  /** Reason of a yank, or message of a deprecation. */
  readonly text?: string | undefined
  readonly signedAtMs: number
  readonly signature?: Signature | undefined
  /** 32 raw bytes. */
  readonly publicKey: Uint8Array
  /** Part of the signed form, so the signer has to make it. */
  readonly requestId?: RequestId | undefined
}

/** A signed change of owners. */
export interface SignedOwnerChange {
  readonly action: OwnerCommand['type']
  readonly scope: OwnerScope
  /** The public key (32 raw bytes) of the new owner, or the key id of the owner to remove. */
  readonly owner: { readonly publicKey: Uint8Array } | { readonly keyId: KeyId }
  readonly signedAtMs: number
  readonly signature?: Signature | undefined
  /** 32 raw bytes. */
  readonly publicKey: Uint8Array
  /** Part of the signed form, so the signer has to make it. */
  readonly requestId?: RequestId | undefined
}
