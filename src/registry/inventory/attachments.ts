import { LRUCache } from 'lru-cache'
import { isScannerKey } from '../../access/token-abilities.js'
import type { Digest } from '../../model/content-hash.js'
import { groupBy } from '../../model/group-by.js'
import type { ImageManifest, TaggedImage } from '../../model/image.js'
import type { ImageTag, RepositoryRef } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import { packageKey } from '../../model/package-id.js'
import { subjectOfTag } from '../../state/image/tag-patterns.js'
import type { StateView } from '../../state/state-view.js'
import { manifestRefusal } from '../image/refused-image.js'
import type { LongWork } from '../long-work.js'
import type { ManifestRoles } from './manifest-roles.js'

/** The indexes around an image that are looked at, and the manifests that are attached to it or to one of those. */
export const RELATIVES_MAX = { indexes: 64, attachments: 256 } as const
/** cosign's tags end so. */
const TAG_ENDS = ['sig', 'att', 'sbom']
const CACHED_PARENTS_MAX = 10_000

/** How the manifests of a repository refer to each other. It leaves out those that were taken down, or that a stolen key pushed. */
export interface Relations {
  readonly ref: RepositoryRef
  /** Whether a key that has pushed here has the right to scan. */
  isScanner(keyId: KeyId): boolean
  manifest(digest: Digest): ImageManifest | undefined
  referrers(subject: Digest): Promise<readonly ImageManifest[]>
  /** The tags under which cosign keeps what is about a manifest. */
  tagsAbout(subject: Digest): readonly TaggedImage[]
  /** The indexes that name a manifest. */
  parents(manifest: ImageManifest): Promise<readonly ImageManifest[]>
}

/** A manifest that is about an image, or about an index with it. */
export interface Attachment {
  readonly manifest: ImageManifest
  readonly subject: Digest
  /** Who pushed it, and who pushed the tag or the index that ties it to its subject. */
  readonly keyIds: readonly KeyId[]
}

/** Returns the indexes around a manifest, the nearest first. */
export async function indexesAround(relations: Relations, manifest: ImageManifest): Promise<ImageManifest[]> {
  const found = new Map([[manifest.digest, manifest]])
  for (const each of found.values())
    for (const parent of await relations.parents(each))
      if (found.size <= RELATIVES_MAX.indexes) found.set(parent.digest, parent)
  return [...found.values()].slice(1)
}

/** Returns what is attached to an image and to the indexes around it, the newest first. @throws as `ManifestRoles.of` */
export async function attachmentsOf(
  relations: Relations,
  roles: ManifestRoles,
  image: ImageManifest,
): Promise<Attachment[]> {
  const found: Attachment[] = []
  const add = (manifest: ImageManifest | undefined, subject: Digest, ...others: KeyId[]) => {
    if (manifest !== undefined) found.push({ manifest, subject, keyIds: [manifest.keyId, ...others] })
  }
  const indexes = await indexesAround(relations, image)
  // A publisher can push any number of indexes. So each one that names the image itself counts, also beyond the limit.
  const further = indexes.length < RELATIVES_MAX.indexes ? [] : await relations.parents(image)
  for (const digest of new Set([image, ...indexes, ...further].map((each) => each.digest))) {
    for (const referrer of await relations.referrers(digest)) add(referrer, digest)
    for (const tag of relations.tagsAbout(digest)) add(relations.manifest(tag.digest), digest, tag.keyId)
  }
  for (const index of indexes)
    for (const { digest, subject } of (await roles.of(index.digest)).attestations)
      if (subject === image.digest) add(relations.manifest(digest), subject, index.keyId)
  found.sort((one, other) => other.manifest.pushedIndex - one.manifest.pushedIndex)
  if (found.length <= RELATIVES_MAX.attachments) return found
  // Scanners and publishers each have the whole limit, so that neither displaces the other.
  const bySender = groupBy(found, ({ keyIds }) => keyIds.every((keyId) => relations.isScanner(keyId)))
  const kept = new Set([...bySender.values()].flatMap((each) => each.slice(0, RELATIVES_MAX.attachments)))
  return found.filter((each) => kept.has(each))
}

/** All rows of a repository in memory, for work on each of its images. It needs no view once it is read. */
export class WholeRepository implements Relations {
  readonly manifests = new Map<Digest, ImageManifest>()
  readonly #referrers = new Map<Digest, ImageManifest[]>()
  readonly #parents = new Map<Digest, ImageManifest[]>()
  readonly #tags = new Map<Digest, ImageTag[]>()
  readonly #tagsAbout = new Map<Digest, TaggedImage[]>()
  readonly #scanners = new Map<KeyId, boolean>()

  private constructor(readonly ref: RepositoryRef) {}

  static async read(view: StateView, ref: RepositoryRef, work: LongWork): Promise<WholeRepository> {
    const whole = new WholeRepository(ref)
    const facts = view.accessFacts()
    for await (const manifest of view.images.allManifests(ref)) {
      await work.step()
      if (manifestRefusal(view, ref, manifest) !== undefined) continue
      whole.manifests.set(manifest.digest, manifest)
      const { keyId } = manifest
      if (!whole.#scanners.has(keyId)) whole.#scanners.set(keyId, isScannerKey(facts, keyId))
      if (manifest.subject !== undefined) append(whole.#referrers, manifest.subject, manifest)
      for (const child of manifest.manifests) append(whole.#parents, child, manifest)
    }
    for await (const row of view.images.allTags(ref)) {
      await work.step()
      if (view.distrusted.hasPush(row)) continue
      const subject = subjectOfTag(row.tag)
      if (subject === undefined) append(whole.#tags, row.digest, row.tag)
      else append(whole.#tagsAbout, subject, row)
    }
    return whole
  }

  isScanner(keyId: KeyId): boolean {
    return this.#scanners.get(keyId) === true
  }

  manifest(digest: Digest): ImageManifest | undefined {
    return this.manifests.get(digest)
  }

  async referrers(subject: Digest): Promise<readonly ImageManifest[]> {
    return this.#referrers.get(subject) ?? []
  }

  tagsAbout(subject: Digest): readonly TaggedImage[] {
    return this.#tagsAbout.get(subject) ?? []
  }

  async parents({ digest }: ImageManifest): Promise<readonly ImageManifest[]> {
    return this.#parents.get(digest) ?? []
  }

  tagsOf(digest: Digest): readonly ImageTag[] {
    return this.#tags.get(digest) ?? []
  }
}

export function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [value])
  else list.push(value)
}

/** Looks up the relations of single images. The state only counts the indexes of a manifest, so those are searched once and cached. */
export class RelationFinder {
  readonly #parents = new LRUCache<string, readonly Digest[]>({ max: CACHED_PARENTS_MAX })

  of(view: StateView, ref: RepositoryRef, work: Pick<LongWork, 'step'>): Relations {
    const rows = view.images.in(ref)
    const manifest = (digest: Digest) => {
      const row = rows.manifest(digest)
      return row && manifestRefusal(view, ref, row) === undefined ? row : undefined
    }
    return {
      ref,
      isScanner: (keyId) => isScannerKey(view.accessFacts(), keyId),
      manifest,
      referrers: async (subject) => {
        // Referrers are in the order of their digests, which a publisher can choose. So all are read.
        const found: ImageManifest[] = []
        let after: Digest | undefined
        for (;;) {
          const page = await view.images.referrers(ref, subject, after, LIMITS.pageEntriesMax)
          for (const digest of page) {
            await work.step()
            const row = manifest(digest)
            if (row !== undefined) found.push(row)
          }
          if (page.length < LIMITS.pageEntriesMax) return found
          after = page.at(-1)
        }
      },
      tagsAbout: (subject) =>
        TAG_ENDS.flatMap((end) => rows.tag(`sha256-${subject}.${end}` as ImageTag) ?? []).filter(
          (row) => !view.distrusted.hasPush(row),
        ),
      parents: async (child) =>
        (await this.#parentsOf(view, ref, child)).flatMap((digest) => manifest(digest) ?? []),
    }
  }

  async #parentsOf(view: StateView, ref: RepositoryRef, child: ImageManifest): Promise<readonly Digest[]> {
    if (child.parents === 0) return []
    const key = `${packageKey(ref)}@${child.digest}`
    const rows = view.images.in(ref)
    const cached = this.#parents
      .get(key)
      ?.filter((digest) => rows.manifest(digest)?.manifests.includes(child.digest))
    if (cached?.length === child.parents) return cached
    const found: Digest[] = []
    for await (const { digest, manifests } of view.images.allManifests(ref)) {
      if (manifests.includes(child.digest)) found.push(digest)
      if (found.length === child.parents) break
    }
    this.#parents.set(key, found)
    return found
  }
}
