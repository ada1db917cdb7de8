import { assert } from '../../model/assert.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { listedRepository } from '../../model/image.js'
import { isRepository, type RepositoryRef } from '../../model/image-name.js'
import { type PackageKey, type PackageRef, packageKey } from '../../model/package-id.js'
import type { Flush, ReplicatedState } from '../../node/replicated-state.js'
import { type Clock, pause, type Timer } from '../../runtime/clock.js'
import type { Logger } from '../../runtime/logger.js'
import type { SearchChange, SearchDocument, SearchIndex } from '../../search/search-index.js'
import type { AppliedChanges, ChangeRecord } from '../../state/change-feed.js'
import type { StateView } from '../../state/state-view.js'
import type { ImageDescriber } from '../image/image-describer.js'
import { publishedSince } from '../policy/published-since.js'
import { repositoryDocument, searchDocument } from './search-document.js'

/** Most log indexes that one read of the change feed returns. */
const FEED_INDEXES_MAX = 500
/**
 * Pause after each update of the index. Changes that flush meanwhile share one view and one message
 * to the index, which cost more than the changes themselves. A search that waits for an index ends
 * the pause.
 */
const GATHER_MS = 100
/** Most packages whose changes are remembered until the next update. */
const NEWS_MAX = 4_096
/** Repositories whose manifests are read at the same time. */
const REPOSITORIES_MAX = 64
/** Pause after a failed update before the next attempt. */
const RETRY_MS = 1_000
/** The index commits by itself, later. Until it has, the feed looks this often whether that failed. */
const COMMIT_CHECK_MS = 1_000

export interface SearchFeedParts {
  readonly state: ReplicatedState
  readonly index: SearchIndex
  readonly describer: ImageDescriber
  readonly clock: Clock
  readonly logger: Logger
}

/** A caller that waits for a rebuild. */
interface WantedRebuild {
  readonly progress: ((documents: number) => void) | undefined
  readonly resolve: (index: number) => void
  readonly reject: (error: unknown) => void
}

/** The packages that changed after one log index and up to another. */
interface PendingChanges {
  readonly after: number
  readonly through: number
  readonly refs: Map<PackageKey, ChangedPackage>
}

interface ChangedPackage {
  readonly ref: PackageRef
  /** Set if the last change is a publish that the state handed on. */
  readonly published?: AppliedChanges['published']
}

/**
 * Keeps the search index up to date with the state. The state hands on which packages changed. What
 * it did not hand on is read from the change feed, from the position of the index. If the old index
 * was discarded, or the feed no longer contains its position, it rebuilds the index from one view.
 * Changes that flush during a rebuild are added afterwards.
 */
export class SearchFeed implements AsyncDisposable {
  #position: number
  #mustRebuild: boolean
  #running: Promise<void> | undefined
  #behind = false
  #stopped = false
  #unlisten: (() => void) | undefined
  #pending: PendingChanges | undefined
  /** Log indexes that searches wait for. */
  readonly #awaited = new Set<{ readonly index: number }>()
  #endPause: () => void = () => {}
  #commitCheck: Timer | undefined
  readonly #wanted: WantedRebuild[] = []

  constructor(private readonly parts: SearchFeedParts) {
    const { opened } = parts.index
    this.#position = opened.appliedIndex
    const { reason = 'absent', message: error } = opened.discarded ?? {}
    this.#mustRebuild = reason !== 'absent'
    if (this.#mustRebuild) parts.logger.warn({ reason, error }, 'rebuilding the search index')
  }

  start(): void {
    this.#unlisten = this.parts.state.onLanded((flush) => this.#flushed(flush))
    this.#wake()
  }

  /**
   * Rebuilds the search index. Searches use the old content until the new one is durable. Resolves
   * with the log index that the new content reflects.
   */
  rebuild(progress?: (documents: number) => void): Promise<number> {
    return new Promise((resolve, reject) => {
      if (this.#stopped) throw ended()
      this.#wanted.push({ progress, resolve, reject })
      this.#wake()
    })
  }

  /** Waits until searches reflect a log index. @throws INDEX_NOT_REACHED */
  async reach(index: number, waitMs: number): Promise<void> {
    const waiting = { index }
    this.#awaited.add(waiting)
    this.#hurry()
    try {
      await this.parts.index.waitFor(index, waitMs)
    } catch (error) {
      if (hasReason(error, 'SEARCH_REBUILD_NEEDED')) this.#repair(error.message)
      throw error
    } finally {
      this.#awaited.delete(waiting)
    }
  }

  /** Reads all files of the index. If they are damaged, it says how, and begins a rebuild. */
  async verify(): Promise<string | undefined> {
    const damage = await this.parts.index.findDamage?.()
    if (damage !== undefined) this.#repair(damage)
    return damage
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopped = true
    this.#endPause()
    this.#commitCheck?.cancel()
    this.#unlisten?.()
    await this.#idle()
    for (const { reject } of this.#wanted.splice(0)) reject(ended())
  }

  #repair(error: string): void {
    if (this.#mustRebuild) return
    this.parts.logger.warn({ reason: 'damaged', error }, 'rebuilding the search index')
    this.#mustRebuild = true
    this.#wake()
  }

  #flushed({ after, through, changes }: Flush): void {
    const before = this.#pending
    this.#pending = undefined
    if (changes !== undefined && (before?.refs.size ?? 0) < NEWS_MAX) {
      const refs: PendingChanges['refs'] = before?.through === after ? before.refs : new Map()
      addRefs(refs, changes)
      this.#pending = { after: before?.through === after ? before.after : after, through, refs }
    }
    this.#wake()
    this.#hurry()
  }

  /** Ends the pause if a search waits for what comes after it. */
  #hurry(): void {
    for (const { index } of this.#awaited) if (index > this.#position) return this.#endPause()
  }

  /** Waits for {@link GATHER_MS}, or until {@link #endPause} is called. */
  #pause(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.parts.clock.after(GATHER_MS, () => resolve())
      this.#endPause = () => {
        timer.cancel()
        resolve()
      }
      this.#hurry()
    })
  }

  #wake(): void {
    this.#behind = true
    if (this.#running !== undefined || this.#stopped) return
    this.#running = this.#catchUp().then(
      async () => {
        if (!this.#stopped) await this.#pause()
        this.#ended()
      },
      async (error: unknown) => {
        this.parts.logger.error({ error }, 'could not update the search index; trying again')
        if (hasReason(error, 'SEARCH_REBUILD_NEEDED')) this.#mustRebuild = true
        await pause(this.parts.clock, RETRY_MS)
        this.#behind = true
        this.#ended()
      },
    )
  }

  #ended(): void {
    this.#running = undefined
    if (this.#stopped) return
    if (this.#behind) this.#wake()
    else this.#checkCommitLater()
  }

  /** Without further writes, no update would notice that a commit has failed. */
  #checkCommitLater(): void {
    this.#commitCheck ??= this.parts.clock.after(COMMIT_CHECK_MS, () => {
      this.#commitCheck = undefined
      const { appliedIndex, failure } = this.parts.index.stats()
      if (failure !== undefined) this.#repair(failure)
      else if (appliedIndex < this.#position) this.#checkCommitLater()
    })
  }

  async #idle(): Promise<void> {
    while (this.#running !== undefined) await this.#running
  }

  async #catchUp(): Promise<void> {
    this.#behind = false
    // A requested rebuild runs between two steps. While writes continue, the steps would never end.
    do {
      if (this.#mustRebuild || this.#wanted.length > 0) await this.#rebuild()
    } while (!this.#stopped && (await this.#step()))
  }

  /** Adds the next changes to the index. Returns whether there are more. */
  async #step(): Promise<boolean> {
    // Stale is enough: each later flush wakes the feed.
    await using view = await this.parts.state.view({ consistency: 'stale' })
    if (view.appliedIndex <= this.#position) return false
    const pending = this.#pending
    this.#pending = undefined
    const handedOn = pending?.after === this.#position && pending.through === view.appliedIndex
    const read = handedOn ? pending : await this.#read(view)
    if (read === undefined) {
      await this.#rebuild()
      return true
    }
    const { refs, through } = read
    await addDistrusted(refs, view, this.#position, through)
    assert(through > this.#position, 'each step advances the position in the feed')
    const changes = [...refs].flatMap(([key, changed]) =>
      isRepository(changed.ref) ? [] : changeOf(view, key, changed),
    )
    const repositories = [...refs.values()].map(({ ref }) => ref).filter(isRepository)
    while (repositories.length > 0)
      changes.push(...(await repositoryChanges(this.parts, view, repositories.splice(0, REPOSITORIES_MAX))))
    await this.parts.index.apply(changes, through)
    this.#position = through
    return through < view.appliedIndex
  }

  /** Reads the next changes from the feed. Returns undefined if it no longer contains the position. */
  async #read(view: StateView): Promise<Omit<PendingChanges, 'after'> | undefined> {
    const changes = await view.changes.after(this.#position, FEED_INDEXES_MAX)
    if (changes === undefined) return undefined
    const whole = changes.length < FEED_INDEXES_MAX
    const refs: PendingChanges['refs'] = new Map()
    addRefs(refs, changes)
    return { through: whole ? view.appliedIndex : (changes.at(-1)?.index ?? 0), refs }
  }

  /**
   * Rebuilds the index. Then all callers that requested a rebuild before it started get its result
   * or its error.
   */
  async #rebuild(): Promise<void> {
    const wanted = this.#wanted.splice(0)
    try {
      // Stale is enough: the feed goes on from the index of this view.
      await using view = await this.parts.state.view({ consistency: 'stale' })
      const tell = (documents: number) => {
        for (const { progress } of wanted) progress?.(documents)
      }
      await this.parts.index.rebuild(allDocuments(this.parts, view), view.appliedIndex, tell)
      this.#position = view.appliedIndex
      this.#mustRebuild = false
    } catch (error) {
      for (const { reject } of wanted) reject(error)
      throw error
    }
    for (const { resolve } of wanted) resolve(this.#position)
  }
}

const INDEXED_KINDS: readonly ChangeRecord['kind'][] = [
  'tagsChanged',
  'timesChanged',
  'manifestPushed',
  'manifestDeleted',
  'tagDeleted',
  // The takedown of a config takes its words out of the index.
  'blobUnlinked',
]

function addRefs(
  refs: PendingChanges['refs'],
  changes: readonly Pick<AppliedChanges, 'records' | 'published'>[],
): void {
  for (const { records, published } of changes) {
    // Changes of owners and new layers of images are skipped, because they are not in the search index.
    for (const record of records) {
      if ('id' in record) refs.set(packageKey(record.id), { ref: record.id, published })
      else if (INDEXED_KINDS.includes(record.kind))
        refs.set(packageKey(record.scope as PackageRef), { ref: record.scope as PackageRef })
    }
  }
}

/** Adds the packages whose versions became distrusted between two log indexes. The change feed does not have them. */
async function addDistrusted(
  refs: PendingChanges['refs'],
  view: StateView,
  after: number,
  through: number,
): Promise<void> {
  const { times } = view.distrusted
  if (times === undefined || times.changedIndex <= after || times.changedIndex > through) return
  for await (const { id, publishedAtMs } of publishedSince(view, times.fromMs))
    if (view.distrusted.has(id, publishedAtMs)) refs.set(packageKey(id), { ref: id })
}

async function* allDocuments(parts: SearchFeedParts, view: StateView): AsyncIterable<SearchDocument> {
  for await (const batch of view.documents()) {
    for (const document of batch) yield searchDocument(document)
  }
  for (let refs: RepositoryRef[] = []; ; ) {
    refs = (await view.images.repositories(refs.at(-1), REPOSITORIES_MAX)).map(({ ref }) => ref)
    if (refs.length === 0) return
    for (const change of await repositoryChanges(parts, view, refs))
      if (change.type === 'upsert') yield change.document
  }
}

function repositoryChanges(
  { describer }: SearchFeedParts,
  view: StateView,
  refs: readonly RepositoryRef[],
): Promise<SearchChange[]> {
  const changeIn = async (ref: RepositoryRef): Promise<SearchChange> => {
    const repository = listedRepository(view.images.in(ref).repository())
    if (repository === undefined) return { type: 'remove', key: packageKey(ref) }
    return { type: 'upsert', document: repositoryDocument(await describer.summary(view, repository)) }
  }
  return Promise.all(refs.map(changeIn))
}

function changeOf(view: StateView, key: PackageKey, { ref, published }: ChangedPackage): SearchChange {
  const document = view.document(ref, published)
  return document === undefined
    ? { type: 'remove', key }
    : { type: 'upsert', document: searchDocument(document) }
}

function ended(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this node is shutting down and no longer updates its search index',
    help: 'send the request to another node',
  })
}
