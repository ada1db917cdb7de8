import type { Decoder, Encoder } from './codec.js'
import type { CleanupCommand, ImageCommand } from './command.js'
import type { Digest } from './content-hash.js'
import type { ImageTag, RepositoryRef } from './image-name.js'
import type { KeyId } from './metadata.js'
import type { NodeId } from './node-id.js'
import { decodeOwnerScope, encodeOwnerScope } from './owner-scope.js'
import { decodeStatement, encodeStatement } from './register-codec.js'

/** What a node reads from a manifest. Its bytes are a blob and never enter the log, so that a takedown can remove them. */
export interface ManifestFacts {
  /** Its `artifactType`, or else the media type of its config. */
  readonly artifactType: string | undefined
  /** The manifest that it is about, such as the image of a signature. That need not exist. */
  readonly subject: Digest | undefined
  /** Its config and layers, each once. */
  readonly blobs: readonly Digest[]
  /** The manifests of an index, each once. */
  readonly manifests: readonly Digest[]
}

/** Who pushed something first, and when it was last in use by a push. Times are log times. */
export interface Pushed {
  readonly keyId: KeyId
  readonly pushedIndex: number
  readonly pushedAtMs: number
  /** When it was last pushed. For a manifest, also when it last lost a tag or an index. Cleanup counts from here. */
  readonly touchedAtMs: number
}

export interface ImageManifest extends ManifestFacts, Pushed {
  readonly digest: Digest
  readonly mediaType: string
  readonly sizeBytes: number
  /** With its blobs and manifests. What two of its manifests share counts for each. */
  readonly totalBytes: number
  /** Levels of manifests below it. */
  readonly depth: number
  /** Indexes of the repository that name it. */
  readonly parents: number
  readonly tagCount: number
  /**
   * When cleanup removed it. It is then absent for readers and holds no blobs. But an index that names it brings it back, because a running
   * push may have seen it.
   */
  readonly expiredAtMs: number | undefined
  /** The rule that removed it, and the log index. That rule goes on to its manifests and referrers. */
  readonly expiredBy?: { readonly rule: string; readonly index: number } | undefined
  /** Log index of its last push, if that had no tag, and no tag or index has named it since. The push may still be running. */
  readonly untaggedIndex?: number | undefined
}

/** A tag that a cleanup rule removes, or a manifest without one. */
export interface ImageRemoval {
  readonly digest: Digest
  readonly tag?: ImageTag | undefined
  /** The expired index or subject that it goes with. Absent: the conditions of the rule hold for it. */
  readonly follows?: Digest | undefined
}

export interface TaggedImage extends Pushed {
  readonly tag: ImageTag
  readonly digest: Digest
  /** When its image was built. Only an import sets it, from cluster version 5. */
  readonly createdAtMs?: number | undefined
}

/** A blob in a repository. */
export interface BlobLink {
  readonly digest: Digest
  readonly sizeBytes: number
  /** Manifests of the repository that name it. */
  readonly manifests: number
  /** When it was last uploaded or mounted, or lost its last manifest. */
  readonly touchedAtMs: number
  /** Whether quotas count it: from its upload until it loses its last manifest. */
  readonly isCounted: boolean
  /** When a push last used it, as noted when it last lost a manifest. From cluster version 5 on. */
  readonly pushedAtMs?: number | undefined
}

export interface Repository {
  readonly ref: RepositoryRef
  /** Without expired ones. */
  readonly manifests: number
  readonly tags: number
  /** How many of these were taken down. Their rows stay, so that a pull is told why. */
  readonly takenDownManifests: number
  readonly takenDownTags: number
  /** Links and expired manifests. The record is deleted with the last row. */
  readonly otherRows: number
  /** What quotas count. */
  readonly bytes: number
  readonly createdIndex: number
  readonly changedIndex: number
  readonly changedAtMs: number
  /** The tag that was set last. It may be gone. */
  readonly lastTag: ImageTag | undefined
}

/** Returns a repository as readers see it: without what was taken down, and absent if it has no other manifest. */
export function listedRepository(row: Repository | undefined): Repository | undefined {
  if (row === undefined || row.manifests === row.takenDownManifests) return undefined
  const [manifests, tags] = [row.manifests - row.takenDownManifests, row.tags - row.takenDownTags]
  return { ...row, manifests, tags, takenDownManifests: 0, takenDownTags: 0 }
}

/** The artifact types that a token for scans may push. Apply uses them. */
export const SBOM_TYPES: readonly string[] = ['application/vnd.cyclonedx+json', 'application/spdx+json']

export const IMAGE_KINDS = ['image', 'chart', 'artifact'] as const
export type ImageKind = (typeof IMAGE_KINDS)[number]

/** What a manifest and its config say about themselves. Whoever pushed them chose these texts. */
export interface ImageDetails {
  readonly kind: ImageKind
  /** Such as `linux/arm64`. */
  readonly platforms: readonly string[]
  readonly description: string | undefined
  readonly keywords: readonly string[]
  readonly license: string | undefined
}

/** A repository as lists and searches show it. */
export interface RepositorySummary extends Pick<Repository, 'ref' | 'manifests' | 'tags' | 'changedAtMs'> {
  readonly sizeBytes: number
  /** Only a list of its tags has it. */
  readonly pulls?: number | undefined
  /** The tag that was set last, unless that is gone or a signature's. */
  readonly shownTag: string | undefined
  /** Of the manifest with that tag, or else of any. */
  readonly details: ImageDetails
}

export function encodeManifestFacts(out: Encoder, facts: ManifestFacts): Encoder {
  const digest = (each: Digest) => out.hex(each, 32)
  out.optional(facts.artifactType, (text) => out.text(text)).optional(facts.subject, digest)
  return out.list(facts.blobs, digest).list(facts.manifests, digest)
}

/** @throws DecodeError */
export function decodeManifestFacts(input: Decoder): ManifestFacts {
  const digest = () => input.hex(32) as Digest
  return {
    artifactType: input.optional(() => input.text()),
    subject: input.optional(digest),
    blobs: input.list(digest),
    manifests: input.list(digest),
  }
}

export function encodeImageCommand(out: Encoder, command: ImageCommand): void {
  encodeStatement(out, command.statement)
  out.uint(command.sizeBytes).optional(command.manifest, (facts) => encodeManifestFacts(out, facts))
  out.list(command.holders, (holder) => out.text(holder)).uint(command.leaseEndMs)
}

/** @throws DecodeError */
export function decodeImageCommand(input: Decoder, requestId: ImageCommand['requestId']): ImageCommand {
  return {
    type: 'imageChange',
    requestId,
    statement: decodeStatement(input),
    sizeBytes: input.uint(),
    manifest: input.optional(() => decodeManifestFacts(input)),
    holders: input.list(() => input.text() as NodeId),
    leaseEndMs: input.uint(),
  }
}

export function encodeCleanupCommand(out: Encoder, command: CleanupCommand): void {
  const [digest, text] = [(each: Digest) => out.hex(each, 32), (each: string) => out.text(each)]
  encodeOwnerScope(out, command.ref)
  out.text(command.rule).list(command.lastTags, text)
  out.list(command.removals, (each) =>
    digest(each.digest).optional(each.tag, text).optional(each.follows, digest),
  )
  out.list(command.expired, digest).list(command.links, digest)
}

/** @throws DecodeError */
export function decodeCleanupCommand(input: Decoder, requestId: CleanupCommand['requestId']): CleanupCommand {
  const [digest, tag] = [() => input.hex(32) as Digest, () => input.text() as ImageTag]
  return {
    type: 'cleanup',
    requestId,
    ref: decodeOwnerScope(input) as RepositoryRef,
    rule: input.text(),
    lastTags: input.list(tag),
    removals: input.list(() => ({
      digest: digest(),
      tag: input.optional(tag),
      follows: input.optional(digest),
    })),
    expired: input.list(digest),
    links: input.list(digest),
  }
}
