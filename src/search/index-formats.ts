import type { FacetCounts } from '../model/search-facet.js'
import { formatMark, SEARCH_FORMATS, type SearchFormat } from '../model/search-format.js'
import {
  type FacetQuery,
  type FacetResult,
  SEARCH_LIMITS,
  type SearchFilter,
  type SearchIndex,
} from './search-index.js'

// The index has no field for formats. Each document has its `formatMark` among its capabilities, which no word finds.

const MARKED: ReadonlyMap<string, SearchFormat> = new Map(
  SEARCH_FORMATS.map((each) => [formatMark(each), each]),
)

/** Turns the lists of formats in a query into marks. The other formats are excluded, because required marks and capabilities would be alternatives. */
export function withFormatMarks<Query extends Pick<FacetQuery, 'text' | 'filter' | 'conditions'>>(
  query: Query,
): Query {
  const [asked, filter] = split(query.filter)
  const [typed, required] = split(query.conditions?.required.facets)
  const [unwanted, excluded] = split(query.conditions?.excluded.facets)
  const isWanted = (format: SearchFormat) =>
    [asked, typed].every((list) => list.length === 0 || list.includes(format)) && !unwanted.includes(format)
  const others = SEARCH_FORMATS.filter((each) => !isWanted(each)).map(formatMark)
  if (query.conditions === undefined) {
    if (others.length === 0) return { ...query, filter }
    // With conditions, an empty query would no longer be ordered by name.
    if (query.text === '' && !filter.capabilities?.length)
      return {
        ...query,
        filter: { ...filter, capabilities: SEARCH_FORMATS.filter(isWanted).map(formatMark) },
      }
  }
  const capabilities = [...(excluded.capabilities ?? []), ...others]
  const conditions = {
    required: { ...query.conditions?.required, facets: required },
    excluded: { ...query.conditions?.excluded, facets: { ...excluded, capabilities } },
  }
  return { ...query, filter, conditions }
}

function split({ formats = [], ...rest }: SearchFilter = {}): [readonly string[], SearchFilter] {
  return [formats.map((each) => each.toLowerCase()), rest]
}

/** Counts facets, with the marks as `formats` and not as `capabilities`. It is one pass, so the formats add up to the total. */
export async function countWithFormats(index: SearchIndex, query: FacetQuery): Promise<FacetResult> {
  const inIndex = query.facets.map((facet) => (facet === 'formats' ? 'capabilities' : facet))
  if (!inIndex.includes('capabilities')) return index.facets(query)
  // A rare format may come after many capabilities.
  const found = await index.facets({ ...query, facets: inIndex, limit: SEARCH_LIMITS.facetValuesMax })
  const facets = query.facets.map((facet, at): FacetCounts => {
    const values = (found.facets[at]?.values ?? []).flatMap(({ value, count }) => {
      const format = MARKED.get(value)
      return (facet === 'formats') === (format !== undefined) ? { value: format ?? value, count } : []
    })
    return { facet, values: values.slice(0, query.limit) }
  })
  return { ...found, facets }
}
