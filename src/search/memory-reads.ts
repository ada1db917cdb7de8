import type { FacetCounts, FacetValue, SearchFacet } from '../model/search-facet.js'
import { valuesOf } from './memory-filter.js'
import { compareText } from './memory-rank.js'
import { any, rescored } from './memory-scores.js'
import {
  descriptionStems,
  type IndexedPackage,
  nameOf,
  type PackageTexts,
  type TextField,
} from './memory-texts.js'
import type { SearchDocument } from './search-index.js'
import { nameParts } from './words.js'

/** Maximum number of words of a package that are used to find similar ones; see native/core/src/similar.rs. */
const TELLING_WORDS_MAX = 25
/** A word must be in at least this many packages. If only one package has it, it finds no other. */
const PACKAGES_MIN = 2
const SIMILARITY_WEIGHTS = { topic: 3, name: 2, description: 1 } as const
/** As in tantivy. */
const BM25 = { k: 1.2, b: 0.75 } as const

/** Returns the packages whose name starts with the prefix, ordered by name, then those whose key starts with it. */
export function suggestKeys({ packages }: PackageTexts, prefix: string, limit: number) {
  if (prefix === '') return []
  const beginning = (textOf: (found: IndexedPackage) => string) =>
    [...packages.values()]
      .filter((found) => textOf(found).startsWith(prefix))
      .map((found) => ({ text: textOf(found), key: found.document.key }))
      .sort((a, b) => compareText(a.text, b.text) || compareText(a.key, b.key))
      .map(({ key }) => key)
  const keys = [...beginning(({ foldedName }) => foldedName), ...beginning(({ foldedKey }) => foldedKey)]
  return [...new Set(keys)].slice(0, limit)
}

/** Counts the documents for each value of one facet. Upper and lower case count as the same value. */
export function countFacet(
  documents: readonly SearchDocument[],
  facet: SearchFacet,
  limit: number,
): FacetCounts {
  const spellings = new Map<string, number>()
  for (const document of documents) {
    // Count each value once per package, in its first spelling.
    const once = new Map<string, string>()
    for (const value of valuesOf(document, facet))
      if (!once.has(value.toLowerCase())) once.set(value.toLowerCase(), value)
    for (const value of once.values()) spellings.set(value, (spellings.get(value) ?? 0) + 1)
  }
  const together = new Map<string, FacetValue>()
  const byFrequency = [...spellings].sort((a, b) => b[1] - a[1] || compareText(a[0], b[0]))
  for (const [value, count] of byFrequency) {
    const shown = together.get(value.toLowerCase()) ?? { value, count: 0 }
    together.set(value.toLowerCase(), { value: shown.value, count: shown.count + count })
  }
  const values = [...together]
    .sort((a, b) => b[1].count - a[1].count || compareText(a[0], b[0]))
    .map(([, value]) => value)
  return { facet, values: values.slice(0, limit) }
}

/** Returns the packages that share distinctive words with `source`, and how much these words count. */
export function similarTo(texts: PackageTexts, source: SearchDocument): ReadonlyMap<IndexedPackage, number> {
  const words = tellingWords(texts, source).map(({ field, word, points }) =>
    rescored(
      texts.frequencies(field, word, BM25.b),
      (count) => (points * count * (BM25.k + 1)) / (count + BM25.k),
    ),
  )
  const similar = new Map<IndexedPackage, number>()
  for (const [key, score] of any(words)) {
    const found = texts.packages.get(key)
    if (found !== undefined && key !== source.key) similar.set(found, score)
  }
  return similar
}

/** Returns the most distinctive words of a package. Rare words have more weight, and so do words of its topics. */
function tellingWords(texts: PackageTexts, source: SearchDocument) {
  const words: Readonly<Record<keyof typeof SIMILARITY_WEIGHTS, readonly (string | undefined)[]>> = {
    topic: [...source.keywords, ...source.categories].flatMap(nameParts),
    name: nameParts(nameOf(source.key)),
    description: descriptionStems(source.description ?? ''),
  }
  return (['topic', 'name', 'description'] as const satisfies TextField[])
    .flatMap((field) =>
      [...new Set(words[field])].flatMap((word) => {
        const count = word === undefined ? 0 : texts.having(field, word).size
        if (word === undefined || count < PACKAGES_MIN) return []
        return [{ field, word, points: SIMILARITY_WEIGHTS[field] * texts.idf(count) }]
      }),
    )
    .sort((a, b) => b.points - a.points)
    .slice(0, TELLING_WORDS_MAX)
}
