import type { TextPart } from '../model/search-hit.js'
import { englishStem } from './english-stem.js'
import { CJK, descriptionWords, foldWord, nameParts, queryWords } from './words.js'

/** The last word of a text is also a beginning if it has at least this many letters. */
const BEGINNING_LETTERS_MIN = 2
/** Most parts of a name that are read as one word: `web-pack` is `webpack`. */
const JOINED_PARTS_MAX = 8

/** Marks and joiners belong to the letter before them, so no character is torn apart. */
const MARK = String.raw`[\p{M}\u200c\u200d]`
const LETTER = String.raw`[\p{L}\p{N}]${MARK}*`
const WORD = new RegExp(`(?:(?!${CJK})${LETTER})+|${LETTER}`, 'gu')
/** Parts of a word as in words.ts, with their marks. */
const PART =
  /\p{N}[\p{N}\p{M}\u200c\u200d]*|(?:\p{Lu}\p{M}*)+(?!\p{Ll})|(?:\p{Lu}\p{M}*)?[^\p{Lu}\p{N}]+|\p{Lu}\p{M}*/gu
const BOUNDARY = /[\s/]/

/** The words that a search looked for. */
export interface SoughtWords {
  /** Stems of single words. */
  readonly stems: ReadonlySet<string>
  readonly beginnings: readonly string[]
  /** Stems of words that must be next to each other. An undefined one stands for any word. */
  readonly phrases: readonly (readonly (string | undefined)[])[]
}

/** A word in a text, with its position in UTF-16 units. */
interface Place {
  readonly from: number
  readonly to: number
  readonly word: string
}

type Range = readonly [from: number, to: number]

/** Returns the words of search texts: the one that was typed, and how it was read. */
export function soughtWords(texts: readonly string[]): SoughtWords {
  const stems = new Set<string>()
  const beginnings: string[] = []
  const phrases: (readonly (string | undefined)[])[] = []
  for (const text of texts) {
    const words = queryWords(text).filter((word) => nameParts(word.text).length > 0)
    const isOnlyStopWords = words.every((word) => isStopWord(word.text))
    for (const [at, { text: word, quoted }] of words.entries()) {
      if (isStopWord(word) && !isOnlyStopWords) continue
      const parts = nameParts(word)
      const joined = parts.join('')
      if (quoted) {
        phrases.push(
          parts.map(englishStem),
          descriptionWords(word).map((each) => each && englishStem(each)),
        )
        continue
      }
      for (const each of [...parts, joined]) stems.add(englishStem(each))
      if (at === words.length - 1 && [...joined].length >= BEGINNING_LETTERS_MIN) beginnings.push(joined)
    }
  }
  return { stems, beginnings, phrases: phrases.filter((phrase) => phrase.some((word) => word !== undefined)) }
}

/** Marks what matched in a name, where a word may also be a part (`pack` in `WebPack`) or several (`web-pack`). */
export function highlightName(name: string, sought: SoughtWords): readonly TextPart[] {
  const places = placesOf(name, PART)
  const ranges = places.flatMap((place, at): readonly Range[] => {
    let joined = ''
    for (const next of places.slice(at, at + JOINED_PARTS_MAX)) {
      if (BOUNDARY.test(name.slice(place.from, next.to))) break
      joined += next.word
      if (isSought(joined, sought)) return [[place.from, next.to]]
    }
    return []
  })
  return partsOf(name, [...ranges, ...phraseRanges(places, sought)])
}

/** Marks what matched in a description. */
export function highlightText(text: string, sought: SoughtWords): readonly TextPart[] {
  const places = placesOf(text)
  const ranges = places.filter(({ word }) => isSought(word, sought)).map(({ from, to }): Range => [from, to])
  return partsOf(text, [...ranges, ...phraseRanges(places, sought)])
}

function isStopWord(word: string): boolean {
  return descriptionWords(word).every((each) => each === undefined)
}

function isSought(word: string, { stems, beginnings }: SoughtWords): boolean {
  return stems.has(englishStem(word)) || beginnings.some((beginning) => word.startsWith(beginning))
}

/** Returns the words of a text or, with `part`, the parts of its words. */
function placesOf(text: string, part?: RegExp): readonly Place[] {
  return [...text.matchAll(WORD)].flatMap(({ 0: word, index }) =>
    [...(part === undefined ? [{ 0: word, index: 0 }] : word.matchAll(part))].map((found) => {
      const from = index + found.index
      return { from, to: from + found[0].length, word: foldWord(found[0]) }
    }),
  )
}

function phraseRanges(places: readonly Place[], { phrases }: SoughtWords): readonly Range[] {
  if (phrases.length === 0) return []
  const stems = places.map(({ word }) => englishStem(word))
  return phrases.flatMap((phrase) =>
    places.flatMap(({ from }, at): readonly Range[] => {
      const last = places[at + phrase.length - 1]
      const isHere = phrase.every((stem, i) => stem === undefined || stem === stems[at + i])
      return last !== undefined && isHere ? [[from, last.to]] : []
    }),
  )
}

/** Splits a text at the ranges, which may overlap. */
function partsOf(text: string, ranges: readonly Range[]): readonly TextPart[] {
  const parts: TextPart[] = []
  let done = 0
  const add = (to: number, matched: boolean) => {
    const last = parts.at(-1)
    if (last?.matched === matched)
      parts[parts.length - 1] = { text: last.text + text.slice(done, to), matched }
    else if (to > done) parts.push({ text: text.slice(done, to), matched })
    done = Math.max(done, to)
  }
  for (const [from, to] of [...ranges].sort((a, b) => a[0] - b[0] || a[1] - b[1])) {
    if (from > done) add(from, false)
    if (to > done) add(to, true)
  }
  add(text.length, false)
  return parts
}
