import { LRUCache } from 'lru-cache'
import { assert } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { typedName } from '../model/typed-name.js'
import type { Clock, Timer } from '../runtime/clock.js'
import { correctText } from './memory-correct.js'
import { passes } from './memory-filter.js'
import { type Matches, matchesOf } from './memory-match.js'
import { compareHits, type Merits, popularityOf, rankedHit, relevantHit } from './memory-rank.js'
import { countFacet, similarTo, suggestKeys } from './memory-reads.js'
import { PackageTexts } from './memory-texts.js'
import { matches } from './search-conditions.js'
import {
  type Correction,
  type FacetQuery,
  type FacetResult,
  type HidingQuery,
  type IndexPosition,
  type OpenedIndex,
  type PopularPackage,
  SEARCH_LIMITS,
  type SearchChange,
  type SearchDocument,
  type SearchFilter,
  type SearchIndex,
  type SearchQuery,
  type SearchResult,
  type SearchStats,
  type SimilarQuery,
  type SimilarResult,
  type Suggestions,
  type SuggestQuery,
} from './search-index.js'
import { queryText } from './words.js'

/** Maximum time between applying a change and publishing it to searches. */
const COMMIT_AFTER_MS = 1_000

/** Sets of hidden packages for which an index without them is kept. */
const SUBSETS_MAX = 16

interface Waiting {
  readonly minIndex: number
  readonly timer: Timer
  readonly resolve: (position: IndexPosition) => void
  readonly reject: (error: MarketplaceError) => void
}

interface Rebuild {
  readonly snapshotIndex: number
  /** Changes that were applied after the snapshot. */
  readonly since: SearchChange[]
}

/**
 * {@link SearchIndex} in memory, for registries in memory, and if the native module is not available. It is empty after a
 * restart. Otherwise it finds and ranks as the native index does.
 */
export class MemorySearchIndex implements SearchIndex {
  readonly opened: OpenedIndex
  readonly #clock: Clock
  #texts = new PackageTexts()
  readonly #subsets = new LRUCache<string, PackageTexts>({ max: SUBSETS_MAX })
  #merits: Merits = { popularity: new Map(), newestMs: 0 }
  #position: IndexPosition = { appliedIndex: 0, generation: 1 }
  #submitted = 0
  #pending: SearchChange[] = []
  #commitTimer: Timer | undefined
  #waiting = new Set<Waiting>()
  #rebuild: Rebuild | undefined
  #commits = 0
  #closed = false

  constructor(clock: Clock, historyId: HistoryId) {
    this.#clock = clock
    this.opened = {
      ...this.#position,
      historyId,
      discarded: { reason: 'absent', message: 'an index in memory starts empty' },
    }
  }

  async apply(changes: readonly SearchChange[], appliedIndex: number): Promise<void> {
    this.#refuseWhenClosed()
    assert(
      Number.isSafeInteger(appliedIndex) && appliedIndex >= this.#submitted,
      () => `appliedIndex is ${appliedIndex}, but must be an integer of at least ${this.#submitted}`,
    )
    this.#submitted = appliedIndex
    this.#pending.push(...changes)
    if (this.#rebuild !== undefined && appliedIndex > this.#rebuild.snapshotIndex) {
      this.#rebuild.since.push(...changes)
    }
    const wanted = [...this.#waiting].some((waiting) => waiting.minIndex <= appliedIndex)
    if (wanted || this.#pending.length === 0) this.#publish()
    else this.#commitTimer ??= this.#clock.after(COMMIT_AFTER_MS, () => this.#publish())
  }

  async commit(): Promise<IndexPosition> {
    this.#refuseWhenClosed()
    return this.#publish()
  }

  async setPopularity(packages: readonly PopularPackage[]): Promise<IndexPosition> {
    this.#refuseWhenClosed()
    this.#merits = { ...this.#merits, popularity: popularityOf(packages) }
    // Scores change, so that this is another published state.
    this.#position = { ...this.#position, generation: this.#position.generation + 1 }
    return this.#position
  }

  /** Only commits, because there are no segments to merge. */
  optimize(): Promise<IndexPosition> {
    return this.commit()
  }

  waitFor(minIndex: number, waitMs: number): Promise<IndexPosition> {
    return new Promise((resolve, reject) => {
      this.#refuseWhenClosed()
      if (this.#submitted >= minIndex) {
        resolve(this.#position.appliedIndex >= minIndex ? this.#position : this.#publish())
        return
      }
      const timer = this.#clock.after(waitMs, () => {
        this.#waiting.delete(waiting)
        reject(notReached(minIndex, this.#position.appliedIndex))
      })
      const waiting: Waiting = { minIndex, timer, resolve, reject }
      this.#waiting.add(waiting)
    })
  }

  async search(query: SearchQuery): Promise<SearchResult> {
    this.#refuseWhenClosed()
    checkLimits(query)
    const { plan, scores, relaxed } = this.#matches(query)
    const isBlank = plan.name === ''
    const merits = query.hidden
      ? { ...this.#merits, newestMs: this.#visible(query).newestMs() }
      : this.#merits
    const hits = [...scores]
      .map(([found, score]) =>
        isBlank ? relevantHit(found, score) : rankedHit(found, score, plan.name, merits),
      )
      .sort(compareHits)
    const { after } = query
    const behind = after === undefined ? hits : hits.filter((hit) => compareHits(hit, after) > 0)
    const page = behind
      .slice(0, query.limit)
      .map(({ key, score, parts }) => (query.explain ? { key, score, parts } : { key, score }))
    const last = page.at(-1)
    const found = {
      hits: page,
      total: hits.length,
      relaxed,
      ...(hits.length > 0 && plan.read !== undefined && { read: plan.read }),
      ...this.#position,
    }
    return behind.length > page.length && last !== undefined
      ? { ...found, next: { score: last.score, key: last.key } }
      : found
  }

  async suggest({ text, limit, hidden }: SuggestQuery): Promise<Suggestions> {
    this.#refuseWhenClosed()
    checkLimit(limit, SEARCH_LIMITS.suggestionsMax)
    return {
      keys: suggestKeys(this.#visible({ hidden }), typedName(queryText(text)), limit),
      ...this.#position,
    }
  }

  async correct({ text, hidden }: HidingQuery & { readonly text: string }): Promise<Correction> {
    this.#refuseWhenClosed()
    const corrected = correctText(this.#visible({ hidden }), text)
    return { ...(corrected !== undefined && { text: corrected }), ...this.#position }
  }

  async facets({ text, filter, conditions, facets, limit, hidden }: FacetQuery): Promise<FacetResult> {
    this.#refuseWhenClosed()
    checkLimit(limit, SEARCH_LIMITS.facetValuesMax)
    checkFilter(filter)
    const { scores, relaxed } = this.#matches({ text, filter, conditions, hidden })
    const documents = [...scores.keys()].map(({ document }) => document)
    const counts = facets.map((facet) => countFacet(documents, facet, limit))
    return { facets: counts, total: scores.size, relaxed, ...this.#position }
  }

  async similar({ document, limit, hidden }: SimilarQuery): Promise<SimilarResult> {
    this.#refuseWhenClosed()
    checkLimit(limit, SEARCH_LIMITS.hitsMax)
    const hits = [...similarTo(this.#visible({ hidden }), document)].map(([found, score]) =>
      relevantHit(found, score),
    )
    const best = hits.sort(compareHits).slice(0, limit)
    return { hits: best.map(({ key, score }) => ({ key, score })), ...this.#position }
  }

  /** Finds what searches and counts have in common. Nothing else decides which packages a query may find. */
  #matches({ text, filter = {}, conditions, hidden }: Omit<SearchQuery, 'limit'>): Matches {
    return matchesOf(
      this.#visible({ hidden }),
      text,
      ({ document }) => passes(document, filter) && (!conditions || matches(document, conditions)),
    )
  }

  /** Returns an index of the packages that are not hidden. It is built again after each change. */
  #visible({ hidden }: HidingQuery): PackageTexts {
    if (hidden === undefined) return this.#texts
    const name = JSON.stringify(hidden)
    const subset = this.#subsets.get(name) ?? this.#texts.without(hidden)
    this.#subsets.set(name, subset)
    return subset
  }

  async rebuild(
    documents: AsyncIterable<SearchDocument>,
    appliedIndex: number,
    progress: (documents: number) => void = () => {},
  ): Promise<IndexPosition> {
    this.#refuseWhenClosed()
    if (this.#rebuild !== undefined) throw invalid('a rebuild is under way')
    if (appliedIndex < this.#submitted) {
      throw invalid(`a rebuild from index ${appliedIndex}, but ${this.#submitted} is applied`)
    }
    this.#rebuild = { snapshotIndex: appliedIndex, since: [] }
    try {
      const fresh = new PackageTexts()
      let count = 0
      for await (const document of documents) {
        fresh.put(document)
        progress(++count)
      }
      this.#refuseWhenClosed()
      this.#texts = fresh
      this.#subsets.clear()
      this.#pending = this.#rebuild.since
      this.#submitted = Math.max(this.#submitted, appliedIndex)
      return this.#publish()
    } finally {
      this.#rebuild = undefined
    }
  }

  stats(): SearchStats {
    return {
      ...this.#position,
      documents: this.#texts.packages.size,
      segments: 1,
      submittedIndex: this.#submitted,
      pendingChanges: this.#pending.length,
      queuedBytes: 0,
      searchesQueued: 0,
      searchesRefused: 0,
      commits: this.#commits,
      writerRestarts: 0,
      rebuilding: this.#rebuild !== undefined,
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#commitTimer?.cancel()
    for (const waiting of this.#waiting) {
      waiting.timer.cancel()
      waiting.reject(closed())
    }
    this.#waiting.clear()
  }

  #publish(): IndexPosition {
    this.#commitTimer?.cancel()
    this.#commitTimer = undefined
    if (this.#pending.length > 0) this.#subsets.clear()
    for (const change of this.#pending) {
      if (change.type === 'upsert') this.#texts.put(change.document)
      else this.#texts.remove(change.key)
    }
    this.#merits = { ...this.#merits, newestMs: this.#texts.newestMs() }
    this.#pending = []
    this.#commits += 1
    this.#position = { appliedIndex: this.#submitted, generation: this.#position.generation + 1 }
    for (const waiting of this.#waiting) {
      if (waiting.minIndex > this.#position.appliedIndex) continue
      this.#waiting.delete(waiting)
      waiting.timer.cancel()
      waiting.resolve(this.#position)
    }
    return this.#position
  }

  #refuseWhenClosed(): void {
    if (this.#closed) throw closed()
  }
}

function checkLimits({ limit, filter }: SearchQuery): void {
  checkLimit(limit, SEARCH_LIMITS.hitsMax)
  checkFilter(filter)
}

function checkLimit(limit: number, max: number): void {
  if (!Number.isInteger(limit) || limit < 1 || limit > max) throw invalid(`limit ${limit} is not 1 to ${max}`)
}

function checkFilter(filter: SearchFilter = {}): void {
  for (const list of Object.values(filter) as (readonly string[] | undefined)[]) {
    if (list !== undefined && list.length > SEARCH_LIMITS.filterValuesMax) {
      throw invalid(
        `a filter names ${list.length} values, at most ${SEARCH_LIMITS.filterValuesMax} are allowed`,
      )
    }
  }
}

function invalid(message: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', message, help: 'correct the request' })
}

function closed(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'the search index is closed',
    help: 'ask another node',
  })
}

function notReached(wanted: number, reached: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'INDEX_NOT_REACHED',
    message: `the search index reflects index ${reached}, ${wanted} was wanted`,
    help: 'wait longer, or search without a minimum index',
  })
}
