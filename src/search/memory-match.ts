/** Which packages a text finds, and how well they match. The rules are those of native/core/src/plan.rs and widen.rs. */
import type { PackageKey } from '../model/package-id.js'
import { typedName } from '../model/typed-name.js'
import { asTyped, type Meaning, meaningsOf, narrows, SENTENCE_WORDS_MIN } from './memory-meaning.js'
import type { Trust } from './memory-reading.js'
import { any, rescored, type Scores } from './memory-scores.js'
import type { IndexedPackage, PackageTexts } from './memory-texts.js'
import { describedStems, describedWith, PREFIX_LETTERS_MIN } from './memory-word.js'
import { nameParts, queryText, queryWords } from './words.js'

/** Added if the whole name starts with the whole text. Less if the text is a word by itself. */
const NAME_BEGINS_SCORE = 2
const NAME_GOES_ON_SCORE = 0.09
/** Added if the whole name is the text as it was read. */
const NAME_READ_SCORE = 0.5
const NEIGHBOURS_SCORE = 0.09
const GENERIC_SHARE = 0.2
const STOP_WORD_SCORE = 0.02
/** With fewer packages than this found, other words are tried. */
const ENOUGH = 10
/** A sentence finds the packages that have words of this weight. */
const SENTENCE_WEIGHT_MIN = 0.4
/** Sums of weights are rounded by less than this. */
const ROUNDING = 1e-5

/** A text, analysed. */
interface Plan {
  /** The text in the form of a package name. Empty if every package is meant. */
  readonly name: string
  /** The text with the words that were probably meant; absent if it is as typed. */
  readonly read?: string
  /** Those that narrow. Their weights add up to 1. */
  readonly words: readonly (Meaning & { readonly scores: Scores })[]
  /** Returns what raises the score of a package that matches. */
  extra(found: IndexedPackage): number
}

export interface Matches {
  readonly plan: Pick<Plan, 'name' | 'read'>
  /** How well each package matches the text; from 0, without an upper limit. */
  readonly scores: ReadonlyMap<IndexedPackage, number>
  readonly relaxed: boolean
}

/**
 * Reads the text as it was typed first, then with other words instead of doubtful ones, then with fewer of its words.
 * @param isHit whether a package may be found
 */
export function matchesOf(
  texts: PackageTexts,
  text: string,
  isHit: (found: IndexedPackage) => boolean,
): Matches {
  if (text.trim() === '') {
    const all = [...texts.packages.values()].filter(isHit)
    return { plan: { name: '' }, scores: new Map(all.map((found) => [found, 0])), relaxed: false }
  }
  let plan = planOf(texts, text, 'trusted')
  const isSentence = plan.words.length >= SENTENCE_WORDS_MIN
  const specific = () => plan.words.filter(({ isGeneric }) => !isGeneric)
  const hasGenericWord = specific().length > 0 && specific().length < plan.words.length
  const has = (key: PackageKey) => (word: Plan['words'][number]) => word.scores.has(key)
  const hasPhrases = (key: PackageKey) => plan.words.filter(({ word }) => word.quoted).every(has(key))
  const isSpecific = (key: PackageKey) => !hasGenericWord || specific().some(has(key))
  const find = (weightMin: number, ...needs: ((key: PackageKey) => boolean)[]) => {
    const fits = (found: IndexedPackage) => needs.every((need) => need(found.document.key)) && isHit(found)
    const scores = covering(texts, plan, weightMin, fits)
    // An exact match is a hit even if its parts, taken as words, are not.
    for (const key of texts.having('identity', plan.name).keys()) {
      const found = texts.packages.get(key)
      if (found !== undefined && isHit(found) && !scores.has(found)) scores.set(found, 0)
    }
    return scores
  }
  let scores = find(1)
  if (scores.size < ENOUGH && !isSentence) {
    const doubted = planOf(texts, text, 'doubted')
    if (doubted.read !== plan.read) {
      plan = doubted
      scores = find(1)
    }
  }
  const withAllWords = scores.size
  if (isSentence) scores = find(SENTENCE_WEIGHT_MIN, hasPhrases)
  if (scores.size < ENOUGH && (isSentence || hasGenericWord)) scores = find(0, isSpecific, hasPhrases)
  if (scores.size === 0 && plan.words.length > 1) scores = find(0, isSpecific)
  return { plan, scores, relaxed: withAllWords === 0 && scores.size > 0 }
}

/** Returns the packages that have words of this weight: 1 is all words, 0 is any. */
function covering(
  texts: PackageTexts,
  { words, extra }: Plan,
  weightMin: number,
  isHit: (found: IndexedPackage) => boolean,
): Map<IndexedPackage, number> {
  const sumOf = (key: PackageKey) =>
    words.reduce((sum, { weight, scores }) => sum + weight * (1 - 1 / (1 + (scores.get(key) ?? 0))), 0)
  const hits = new Map<IndexedPackage, number>()
  for (const [key, covered] of any(words.map(({ weight, scores }) => rescored(scores, () => weight)))) {
    const found = covered >= weightMin - ROUNDING ? texts.packages.get(key) : undefined
    if (found !== undefined && isHit(found)) hits.set(found, sumOf(key) * Math.sqrt(covered) + extra(found))
  }
  return hits
}

function planOf(texts: PackageTexts, text: string, trust: Trust): Plan {
  const typed = queryWords(queryText(text))
  const meanings = meaningsOf(texts, typed, trust).map((each) =>
    each.isGeneric ? { ...each, weight: GENERIC_SHARE * each.weight } : each,
  )
  const meant = meanings.flatMap(({ read }) => read ?? []).join(' ')
  const read = meant === typed.map(asTyped).join(' ') ? undefined : meant
  // Stop words narrow only if there are no other words.
  const searchable = meanings.filter(({ scores }) => scores !== undefined)
  const narrowing = searchable.some(narrows) ? searchable.filter(narrows) : searchable
  const sum = narrowing.reduce((total, { weight }) => total + weight, 0)
  const extras = searchable.flatMap((meaning) => {
    const { word, weight } = meaning
    if (!narrowing.includes(meaning))
      return rescored(texts.having('name', nameParts(word.text).join('')), () => STOP_WORD_SCORE)
    const next = meanings[meanings.indexOf(meaning) + 1]
    if (next === undefined || !narrowing.includes(next) || word.quoted || next.word.quoted) return []
    const pair = `${word.text} ${next.word.text}`
    if (describedStems(pair).length !== 2) return []
    return rescored(describedWith(texts, pair), () => (NEIGHBOURS_SCORE * (weight + next.weight)) / 2 / sum)
  })
  const name = typedName(queryText(text))
  const readName = read && typedName(read)
  const beginsScore = meanings.at(-1)?.isUnfinished ? NAME_BEGINS_SCORE : NAME_GOES_ON_SCORE
  return {
    name,
    read,
    words: narrowing.map((each) => ({
      ...each,
      weight: each.weight / sum,
      scores: each.scores ?? new Map(),
    })),
    extra: ({ document, foldedName }) =>
      extras.reduce((total, each) => total + (each.get(document.key) ?? 0), 0) +
      (name.length >= PREFIX_LETTERS_MIN && foldedName.startsWith(name) ? beginsScore : 0) +
      (readName && foldedName.startsWith(readName) ? NAME_GOES_ON_SCORE : 0) +
      (foldedName === readName ? NAME_READ_SCORE : 0),
  }
}
