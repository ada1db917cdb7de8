import { isRestricted } from '../../access/authority.js'
import { allRestricted, hasRestrictions } from '../../access/people/namespace-links.js'
import type { RepositoryHit, SearchAnswer } from '../../interface/search-engine.js'
import { listedRepository } from '../../model/image.js'
import { isRepository, repositoryName } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { ownerNamesOf } from '../../model/package-description.js'
import { type PackageKey, packageKey, parsePackageRef } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { SEARCH_FACETS } from '../../model/search-facet.js'
import type { Highlight } from '../../model/search-hit.js'
import { highlightName, highlightText, soughtWords } from '../../search/highlight.js'
import { type QueryText, withQualifiers } from '../../search/query-text.js'
import type { HiddenPackages, SearchCursor, SearchFilter } from '../../search/search-index.js'
import { taggedLatestOf } from '../../state/package/tags.js'
import type { StateView } from '../../state/state-view.js'
import { Names } from '../access/names.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { summarizePackage, textsOf } from '../package/listing.js'
import { findMisspelledName } from '../package/misspelled-name.js'
import { type PlaceCodec, requestedPage } from '../page.js'
import { type ListingQuery, PageBudget, type PageDemand } from '../page-token.js'
import { checkHistory, checkIndex, openView } from '../read-view.js'
import { withLinkedPrefixes } from './linked-prefixes.js'
import { queued } from './query-queue.js'
import { checkSearch, findsImages, readCheckedText } from './search-request.js'

export interface SearchDemand extends ReadDemand {
  readonly text: string
  readonly filter?: SearchFilter | undefined
  readonly page: PageDemand
  /** Whether each hit has the parts of its score. */
  readonly explain?: boolean | undefined
  /** Whether each hit says what matched in its name and description. */
  readonly highlight?: boolean | undefined
  /** Whether each hit names its publisher and its owners. */
  readonly people?: boolean | undefined
  /** Whether repositories of images are found too. */
  readonly images?: boolean | undefined
}

export type FoundPackage = SearchAnswer['hits'][number]

export type SearchPage = Unstamped<SearchAnswer> & { readonly nextPageToken: string }

/**
 * Returns packages by relevance. By default, it searches the last committed search index. With
 * `minIndex`, it waits until the search index reflects that log index, and makes it commit early. A
 * linearizable search waits until it reflects every write acknowledged before the call. The summary
 * of a hit comes from the state, which is never behind the search index. Packages that were yanked
 * since are left out.
 * @throws INDEX_NOT_REACHED, OVERLOADED, PAGE_TOKEN_INVALID, LIMIT_EXCEEDED, INVALID_ARGUMENT, HISTORY_MISMATCH
 */
export async function search(
  context: RegistryContext,
  demand: SearchDemand,
  options: CallOptions = {},
): Promise<SearchPage> {
  checkSearch(demand.text, demand.filter)
  const { size, after, tokenAfter } = requestedPage(context, listingQuery(demand), demand.page, searchPlace)
  const hidden = await catchUp(context, demand, options)
  const query = readCheckedText(demand.text)
  const { words: text, conditions } = query
  const { filter, explain } = demand
  const images = findsImages(demand)
  const { access: settings } = context.state.applied
  const filters = withLinkedPrefixes({ filter, conditions }, settings, options.caller?.visibility)
  const found = await findMisspelledName(text, (words) =>
    queued(context, options, () =>
      context.search.search({ text: words, ...filters, limit: size, after, explain, hidden, images }),
    ),
  )
  const read = found.read === undefined ? undefined : withQualifiers(found.read, query)
  // Everybody sees popular searches. So a text counts only if an open package has its words.
  const isOpen =
    !hasRestrictions(settings) ||
    (read === undefined && found.hits.some(({ key }) => !isRestricted({ settings }, parsePackageRef(key))))
  if (after === undefined && found.total > 0 && !found.relaxed && isOpen)
    context.searches.under(allRestricted(settings)).count(read ?? withQualifiers(text, query))
  const highlight = demand.highlight === true ? highlighter(query, found.read) : undefined
  await using view = await openView(context, { consistency: 'stale', minIndex: found.appliedIndex }, options)
  const hits: FoundPackage[] = []
  const repositories: RepositoryHit[] = []
  const summaries = await summariesOf(context, view, images ? found.hits : [])
  const budget = new PageBudget()
  const names = demand.people === true ? new Names(view) : undefined
  let { next } = found
  let before: SearchCursor | undefined = after
  for (const hit of found.hits) {
    const ref = parsePackageRef(hit.key)
    // Access may have changed since the search. One check for each hit costs less than one for each key that is read.
    const record = !isRepository(ref) && view.visibility.sees(ref) ? view.unfiltered.package(ref) : undefined
    const latest = record && taggedLatestOf(record)
    if (record !== undefined && latest !== undefined) {
      const summary = summarizePackage(view.unfiltered, record, latest)
      const people = names && {
        publisher: names.publisherOf(view.version(summary.id) ?? { signatures: [] }) ?? '',
        owners: ownerNamesOf(await names.ownersOf(context, record.ref)),
      }
      if (!budget.takes([...textsOf(summary), ...(people?.owners ?? [])])) {
        next = before
        break
      }
      hits.push({
        id: summary.id,
        score: hit.score,
        summary,
        ...(people && { people }),
        ...(hit.parts && { scoreParts: hit.parts }),
        ...(highlight && { highlight: highlight(packageKey(summary.id), summary.description) }),
      })
    }
    const repository = summaries.get(hit.key)
    if (repository !== undefined) {
      const { description = '', keywords, platforms } = repository.details
      if (!budget.takes([description, ...keywords, ...platforms])) {
        next = before
        break
      }
      repositories.push({
        repository,
        position: hits.length + repositories.length,
        score: hit.score,
        scoreParts: hit.parts,
        highlight: highlight?.(repositoryName(ref), description),
      })
    }
    before = hit
  }
  return {
    index: found.appliedIndex,
    stateIndex: view.appliedIndex,
    hits,
    ...(repositories.length > 0 && { repositories }),
    total: found.total,
    nextPageToken: tokenAfter(next && { ...next, generation: found.generation }),
    relaxed: found.relaxed,
    read,
  }
}

/** Describes the hits that are repositories, and that the caller still sees. */
async function summariesOf({ describer }: RegistryContext, view: StateView, hits: readonly SearchCursor[]) {
  const found = hits.flatMap(({ key }) => {
    const ref = parsePackageRef(key)
    const repository = isRepository(ref) ? view.images.in(ref).repository() : undefined
    return listedRepository(repository) ?? []
  })
  return new Map((await describer.summaries(view, found)).map((each) => [packageKey(each.ref), each]))
}

/** Returns a function that marks what a search matched in a package. */
function highlighter({ words, conditions }: QueryText, read: string | undefined) {
  const anywhere = read === undefined ? [words] : [words, read]
  const inText = soughtWords(anywhere)
  const inName = soughtWords([...anywhere, ...(conditions?.required.nameWords ?? [])])
  return (name: string, description = ''): Highlight => ({
    name: highlightName(name, inName),
    description: highlightText(description, inText),
  })
}

/** Position and size of this node's search index. */
export interface SearchIndexStats {
  readonly index: number
  readonly documents: number
  readonly segments: number
  readonly pendingChanges: number
  readonly generation: number
  readonly rebuilding: boolean
}

/** @throws INDEX_NOT_REACHED, HISTORY_MISMATCH */
export async function searchStats(
  context: RegistryContext,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<SearchIndexStats> {
  const hidden = await catchUp(context, demand, options)
  const { appliedIndex, segments, pendingChanges, generation, rebuilding, ...all } = context.search.stats()
  const findVisible = () => context.search.search({ text: '', limit: 1, hidden, images: true })
  const documents = hidden ? (await queued(context, options, findVisible)).total : all.documents
  return { index: appliedIndex, documents, segments, pendingChanges, generation, rebuilding }
}

/** Waits until the search index meets the demand of a read. Returns what each query of the caller must hide. */
export async function catchUp(
  context: RegistryContext,
  demand: ReadDemand,
  options: CallOptions,
): Promise<HiddenPackages | undefined> {
  if (demand.historyId !== undefined) checkHistory(demand.historyId, context.state.historyId, 'history_id')
  let wanted = demand.minIndex ?? 0
  checkIndex(wanted, 'min_index')
  if (demand.consistency === 'linearizable') {
    await using view = await openView(context, demand, options)
    wanted = view.appliedIndex
  }
  if (wanted > 0) await context.searchFeed.reach(wanted, options.deadlineMs ?? LIMITS.indexWaitMs)
  await options.caller?.confirm?.()
  const visibility = options.caller?.visibility
  return visibility === undefined || visibility.seesAll ? undefined : visibility.lists
}

function listingQuery(demand: SearchDemand): ListingQuery {
  const filter = demand.filter ?? {}
  const lists = SEARCH_FACETS.map((name) => (filter[name] ?? []).map((value) => value.toLowerCase()).sort())
  const counted = lists.flatMap((list) => [String(list.length), ...list])
  const formats = (filter.formats ?? []).map((value) => value.toLowerCase()).sort()
  return { method: 'Search', arguments: [demand.text, ...counted, ...formats] }
}

/**
 * A place among the hits. The generation of the search index is only there to debug pages that do
 * not fit together.
 */
const searchPlace: PlaceCodec<SearchCursor & { readonly generation: number }> = {
  write: (out, { generation, score, key }) => {
    const bytes = new Uint8Array(8)
    new DataView(bytes.buffer).setFloat64(0, score)
    out.uint(generation).raw(bytes).text(key)
  },
  read: (input) => {
    const generation = input.uint()
    const bytes = input.raw(8)
    const score = new DataView(bytes.buffer, bytes.byteOffset, 8).getFloat64(0)
    return { generation, score, key: input.text() as PackageKey }
  },
}
