import { defined } from './assert.js'
import { DecodeError, type Decoder, type Encoder } from './codec.js'
import type { Digest } from './content-hash.js'
import type {
  ContentDigests,
  Dependency,
  DependencyKind,
  KeyId,
  PackageMetadata,
  Signature,
} from './metadata.js'
import type { Namespace, PackageId, PackageName } from './package-id.js'
import type { Version } from './version.js'

const DEPENDENCY_KINDS: readonly DependencyKind[] = ['normal', 'optional', 'peer', 'build', 'dev']

export function encodePackageId(out: Encoder, id: PackageId): void {
  out.optional(id.namespace, (namespace) => out.text(namespace))
  out.text(id.name).text(id.version)
}

export function decodePackageId(input: Decoder): PackageId {
  const namespace = input.optional(() => input.text() as Namespace)
  return {
    namespace,
    name: input.text() as PackageName,
    version: input.text() as Version,
  }
}

export function encodeMetadata(out: Encoder, metadata: PackageMetadata): void {
  const text = (value: string) => out.text(value)
  encodePackageId(out, metadata.id)
  out.text(metadata.kind)
  out.optional(metadata.description, text)
  out.list(metadata.authors, text)
  out.optional(metadata.license, text).optional(metadata.repository, text).optional(metadata.homepage, text)
  out.list(metadata.keywords, text).list(metadata.categories, text)
  out.optional(metadata.language, text)
  out.list(metadata.capabilities, text)
  out.list(metadata.dependencies, (dependency) => encodeDependency(out, dependency))
  out.optional(metadata.readmeSha256, (digest) => out.hex(digest, 32))
}

export function decodeMetadata(input: Decoder): PackageMetadata {
  const text = () => input.text()
  return {
    id: decodePackageId(input),
    kind: input.text(),
    description: input.optional(text),
    authors: input.list(text),
    license: input.optional(text),
    repository: input.optional(text),
    homepage: input.optional(text),
    keywords: input.list(text),
    categories: input.list(text),
    language: input.optional(text),
    capabilities: input.list(text),
    dependencies: input.list(() => decodeDependency(input)),
    readmeSha256: input.optional(() => input.hex(32) as Digest),
  }
}

/** The part of a version's metadata that listings show. */
export type ShownMetadata = Pick<PackageMetadata, 'id' | 'kind' | 'description' | 'license' | 'keywords'>

/**
 * Reads what {@link encodeMetadata} wrote, but returns only the part that listings show. Skips the rest, which is
 * larger.
 */
export function decodeShownMetadata(input: Decoder): ShownMetadata {
  const text = () => input.text()
  const id = decodePackageId(input)
  const kind = input.text()
  const description = input.optional(text)
  input.skipTexts() // authors
  const license = input.optional(text)
  input.skipOptionalText() // repository
  input.skipOptionalText() // homepage
  const keywords = input.list(text)
  input.skipTexts() // categories
  input.skipOptionalText() // language
  input.skipTexts() // capabilities
  for (let left = input.uint(); left > 0; left--) skipDependency(input)
  if (input.bool()) input.skip(32) // readmeSha256
  return { id, kind, description, license, keywords }
}

export function encodeSignatures(out: Encoder, signatures: readonly Signature[]): void {
  out.list(signatures, (signature) => out.hex(signature.keyId, 8).bytes(signature.value))
}

export function decodeSignatures(input: Decoder): Signature[] {
  return input.list(() => ({ keyId: input.hex(8) as KeyId, algorithm: 'ed25519', value: input.bytes() }))
}

/** Skips what {@link encodeSignatures} wrote. */
export function skipSignatures(input: Decoder): void {
  for (let left = input.uint(); left > 0; left--) {
    input.skip(8)
    input.skipText()
  }
}

export function encodeContent(out: Encoder, content: ContentDigests): void {
  out
    .hex(content.sha256, 32)
    .uint(content.sizeBytes)
    .hex(content.sha1, 20)
    .hex(content.sha512, 64)
    .hex(content.tarSha256, 32)
}

export function decodeContent(input: Decoder): ContentDigests {
  return {
    sha256: input.hex(32) as Digest,
    sizeBytes: input.uint(),
    sha1: input.hex(20),
    sha512: input.hex(64),
    tarSha256: input.hex(32) as Digest,
  }
}

/** Reads what {@link encodeContent} wrote, but returns only the part that listings show. */
export function decodeShownContent(input: Decoder): Pick<ContentDigests, 'sha256' | 'sizeBytes'> {
  const sha256 = input.hex(32) as Digest
  const sizeBytes = input.uint()
  input.skip(20 + 64 + 32) // sha1, sha512, tarSha256
  return { sha256, sizeBytes }
}

function encodeDependency(out: Encoder, dependency: Dependency): void {
  out.optional(dependency.namespace, (namespace) => out.text(namespace))
  out.text(dependency.name).text(dependency.requirement).byte(DEPENDENCY_KINDS.indexOf(dependency.kind))
  out.optional(dependency.originalRequirement, (original) => out.text(original))
}

function skipDependency(input: Decoder): void {
  input.skipOptionalText() // namespace
  input.skipText() // name
  input.skipText() // requirement
  input.skip(1) // kind
  input.skipOptionalText() // originalRequirement
}

function decodeDependency(input: Decoder): Dependency {
  const namespace = input.optional(() => input.text() as Namespace)
  const name = input.text() as PackageName
  const requirement = input.text()
  const kindCode = input.byte()
  if (kindCode >= DEPENDENCY_KINDS.length) throw new DecodeError(`dependency kind ${kindCode}`)
  const originalRequirement = input.optional(() => input.text())
  return {
    namespace,
    name,
    requirement,
    kind: defined(DEPENDENCY_KINDS[kindCode], 'dependency kind'),
    originalRequirement,
  }
}
