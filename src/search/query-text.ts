import { isImageName, OCI_PREFIX } from '../model/image-name.js'
import { prefixOf } from '../model/name-prefix.js'
import { ALL_FACETS, type SearchFacet } from '../model/search-facet.js'
import { isSearchFormat } from '../model/search-format.js'
import { bareNamespace } from '../model/typed-namespace.js'
import type { PackageTraits, SearchConditions } from './search-conditions.js'
import { SEARCH_LIMITS } from './search-index.js'
import { queryText } from './words.js'

/**
 * A search text, split into what it looks for and what it demands: in `web kind:tool -legacy`, the word is `web`.
 * - `name:web`, `author:"Jane Doe"`, `deps:zlib` and the facets (`kind:`, `keyword:`, `license:` …, also in the plural) are
 *   qualifiers. Several values, by a comma or by another qualifier of the same name, are alternatives.
 * - `-word`, `-"two words"` and `-kind:tool` exclude.
 * - `pypi:web` is the word `web` and the qualifier `pypi:*`, which is `format:pypi`. `oci:` does the same for images.
 * - All other text stays as it is, also `https://…`, `std::vec`, `format:json` and a qualifier without a value.
 */
export interface QueryText {
  /** Words and phrases to look for. Empty: every package that meets the conditions. */
  readonly words: string
  /** Qualifiers and exclusions as typed. Empty if there are none. */
  readonly qualifiers: string
  /** Absent if there are no qualifiers and no exclusions. */
  readonly conditions?: SearchConditions
}

type ListName = Exclude<keyof PackageTraits, 'facets'> | SearchFacet

/** Also the names that npm clients use: `keywords:`, `maintainer:` and `scope:`. */
const QUALIFIERS: ReadonlyMap<string, ListName> = new Map<string, ListName>([
  ['name', 'nameWords'],
  ['author', 'authors'],
  ['authors', 'authors'],
  ['maintainer', 'authors'],
  ['license', 'licenses'],
  ['licenses', 'licenses'],
  ['deps', 'dependencies'],
  ['scope', 'namespaces'],
  ...ALL_FACETS.filter((facet) => facet !== 'authors' && facet !== 'licenses').flatMap(
    (facet): [string, ListName][] => [
      [facet, facet],
      [facet.replace(/ies$/, 'y').replace(/s$/, ''), facet],
    ],
  ),
])

/** Text between blanks. Blanks in quotes do not separate. */
const PIECE = /(?:"[^"]*"|\S)+/g
const EXCLUSION = /^-(?=["@\p{L}\p{N}])/u
const QUALIFIER = /^([a-z]+):(?!:)/i
const VALUE = /"([^"]*)"|[^",]+/g

/** Splits a search text. Text beyond the limit is cut off. */
export function parseQueryText(typed: string): QueryText {
  const text = queryText(typed)
  const required = new TraitLists()
  const excluded = new TraitLists()
  const words: string[] = []
  const qualifiers: string[] = []
  for (const [piece] of closeQuotes(text).matchAll(PIECE)) {
    const bare = piece.replace(EXCLUSION, '')
    const isExclusion = bare !== piece
    const prefix = isImageName(bare) ? OCI_PREFIX : prefixOf(bare)
    const name = bare.slice(prefix?.length).replace(/\*$/, '')
    if (prefix !== undefined && !(isExclusion && name !== '')) {
      ;(isExclusion ? excluded : required).take(`format:${prefix.slice(0, -1)}`)
      qualifiers.push(`${isExclusion ? '-' : ''}${prefix}*`)
      if (name !== '') words.push(name)
      continue
    }
    const taken =
      (isExclusion ? excluded : required).take(bare) ||
      (isExclusion && excluded.takeWord(prefix ? name : bare))
    if (taken) qualifiers.push(piece)
    else words.push(piece)
  }
  if (qualifiers.length === 0) return { words: text, qualifiers: '' }
  const conditions = { required: required.traits(), excluded: excluded.traits() }
  return { words: words.join(' '), qualifiers: qualifiers.join(' '), conditions }
}

/**
 * Closes the quote of a value or an exclusion at the end of the text, as if it were still being typed. Elsewhere, a quote that is never
 * closed is a blank, as in the search for words.
 */
function closeQuotes(typed: string): string {
  const text = typed.replace(/[“”„]/g, '"')
  if (text.split('"').length % 2 === 1) return text
  const at = text.lastIndexOf('"')
  const before = text.slice(0, at)
  return /(?:^|\s)(?:-|-?[a-z]+:)$/i.test(before) ? `${text}"` : `${before} ${text.slice(at + 1)}`
}

/**
 * Returns other words with the qualifiers of a text: what a user would type to look for them. Words that do not fit into the limit are left
 * out, because the text would be cut at its end, and lose a qualifier.
 */
export function withQualifiers(words: string, { qualifiers }: QueryText): string {
  if (qualifiers === '') return words
  const parts = [...(words.match(PIECE) ?? []), qualifiers]
  while (parts.length > 1 && Buffer.byteLength(parts.join(' ')) > SEARCH_LIMITS.queryBytesMax)
    parts.splice(-2, 1)
  return parts.join(' ')
}

/** Collects the values of qualifiers. */
class TraitLists {
  readonly #lists = new Map<ListName | 'words', string[]>()

  /** Returns false if the text is not a qualifier. */
  take(piece: string): boolean {
    const [prefix, name = ''] = QUALIFIER.exec(piece) ?? []
    const list = QUALIFIERS.get(name.toLowerCase())
    const values = valuesIn(piece.slice(prefix?.length))
    if (prefix === undefined || list === undefined || values.length === 0) return false
    if (list === 'formats' && !values.every(isSearchFormat)) return false
    this.#add(list, list === 'namespaces' ? values.map(bareNamespace) : values)
    return true
  }

  /** Returns false if the text has no word. */
  takeWord(piece: string): boolean {
    const word = piece.replaceAll('"', ' ').trim()
    if (!/[\p{L}\p{N}]/u.test(word)) return false
    this.#add('words', [word])
    return true
  }

  traits(): PackageTraits {
    const { nameWords, dependencies, authors, licenses, words, ...facets } = Object.fromEntries(this.#lists)
    return {
      ...(Object.keys(facets).length > 0 && { facets }),
      ...(nameWords && { nameWords }),
      ...(authors && { authors }),
      ...(licenses && { licenses }),
      ...(dependencies && { dependencies }),
      ...(words && { words }),
    }
  }

  #add(list: ListName | 'words', values: readonly string[]): void {
    this.#lists.set(list, [...(this.#lists.get(list) ?? []), ...values])
  }
}

/** npm writes `@` before a namespace. */
function valuesIn(text: string): readonly string[] {
  const values = [...text.matchAll(VALUE)].map(([bare, quoted]) => (quoted ?? bare).trim())
  return values.map((value) => value.replace(/^@/, '').replace(/\s+/g, ' ')).filter((value) => value !== '')
}
