import { SEARCH_FACETS, type SearchFacet } from '../model/search-facet.js'
import type { SearchDocument, SearchFilter } from './search-index.js'

/** Returns the values of a document for one facet. */
export function valuesOf(document: SearchDocument, facet: SearchFacet): readonly string[] {
  const one = (value: string | undefined) => (value === undefined ? [] : [value])
  const slash = document.key.indexOf('/')
  switch (facet) {
    case 'kinds':
      return [document.kind]
    case 'namespaces':
      return slash < 0 ? [] : [document.key.slice(0, slash)]
    case 'licenses':
      return one(document.license)
    case 'languages':
      return one(document.language)
    case 'formats':
      return []
    default:
      return document[facet]
  }
}

/** Whether a document matches every list of the filter. */
export function passes(document: SearchDocument, filter: SearchFilter): boolean {
  return SEARCH_FACETS.every((facet) => {
    if (any(filter[facet], valuesOf(document, facet))) return true
    return facet === 'namespaces' && filter.namespaces?.some((value) => isInPrefixes(document, value))
  })
}

function isInPrefixes({ key }: SearchDocument, value: string): boolean {
  if (!value.endsWith('*')) return false
  const folded = key.toLowerCase().replaceAll('_', '-')
  return value.split('\n').some((line) => {
    const [isInOuter, ...inner] = line.split(' ').map((prefix) => folded.startsWith(prefix.slice(0, -1)))
    return isInOuter && !inner.includes(true)
  })
}

function any(wanted: readonly string[] | undefined, held: readonly string[]): boolean {
  if (wanted === undefined || wanted.length === 0) return true
  const folded = held.map((value) => value.toLowerCase())
  return wanted.some((value) => folded.includes(value.toLowerCase()))
}
