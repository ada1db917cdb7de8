/** The properties that the search index has fields for, and that are counted by default. Released clients refuse any other. */
export const SEARCH_FACETS = [
  'kinds',
  'namespaces',
  'keywords',
  'categories',
  'authors',
  'licenses',
  'languages',
  'capabilities',
] as const

/** The properties by which a search filters and counts packages. */
export const ALL_FACETS = [...SEARCH_FACETS, 'formats'] as const

export type SearchFacet = (typeof ALL_FACETS)[number]

/** One value of a facet, and the number of packages that have it. */
export interface FacetValue {
  /** In its most frequent spelling. Values that differ only in case count as one. */
  readonly value: string
  readonly count: number
}

/** The values of one facet, the most frequent first. */
export interface FacetCounts {
  readonly facet: SearchFacet
  readonly values: readonly FacetValue[]
}
