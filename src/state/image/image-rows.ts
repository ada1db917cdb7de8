import type { Decoder, Encoder } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import {
  type BlobLink,
  decodeManifestFacts,
  encodeManifestFacts,
  type ImageManifest,
  type Pushed,
  type Repository,
  type TaggedImage,
} from '../../model/image.js'
import type { ImageTag, RepositoryRef } from '../../model/image-name.js'
import type { KeyId } from '../../model/metadata.js'
import { decodeOwnerScope, encodeOwnerScope } from '../../model/owner-scope.js'
import { bodyEncoder, readBody, type StateReader, stateCorrupt } from '../stored-value.js'
import { imageKeys } from './image-keys.js'

export interface TagRow extends TaggedImage {
  /** Its number among the tags of its manifest. */
  readonly position: number
  /** Log index of its last push. It orders tags, because log time can stand still. */
  readonly touchedIndex: number
  /** When its image was built, if its last push was an import. */
  readonly createdAtMs?: number | undefined
}

/** What is left of a tag that cleanup has removed, until it is pushed again. */
export interface TagTombstone {
  readonly digest: Digest
  readonly rule: string
}

/** Reads the rows of one repository, by point reads. */
export class RepositoryRows {
  constructor(
    protected readonly reader: StateReader,
    readonly ref: RepositoryRef,
  ) {}

  repository(): Repository | undefined {
    return readBody(this.reader, imageKeys.repository(this.ref), decodeRepository)
  }

  manifest(digest: Digest): ImageManifest | undefined {
    const found = this.storedManifest(digest)
    return found?.expiredAtMs === undefined ? found : undefined
  }

  /** Also an expired one. */
  storedManifest(digest: Digest): ImageManifest | undefined {
    return readBody(this.reader, imageKeys.manifest(this.ref, digest), decodeManifest)
  }

  tag(tag: ImageTag): TagRow | undefined {
    return readBody(this.reader, imageKeys.tag(this.ref, tag), decodeTag)
  }

  tombstone(tag: ImageTag): TagTombstone | undefined {
    return readBody(this.reader, imageKeys.tombstone(this.ref, tag), decodeTombstone)
  }

  /** In no order that means anything. */
  tagsOf({ digest, tagCount }: ImageManifest, limit = tagCount): ImageTag[] {
    return Array.from({ length: Math.min(tagCount, limit) }, (_, at) => this.tagAt(digest, at))
  }

  link(digest: Digest): BlobLink | undefined {
    return readBody(this.reader, imageKeys.link(this.ref, digest), decodeLink)
  }

  protected tagAt(digest: Digest, position: number): ImageTag {
    const key = imageKeys.manifestTag(this.ref, digest, position)
    return existing(
      readBody(this.reader, key, (input) => input.text() as ImageTag),
      `tag ${position} of manifest ${digest}`,
    )
  }
}

/** Returns a row that another one refers to. @throws STATE_CORRUPT */
export function existing<Row>(row: Row | undefined, what: string): Row {
  if (row === undefined) throw stateCorrupt(`${what} is missing, but a row of its repository refers to it`)
  return row
}

export function encodeRepository(row: Repository): Uint8Array {
  const out = bodyEncoder()
  encodeOwnerScope(out, row.ref)
  out.uint(row.manifests).uint(row.tags).uint(row.otherRows).uint(row.bytes)
  out.uint(row.createdIndex).uint(row.changedIndex).uint(row.changedAtMs)
  out.uint(row.takenDownManifests).uint(row.takenDownTags)
  return out.optional(row.lastTag, (tag) => out.text(tag)).view()
}

export function decodeRepository(input: Decoder): Repository {
  return {
    ref: decodeOwnerScope(input) as RepositoryRef,
    manifests: input.uint(),
    tags: input.uint(),
    otherRows: input.uint(),
    bytes: input.uint(),
    createdIndex: input.uint(),
    changedIndex: input.uint(),
    changedAtMs: input.uint(),
    takenDownManifests: input.uint(),
    takenDownTags: input.uint(),
    lastTag: input.optional(() => input.text() as ImageTag),
  }
}

export function encodeManifest(row: ImageManifest): Uint8Array {
  const out = bodyEncoder().hex(row.digest, 32).text(row.mediaType).uint(row.sizeBytes).uint(row.totalBytes)
  encodePushed(encodeManifestFacts(out, row), row).uint(row.depth).uint(row.parents).uint(row.tagCount)
  out.optional(row.expiredAtMs, (ms) => out.uint(ms))
  out.optional(row.expiredBy, ({ rule, index }) => out.text(rule).uint(index))
  return out.optional(row.untaggedIndex, (index) => out.uint(index)).view()
}

export function decodeManifest(input: Decoder): ImageManifest {
  return {
    digest: input.hex(32) as Digest,
    mediaType: input.text(),
    sizeBytes: input.uint(),
    totalBytes: input.uint(),
    ...decodeManifestFacts(input),
    ...decodePushed(input),
    depth: input.uint(),
    parents: input.uint(),
    tagCount: input.uint(),
    expiredAtMs: input.optional(() => input.uint()),
    expiredBy: input.optional(() => ({ rule: input.text(), index: input.uint() })),
    untaggedIndex: input.optional(() => input.uint()),
  }
}

export function encodeTag(row: TagRow): Uint8Array {
  const out = bodyEncoder().text(row.tag).hex(row.digest, 32).uint(row.position)
  encodePushed(out, row).uint(row.touchedIndex)
  if (row.createdAtMs !== undefined) out.uint(row.createdAtMs)
  return out.view()
}

export function decodeTag(input: Decoder): TagRow {
  return {
    tag: input.text() as ImageTag,
    digest: input.hex(32) as Digest,
    position: input.uint(),
    ...decodePushed(input),
    touchedIndex: input.uint(),
    createdAtMs: input.remaining > 0 ? input.uint() : undefined,
  }
}

export function encodeTombstone({ digest, rule }: TagTombstone): Uint8Array {
  return bodyEncoder().hex(digest, 32).text(rule).view()
}

function decodeTombstone(input: Decoder): TagTombstone {
  return { digest: input.hex(32) as Digest, rule: input.text() }
}

export function encodeLink(row: BlobLink): Uint8Array {
  const out = bodyEncoder().hex(row.digest, 32).uint(row.sizeBytes).uint(row.manifests)
  out.uint(row.touchedAtMs).bool(row.isCounted)
  if (row.pushedAtMs !== undefined) out.uint(row.pushedAtMs)
  return out.view()
}

export function decodeLink(input: Decoder): BlobLink {
  return {
    digest: input.hex(32) as Digest,
    sizeBytes: input.uint(),
    manifests: input.uint(),
    touchedAtMs: input.uint(),
    isCounted: input.bool(),
    pushedAtMs: input.remaining > 0 ? input.uint() : undefined,
  }
}

function encodePushed(out: Encoder, row: Pushed): Encoder {
  return out.hex(row.keyId, 8).uint(row.pushedIndex).uint(row.pushedAtMs).uint(row.touchedAtMs)
}

function decodePushed(input: Decoder): Pushed {
  return {
    keyId: input.hex(8) as KeyId,
    pushedIndex: input.uint(),
    pushedAtMs: input.uint(),
    touchedAtMs: input.uint(),
  }
}
