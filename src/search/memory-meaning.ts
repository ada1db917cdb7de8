/** What each word of a text may mean, and what it weighs. The rules are those of native/core/src/meaning.rs and word_weight.rs. */
import { GENERIC_WORDS, SENTENCE_STOP_WORDS, synonymsOf } from './english-words.js'
import { isAcronym, joinedReading, readingsOf, type Trust } from './memory-reading.js'
import { best, rescored, type Scores } from './memory-scores.js'
import { nameStems, type PackageTexts } from './memory-texts.js'
import { describedStems, wordScores } from './memory-word.js'
import { nameParts, type QueryWord } from './words.js'

export const SENTENCE_WORDS_MIN = 3
/** What another word counts in the place of the typed one, by the number of its errors. */
const READING_SHARES = [1, 0.8, 0.25]
const SYNONYM_SHARE = 0.5
const LONGER_WORD_SHARE = 0.03
const IDF_EXPONENT = 0.3
const NAMED_EXPONENT = 0.35

/** One word of a text, with everything that it may mean. */
export interface Meaning {
  readonly word: QueryWord
  /** What it finds in any of its meanings. Absent if it has no letter and no digit. */
  readonly scores?: Scores
  readonly isStopWord: boolean
  /** Whether it fits nearly any package, as `tool` does. */
  readonly isGeneric: boolean
  /** What was most probably meant. Absent if it is the end of the word before. */
  readonly read?: string
  readonly weight: number
  /** Whether it is the beginning of a word rather than a word. */
  readonly isUnfinished?: boolean
}

/** Returns one for each word. `trust` says how readily a word is read as another one. */
export function meaningsOf(texts: PackageTexts, words: readonly QueryWord[], trust: Trust): Meaning[] {
  const isSentence = words.length >= SENTENCE_WORDS_MIN
  const typed = words.map((word, at) => typedMeaning(texts, word, at === words.length - 1, isSentence))
  const isOpen = (each?: Meaning): each is Meaning => each !== undefined && narrows(each) && !each.word.quoted
  const meanings: Meaning[] = []
  for (const [at, first] of typed.entries()) {
    if (at < meanings.length) continue
    const next = typed[at + 1]
    const joined =
      isOpen(first) && isOpen(next) && joinedReading(texts.vocabulary, lettersOf(first), lettersOf(next))
    if (joined && next !== undefined) {
      const scores = known(texts, joined.text, 1)
      meanings.push(
        { ...or(first, [scores]), ...(joined.isMeant && { read: joined.text }) },
        { ...or(next, [scores]), ...(joined.isMeant && { read: undefined }) },
      )
    } else
      meanings.push(isOpen(first) ? withReadings(texts, first, { isLast: !next, isSentence, trust }) : first)
  }
  return meanings
}

export function narrows({ scores, isStopWord }: Meaning): boolean {
  return scores !== undefined && !isStopWord
}

export function asTyped({ text, quoted }: QueryWord): string {
  return quoted ? `"${text}"` : text
}

/** The word, its synonyms, and its spelling without hyphens. */
function typedMeaning(texts: PackageTexts, word: QueryWord, isLast: boolean, isSentence: boolean): Meaning {
  const lower = word.quoted ? '' : word.text.replace(/[,.?!]+$/, '').toLowerCase()
  const meaning = {
    word,
    scores: nameParts(word.text).length > 0 ? wordScores(texts, word, isLast) : undefined,
    isStopWord: describedStems(word.text).length === 0 || (isSentence && SENTENCE_STOP_WORDS.includes(lower)),
    read: asTyped(word),
    isGeneric: GENERIC_WORDS.includes(lower),
    weight: weightOf(texts, word.text),
  }
  const spellings = lower.includes('-') ? [lower.replaceAll('-', '')] : []
  return or(
    meaning,
    [...synonymsOf(lower), ...spellings].map((synonym) => known(texts, synonym, SYNONYM_SHARE)),
  )
}

function withReadings(
  texts: PackageTexts,
  typed: Meaning,
  {
    isLast,
    isSentence,
    trust,
  }: { readonly isLast: boolean; readonly isSentence: boolean; readonly trust: Trust },
): Meaning {
  const letters = lettersOf(typed)
  const isUsed = usageOf(texts, typed.word.text).packages > 0
  const isFound = isUsed || texts.having('name', letters).size > 0 || texts.having('topic', letters).size > 0
  // A name with its namespace is split already.
  const mayBeJoined = !isFound && !typed.word.text.includes('/')
  // The vocabulary lacks other forms of its words, and the everyday words that only long descriptions have.
  const isEveryday = isSentence && isUsed
  const readings = readingsOf(
    texts.vocabulary,
    texts.packages.size,
    letters,
    isLast,
    mayBeJoined,
    trust,
  ).filter(({ errors }) => errors === 0 || !isEveryday)
  const isWhole = isEveryday || isAcronym(texts.vocabulary, letters)
  const shareOf = (errors: number) =>
    errors === 0 && isWhole ? LONGER_WORD_SHARE : (READING_SHARES[errors] ?? 0)
  const [first] = readings
  if (first === undefined) return typed
  return {
    ...or(
      typed,
      readings.map(({ text, errors }) => known(texts, text, shareOf(errors))),
    ),
    ...((first.errors > 0 || !isWhole) && { weight: weightOf(texts, first.text) }),
    // A plural that no package has is no error to speak of.
    ...(first.errors > 0 && letters !== `${first.text}s` && { read: first.text }),
    isUnfinished: !isWhole && readings.some(({ errors }) => errors === 0),
  }
}

/** Adds other ways to match. The best one counts. */
function or(meaning: Meaning, ways: readonly Scores[]): Meaning {
  return meaning.scores && ways.length > 0 ? { ...meaning, scores: best([meaning.scores, ...ways]) } : meaning
}

function known(texts: PackageTexts, text: string, share: number): Scores {
  return rescored(wordScores(texts, { text, quoted: false }, false), (score) => share * score)
}

function lettersOf({ word }: Meaning): string {
  return nameParts(word.text).join('')
}

/** Rare words weigh more, and so do words that packages are named after. */
function weightOf(texts: PackageTexts, text: string): number {
  const { named, packages } = usageOf(texts, text)
  return Math.max(texts.idf(packages), 0.1) ** IDF_EXPONENT * ((named + 1) / (packages + 1)) ** NAMED_EXPONENT
}

/** Of a word with several parts, the rarest counts. */
function usageOf(texts: PackageTexts, text: string) {
  const rarest = (field: 'form' | 'description', words: readonly string[]) =>
    words.length === 0 ? 0 : Math.min(...words.map((word) => texts.having(field, word).size))
  const named = rarest('form', nameStems(text))
  return { named, packages: Math.max(named, rarest('description', describedStems(text))) }
}
