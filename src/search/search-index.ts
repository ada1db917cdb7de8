import { LIMITS } from '../model/limit.js'
import type { HistoryId } from '../model/node-id.js'
import type { PackageKey } from '../model/package-id.js'
import type { FacetCounts, SearchFacet } from '../model/search-facet.js'
import type { ScoreParts } from '../model/search-hit.js'
import type { SearchConditions } from './search-conditions.js'

export type { ScoreParts }

/**
 * What the index stores for one package: the metadata of its latest version that is not yanked. It serves only to find the
 * package. The metadata shown to users comes from the state.
 */
export interface SearchDocument {
  readonly key: PackageKey
  /** Number of the package in the state. It links hits to their popularity. */
  readonly packageNumber: number
  readonly description?: string | undefined
  readonly kind: string
  readonly keywords: readonly string[]
  readonly categories: readonly string[]
  readonly authors: readonly string[]
  readonly capabilities: readonly string[]
  /** Texts by which its authors are found: the whole entry and, for `Name <mail>`, the name and the mail address alone. Also the publisher's account. */
  readonly authorForms?: readonly string[] | undefined
  /** The license, and each one in it if it is an expression such as `MIT OR Apache-2.0`. */
  readonly licenseForms?: readonly string[] | undefined
  /** Packages that it depends on. */
  readonly dependencies?: readonly PackageKey[] | undefined
  readonly license?: string | undefined
  readonly language?: string | undefined
  /** Log time at which the latest version was published. */
  readonly publishedAtMs: number
  /** From 0 to 1. */
  readonly quality: number
  /** Whether every version is yanked. Searches do not find such a package. */
  readonly yanked: boolean
}

/** One change of one package. An upsert replaces the document with the same key. */
export type SearchChange =
  | { readonly type: 'upsert'; readonly document: SearchDocument }
  | { readonly type: 'remove'; readonly key: PackageKey }

/**
 * A package matches if it has at least one value of each list. An absent or empty list filters nothing. Upper and lower case
 * are equal. Only `withPrefixedNames` takes `formats`, here and as a facet.
 *
 * A value of `namespaces` that ends with a star stands for the prefixes that are linked to those namespaces, one in each line. After spaces,
 * a line can name longer prefixes to leave out: `acme-* acme-labs-*`.
 */
export type SearchFilter = { readonly [Facet in SearchFacet]?: readonly string[] | undefined }

/** Packages that a query treats as absent: they are not found, and count in no score or correction. */
export interface HiddenPackages {
  /** With a star at its end, an entry stands for all keys that begin so. */
  readonly namespaces: readonly string[]
  /** Packages in these that are visible all the same, by `foldedKey`, or with a star. A star lifts only the entries that are shorter. */
  readonly exceptions: readonly string[]
}

export interface HidingQuery {
  /** Default: none. */
  readonly hidden?: HiddenPackages | undefined
  /** Without it, repositories of images are hidden too. Only `withPrefixedNames` takes it. */
  readonly images?: boolean | undefined
}

/** Position of the last hit that the caller has seen. Hits are ordered by descending score, then name, then key. */
export interface SearchCursor {
  readonly score: number
  readonly key: PackageKey
}

/**
 * A search for text as a user types it. No text causes a syntax error.
 * - A package must have every word, except English stop words. If no package has them all, one word is enough.
 * - Of three or more words, it needs only some, and those in quotes.
 * - The last word also matches as a prefix, unless it is quoted.
 * - `"quoted words"` must be next to each other.
 * - A word with typing errors also finds what it was probably meant to be. `read` in the result then has that text.
 * - Empty text finds every package.
 */
export interface SearchQuery extends HidingQuery {
  readonly text: string
  readonly filter?: SearchFilter | undefined
  /**
   * What the user's text demands beyond these words; see `parseQueryText`. Packages must pass both this and the filter. With
   * conditions, empty text finds packages by popularity, quality and recency if the implementation ranks by parts.
   */
  readonly conditions?: SearchConditions | undefined
  /** Maximum number of hits, from 1 to {@link SEARCH_LIMITS}.hitsMax. */
  readonly limit: number
  /** Returns only hits after this position. Between generations, hits may be missing or repeated. */
  readonly after?: SearchCursor | undefined
  /** Whether each hit has the parts of its score. Default false. */
  readonly explain?: boolean | undefined
}

/** The popularity of one package: its number in the state, and its points. Only the order of magnitude of the points counts. */
export type PopularPackage = readonly [packageNumber: number, points: number]

export interface SearchHit {
  readonly key: PackageKey
  /**
   * From 0 to 1, plus 1 if the text is the package's name, or plus 2 if it is the whole key. So an exact match is always first.
   * Scores are comparable only within one generation.
   */
  readonly score: number
  /** Present if the query asks for it, and the implementation ranks by parts. */
  readonly parts?: ScoreParts
}

/** Position of a published state of the index. */
export interface IndexPosition {
  /** Log index up to which all changes are included; 0 if there are none. */
  readonly appliedIndex: number
  /** Number of the published state. It only grows. Results of the same generation are consistent with each other. */
  readonly generation: number
}

export interface SearchResult extends IndexPosition {
  readonly hits: readonly SearchHit[]
  /** Number of matching packages on all pages. */
  readonly total: number
  /** Start of the next page; absent on the last page. */
  readonly next?: SearchCursor
  /** Whether no package has every word, so that the hits have only some of them. */
  readonly relaxed: boolean
  /** The text with the words that were probably meant. Absent if all words were read as typed. */
  readonly read?: string
}

/** The part of a name that a user has typed so far. */
export interface SuggestQuery extends HidingQuery {
  readonly text: string
  /** From 1 to {@link SEARCH_LIMITS}.suggestionsMax. */
  readonly limit: number
}

export interface Suggestions extends IndexPosition {
  /** Packages whose name starts with the text, ordered by name, then those whose key starts with it. Empty for empty text. */
  readonly keys: readonly PackageKey[]
}

/** A corrected search text. */
export interface Correction extends IndexPosition {
  /**
   * The search text after correction: words that no package has are replaced by similar words from names and topics. Absent if
   * no word is replaced. Words of 5 letters or more may have one error, words of 9 or more two. A wrong first letter counts
   * double. Quoted words are not changed.
   */
  readonly text?: string
}

/** Counts the packages that a search would find, for each value of the given facets. */
export interface FacetQuery extends HidingQuery {
  readonly text: string
  readonly filter?: SearchFilter | undefined
  /** As in {@link SearchQuery}. */
  readonly conditions?: SearchConditions | undefined
  readonly facets: readonly SearchFacet[]
  /** Maximum number of values per facet, from 1 to {@link SEARCH_LIMITS}.facetValuesMax. */
  readonly limit: number
}

export interface FacetResult extends IndexPosition {
  /** In the order of the query. */
  readonly facets: readonly FacetCounts[]
  /** Number of matching packages. */
  readonly total: number
  /** As in {@link SearchResult}. */
  readonly relaxed: boolean
}

/** Finds packages that are similar to a given one. */
export interface SimilarQuery extends HidingQuery {
  /** The given package. It need not be in the index, and is never a hit itself. */
  readonly document: SearchDocument
  /** From 1 to {@link SEARCH_LIMITS}.hitsMax. */
  readonly limit: number
}

export interface SimilarResult extends IndexPosition {
  /** Packages that share its rarer words, most similar first. Scores are from 0 to 1. */
  readonly hits: readonly SearchHit[]
}

/** Why the content of the folder could not be used. */
export type DiscardReason = 'absent' | 'schema' | 'history' | 'damaged'

/** State of the index when it was opened. */
export interface OpenedIndex extends IndexPosition {
  readonly historyId: HistoryId
  /**
   * Why the index starts empty; absent if it does not. The owner must then call {@link SearchIndex.rebuild}. If the change feed
   * still goes back to index 0, the owner can apply all changes instead.
   */
  readonly discarded?: { readonly reason: DiscardReason; readonly message: string }
}

export interface SearchStats extends IndexPosition {
  /** Number of packages that an empty query finds. */
  readonly documents: number
  readonly segments: number
  /** Log index of the last {@link SearchIndex.apply}. */
  readonly submittedIndex: number
  /** Number of accepted changes that are not yet published. */
  readonly pendingChanges: number
  readonly queuedBytes: number
  readonly searchesQueued: number
  readonly searchesRefused: number
  readonly commits: number
  readonly writerRestarts: number
  readonly rebuilding: boolean
  /** Why the index takes no more changes until it is rebuilt. Absent if it does. */
  readonly failure?: string | undefined
}

/** Limits of every implementation. */
export const SEARCH_LIMITS = {
  hitsMax: 1_000,
  suggestionsMax: LIMITS.suggestionsMax,
  facetValuesMax: LIMITS.facetValuesMax,
  /** Longer text is cut to this size. */
  queryBytesMax: LIMITS.searchTextBytesMax,
  queryWordsMax: 32,
  /** Maximum number of values in one list of a filter. `withPrefixedNames` adds formats and the namespaces of images to those of a caller, and one more value has their prefixes. */
  filterValuesMax: 2 * LIMITS.searchFilterValuesMax + 1,
} as const

/**
 * Full-text search over packages, with one hit per package. Only one owner applies changes, in log order. Any number of callers
 * may search. Disposing commits all applied changes and releases the folder.
 */
export interface SearchIndex extends AsyncDisposable {
  readonly opened: OpenedIndex

  /**
   * Queues all changes up to `appliedIndex`, which must never decrease. An empty list is allowed and cheap. Resolves once the
   * changes are queued, which takes time only if the queue is full. Await it before the next call. Searches see the changes
   * after the next commit.
   * @throws SEARCH_REBUILD_NEEDED if the writer has failed permanently; SHUTTING_DOWN
   */
  apply(changes: readonly SearchChange[], appliedIndex: number): Promise<void>

  /** Commits all applied changes durably, and publishes them to searches. */
  commit(): Promise<IndexPosition>

  /**
   * Resolves once searches reflect `minIndex`. Commits early if that is needed.
   * @throws INDEX_NOT_REACHED after `waitMs`
   */
  waitFor(minIndex: number, waitMs: number): Promise<IndexPosition>

  /**
   * @throws OVERLOADED if the queue of searches is full
   * @throws INVALID_ARGUMENT if the limit is not from 1 to hitsMax, or a filter has too many values
   */
  search(query: SearchQuery): Promise<SearchResult>

  /** @throws OVERLOADED, INVALID_ARGUMENT. The same holds for the next three methods. */
  suggest(query: SuggestQuery): Promise<Suggestions>
  correct(query: HidingQuery & { readonly text: string }): Promise<Correction>
  facets(query: FacetQuery): Promise<FacetResult>
  similar(query: SimilarQuery): Promise<SimilarResult>

  /**
   * Replaces the whole content. Searches use the old content until the new one is durable. Changes that are applied during the
   * rebuild go into both.
   * @param documents all packages at `appliedIndex`
   * @param appliedIndex at least that of the last apply
   * @param progress receives the number of documents added so far
   * @throws errors of `documents`; the old content then stays as it is
   */
  rebuild(
    documents: AsyncIterable<SearchDocument>,
    appliedIndex: number,
    progress?: (documents: number) => void,
  ): Promise<IndexPosition>

  /**
   * Sets how popular packages are, which affects their order in searches. It replaces all earlier values; packages that are not
   * listed have no points. It is not stored, so the owner must call it after each start.
   */
  setPopularity(packages: readonly PopularPackage[]): Promise<IndexPosition>

  /** Commits, then merges all segments into one and drops removed documents. Meanwhile changes wait, but searches do not. */
  optimize(): Promise<IndexPosition>

  /** Reads all files, and says what is wrong with them; undefined if they are whole. Absent if the index has no files. */
  findDamage?(): Promise<string | undefined>

  stats(): SearchStats
}
