import { Decoder } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import type { ContentDigests, KeyId, PackageVersion, Unpublished } from '../../model/metadata.js'
import {
  decodeContent,
  decodeMetadata,
  decodeShownContent,
  decodeShownMetadata,
  decodeSignatures,
  encodeContent,
  encodeMetadata,
  encodeSignatures,
  type ShownMetadata,
  skipSignatures,
} from '../../model/metadata-codec.js'
import type { PackageId } from '../../model/package-id.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

/** Reads a version by its identity, which does not include build metadata. */
export function readVersion(reader: StateReader, id: PackageId): PackageVersion | undefined {
  return readBody(reader, keys.version(id, id.version), decodeVersion)
}

/** The part of a version that listings show. Every {@link PackageVersion} has these fields. */
export interface ShownVersion {
  readonly metadata: ShownMetadata
  readonly content?: Pick<ContentDigests, 'sha256' | 'sizeBytes'> | undefined
  readonly publishedAtMs: number
  readonly publishedIndex: number
  readonly yanked: boolean
  readonly yankReason?: string | undefined
  readonly deprecated?: string | undefined
}

/** Reads only what listings show, at a fraction of the cost of {@link readVersion}. */
export function readShownVersion(reader: StateReader, id: PackageId): ShownVersion | undefined {
  return readBody(reader, keys.version(id, id.version), decodeShownVersion)
}

/** What decides whether a version is distrusted. */
export interface SignedVersion {
  readonly publishedAtMs: number
  readonly signers: readonly KeyId[]
}

/** Reads only when a version was published and which keys signed it. */
export function readSigners(reader: StateReader, id: PackageId): SignedVersion | undefined {
  const body = reader.get(keys.version(id, id.version))
  if (body === undefined) return undefined
  const input = new Decoder(body)
  input.skip(1) // yanked
  input.skipOptionalText() // yankReason
  input.skipOptionalText() // deprecated
  const publishedAtMs = input.uint()
  input.uint() // publishedIndex
  input.skip(32) // signedFormSha256
  decodeShownMetadata(input)
  return { publishedAtMs, signers: decodeSignatures(input).map(({ keyId }) => keyId) }
}

export function writeVersion(writer: StateWriter, version: PackageVersion): void {
  const { id } = version.metadata
  writer.put(keys.version(id, id.version), encodeVersion(version))
}

/**
 * Encodes a version: first the fields that can change, then the signed ones, which never do. The bytes are valid until
 * the next body is encoded.
 */
export function encodeVersion(version: PackageVersion): Uint8Array {
  const out = bodyEncoder()
  out.bool(version.yanked)
  out.optional(version.yankReason, (text) => out.text(text))
  out.optional(version.deprecated, (text) => out.text(text))
  out.uint(version.publishedAtMs).uint(version.publishedIndex).hex(version.signedFormSha256, 32)
  encodeMetadata(out, version.metadata)
  encodeSignatures(out, version.signatures)
  out.optional(version.content, (content) => encodeContent(out, content))
  const { unpublished } = version
  // Versions that were not unpublished keep the form that they had before unpublishing existed.
  if (unpublished !== undefined) {
    const digest = (value: Digest) => out.hex(value, 32)
    out.uint(unpublished.index).uint(unpublished.atMs)
    out.optional(unpublished.contentSha256, digest).optional(unpublished.readmeSha256, digest)
    if (unpublished.purged) out.bool(true)
  }
  return out.view()
}

export function decodeVersion(input: Decoder): PackageVersion {
  const yanked = input.bool()
  const yankReason = input.optional(() => input.text())
  const deprecated = input.optional(() => input.text())
  const publishedAtMs = input.uint()
  const publishedIndex = input.uint()
  const signedFormSha256 = input.hex(32) as Digest
  const metadata = decodeMetadata(input)
  // Copied: slices would keep the store's buffer alive, and callers must not get hold of it.
  const signatures = decodeSignatures(input).map((each) => ({ ...each, value: each.value.slice() }))
  const content = input.optional(() => decodeContent(input))
  const unpublished = input.remaining === 0 ? undefined : decodeUnpublished(input)
  return {
    metadata,
    signatures,
    ...(content === undefined ? {} : { content }),
    publishedAtMs,
    publishedIndex,
    yanked,
    ...(yankReason === undefined ? {} : { yankReason }),
    ...(deprecated === undefined ? {} : { deprecated }),
    ...(unpublished === undefined ? {} : { unpublished }),
    signedFormSha256,
  }
}

function decodeUnpublished(input: Decoder): Unpublished {
  const [index, atMs] = [input.uint(), input.uint()]
  const digest = () => input.hex(32) as Digest
  const contentSha256 = input.optional(digest)
  const readmeSha256 = input.optional(digest)
  return {
    index,
    atMs,
    ...(contentSha256 === undefined ? {} : { contentSha256 }),
    ...(readmeSha256 === undefined ? {} : { readmeSha256 }),
    ...(input.remaining > 0 && input.bool() ? { purged: true as const } : {}),
  }
}

function decodeShownVersion(input: Decoder): ShownVersion {
  const yanked = input.bool()
  const yankReason = input.optional(() => input.text())
  const deprecated = input.optional(() => input.text())
  const publishedAtMs = input.uint()
  const publishedIndex = input.uint()
  input.skip(32) // signedFormSha256
  const metadata = decodeShownMetadata(input)
  skipSignatures(input)
  const content = input.optional(() => decodeShownContent(input))
  if (input.remaining > 0) decodeUnpublished(input)
  return { metadata, content, publishedAtMs, publishedIndex, yanked, yankReason, deprecated }
}
