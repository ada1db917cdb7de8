import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { quoted, startOfText } from '../../model/quoted.js'
import { ALL_FACETS } from '../../model/search-facet.js'
import { isSearchFormat, SEARCH_FORMATS } from '../../model/search-format.js'
import { parseQueryText, type QueryText } from '../../search/query-text.js'
import type { SearchFilter, SearchQuery } from '../../search/search-index.js'
import { searchedText } from './searched-text.js'

/**
 * Checks the text and the filter of a search before they are used.
 * @throws LIMIT_EXCEEDED, INVALID_ARGUMENT
 */
export function checkSearch(text: string, filter: SearchFilter = {}): void {
  const bytes = Buffer.byteLength(text)
  if (bytes > LIMITS.searchTextBytesMax) {
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'query',
      message: `the text to search for has ${bytes} bytes, the limit is ${LIMITS.searchTextBytesMax}`,
      help: 'search for a few words only',
    })
  }
  for (const name of ALL_FACETS) {
    const values = filter[name]?.length ?? 0
    if (values <= LIMITS.searchFilterValuesMax) continue
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: `filter.${name}`,
      message: `the filter names ${values} ${name}, the limit is ${LIMITS.searchFilterValuesMax}`,
      help: 'split it into several searches',
    })
  }
  checkFormats(filter)
}

/** @throws INVALID_ARGUMENT */
function checkFormats({ formats = [] }: SearchFilter): void {
  const unknown = formats.find((each) => !isSearchFormat(each))
  if (unknown === undefined) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'filter.formats',
    message: `there is no format ${quoted(unknown)}`,
    help: `formats are ${SEARCH_FORMATS.join(', ')} (images and charts)`,
  })
}

/** Whether a request asks for repositories of images. Its text cannot, because older clients pass on any text. */
export function findsImages(demand: Pick<SearchQuery, 'filter' | 'images'>): boolean {
  return demand.images === true || (demand.filter?.formats ?? []).some((each) => each.toLowerCase() === 'oci')
}

/** Splits a search text into words and conditions, after reducing pasted text to package names. Longer text is cut. */
export function readSearchText(typed: string): QueryText {
  return parseQueryText(searchedText(startOfText(typed, LIMITS.searchTextBytesMax)))
}

/**
 * Does the same for a text whose conditions are used.
 * @throws LIMIT_EXCEEDED if a qualifier has too many values
 */
export function readCheckedText(typed: string): QueryText {
  const text = readSearchText(typed)
  const { required = {}, excluded = {} } = text.conditions ?? {}
  for (const { facets = {}, ...lists } of [required, excluded]) {
    const longest = Math.max(
      0,
      ...Object.values({ ...facets, ...lists }).map((values) => values?.length ?? 0),
    )
    if (longest <= LIMITS.searchFilterValuesMax) continue
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'query',
      message: `the text to search for gives ${longest} values for one qualifier, the limit is ${LIMITS.searchFilterValuesMax}`,
      help: 'split it into several searches',
    })
  }
  return text
}
