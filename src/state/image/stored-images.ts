import type { AccessContext } from '../../access/access-store.js'
import { bytesToHex, type Decoder } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import type { BlobLink, ImageManifest, Repository } from '../../model/image.js'
import type { ImageTag, RepositoryRef } from '../../model/image-name.js'
import type { Namespace } from '../../model/package-id.js'
import { KeyBuilder } from '../key-builder.js'
import { ranges, refKey, successor, TABLE } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { readPulls } from '../statistics/image-pulls.js'
import { decodeBody, type StateReader } from '../stored-value.js'
import { type ImageTakedownPlan, planImageTakedown } from '../takedown/image-takedown.js'
import { readBlobNamespaces } from './blob-namespaces.js'
import { hasBytes, repositoriesWith } from './blob-repositories.js'
import { type CleanupFacts, cleanupFacts } from './cleanup-rule.js'
import { imageKeys } from './image-keys.js'
import { type ImagePlan, type ImageRequest, planImageChange } from './image-plan.js'
import {
  decodeLink,
  decodeManifest,
  decodeRepository,
  decodeTag,
  RepositoryRows,
  type TagRow,
} from './image-rows.js'
import { immutableIn } from './tag-patterns.js'

/** Reads the images of one frozen state. Each list has up to `limit` rows that come after a given one. */
export class StoredImages {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
  ) {}

  in(ref: RepositoryRef): RepositoryRows {
    return new RepositoryRows(this.reader, ref)
  }

  /** Returns what apply would do. Ask an unfiltered view. @throws as `planImageChange` */
  plan(facts: AccessContext, request: ImageRequest): ImagePlan {
    return planImageChange(this.reader, facts, request)
  }

  /** Ask an unfiltered view. */
  planTakedown(digest: Digest): ImageTakedownPlan {
    return planImageTakedown(this.reader, digest)
  }

  /** Also hidden ones. */
  repositoriesWith(digest: Digest): Iterable<RepositoryRef> {
    return repositoriesWith(this.reader, digest)
  }

  /** Of one manifest, or of the whole repository. */
  pulls(ref: RepositoryRef, digest?: Digest): number {
    return readPulls(this.reader, ref, digest)
  }

  immutableIn(ref: RepositoryRef): (tag: ImageTag) => boolean {
    return immutableIn(this.reader, ref)
  }

  hasBytes(ref: RepositoryRef, digest: Digest): boolean {
    return hasBytes(this.reader, ref, digest)
  }

  cleanupFacts(ref: RepositoryRef, nowMs: number): CleanupFacts {
    return cleanupFacts(this.reader, ref, nowMs)
  }

  namespacesOfBlob(digest: Digest): ReadonlyMap<Namespace, number> {
    return readBlobNamespaces(this.reader, digest)
  }

  /** By namespace, then by name. Also those that have only blobs. */
  repositories(
    after: RepositoryRef | undefined,
    limit: number,
    namespace?: Namespace,
  ): Promise<Repository[]> {
    const start = new KeyBuilder().of(TABLE.repository)
    const prefix = (namespace === undefined ? start : start.text(namespace)).finish()
    return this.#list(prefix, after && imageKeys.repository(after), limit, decodeRepository)
  }

  /** In ASCII order. */
  tags(ref: RepositoryRef, after: string | undefined, limit: number): Promise<TagRow[]> {
    const last = after === undefined ? undefined : imageKeys.tag(ref, after)
    return this.#list(refKey(TABLE.imageTag, ref).finish(), last, limit, decodeTag)
  }

  /** By digest. Also expired ones. */
  manifests(ref: RepositoryRef, after: Digest | undefined, limit: number): Promise<ImageManifest[]> {
    const last = after && imageKeys.manifest(ref, after)
    return this.#list(refKey(TABLE.manifest, ref).finish(), last, limit, decodeManifest)
  }

  /** By digest. */
  links(ref: RepositoryRef, after: Digest | undefined, limit: number): Promise<BlobLink[]> {
    const last = after && imageKeys.link(ref, after)
    return this.#list(refKey(TABLE.blobLink, ref).finish(), last, limit, decodeLink)
  }

  /** The manifests that have this subject, by digest. */
  referrers(
    ref: RepositoryRef,
    subject: Digest,
    after: Digest | undefined,
    limit: number,
  ): Promise<Digest[]> {
    const range = ranges.prefix(imageKeys.referrer(ref, subject))
    const from = after === undefined ? range.from : successor(imageKeys.referrer(ref, subject, after))
    return this.ranges.list({ ...range, from, limit }, (key) => bytesToHex(key.subarray(-32)) as Digest)
  }

  /** Without expired ones. */
  async *allManifests(ref: RepositoryRef): AsyncIterable<ImageManifest> {
    for await (const row of this.#all(refKey(TABLE.manifest, ref).finish(), decodeManifest))
      if (row.expiredAtMs === undefined) yield row
  }

  allLinks(ref: RepositoryRef): AsyncIterable<BlobLink> {
    return this.#all(refKey(TABLE.blobLink, ref).finish(), decodeLink)
  }

  allTags(ref: RepositoryRef): AsyncIterable<TagRow> {
    return this.#all(refKey(TABLE.imageTag, ref).finish(), decodeTag)
  }

  allRepositories(): AsyncIterable<Repository> {
    return this.#all(Uint8Array.of(TABLE.repository), decodeRepository)
  }

  async *#all<Row>(prefix: Uint8Array, decode: (input: Decoder) => Row): AsyncIterable<Row> {
    for await (const [key, body] of this.ranges.pairs(ranges.prefix(prefix)))
      yield decodeBody(key, body, decode)
  }

  #list<Row>(
    prefix: Uint8Array,
    last: Uint8Array | undefined,
    limit: number,
    decode: (input: Decoder) => Row,
  ): Promise<Row[]> {
    const range = { ...ranges.prefix(prefix), ...(last && { from: successor(last) }), limit }
    return this.ranges.list(range, (key, body) => decodeBody(key, body, decode))
  }
}
