import { compareText } from './memory-rank.js'
import { errorsMaxOf } from './memory-reading.js'
import { any } from './memory-scores.js'
import type { PackageTexts } from './memory-texts.js'
import { describedStems, wordScores } from './memory-word.js'
import { nameParts, queryText, queryWords } from './words.js'

/** Minimum length of a word in which one error is corrected; see native/core/src/correct.rs. */
const ONE_ERROR_LETTERS_MIN = 5

/** Replaces unknown words, which no package has, by similar ones. Returns undefined if no word is replaced. */
export function correctText(texts: PackageTexts, text: string): string | undefined {
  const words = queryWords(queryText(text))
  let changed = false
  const corrected = words.map((word, at) => {
    if (word.quoted) return `"${word.text}"`
    const isKnown =
      describedStems(word.text).length === 0 || wordScores(texts, word, at === words.length - 1).size > 0
    const better = isKnown ? undefined : nearest(texts, nameParts(word.text).join(''))
    changed ||= better !== undefined
    return better ?? word.text
  })
  return changed ? corrected.join(' ') : undefined
}

/** Returns the word with the fewest errors. If several are equal, the one in most names and topics wins. */
function nearest(texts: PackageTexts, typed: string): string | undefined {
  const errorsMax = errorsMaxOf(typed, ONE_ERROR_LETTERS_MIN)
  if (errorsMax === 0) return undefined
  const near = texts.vocabulary
    .near(typed, errorsMax)
    .map(({ text, errors }) => ({
      text,
      errors,
      packages: any([texts.having('name', text), texts.having('topic', text)]).size,
    }))
    .filter(({ packages }) => packages > 0)
    .sort((a, b) => a.errors - b.errors || b.packages - a.packages || compareText(a.text, b.text))
  return near[0]?.text
}
