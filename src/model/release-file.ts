import type { Decoder, Encoder } from './codec.js'
import type { Digest } from './content-hash.js'
import { LIMITS } from './limit.js'
import type { Signature } from './metadata.js'
import { decodeSignatures, encodeSignatures } from './metadata-codec.js'
import { prefixOf } from './name-prefix.js'
import type { PackageId } from './package-id.js'

/** The first cluster version that stores index metadata for the files of every format. */
const FILE_METADATA_CLUSTER_VERSION = 6

/** What the signers of a file sign, together with its package and version (`fileForm`). */
export interface FileHead {
  /** Such as `demo-1.0-py3-none-any.whl`. */
  readonly name: string
  readonly sha256: Digest
  readonly sizeBytes: number
}

/** What installers need to know of a wheel or a source archive before they fetch it. A node reads it from the file, so it is not signed. */
export interface PypiFileMetadata {
  readonly requiresPython: string | undefined
  /** Where a wheel has its `METADATA`. It is served from there, so it needs no blob of its own. Undefined for a source archive. */
  readonly coreMetadata: ZipMember | undefined
}

/** Says how to read one file of a zip without its directory. */
export interface ZipMember {
  /** Of the unpacked bytes. */
  readonly sha256: Digest
  /** Where its packed bytes begin. */
  readonly offset: number
  readonly packedBytes: number
  readonly isDeflated: boolean
}

/** A file as the command that adds it has it. */
export interface AddedFile extends FileHead {
  /** Equal for all spellings of the name. A version has at most one file for each. */
  readonly identity: string
  /** By the same keys as the signatures of the command, in the same order. */
  readonly signatures: readonly Signature[]
  /** The index metadata of a Python file, in the form that releases store and return. Other formats have `DescribedFile.indexMetadata`. */
  readonly pypi?: PypiFileMetadata | undefined
}

/** One of the files of a version. It never changes, but the version can gain others. */
export interface ReleaseFile extends AddedFile {
  /** Log index and log time at which it was added. */
  readonly addedIndex: number
  readonly addedAtMs: number
}

/** Names a file in a preview. */
export interface NamedFile {
  readonly id: PackageId
  readonly name: string
  readonly sha256: Digest
}

/** A file and its index metadata, as fields of the command that adds it. */
export interface FileFields {
  readonly file: AddedFile
  readonly fileMetadata?: string | undefined
  readonly fileKeys?: readonly string[] | undefined
}

/** Puts index metadata where it is stored. It is left out if it is too large, or if the cluster cannot store it yet. */
export function withIndexMetadata(
  id: PackageId,
  file: AddedFile,
  indexMetadata: unknown,
  clusterVersion: number,
): FileFields {
  if (prefixOf(id.name) === 'pypi:') return { file: { ...file, pypi: indexMetadata as PypiFileMetadata } }
  if (indexMetadata === undefined || clusterVersion < FILE_METADATA_CLUSTER_VERSION) return { file }
  const fileMetadata = JSON.stringify(indexMetadata)
  const sizeBytes = new TextEncoder().encode(fileMetadata).length
  return sizeBytes > LIMITS.fileMetadataBytesMax ? { file } : { file, fileMetadata }
}

export function totalBytes(files: readonly { readonly sizeBytes: number }[]): number {
  return files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

export function encodeAddedFile(out: Encoder, file: AddedFile): Encoder {
  out.text(file.name).text(file.identity).hex(file.sha256, 32).uint(file.sizeBytes)
  encodeSignatures(out, file.signatures)
  return out.optional(file.pypi, ({ requiresPython, coreMetadata }) => {
    out.optional(requiresPython, (text) => out.text(text))
    out.optional(coreMetadata, ({ sha256, offset, packedBytes, isDeflated }) =>
      out.hex(sha256, 32).uint(offset).uint(packedBytes).bool(isDeflated),
    )
  })
}

/** @throws DecodeError */
export function decodeAddedFile(input: Decoder): AddedFile {
  return {
    name: input.text(),
    identity: input.text(),
    sha256: input.hex(32) as Digest,
    sizeBytes: input.uint(),
    // Copied: slices would keep the store's buffer alive.
    signatures: decodeSignatures(input).map((each) => ({ ...each, value: each.value.slice() })),
    pypi: input.optional(() => ({
      requiresPython: input.optional(() => input.text()),
      coreMetadata: input.optional(() => ({
        sha256: input.hex(32) as Digest,
        offset: input.uint(),
        packedBytes: input.uint(),
        isDeflated: input.bool(),
      })),
    })),
  }
}
