import type { CleanupRule } from '../../access/image-rules.js'
import type { Digest } from '../../model/content-hash.js'
import type { BlobLink, ImageManifest, ImageRemoval, Repository } from '../../model/image.js'
import type { ImageTag, RepositoryRef } from '../../model/image-name.js'
import type { Namespace } from '../../model/package-id.js'
import { packageKey } from '../../model/package-id.js'
import {
  CleanupCheck,
  type CleanupKept,
  coversRepository,
  isAbandoned,
  isLongExpired,
} from '../../state/image/cleanup-rule.js'
import { existing, type RepositoryRows, type TagRow } from '../../state/image/image-rows.js'
import { subjectOfTag } from '../../state/image/tag-patterns.js'
import type { StateView } from '../../state/state-view.js'
import type { LongWork } from '../long-work.js'

/** Rows that are read at once. */
const BATCH = 512

export interface CleanupSearch {
  readonly rules: readonly CleanupRule[]
  /** Log time, or the clock of this node: log time stands still while nobody writes. */
  readonly nowMs: number
  readonly work: Pick<LongWork, 'step'>
  /** Reads no list of manifests. That finds all that a push can make removable at once. */
  readonly tagsOnly?: boolean
  /** Is told of each tag and each untagged manifest that stays, with the reason of each rule. */
  readonly onKept?: (reasons: readonly CleanupKept[]) => void
}

export interface PlannedRemoval extends ImageRemoval {
  /** The manifest, if it goes. */
  readonly manifest: ImageManifest | undefined
}

export interface RulePlan {
  readonly rule: string
  readonly lastTags: readonly ImageTag[]
  /** In the order in which apply allows them. */
  readonly removals: readonly PlannedRemoval[]
}

/** Returns what each rule removes from a repository, with all that follows it. */
export async function planCleanup(
  view: StateView,
  ref: RepositoryRef,
  search: CleanupSearch,
): Promise<readonly RulePlan[]> {
  const rules = search.rules.filter((rule) => coversRepository(rule, ref))
  if (rules.length === 0) return []
  const { images } = view
  const planner = new Planner(view, ref, search)
  for await (const row of paged<TagRow>((last) => images.tags(ref, last?.tag, BATCH), search))
    planner.addTag(row)
  const untagged: Digest[] = []
  if (!search.tagsOnly)
    for await (const { digest, tagCount, parents } of manifestsOf(view, ref, search))
      if (tagCount + parents === 0) untagged.push(digest)
  const plans: RulePlan[] = []
  for (const rule of rules) plans.push(await planner.plan(rule, untagged))
  for (const reasons of planner.kept.values()) search.onKept?.(reasons)
  return plans
}

/** Returns what goes without any rule. */
export async function findLeftovers(view: StateView, ref: RepositoryRef, search: CleanupSearch) {
  const [expired, links]: [Digest[], Digest[]] = [[], []]
  for await (const manifest of manifestsOf(view, ref, search))
    if (isLongExpired(manifest, search.nowMs)) expired.push(manifest.digest)
  for await (const link of paged<BlobLink>((last) => view.images.links(ref, last?.digest, BATCH), search))
    if (isAbandoned(link, search.nowMs)) links.push(link.digest)
  return { expired, links }
}

/** Of one namespace, or of the whole registry. */
export function repositoriesOf(
  view: StateView,
  search: Pick<CleanupSearch, 'work'>,
  namespace?: Namespace,
): AsyncIterable<Repository> {
  return paged((last) => view.images.repositories(last?.ref, BATCH, namespace), search)
}

function manifestsOf(
  view: StateView,
  ref: RepositoryRef,
  search: CleanupSearch,
): AsyncIterable<ImageManifest> {
  return paged((last) => view.images.manifests(ref, last?.digest, BATCH), search)
}

async function* paged<Row>(
  after: (last: Row | undefined) => Promise<readonly Row[]>,
  { work }: Pick<CleanupSearch, 'work'>,
): AsyncGenerator<Row> {
  for (let page = await after(undefined); ; page = await after(page.at(-1))) {
    for (const row of page) {
      await work.step()
      yield row
    }
    if (page.length < BATCH) return
  }
}

/** The rows of a repository as they would be after the removals so far. */
class Planner {
  /** By tag, or by `@` and digest. */
  readonly kept = new Map<string, CleanupKept[]>()
  readonly #stored: RepositoryRows
  readonly #tags = new Map<ImageTag, TagRow>()
  readonly #tagsAbout = new Map<Digest, TagRow[]>()
  readonly #changed = new Map<Digest, ImageManifest>()

  constructor(
    private readonly view: StateView,
    private readonly ref: RepositoryRef,
    private readonly search: CleanupSearch,
  ) {
    this.#stored = view.images.in(ref)
  }

  addTag(row: TagRow): void {
    this.#tags.set(row.tag, row)
    const subject = subjectOfTag(row.tag)
    if (subject !== undefined) this.#tagsAbout.set(subject, [...(this.#tagsAbout.get(subject) ?? []), row])
  }

  tag(tag: ImageTag): TagRow | undefined {
    return this.#tags.get(tag)
  }

  storedManifest(digest: Digest): ImageManifest | undefined {
    return this.#changed.get(digest) ?? this.#stored.storedManifest(digest)
  }

  /** @param untagged manifests without a tag or an index, also expired ones */
  async plan(rule: CleanupRule, untagged: readonly Digest[]): Promise<RulePlan> {
    const { nowMs, work } = this.search
    const check = new CleanupCheck(rule, this, this.view.images.cleanupFacts(this.ref, nowMs))
    // In parts, because sorting all tags at once would block the node.
    let last: TagRow[] = []
    for (const row of this.#tags.values()) {
      await work.step()
      if (last.push(row) === rule.keepLast + BATCH) last = check.keepLastOf(last)
    }
    const lastTags = check.keepLastOf(last).map(({ tag }) => tag)
    const removals: PlannedRemoval[] = []
    const remove = async (candidates: ImageRemoval[]) => {
      for (const each of candidates) {
        await work.step()
        if (!check.allows(each)) continue
        const manifest = this.#remove(each, check, rule)
        removals.push({ ...each, manifest })
        if (manifest !== undefined) for (const next of await this.#followers(manifest)) candidates.push(next)
      }
    }
    for (const row of this.#tags.values()) {
      await work.step()
      if (!this.#keeps(row.tag, check.keepsTag(row))) await remove([{ digest: row.digest, tag: row.tag }])
    }
    for (const digest of untagged) {
      await work.step()
      const manifest = this.#existing(digest)
      // The leader before may have ended between a manifest and what follows it.
      if (manifest.expiredAtMs !== undefined) await remove(await this.#followers(manifest))
      else if (
        rule.untagged &&
        !this.#keeps(`@${digest}`, check.keepsManifest(manifest) ?? this.#keptFor(manifest))
      )
        await remove([{ digest }])
    }
    return { rule: rule.rule, lastTags, removals }
  }

  /** cosign can keep signatures in another repository than their images, and the SBOMs of cached images are in one. */
  #keptFor({ subject }: ImageManifest): CleanupKept | undefined {
    if (subject === undefined) return undefined
    const { images, upstreams } = this.view.unfiltered
    for (const other of images.repositoriesWith(subject)) {
      const isOther = packageKey(other) !== packageKey(this.ref)
      if (isOther && images.in(other).manifest(subject) !== undefined) return 'referrer'
    }
    return upstreams.repositoriesWith(subject).length > 0 ? 'referrer' : undefined
  }

  #keeps(key: string, reason: CleanupKept | undefined): boolean {
    if (reason && this.search.onKept) this.kept.set(key, [...(this.kept.get(key) ?? []), reason])
    return reason !== undefined
  }

  /** Does what apply would. Returns the manifest if it goes. */
  #remove(
    { digest, tag }: ImageRemoval,
    check: CleanupCheck,
    { rule }: CleanupRule,
  ): ImageManifest | undefined {
    if (tag !== undefined) {
      this.#tags.delete(tag)
      this.kept.delete(tag)
      const left = this.#change(digest, ({ tagCount }) => ({ tagCount: tagCount - 1 }))
      if (!check.goesWithTag(left)) return undefined
    }
    this.kept.delete(`@${digest}`)
    const expiredBy = { rule, index: this.view.appliedIndex + 1 }
    const manifest = this.#change(digest, () => ({ expiredAtMs: this.search.nowMs, expiredBy }))
    for (const child of manifest.manifests) this.#change(child, ({ parents }) => ({ parents: parents - 1 }))
    return manifest
  }

  /** What may go with an expired manifest. */
  async #followers({ digest: follows, manifests }: ImageManifest): Promise<ImageRemoval[]> {
    const tags = (this.#tagsAbout.get(follows) ?? []).map(({ tag, digest }) => ({ tag, digest, follows }))
    const digests = [...manifests]
    const page = (last: Digest | undefined) => this.view.images.referrers(this.ref, follows, last, BATCH)
    for await (const digest of paged(page, this.search)) digests.push(digest)
    return [...tags, ...digests.map((digest) => ({ digest, follows }))]
  }

  #change(digest: Digest, change: (before: ImageManifest) => Partial<ImageManifest>): ImageManifest {
    const before = this.#existing(digest)
    const after = { ...before, ...change(before) }
    this.#changed.set(digest, after)
    return after
  }

  #existing(digest: Digest): ImageManifest {
    return existing(this.storedManifest(digest), `manifest ${digest}`)
  }
}
