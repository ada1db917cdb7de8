import { LRUCache } from 'lru-cache'
import { foldName, type PackageKey } from '../model/package-id.js'
import { englishStem } from './english-stem.js'
import { rescored, type Scores } from './memory-scores.js'
import { Vocabulary } from './memory-vocabulary.js'
import type { HiddenPackages, SearchDocument } from './search-index.js'
import { descriptionWords, nameParts, nameTokens } from './words.js'

/**
 * Texts of a package, in which words count differently. The last three have stems.
 * - `identity`: folded name and key, as one word each
 * - `topic`: keywords and categories
 * - `form`: name, keywords and categories
 * - `summary`: the beginning of the first line of the description
 */
const FIELDS = ['identity', 'name', 'topic', 'form', 'summary', 'description'] as const
export type TextField = (typeof FIELDS)[number]

/** Descriptions use few different words. */
const STEMS = new LRUCache<string, string>({ max: 16_384, memoMethod: (word) => englishStem(word) })

/** What comes later in a long line says less. */
const SUMMARY_CHARACTERS_MAX = 200

/** The words of each text, as the index has them. */
interface PackageWords extends Readonly<Record<TextField, readonly string[]>> {
  /** All words, as names have them. */
  readonly vocabulary: ReadonlySet<string>
}

/** A package of the index. */
export interface IndexedPackage {
  readonly document: SearchDocument
  readonly foldedKey: string
  readonly foldedName: string
  /** Stems of the words of the name, without numbers. */
  readonly nameWords: readonly string[]
  /** Number of words in each text. */
  readonly lengths: Readonly<Record<TextField, number>>
}

/** The words of all packages, and the packages themselves. */
export class PackageTexts {
  readonly packages = new Map<PackageKey, IndexedPackage>()
  readonly vocabulary = new Vocabulary()
  /** How often each package has a word. */
  readonly #postings = byField(() => new Map<string, Map<PackageKey, number>>())
  /** Number of words in all packages. */
  readonly #lengths = byField(() => 0)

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
    const words = wordsOf(document)
    this.packages.set(document.key, {
      document,
      foldedKey: foldName(document.key),
      foldedName: foldName(name),
      nameWords: nameStems(name).filter((word) => !startsWithNumber(word)),
      lengths: byField((field) => words[field].length),
    })
    for (const field of FIELDS) {
      this.#lengths[field] += words[field].length
      for (const word of words[field]) {
        const list = this.#postings[field].get(word) ?? new Map<PackageKey, number>()
        this.#postings[field].set(word, list.set(document.key, (list.get(document.key) ?? 0) + 1))
      }
    }
    this.vocabulary.add(words.vocabulary)
  }

  remove(key: PackageKey): void {
    const known = this.packages.get(key)
    if (known === undefined) return
    const words = wordsOf(known.document)
    this.packages.delete(key)
    for (const field of FIELDS) {
      this.#lengths[field] -= words[field].length
      for (const word of words[field]) {
        const list = this.#postings[field].get(word)
        if (list?.delete(key) && list.size === 0) this.#postings[field].delete(word)
      }
    }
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

  /** Returns the packages that have a word, and how often. */
  having(field: TextField, word: string): Scores {
    return this.#postings[field].get(word) ?? new Map()
  }

  /** The same, but less for a long text. `lengthShare` is `b` of BM25. */
  frequencies(field: TextField, word: string, lengthShare: number): Scores {
    const perWord = (lengthShare * this.packages.size) / this.#lengths[field]
    const lengthOf = (key: PackageKey) => this.packages.get(key)?.lengths[field] ?? 0
    return rescored(
      this.having(field, word),
      (count, key) => count / (1 - lengthShare + perWord * lengthOf(key)),
    )
  }

  /** Returns the inverse document frequency of a word that so many packages have. */
  idf(packages: number): number {
    return Math.log(1 + (this.packages.size - packages + 0.5) / (packages + 0.5))
  }
}

function byField<T>(make: (field: TextField) => T): Record<TextField, T> {
  return Object.fromEntries(FIELDS.map((field) => [field, make(field)])) as Record<TextField, T>
}

/** Returns the stems of the parts of a name or keyword. */
export function nameStems(text: string): string[] {
  return nameParts(text).map((word) => STEMS.memo(word))
}

/** Returns the stems of a description. Stop words become undefined. */
export function descriptionStems(text: string): (string | undefined)[] {
  return descriptionWords(text).map((word) => word && STEMS.memo(word))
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
  const described = (text: string) => descriptionStems(text).filter((word) => word !== undefined)
  return {
    identity: [...new Set([foldName(key), foldName(nameOf(key))])],
    name,
    topic,
    form: [key, ...keywords, ...categories].flatMap(nameStems),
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
