import type { ImageTarget } from '../../access/takedown-change.js'
import type { Digest } from '../../model/content-hash.js'
import type { ImageManifest } from '../../model/image.js'
import { EMPTY_DIGEST, type RepositoryRef } from '../../model/image-name.js'
import { packageKey } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import { readBlobReference } from '../blob/blob-references.js'
import { appendChanges } from '../change-feed.js'
import { hasBytes, repositoriesWith } from '../image/blob-repositories.js'
import { existing, RepositoryRows } from '../image/image-rows.js'
import { RepositoryWriter } from '../image/repository-writer.js'
import { keys } from '../key-layout.js'
import type { StateReader } from '../stored-value.js'
import { evictImage } from '../upstream/cached-versions.js'
import { archiveRefusal, writeTakedown } from './takedowns.js'

/** What the takedown of a digest does. */
export interface ImageTakedownPlan {
  /** The manifest in each repository that has it, and those that only it names there and that have no tag. Indexes come first. */
  readonly manifests: readonly { readonly ref: RepositoryRef; readonly digest: Digest }[]
  /** Refused for good: the digest itself, and the manifests that no repository keeps. */
  readonly blocked: ReadonlySet<Digest>
  /** Blobs that no other manifest names. They may be uploaded again, because the next image often has the same base. */
  readonly blobs: readonly Digest[]
  /** Manifests and blobs that stay. */
  readonly kept: readonly Digest[]
  /** Lists the repositories in which a manifest or a blob is still in use afterwards. */
  usersOf(digest: Digest): Iterable<RepositoryRef>
}

/** Finds what goes with a manifest or a blob, in all repositories, by point reads. The preview shows what apply does. */
export function planImageTakedown(reader: StateReader, target: Digest): ImageTakedownPlan {
  const going = new Map<string, { readonly ref: RepositoryRef; readonly digest: Digest }>()
  /** How many of the manifests that go name a child, or a blob. */
  const [lostParents, lostManifests] = [new Map<string, number>(), new Map<string, number>()]
  const [children, blobs] = [new Set<Digest>(), new Set<Digest>()]
  const keyOf = (ref: RepositoryRef, digest: Digest) => `${packageKey(ref)}@${digest}`
  const visit = (rows: RepositoryRows, manifest: ImageManifest) => {
    const { ref } = rows
    going.set(keyOf(ref, manifest.digest), { ref, digest: manifest.digest })
    const lose = (counts: Map<string, number>, digest: Digest) => {
      const count = (counts.get(keyOf(ref, digest)) ?? 0) + (manifest.expiredAtMs === undefined ? 1 : 0)
      counts.set(keyOf(ref, digest), count)
      return count
    }
    for (const digest of manifest.blobs) {
      lose(lostManifests, digest)
      if (digest !== EMPTY_DIGEST) blobs.add(digest)
    }
    for (const digest of manifest.manifests) {
      const child = rows.storedManifest(digest)
      if (child === undefined || !hasBytes(reader, ref, digest)) continue
      children.add(digest)
      const isUnused = lose(lostParents, digest) === child.parents && child.tagCount === 0
      if (isUnused && !going.has(keyOf(ref, digest))) visit(rows, child)
    }
  }
  for (const ref of repositoriesWith(reader, target)) {
    const rows = new RepositoryRows(reader, ref)
    const manifest = rows.storedManifest(target)
    if (manifest !== undefined) visit(rows, manifest)
  }
  function* usersOf(digest: Digest): Generator<RepositoryRef> {
    for (const ref of repositoriesWith(reader, digest)) {
      const [rows, key] = [new RepositoryRows(reader, ref), keyOf(ref, digest)]
      const isNamed = (rows.link(digest)?.manifests ?? 0) > (lostManifests.get(key) ?? 0)
      if (isNamed || (rows.manifest(digest) !== undefined && !going.has(key))) yield ref
    }
  }
  const kept = new Set([...children, ...blobs].filter((digest) => !usersOf(digest).next().done))
  const goes = (digest: Digest) => !kept.has(digest)
  return {
    manifests: [...going.values()],
    blocked: new Set([target, ...[...children].filter(goes)]),
    blobs: [...blobs].filter(goes),
    kept: [...kept],
    usersOf,
  }
}

/**
 * Takes a manifest or a blob down, in all repositories. It need not be here, so that it is refused after a restore of an older backup.
 * @returns whether something changed
 */
export function takeImageDown(
  context: ApplyContext,
  { digest: target }: ImageTarget,
  reason: string,
): boolean {
  const { writer, index, counters } = context
  const wasCached = evictImage(context, target)
  if (archiveRefusal(writer, target) !== undefined && repositoriesWith(writer, target).next().done)
    return wasCached
  const { manifests, blocked, blobs } = planImageTakedown(writer, target)
  const writers = new Map<string, RepositoryWriter>()
  const rowsOf = (ref: RepositoryRef) => {
    const rows = writers.get(packageKey(ref)) ?? new RepositoryWriter(context, ref)
    writers.set(packageKey(ref), rows)
    return rows
  }
  const allWith = (digest: Digest) => [...repositoriesWith(writer, digest)].map(rowsOf)
  for (const { ref, digest } of manifests) {
    const rows = rowsOf(ref)
    const manifest = existing(rows.storedManifest(digest), `manifest ${digest}`)
    if (blocked.has(digest)) rows.takeDown(digest)
    else if (manifest.expiredAtMs === undefined) rows.removeManifest(manifest, 'deleted')
    else rows.forgetManifest(manifest)
  }
  const takedown = { index, atMs: counters.logTimeMs, reason }
  for (const digest of blocked) {
    for (const rows of allWith(digest)) rows.takeDown(digest)
    evictImage(context, digest)
    writeTakedown(writer, keys.blobTakedown(digest), { ...takedown, sha256: digest })
  }
  for (const digest of blobs) {
    for (const rows of allWith(digest)) {
      const link = rows.link(digest)
      if (link !== undefined) rows.unlinkBlob(link)
    }
    if (readBlobReference(writer, digest) === undefined && archiveRefusal(writer, digest) === undefined)
      writeTakedown(writer, keys.blobTakedown(digest), { ...takedown, sha256: target })
  }
  for (const rows of writers.values()) rows.finish()
  const changes = [...writers.values()].flatMap((rows) => rows.changes)
  if (changes.length > 0) appendChanges(context, changes)
  return true
}
