import { type LinkSettings, linkAround } from '../../access/people/namespace-links.js'
import { SEES_ALL, type Visibility } from '../../access/people/visibility.js'
import { withNamespaces } from '../../search/namespace-filter.js'
import type { FacetQuery } from '../../search/search-index.js'

type Filters = Pick<FacetQuery, 'filter' | 'conditions'>

/** Lets the namespaces in a search stand for their linked prefixes too. A hidden namespace has none. */
export function withLinkedPrefixes(
  query: Filters,
  settings: LinkSettings | undefined,
  visibility: Visibility = SEES_ALL,
): Filters {
  return withNamespaces(query, (typed) => {
    // No namespace has a star, and the index would take a value that ends with one for a list of prefixes.
    const namespaces = typed.map((each) => each.toLowerCase().replace(/\*$/, '?'))
    const links = namespaces.length === 0 ? [] : (settings?.links ?? [])
    const lines = new Map<string | undefined, string[]>()
    for (const { prefix, namespace } of links)
      if (namespace !== undefined && namespaces.includes(namespace) && visibility.sees({ namespace }))
        lines.set(prefix, [prefix])
    if (lines.size === 0) return namespaces
    // A longer prefix with a link of its own is left out. It has its own line if it belongs to one of these namespaces.
    for (const { prefix } of links) lines.get(linkAround(settings, prefix)?.prefix)?.push(prefix)
    return [...namespaces, [...lines.values()].map((line) => line.join(' ')).join('\n')]
  })
}
