import MiniSearch, { type Query } from 'minisearch'
import { foldName, type PackageKey } from '../model/package-id.js'
import { Vocabulary } from './memory-vocabulary.js'
import type { HiddenPackages, SearchDocument } from './search-index.js'
import { descriptionWords, nameParts, nameTokens } from './words.js'

/**
 * Texts of a package, in which words count differently.
 * - `identity`: folded name and key, as one word each
 * - `topic`: keywords and categories
 * - `summary`: the beginning of the first line of the description
 */
export type TextField = 'identity' | 'name' | 'topic' | 'summary' | 'description'

/** What comes later in a long line says less. */
const SUMMARY_CHARACTERS_MAX = 200

/** The words of each text, as the index has them. */
interface PackageWords extends Readonly<Record<TextField, readonly string[]>> {
  readonly key: PackageKey
  /** All words, as names have them. */
  readonly vocabulary: ReadonlySet<string>
}

/** A package of the index. */
export interface IndexedPackage {
  readonly document: SearchDocument
  readonly foldedKey: string
  readonly foldedName: string
  /** Words of the name without numbers. */
  readonly nameWords: readonly string[]
}

/** The words of all packages, and the packages themselves. */
export class PackageTexts {
  readonly packages = new Map<PackageKey, IndexedPackage>()
  readonly vocabulary = new Vocabulary()
  readonly #texts = new MiniSearch<PackageWords>({
    idField: 'key',
    fields: ['identity', 'name', 'topic', 'summary', 'description'] satisfies TextField[],
    // The texts are split into words already.
    stringifyField: (words) => words,
    tokenize: (words) => words as unknown as string[],
    processTerm: (term) => term,
    // Removed packages leave at once, so nothing has to be cleaned up on a timer.
    autoVacuum: false,
    searchOptions: {
      tokenize: (word) => [word],
      // As in tantivy.
      bm25: { k: 1.2, b: 0.75, d: 0 },
    },
  })

  /** Adds a package, or replaces the one with its key. Nothing finds a yanked package, so it is left out. */
  put(document: SearchDocument): void {
    const known = this.packages.get(document.key)
    if (known !== undefined && !document.yanked && hasSameTexts(known.document, document)) {
      this.packages.set(document.key, { ...known, document })
      return
    }
    this.remove(document.key)
    if (document.yanked) return
    const name = nameOf(document.key)
    this.packages.set(document.key, {
      document,
      foldedKey: foldName(document.key),
      foldedName: foldName(name),
      nameWords: nameParts(name).filter((word) => !startsWithNumber(word)),
    })
    const words = wordsOf(document)
    this.#texts.add(words)
    this.vocabulary.add(words.vocabulary)
  }

  remove(key: PackageKey): void {
    const known = this.packages.get(key)
    if (known === undefined) return
    const words = wordsOf(known.document)
    this.packages.delete(key)
    this.#texts.remove(words)
    this.vocabulary.remove(words.vocabulary)
  }

  /** Returns a copy without some packages. */
  without({ namespaces, exceptions }: HiddenPackages): PackageTexts {
    const copy = new PackageTexts()
    const starts = namespaces.map((each) => (each.endsWith('*') ? each.slice(0, -1) : `${each}/`))
    for (const [key, { document, foldedName }] of this.packages) {
      const folded = key.slice(0, key.indexOf('/') + 1) + foldedName
      const excepted = exceptions.filter((each) =>
        each.endsWith('*') ? folded.startsWith(each.slice(0, -1)) : each === folded,
      )
      const hides = (start: string) =>
        folded.startsWith(start) && !excepted.some((each) => each.startsWith(start))
      if (!starts.some(hides)) copy.put(document)
    }
    return copy
  }

  /** Returns when the newest package was published; 0 without packages. */
  newestMs(): number {
    let newest = 0
    for (const { document } of this.packages.values()) newest = Math.max(newest, document.publishedAtMs)
    return newest
  }

  /** Returns the packages that a query finds, each with its BM25 score. */
  scores(query: Query): Map<IndexedPackage, number> {
    const scores = new Map<IndexedPackage, number>()
    for (const { id, score, queryTerms } of this.#texts.search(query)) {
      const found = this.packages.get(id)
      // The library multiplies each score by the number of words that were found.
      if (found !== undefined) scores.set(found, score / queryTerms.length)
    }
    return scores
  }
}

/** Whether a new version of a package has only new values, as most have. */
function hasSameTexts(a: SearchDocument, b: SearchDocument): boolean {
  const topics = ({ keywords, categories }: SearchDocument) => [...keywords, '', ...categories].join('\n')
  return a.description === b.description && topics(a) === topics(b)
}

function wordsOf({ key, keywords, categories, description = '' }: SearchDocument): PackageWords {
  const name = nameTokens(key)
  const topic = [...keywords, ...categories].flatMap(nameTokens)
  const summary = summaryOf(description)
  const described = (text: string) => descriptionWords(text).filter((word) => word !== undefined)
  return {
    key,
    identity: [...new Set([foldName(key), foldName(nameOf(key))])],
    name,
    topic,
    summary: described(summary),
    description: described(description),
    vocabulary: new Set([...name, ...topic, ...nameTokens(summary)]),
  }
}

/** Returns the first line, cut between words. As native/core/src/schema.rs does. */
function summaryOf(description: string): string {
  const line = description.trim().split('\n', 1)[0] ?? ''
  if (line.length <= SUMMARY_CHARACTERS_MAX) return line
  const characters = [...line]
  if (characters.length <= SUMMARY_CHARACTERS_MAX) return line
  const start = characters.slice(0, SUMMARY_CHARACTERS_MAX).join('')
  return start.slice(0, start.includes(' ') ? start.lastIndexOf(' ') : undefined)
}

export function startsWithNumber(word: string): boolean {
  return /^\p{N}/u.test(word)
}

/** Returns the key without its namespace. */
export function nameOf(key: string): string {
  return key.slice(key.indexOf('/') + 1)
}
