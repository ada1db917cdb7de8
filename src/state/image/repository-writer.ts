import { assert } from '../../model/assert.js'
import type { Digest } from '../../model/content-hash.js'
import type { BlobLink, ImageManifest, Pushed, Repository } from '../../model/image.js'
import {
  EMPTY_DIGEST,
  IMAGE_IMPORT_CLUSTER_VERSION,
  type ImageTag,
  type RepositoryRef,
} from '../../model/image-name.js'
import type { KeyId } from '../../model/metadata.js'
import type { RepositoryChange } from '../../model/watched-change.js'
import type { ApplyContext } from '../apply-context.js'
import { END_LEASES_CLUSTER_VERSION } from '../blob/ended-leases.js'
import { DistrustedVersions } from '../package/distrusted-versions.js'
import { countUse } from '../policy/quota.js'
import { forgetPulls } from '../statistics/image-pulls.js'
import { bodyEncoder } from '../stored-value.js'
import { countReference } from './blob-namespaces.js'
import { hasBytes } from './blob-repositories.js'
import { imageKeys } from './image-keys.js'
import {
  encodeLink,
  encodeManifest,
  encodeRepository,
  encodeTag,
  encodeTombstone,
  existing,
  RepositoryRows,
  type TagRow,
} from './image-rows.js'

const NO_BYTES = new Uint8Array(0)

/** What a push says about a new manifest. */
export type NewManifest = Omit<
  ImageManifest,
  keyof Pushed | 'totalBytes' | 'depth' | 'parents' | 'tagCount' | 'expiredAtMs'
>

/**
 * Changes the rows of one repository, and keeps all counts right: of the repository, of quotas, and of blob references. It refuses nothing,
 * so check first. End with {@link finish}.
 */
export class RepositoryWriter extends RepositoryRows {
  /** For the change feed. */
  readonly changes: RepositoryChange[] = []
  /** Blobs that have gained a reference. */
  readonly blobs: Digest[] = []
  readonly #before: Repository
  readonly #row: { -readonly [Field in keyof Repository]: Repository[Field] }
  readonly #nowMs: number

  constructor(
    private readonly context: ApplyContext,
    ref: RepositoryRef,
  ) {
    super(context.writer, ref)
    this.#nowMs = context.counters.logTimeMs
    this.#before = this.repository() ?? {
      ref,
      manifests: 0,
      tags: 0,
      otherRows: 0,
      bytes: 0,
      lastTag: undefined,
      createdIndex: context.index,
      changedIndex: 0,
      changedAtMs: 0,
      takenDownManifests: 0,
      takenDownTags: 0,
    }
    this.#row = { ...this.#before }
  }

  /** Adds a blob, or lets the time for its manifest begin anew. */
  linkBlob(digest: Digest, sizeBytes: number): void {
    const before = this.link(digest)
    const link = before ?? { digest, sizeBytes, manifests: 0, touchedAtMs: 0, isCounted: false }
    this.#writeLink(link, { touchedAtMs: this.#nowMs, isCounted: true })
    if (before !== undefined) return
    this.#row.otherRows++
    this.#refer(link)
    this.#note('blobLinked', digest)
  }

  unlinkBlob(link: BlobLink): void {
    assert(link.manifests === 0, 'no manifest names a blob that is unlinked')
    this.context.writer.delete(imageKeys.link(this.ref, link.digest))
    if (link.isCounted) this.#row.bytes -= link.sizeBytes
    this.#row.otherRows--
    countReference(this.context, this.ref, link, -1)
    this.#note('blobUnlinked', link.digest)
  }

  /** Adds a manifest whose blobs and manifests are all here, or brings back an expired one. */
  addManifest(given: NewManifest, keyId: KeyId): void {
    const { digest, subject, sizeBytes } = given
    let [totalBytes, depth] = [sizeBytes, 0]
    for (const blob of given.blobs) {
      const link = existing(this.link(blob), `blob ${blob}`)
      this.#writeLink(link, { manifests: link.manifests + 1, isCounted: true })
      totalBytes += link.sizeBytes
    }
    for (const each of given.manifests) {
      const child = this.#changeManifest(each, ({ parents }) => ({
        parents: parents + 1,
        untaggedIndex: undefined,
      }))
      totalBytes = Math.min(totalBytes + child.totalBytes, Number.MAX_SAFE_INTEGER)
      depth = Math.max(depth, child.depth + 1)
    }
    if (this.storedManifest(digest) === undefined) this.#refer(given)
    else this.#row.otherRows--
    const counts = { totalBytes, depth, parents: 0, tagCount: 0, expiredAtMs: undefined }
    const fresh = { touchedAtMs: this.#nowMs, expiredBy: undefined, untaggedIndex: this.context.index }
    // One that comes back keeps who pushed it, and when.
    this.#writeManifest({ ...this.#pushedBy(keyId), ...given, ...counts, ...fresh })
    if (subject !== undefined)
      this.context.writer.put(imageKeys.referrer(this.ref, subject, digest), NO_BYTES)
    this.#row.manifests++
    this.#row.bytes += sizeBytes
    this.#note('manifestPushed', digest)
  }

  /** Notes that a push has named a manifest again. If a stolen key had pushed it, this push takes the place of that. */
  touchManifest(digest: Digest, keyId: KeyId): void {
    const heals = this.#isDistrusted(existing(this.manifest(digest), `manifest ${digest}`))
    const touched = heals ? this.#pushedBy(keyId) : { touchedAtMs: this.#nowMs }
    const { manifests } = this.#changeManifest(digest, () => ({
      ...touched,
      untaggedIndex: this.context.index,
    }))
    for (const child of manifests) this.#markNamed(child)
    if (heals) this.#note('manifestPushed', digest)
  }

  /**
   * Removes a manifest that no index names, with its tags. Its blobs stay linked for `LIMITS.unusedLinkMs`, and its referrers stay.
   * @param how cleanup lets it expire (`ImageManifest.expiredAtMs`), and calls {@link forgetManifest} later
   */
  removeManifest(manifest: ImageManifest, how: 'deleted' | 'expired'): void {
    assert(manifest.parents === 0 && manifest.expiredAtMs === undefined, 'a removed manifest was unused')
    const { writer } = this.context
    const { digest } = manifest
    for (const [position, tag] of this.tagsOf(manifest).entries()) {
      writer.delete(imageKeys.tag(this.ref, tag))
      writer.delete(imageKeys.manifestTag(this.ref, digest, position))
    }
    this.#release(manifest)
    if (!hasBytes(writer, this.ref, digest)) this.#countTakenDown(-1, -manifest.tagCount)
    this.#row.tags -= manifest.tagCount
    this.#row.manifests--
    this.#row.otherRows++
    this.#row.bytes -= manifest.sizeBytes
    if (how === 'deleted') this.forgetManifest(manifest)
    else this.#writeManifest({ ...manifest, tagCount: 0, expiredAtMs: this.#nowMs })
    this.#note('manifestDeleted', digest)
  }

  /** Deletes the row of an expired manifest, and its reference to its own bytes. */
  forgetManifest(manifest: ImageManifest): void {
    this.context.writer.delete(imageKeys.manifest(this.ref, manifest.digest))
    forgetPulls(this.context.writer, this.ref, manifest.digest)
    this.#row.otherRows--
    countReference(this.context, this.ref, manifest, -1)
  }

  /** Gives up the bytes of a manifest or a blob. Its row and its tags stay, so that a pull is told why, and indexes keep what they name. */
  takeDown(digest: Digest): void {
    const [manifest, link] = [this.storedManifest(digest), this.link(digest)]
    if (manifest?.expiredAtMs !== undefined) this.forgetManifest(manifest)
    else if (manifest !== undefined) {
      this.#release(manifest)
      this.#writeManifest({ ...manifest, blobs: [], manifests: [], subject: undefined })
      this.#countTakenDown(1, manifest.tagCount)
      countReference(this.context, this.ref, manifest, -1)
      this.#note('manifestDeleted', digest)
    }
    if (link === undefined) return
    this.#writeLink(link, { isCounted: false })
    countReference(this.context, this.ref, link, -1)
    this.#note('blobUnlinked', digest)
  }

  /** Sets a tag to a manifest that is here, or moves it there. @param builtAtMs only for an import */
  setTag(tag: ImageTag, digest: Digest, keyId: KeyId, builtAtMs?: number): void {
    const before = this.tag(tag)
    // A time in the future would rank the tag above later pushes.
    const createdAtMs = builtAtMs === undefined ? undefined : Math.min(builtAtMs, this.#nowMs)
    const touchedIndex = this.context.index
    this.#markNamed(digest)
    if (before?.digest === digest && !this.#isDistrusted(before))
      return this.#writeTag({ ...before, touchedAtMs: this.#nowMs, touchedIndex, createdAtMs })
    if (before !== undefined) this.#dropTag(before)
    if (this.tombstone(tag) !== undefined) this.context.writer.delete(imageKeys.tombstone(this.ref, tag))
    const { tagCount } = this.#changeManifest(digest, (row) => ({ tagCount: row.tagCount + 1 }))
    this.#placeTag({
      tag,
      digest,
      position: tagCount - 1,
      touchedIndex,
      createdAtMs,
      ...this.#pushedBy(keyId),
    })
    this.#row.tags++
    this.#row.lastTag = tag
    // A push with tags has no change without one.
    const last = this.changes.at(-1)
    if (last?.kind === 'manifestPushed' && last.digest === digest && !last.tag) this.changes.pop()
    this.#note('manifestPushed', digest, tag)
  }

  removeTag(row: TagRow): void {
    this.#dropTag(row)
    this.#note('tagDeleted', row.digest, row.tag)
  }

  /** Removes a tag for a cleanup rule. Its tombstone tells an import not to bring it back. */
  expireTag(row: TagRow, rule: string): void {
    const { writer, clusterVersion } = this.context
    this.removeTag(row)
    if (clusterVersion >= IMAGE_IMPORT_CLUSTER_VERSION)
      writer.put(imageKeys.tombstone(this.ref, row.tag), encodeTombstone({ digest: row.digest, rule }))
  }

  /** Writes the counts. The caller appends {@link changes} to the change feed, once for its entry. */
  finish(): void {
    const { writer, index } = this.context
    const [before, row] = [this.#before, this.#row]
    if (row.bytes !== before.bytes || row.manifests !== before.manifests)
      countUse(writer, this.ref, row.bytes - before.bytes, row.manifests - before.manifests)
    if (this.changes.some(({ kind }) => kind !== 'blobLinked' && kind !== 'blobUnlinked'))
      [row.changedIndex, row.changedAtMs] = [index, this.#nowMs]
    const key = imageKeys.repository(this.ref)
    if (row.manifests + row.otherRows > 0) writer.put(key, encodeRepository(row))
    else {
      writer.delete(key)
      forgetPulls(writer, this.ref)
    }
  }

  /** Lets go of all that a manifest names. */
  #release(manifest: ImageManifest): void {
    const { writer } = this.context
    const { digest, subject } = manifest
    const touchedAtMs = this.#nowMs
    const notesPush = this.context.clusterVersion >= END_LEASES_CLUSTER_VERSION
    for (const blob of manifest.blobs) {
      const link = existing(this.link(blob), `blob ${blob}`)
      const manifests = link.manifests - 1
      const lastPushMs = Math.max(link.pushedAtMs ?? 0, link.touchedAtMs, manifest.pushedAtMs)
      const change = { manifests, pushedAtMs: notesPush ? lastPushMs : undefined }
      this.#writeLink(link, manifests > 0 ? change : { ...change, touchedAtMs, isCounted: false })
    }
    for (const child of manifest.manifests)
      this.#changeManifest(child, ({ parents }) => ({ parents: parents - 1, touchedAtMs }))
    if (subject !== undefined) writer.delete(imageKeys.referrer(this.ref, subject, digest))
  }

  /** The last tag of the manifest takes the position. */
  #dropTag({ tag, digest, position }: TagRow): void {
    const { writer } = this.context
    const { tagCount: last } = this.#changeManifest(digest, ({ tagCount }) => ({
      tagCount: tagCount - 1,
      touchedAtMs: this.#nowMs,
    }))
    if (position < last) {
      const moved = this.tagAt(digest, last)
      this.#placeTag({ ...existing(this.tag(moved), `tag ${moved}`), position })
    }
    writer.delete(imageKeys.manifestTag(this.ref, digest, last))
    writer.delete(imageKeys.tag(this.ref, tag))
    this.#row.tags--
    if (!hasBytes(writer, this.ref, digest)) this.#countTakenDown(0, -1)
  }

  #countTakenDown(manifests: number, tags: number): void {
    this.#row.takenDownManifests += manifests
    this.#row.takenDownTags += tags
  }

  #placeTag(row: TagRow): void {
    this.#writeTag(row)
    const key = imageKeys.manifestTag(this.ref, row.digest, row.position)
    this.context.writer.put(key, bodyEncoder().text(row.tag).view())
  }

  #writeTag(row: TagRow): void {
    this.context.writer.put(imageKeys.tag(this.ref, row.tag), encodeTag(row))
  }

  #writeLink(before: BlobLink, change: Partial<BlobLink>): void {
    const after = { ...before, ...change }
    this.#row.bytes += (Number(after.isCounted) - Number(before.isCounted)) * after.sizeBytes
    this.context.writer.put(imageKeys.link(this.ref, after.digest), encodeLink(after))
  }

  #changeManifest(digest: Digest, change: (before: ImageManifest) => Partial<ImageManifest>): ImageManifest {
    const before = existing(this.manifest(digest), `manifest ${digest}`)
    const after = { ...before, ...change(before) }
    this.#writeManifest(after)
    return after
  }

  #markNamed(digest: Digest): void {
    const row = existing(this.manifest(digest), `manifest ${digest}`)
    if (row.untaggedIndex !== undefined) this.#writeManifest({ ...row, untaggedIndex: undefined })
  }

  #writeManifest(row: ImageManifest): void {
    this.context.writer.put(imageKeys.manifest(this.ref, row.digest), encodeManifest(row))
  }

  #refer(blob: { readonly digest: Digest; readonly sizeBytes: number }): void {
    countReference(this.context, this.ref, blob, 1)
    if (blob.digest !== EMPTY_DIGEST) this.blobs.push(blob.digest)
  }

  #isDistrusted(row: Pushed): boolean {
    return new DistrustedVersions(this.context.writer).hasPush(row)
  }

  #pushedBy(keyId: KeyId): Pushed {
    return { keyId, pushedIndex: this.context.index, pushedAtMs: this.#nowMs, touchedAtMs: this.#nowMs }
  }

  #note(kind: RepositoryChange['kind'], digest: Digest, tag?: ImageTag): void {
    this.changes.push({ kind, scope: this.ref, digest, tag })
  }
}
