/** What one word finds, and how much it counts in each text. The values are those of native/core/src/word_query.rs. */
import type { PackageKey } from '../model/package-id.js'
import { all, any, best, filtered, rescored, type Scores } from './memory-scores.js'
import {
  descriptionStems,
  nameStems,
  type PackageTexts,
  startsWithNumber,
  type TextField,
} from './memory-texts.js'
import { nameParts, type QueryWord } from './words.js'

export const PREFIX_LETTERS_MIN = 2
const NAME_SCORE = 1.3
const TOPIC_SCORE = 0.5
const FORM_SCORE = 1
/** Added for a word that is the whole name; half of it if the name has two words, a third if it has three. */
const WHOLE_NAME_SCORE = 10
const SHARED_WORDS_MAX = 3
const SUMMARY = { field: 'summary', score: 1.4, lengthShare: 0.9 } as const
const DESCRIPTION = { field: 'description', score: 0.6, lengthShare: 0.25 } as const
const JOINED_SCORE = 2.5
const BEGINNING_SCORE = 0.12

/** The last word of a text also matches as a beginning. */
export function wordScores(texts: PackageTexts, { text, quoted }: QueryWord, isLast: boolean): Scores {
  if (quoted) return phraseScores(texts, text)
  const [parts, forms] = [nameParts(text), nameStems(text)]
  const described = describedStems(text)
  const isBeginning = isLast && parts.join('').length >= PREFIX_LETTERS_MIN
  return any([
    best([partsIn(texts, 'name', parts, NAME_SCORE), ...(isBeginning ? [beginning(texts, parts)] : [])]),
    partsIn(texts, 'topic', parts, TOPIC_SCORE),
    rescored(allIn(texts, 'form', forms), (_, key) => FORM_SCORE + shareOfName(texts, key, forms)),
    ...[SUMMARY, DESCRIPTION].map(({ field, score, lengthShare }) =>
      rescored(
        all(described.map((word) => texts.frequencies(field, word, lengthShare))),
        (sum) => (score * sum) / described.length,
      ),
    ),
  ])
}

/** Returns the stems of a word as descriptions have them. None for a stop word. */
export function describedStems(text: string): string[] {
  return descriptionStems(text).filter((word) => word !== undefined)
}

/** Returns the packages whose description has the words side by side. */
export function describedWith(texts: PackageTexts, text: string): Scores {
  const run = descriptionStems(text)
  return filtered(allIn(texts, 'description', describedStems(text)), (key) =>
    includesRun(descriptionStems(texts.packages.get(key)?.document.description ?? ''), run),
  )
}

function phraseScores(texts: PackageTexts, text: string): Scores {
  const parts = nameParts(text)
  const topicsOf = (key: PackageKey) => {
    const { keywords = [], categories = [] } = texts.packages.get(key)?.document ?? {}
    return [...keywords, ...categories]
  }
  const isIn = (name: string) => includesRun(nameParts(name), parts)
  const inSummary = allIn(texts, 'summary', describedStems(text))
  return any([
    rescored(filtered(allIn(texts, 'name', parts), isIn), () => NAME_SCORE + FORM_SCORE),
    rescored(
      filtered(allIn(texts, 'topic', parts), (key) => topicsOf(key).some(isIn)),
      () => TOPIC_SCORE + FORM_SCORE,
    ),
    rescored(
      describedWith(texts, text),
      (_, key) => DESCRIPTION.score + (inSummary.has(key) ? SUMMARY.score : 0),
    ),
  ])
}

function allIn(texts: PackageTexts, field: TextField, words: readonly string[]): Scores {
  return all(words.map((word) => texts.having(field, word)))
}

/** All parts, or their joined form. */
function partsIn(texts: PackageTexts, field: TextField, parts: readonly string[], score: number): Scores {
  const apart = rescored(allIn(texts, field, parts), () => score)
  if (parts.length === 1) return apart
  return best([apart, rescored(texts.having(field, parts.join('')), () => JOINED_SCORE)])
}

/** Names and topics with a word that begins so, however it is split. */
function beginning(texts: PackageTexts, parts: readonly string[]): Scores {
  const begun = (text: string) =>
    any(
      texts.vocabulary
        .startingWith(text)
        .flatMap((word) => [texts.having('name', word), texts.having('topic', word)]),
    )
  const ways = [begun(parts.join(''))]
  if (parts.length > 1) ways.push(all([allIn(texts, 'name', parts.slice(0, -1)), begun(parts.at(-1) ?? '')]))
  return rescored(any(ways), () => BEGINNING_SCORE)
}

/** The fewer words a name has, the more each of them says. */
function shareOfName(texts: PackageTexts, key: PackageKey, forms: readonly string[]): number {
  const nameWords = texts.packages.get(key)?.nameWords ?? []
  const words = forms.filter((form) => !startsWithNumber(form))
  const isShared = words.length > 0 && words.every((word) => nameWords.includes(word))
  return isShared && nameWords.length <= SHARED_WORDS_MAX
    ? (words.length * WHOLE_NAME_SCORE) / nameWords.length
    : 0
}

/** Whether `run` occurs in `words` without gaps. An undefined word in `run` matches any word. */
function includesRun(words: readonly (string | undefined)[], run: readonly (string | undefined)[]): boolean {
  return words.some((_, at) =>
    run.every((part, i) => at + i < words.length && (part ?? words[at + i]) === words[at + i]),
  )
}
