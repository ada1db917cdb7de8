import type { FacetQuery, SearchFilter } from './search-index.js'

/** Returns a query in which each list of namespaces is replaced: that of its filter, and those that its text requires or excludes. */
export function withNamespaces<Query extends Pick<FacetQuery, 'filter' | 'conditions'>>(
  query: Query,
  replace: (namespaces: readonly string[]) => readonly string[],
): Query {
  const replaced = (filter: SearchFilter | undefined) =>
    filter?.namespaces === undefined ? filter : { ...filter, namespaces: replace(filter.namespaces) }
  const { required, excluded } = query.conditions ?? {}
  const conditions = query.conditions && {
    required: { ...required, facets: replaced(required?.facets) },
    excluded: { ...excluded, facets: replaced(excluded?.facets) },
  }
  return { ...query, filter: replaced(query.filter), conditions }
}
