import { bytesToHex } from '../model/codec.js'
import type { RequestId } from '../model/command.js'
import type { ContentHash, Digest } from '../model/content-hash.js'
import type { Dependency, KeyId, PackageMetadata } from '../model/metadata.js'
import type { ClusterId } from '../model/node-id.js'
import type { OwnerScope } from '../model/owner-scope.js'
import type { PackageId } from '../model/package-id.js'
import { type PackageRef, packageKey } from '../model/package-id.js'
import type { FileHead } from '../model/release-file.js'
import { canonicalJson, type Json } from './canonical-json.js'
import { sha256Hex } from './sha256.js'
import { signedBytes } from './signed-bytes.js'

/** First line of the signed form of a publish. No other signed form begins with it. */
export const PUBLISH_DOMAIN = 'ggen-marketplace/v1/publish'
/** First line of the signed form of one file of a version. */
export const FILE_DOMAIN = 'ggen-marketplace/v1/file'
/** First line of the signed form of a change. */
export const CHANGE_DOMAIN = 'ggen-marketplace/v1/change'

/** A yank, unyank or deprecation. All fields are signed. */
export interface Change {
  readonly action: 'yank' | 'unyank' | 'deprecate'
  readonly id: PackageId
  /**
   * Reason of a yank, or message of a deprecation. Absent or empty text removes the current one. An unyank has none.
   */
  readonly text?: string | undefined
  readonly clusterId: ClusterId
  readonly requestId: RequestId
  /** When it was signed, milliseconds since the Unix epoch. */
  readonly signedAtMs: number
}

/** A change of owners. All fields are signed. */
export interface OwnerChange {
  readonly action: 'addOwner' | 'removeOwner' | 'transferOwnership'
  readonly scope: OwnerScope
  /** The raw public key of the new owner, or the key id of the owner to remove. */
  readonly owner: { readonly publicKey: Uint8Array } | { readonly keyId: KeyId }
  readonly clusterId: ClusterId
  readonly requestId: RequestId
  /** When it was signed, milliseconds since the Unix epoch. */
  readonly signedAtMs: number
}

/**
 * Returns the bytes that the keys of a publish sign: domain line, line feed, RFC 8785 JSON. Empty texts and lists are
 * left out, because protobuf does not distinguish them from absent ones. proto/test-vectors/README.md describes the
 * form for other languages.
 */
export function publishForm(metadata: PackageMetadata, contentHash: ContentHash | undefined): Uint8Array {
  // In the order of canonical JSON, which saves sorting. The result does not depend on this order.
  return form(PUBLISH_DOMAIN, {
    authors: list(metadata.authors),
    capabilities: list(metadata.capabilities),
    categories: list(metadata.categories),
    contentHash: contentHash && { algorithm: contentHash.algorithm, digest: contentHash.digest },
    dependencies: list(metadata.dependencies.map(dependencyFields)),
    description: text(metadata.description),
    homepage: text(metadata.homepage),
    id: idFields(metadata.id),
    keywords: list(metadata.keywords),
    kind: metadata.kind,
    language: text(metadata.language),
    license: text(metadata.license),
    readmeSha256: text(metadata.readmeSha256),
    repository: text(metadata.repository),
  })
}

/** Returns the bytes to sign for one file of a version. They leave the version out, which can be spelled in several ways: the name has it. */
export function fileForm(ref: PackageRef, { name, sha256, sizeBytes }: FileHead): Uint8Array {
  return form(FILE_DOMAIN, { name, package: packageKey(ref), sha256, sizeBytes })
}

/** Returns the bytes to sign for a yank, unyank or deprecation. */
export function changeForm(change: Change): Uint8Array {
  const argument = change.action === 'yank' ? 'reason' : 'message'
  const value = change.action === 'unyank' ? undefined : text(change.text)
  return form(CHANGE_DOMAIN, {
    action: change.action,
    id: idFields(change.id),
    arguments: value === undefined ? undefined : { [argument]: value },
    clusterId: change.clusterId,
    requestId: change.requestId,
    signedAt: new Date(change.signedAtMs).toISOString(),
  })
}

/** Returns the bytes to sign for a change of owners. */
export function ownerChangeForm(change: OwnerChange): Uint8Array {
  const { scope, owner } = change
  return form(CHANGE_DOMAIN, {
    action: change.action,
    id: { namespace: text(scope.namespace), name: text(scope.name) },
    arguments: 'keyId' in owner ? { keyId: owner.keyId } : { publicKey: bytesToHex(owner.publicKey) },
    clusterId: change.clusterId,
    requestId: change.requestId,
    signedAt: new Date(change.signedAtMs).toISOString(),
  })
}

/** Returns the sha256 of a signed form. The replicated state stores this hash instead of the form. */
export function signedFormSha256(bytes: Uint8Array): Digest {
  return sha256Hex(bytes) as Digest
}

function form(domain: string, fields: Json): Uint8Array {
  return signedBytes(domain, canonicalJson(fields))
}

function idFields(id: PackageId): Json {
  return { name: id.name, namespace: text(id.namespace), version: id.version }
}

function dependencyFields(dependency: Dependency): Json {
  return {
    kind: dependency.kind,
    name: dependency.name,
    namespace: text(dependency.namespace),
    originalRequirement: text(dependency.originalRequirement),
    requirement: dependency.requirement,
  }
}

function text(value: string | undefined): string | undefined {
  return value === '' ? undefined : value
}

function list<T extends Json>(values: readonly T[]): readonly T[] | undefined {
  return values.length === 0 ? undefined : values
}
