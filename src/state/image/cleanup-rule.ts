import type { CleanupRule } from '../../access/image-rules.js'
import type { Digest } from '../../model/content-hash.js'
import type { BlobLink, ImageManifest, ImageRemoval } from '../../model/image.js'
import type { ImageTag, RepositoryRef } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { DistrustedVersions } from '../package/distrusted-versions.js'
import { DAY_MS, dayOf } from '../statistics/download-days.js'
import { readLastDownloadDay, readRecordedSinceDay } from '../statistics/last-downloads.js'
import type { StateReader } from '../stored-value.js'
import { hasBytes } from './blob-repositories.js'
import type { RepositoryRows, TagRow } from './image-rows.js'
import { fitsPatterns, immutableIn, nameInNamespace, subjectOfTag } from './tag-patterns.js'

/** Why a rule leaves a tag or a manifest. */
export type CleanupKept =
  | ('pattern' | 'latest' | 'immutable' | 'referrer' | 'inUse' | 'keepLast')
  | ('young' | 'pulled' | 'pullsUnknown')

/** What rules depend on, beside the rows of the repository. */
export interface CleanupFacts {
  readonly nowMs: number
  /** The day since which all pulls are recorded. Undefined: none yet. */
  readonly recordedSinceDay: number | undefined
  lastPullDay(digest: Digest): number | undefined
  isImmutable(tag: ImageTag): boolean
  /** Whether its manifest was taken down, or a stolen key set it. */
  isRefused(tag: TagRow): boolean
}

export function cleanupFacts(reader: StateReader, ref: RepositoryRef, nowMs: number): CleanupFacts {
  const distrusted = new DistrustedVersions(reader)
  return {
    nowMs,
    recordedSinceDay: readRecordedSinceDay(reader),
    lastPullDay: (digest) => readLastDownloadDay(reader, digest),
    isImmutable: immutableIn(reader, ref),
    isRefused: (tag) => !hasBytes(reader, ref, tag.digest) || distrusted.hasPush(tag),
  }
}

export function coversRepository({ repositories }: CleanupRule, ref: RepositoryRef): boolean {
  return fitsPatterns(repositories, nameInNamespace(ref))
}

/** Whether a blob has had its time to be named by a manifest. No rule is needed for it. */
export function isAbandoned(link: BlobLink, nowMs: number): boolean {
  return link.manifests === 0 && nowMs - link.touchedAtMs > LIMITS.unusedLinkMs
}

/** Whether no manifest names a blob, and no recent push has used it. Losing a manifest is no use. */
export function isIdle({ manifests, isCounted, touchedAtMs, pushedAtMs }: BlobLink, nowMs: number): boolean {
  const usedAtMs = isCounted ? touchedAtMs : (pushedAtMs ?? touchedAtMs)
  return manifests === 0 && nowMs - usedAtMs > LIMITS.recentPushMs
}

/** Whether the time is over in which an index brings an expired manifest back. */
export function isLongExpired({ expiredAtMs }: ImageManifest, nowMs: number): boolean {
  return expiredAtMs !== undefined && nowMs - expiredAtMs > LIMITS.unusedLinkMs
}

/** Rows that removing a manifest writes, about. */
export function rowsOf({ blobs, manifests }: ImageManifest): number {
  return 1 + blobs.length + manifests.length
}

/** An imported tag ranks by when its image was built. Log time never goes back, so all other tags keep the order of the log. */
function newestFirst(a: TagRow, b: TagRow): number {
  const timeOf = (row: TagRow): number => row.createdAtMs ?? row.touchedAtMs
  return timeOf(b) - timeOf(a) || b.touchedIndex - a.touchedIndex
}

/** Decides what one rule removes from one repository, by point reads. Preview, leader and apply all use it. */
export class CleanupCheck {
  /** The oldest of the last tags. Undefined while they are fewer than the rule keeps. */
  #oldestKept: TagRow | undefined

  constructor(
    private readonly rule: CleanupRule,
    private readonly rows: Pick<RepositoryRows, 'storedManifest' | 'tag'>,
    private readonly facts: CleanupFacts,
  ) {}

  /**
   * Finds the last tags among some of the repository, and returns them. Call it first. A tag that is left out can only make the rule keep more,
   * so apply needs no list of all tags.
   */
  keepLastOf(tags: readonly TagRow[]): TagRow[] {
    const { keepLast } = this.rule
    if (keepLast === 0) return []
    const counted = tags.filter((row) => this.#exempt(row.tag) === undefined && !this.facts.isRefused(row))
    const last = counted.sort(newestFirst).slice(0, keepLast)
    this.#oldestKept = last[keepLast - 1]
    return last
  }

  allows({ digest, tag, follows }: ImageRemoval): boolean {
    if (tag === undefined) {
      const manifest = this.#manifest(digest)
      if (manifest === undefined) return false
      return follows ? this.#manifestFollows(manifest, follows) : this.keepsManifest(manifest) === undefined
    }
    const row = this.rows.tag(tag)
    if (row?.digest !== digest) return false
    return follows ? this.#tagFollows(row, follows) : this.keepsTag(row) === undefined
  }

  keepsTag(row: TagRow): CleanupKept | undefined {
    const exempt = this.#exempt(row.tag)
    if (exempt !== undefined) return exempt
    if (this.#isAmongLast(row)) return 'keepLast'
    return this.#recent(row, row.digest)
  }

  keepsManifest(manifest: ImageManifest): CleanupKept | undefined {
    if (!this.rule.untagged) return 'pattern'
    if (!this.#isUnused(manifest)) return 'inUse'
    if (this.facts.nowMs - manifest.touchedAtMs <= LIMITS.untaggedManifestMs) return 'young'
    return this.#recent(manifest, manifest.digest)
  }

  /** Whether a manifest goes with the tag that it has just lost. One that was pushed by its digest since may be waiting for another. */
  goesWithTag(manifest: ImageManifest): boolean {
    return this.#isUnused(manifest) && manifest.untaggedIndex === undefined
  }

  #isAmongLast(row: TagRow): boolean {
    if (this.rule.keepLast === 0) return false
    return this.#oldestKept === undefined || newestFirst(row, this.#oldestKept) <= 0
  }

  /** A manifest of an index goes with it, and a referrer with its subject. What was pushed later belongs to another push. */
  #manifestFollows(manifest: ImageManifest, digest: Digest): boolean {
    const gone = this.#expired(digest)
    if (gone === undefined || !this.#isUnused(manifest) || manifest.touchedAtMs > gone.atMs) return false
    if (manifest.subject === digest) return (manifest.untaggedIndex ?? 0) < gone.index
    return manifest.untaggedIndex === undefined && gone.manifests.includes(manifest.digest)
  }

  #tagFollows(row: TagRow, digest: Digest): boolean {
    return subjectOfTag(row.tag) === digest && row.touchedIndex < (this.#expired(digest)?.index ?? 0)
  }

  /** A manifest that this rule has removed. */
  #expired(digest: Digest) {
    const { expiredAtMs: atMs, expiredBy, manifests = [] } = this.rows.storedManifest(digest) ?? {}
    if (atMs === undefined || expiredBy?.rule !== this.rule.rule) return undefined
    return { atMs, index: expiredBy.index, manifests }
  }

  #isUnused({ tagCount, parents, subject }: ImageManifest): boolean {
    return tagCount === 0 && parents === 0 && !(subject && this.#manifest(subject))
  }

  /** Such tags stay, and take no place among the last ones. */
  #exempt(tag: ImageTag): CleanupKept | undefined {
    const { untagged, tags } = this.rule
    if (untagged || !fitsPatterns(tags, tag)) return 'pattern'
    if (tag === 'latest' && !tags.includes(tag)) return 'latest'
    if (this.facts.isImmutable(tag)) return 'immutable'
    const subject = subjectOfTag(tag)
    if (subject === undefined) return undefined
    // cosign can keep signatures in another repository than their images.
    const isNamed = tags.some((pattern) => pattern.startsWith('sha256-'))
    return isNamed && this.#manifest(subject) === undefined ? undefined : 'referrer'
  }

  #recent({ touchedAtMs }: { readonly touchedAtMs: number }, digest: Digest): CleanupKept | undefined {
    const { olderThanDays, notPulledDays } = this.rule
    const { nowMs, recordedSinceDay } = this.facts
    if (olderThanDays > 0 && nowMs - touchedAtMs <= olderThanDays * DAY_MS) return 'young'
    if (notPulledDays === 0) return undefined
    // Only whole days count.
    const firstDay = dayOf(nowMs) - notPulledDays
    if (dayOf(touchedAtMs) >= firstDay) return 'young'
    return (
      this.#pulledSince(digest, firstDay) ??
      ((recordedSinceDay ?? firstDay) < firstDay ? undefined : 'pullsUnknown')
    )
  }

  /** A pull of one platform by its digest counts for the index, which it would go with. */
  #pulledSince(root: Digest, firstDay: number): CleanupKept | undefined {
    const all = new Set([root])
    for (const digest of all) {
      if ((this.facts.lastPullDay(digest) ?? -1) >= firstDay) return 'pulled'
      for (const child of this.#manifest(digest)?.manifests ?? []) all.add(child)
      if (all.size > LIMITS.pulledManifestsMax) return 'pullsUnknown'
    }
    return undefined
  }

  #manifest(digest: Digest): ImageManifest | undefined {
    const found = this.rows.storedManifest(digest)
    return found?.expiredAtMs === undefined ? found : undefined
  }
}
