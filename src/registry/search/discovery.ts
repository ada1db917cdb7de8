import type { FacetsAnswer } from '../../interface/search-engine.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { prefixOf, withoutPrefix } from '../../model/name-prefix.js'
import {
  foldName,
  type PackageId,
  type PackageKey,
  type PackageRef,
  packageKey,
  parsePackageRef,
} from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { ALL_FACETS, SEARCH_FACETS, type SearchFacet } from '../../model/search-facet.js'
import { typedName } from '../../model/typed-name.js'
import { parseQueryText, withQualifiers } from '../../search/query-text.js'
import type { SearchDocument, SearchFilter } from '../../search/search-index.js'
import { taggedLatestOf } from '../../state/package/tags.js'
import type { StateView } from '../../state/state-view.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { summarizePackage } from '../package/listing.js'
import { findVersion } from '../package/lookup.js'
import { findMisspelledName } from '../package/misspelled-name.js'
import { openView } from '../read-view.js'
import { withLinkedPrefixes } from './linked-prefixes.js'
import { queued } from './query-queue.js'
import { catchUp, type FoundPackage } from './search.js'
import { searchDocument } from './search-document.js'
import { checkSearch, findsImages, readCheckedText, readSearchText } from './search-request.js'

export interface SuggestDemand extends ReadDemand {
  readonly text: string
  /** 0: the default, 10. */
  readonly limit: number
}

/**
 * An answer from the search index of this node. `index` is the log index that the search index
 * reflects.
 */
export interface OfIndex {
  readonly index: number
}

/**
 * Returns the latest versions of packages whose name starts with the text. Popular packages come
 * first, then the others by name. Qualifiers in the text are ignored.
 * @throws INDEX_NOT_REACHED, OVERLOADED, LIMIT_EXCEEDED, HISTORY_MISMATCH
 */
export async function suggest(
  context: RegistryContext,
  demand: SuggestDemand,
  options: CallOptions = {},
): Promise<OfIndex & { readonly suggestions: readonly PackageId[] }> {
  checkSearch(demand.text)
  const limit = limitOf(demand.limit, LIMITS.suggestionsDefault, LIMITS.suggestionsMax)
  const hidden = await catchUp(context, demand, options)
  const typed = demand.text.trim()
  const text = (prefixOf(typed) ?? '') + parseQueryText(typed).words
  const found = await queued(context, options, () => context.search.suggest({ text, limit, hidden }))
  const popular = await popularBeginningWith(context, typedName(text))
  await using view = await viewOf(context, found.appliedIndex, options)
  const suggestions: PackageId[] = []
  for (const key of new Set([...popular, ...found.keys])) {
    const id = latestId(view, key)
    if (id !== undefined && suggestions.length < limit) suggestions.push(id)
  }
  return { index: found.appliedIndex, suggestions }
}

async function popularBeginningWith(context: RegistryContext, prefix: string): Promise<PackageKey[]> {
  if (prefix === '') return []
  const popular = await context.lookAlikes.popular()
  return popular
    .filter(
      (ref) =>
        foldName(withoutPrefix(ref.name)).startsWith(prefix) || foldName(packageKey(ref)).startsWith(prefix),
    )
    .map(packageKey)
}

function latestId(view: StateView, key: PackageKey): PackageId | undefined {
  const record = view.package(parsePackageRef(key))
  const latest = record && taggedLatestOf(record)
  return record && latest && { ...record.ref, version: latest.version }
}

/**
 * Returns a correction for a text with typing errors.
 * @throws INDEX_NOT_REACHED, OVERLOADED, HISTORY_MISMATCH
 */
export async function autocorrect(
  context: RegistryContext,
  demand: ReadDemand & { readonly text: string },
  options: CallOptions = {},
): Promise<OfIndex & { readonly text?: string | undefined }> {
  const hidden = await catchUp(context, demand, options)
  const query = readSearchText(demand.text)
  const { appliedIndex, text } = await queued(context, options, () =>
    context.search.correct({ text: query.words, hidden }),
  )
  return { index: appliedIndex, text: text === undefined ? undefined : withQualifiers(text, query) }
}

export interface FacetsDemand extends ReadDemand {
  readonly text: string
  readonly filter?: SearchFilter | undefined
  readonly images?: boolean | undefined
  /** Empty: all but `formats`. */
  readonly facets: readonly string[]
  /** Most values per facet. 0: the default, 20. */
  readonly limit: number
}

/**
 * Counts the results of a search per value of each facet.
 * @throws INDEX_NOT_REACHED, OVERLOADED, INVALID_ARGUMENT, LIMIT_EXCEEDED, HISTORY_MISMATCH
 */
export async function facets(
  context: RegistryContext,
  demand: FacetsDemand,
  options: CallOptions = {},
): Promise<Unstamped<FacetsAnswer>> {
  checkSearch(demand.text, demand.filter)
  const limit = limitOf(demand.limit, LIMITS.facetValuesDefault, LIMITS.facetValuesMax)
  const wanted = demand.facets.length === 0 ? SEARCH_FACETS : [...new Set(demand.facets.map(toFacet))]
  const hidden = await catchUp(context, demand, options)
  const { words: text, conditions } = readCheckedText(demand.text)
  const { filter } = demand
  const filters = withLinkedPrefixes(
    { filter, conditions },
    context.state.applied.access,
    options.caller?.visibility,
  )
  const images = findsImages(demand)
  const { appliedIndex, ...counted } = await findMisspelledName(text, (words) =>
    queued(context, options, () =>
      context.search.facets({ text: words, ...filters, facets: wanted, limit, hidden, images }),
    ),
  )
  return { index: appliedIndex, facets: counted.facets, total: counted.total, relaxed: counted.relaxed }
}

export interface SimilarDemand extends ReadDemand {
  readonly to: PackageRef
  /** 0: the default, 10. */
  readonly limit: number
}

/**
 * Returns packages with similar content to this one.
 * @throws PACKAGE_NOT_FOUND, ALL_YANKED, INDEX_NOT_REACHED, OVERLOADED, LIMIT_EXCEEDED,
 *   HISTORY_MISMATCH
 */
export async function similar(
  context: RegistryContext,
  demand: SimilarDemand,
  options: CallOptions = {},
): Promise<OfIndex & { readonly hits: readonly FoundPackage[] }> {
  const limit = limitOf(demand.limit, LIMITS.similarDefault, LIMITS.pageEntriesMax)
  const hidden = await catchUp(context, demand, options)
  let document: SearchDocument
  {
    await using before = await viewOf(context, 0, options)
    findVersion(before, demand.to)
    const source = before.document(demand.to)
    if (source === undefined) return { index: before.appliedIndex, hits: [] }
    document = searchDocument(source)
  }
  const found = await queued(context, options, () => context.search.similar({ document, limit, hidden }))
  await using view = await viewOf(context, found.appliedIndex, options)
  const hits = found.hits.flatMap(({ key, score }) => {
    const record = view.package(parsePackageRef(key))
    const latest = record && taggedLatestOf(record)
    if (record === undefined || latest === undefined) return []
    const summary = summarizePackage(view, record, latest)
    return [{ id: summary.id, score, summary }]
  })
  return { index: found.appliedIndex, hits }
}

/** Opens a view that is not behind the search index. */
function viewOf(context: RegistryContext, minIndex: number, options: CallOptions): Promise<StateView> {
  return openView(context, { consistency: 'stale', minIndex }, options)
}

/** @throws LIMIT_EXCEEDED */
export function limitOf(wanted: number, usual: number, max: number): number {
  if (wanted === 0) return usual
  if (Number.isInteger(wanted) && wanted > 0 && wanted <= max) return wanted
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'limit',
    message: `limit ${wanted} is not from 1 to ${max}`,
    help: `ask for up to ${max}`,
  })
}

function toFacet(name: string): SearchFacet {
  const facet = ALL_FACETS.find((each) => each === name)
  if (facet !== undefined) return facet
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'facets',
    message: `there is no facet ${quoted(name)}`,
    help: `facets are ${ALL_FACETS.join(', ')}`,
  })
}
