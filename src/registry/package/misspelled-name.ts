import type { SearchResult } from '../../search/search-index.js'

const WHOLE_NAME = /^@?([^\s/":]+)\/([^\s/":]+)$/

/**
 * Searches for a text. If it is a whole package name that finds nothing, such as `acme/web-framwork`, searches for namespace and name
 * as two words, because the search index corrects each word as a whole. Packages with only one of them are no answer to a name.
 */
export async function findMisspelledName<Found extends Pick<SearchResult, 'total' | 'relaxed'>>(
  text: string,
  find: (text: string) => Promise<Found>,
): Promise<Found> {
  const found = await find(text)
  const [, namespace, name] = (found.total === 0 && WHOLE_NAME.exec(text)) || []
  if (namespace === undefined) return found
  const corrected = await find(`${namespace} ${name}`)
  return corrected.total > 0 && !corrected.relaxed ? corrected : found
}
