/** What a typed word was probably meant to be. The rules and values are those of native/core/src/reading.rs. */
import type { NearWord, Vocabulary } from './memory-vocabulary.js'

const ONE_ERROR_LETTERS_MIN = 4
const TWO_ERRORS_LETTERS_MIN = 9
const LETTERS_MAX = 64
/** With fewer letters, a word is near only if this many packages have it. */
const SHORT_LETTERS = 5
const SHORT_PACKAGES_MIN = 10
/** No word is worth another reading if more than one of so many packages has it. */
const PACKAGES_PER_WORD_MIN = 10
/** Two words are meant to be one if that one is so many times as frequent as the rarer of them. */
const JOINED_RATIO = 10
const NEAR_MAX = 3
const COMPLETIONS_MAX = 3
const COMPLETED_LETTERS_MIN = 3
/** Up to so many letters, a word that any package has is meant as it is, even if a longer one is more frequent. */
const ACRONYM_LETTERS_MAX = 3
/** A further reading has at least one of so many packages of the first one. */
const PACKAGES_SHARE = 10
const HALF_LETTERS_MIN = 3
const HALF_PACKAGES_MIN = 10
/** In a small registry, it is enough if one of so many packages has a half. */
const PACKAGES_PER_HALF_MAX = 1_000

/**
 * How many times as frequent another word must be to be a reading. If the typed text finds little, less is enough. Typing errors
 * are names of packages too.
 */
export const FREQUENT_RATIO = { trusted: 100, doubted: 10 } as const
export type Trust = keyof typeof FREQUENT_RATIO

/** What to search for in addition to the typed word. */
export interface Reading {
  readonly text: string
  /** 0 if the text only completes the word. */
  readonly errors: number
}

/** Whether it is meant as it is, and not as the beginning of a word. */
export function isAcronym(vocabulary: Vocabulary, word: string): boolean {
  return word.length <= ACRONYM_LETTERS_MAX && vocabulary.packagesWith(word) > 0
}

/**
 * Returns the most probable readings first.
 * @param mayGoOn whether the word may be unfinished
 * @param mayBeJoined whether the word matches no package, although the vocabulary may have it: `commandline` for "command-line"
 */
export function readingsOf(
  vocabulary: Vocabulary,
  packages: number,
  word: string,
  mayGoOn: boolean,
  mayBeJoined: boolean,
  trust: Trust,
) {
  const typed = vocabulary.packagesWith(word)
  const completions = mayGoOn ? completionsOf(vocabulary, word, typed) : []
  // A word that only lacks its end has no error.
  const known = completions[0]?.packages ?? typed
  const wanted = known * FREQUENT_RATIO[trust]
  const near: Reading[] =
    wanted * PACKAGES_PER_WORD_MIN > packages ? [] : [...nearWords(vocabulary, word, wanted)]
  if (near.length === 0 && completions.length === 0 && (known === 0 || mayBeJoined))
    near.push(...halvesOf(vocabulary, packages, word, mayBeJoined))
  return [...near, ...completions.map(({ text }): Reading => ({ text, errors: 0 }))]
}

function completionsOf(vocabulary: Vocabulary, word: string, typed: number) {
  if (word.length < COMPLETED_LETTERS_MIN || word.length > LETTERS_MAX) return []
  const longer = vocabulary
    .startingWith(word)
    .map((text) => ({ text, packages: vocabulary.packagesWith(text) }))
  // Words of a single package count only if there are no others.
  const frequent = longer.filter(({ packages }) => packages > 1)
  return (frequent.length > 0 ? frequent : longer)
    .filter(({ packages }) => packages > typed)
    .sort((a, b) => b.packages - a.packages || (a.text < b.text ? -1 : 1))
    .slice(0, COMPLETIONS_MAX)
}

function nearWords(vocabulary: Vocabulary, word: string, wanted: number): readonly NearWord[] {
  const errorsMax = errorsMaxOf(word, ONE_ERROR_LETTERS_MIN)
  if (errorsMax === 0) return []
  const packagesMin = Math.max(wanted, word.length < SHORT_LETTERS ? SHORT_PACKAGES_MIN : 1)
  const near = vocabulary
    .near(word, errorsMax)
    .filter(({ packages }) => packages >= packagesMin)
    .sort((a, b) => likelihood(b) - likelihood(a) || (a.text < b.text ? -1 : 1))
    .slice(0, NEAR_MAX)
  const first = near[0]?.packages ?? 0
  return near.filter(({ packages }) => packages * PACKAGES_SHARE >= first)
}

/** Each error makes a word a hundred times less likely. */
function likelihood({ packages, errors }: NearWord): number {
  return packages / 100 ** errors
}

/** Returns how many errors are forgiven in a word. One needs at least `oneErrorLettersMin` letters. */
export function errorsMaxOf(word: string, oneErrorLettersMin: number): number {
  if (word.length < oneErrorLettersMin || word.length > LETTERS_MAX) return 0
  return word.length < TWO_ERRORS_LETTERS_MIN ? 1 : 2
}

/** Reads one word as two: `imageviewer` → `image viewer`, where both halves are most frequent. */
function halvesOf(
  vocabulary: Vocabulary,
  allPackages: number,
  word: string,
  mayBeJoined: boolean,
): Reading[] {
  const inSmallRegistry = Math.min(Math.ceil(allPackages / PACKAGES_PER_HALF_MAX), HALF_PACKAGES_MIN)
  const packagesMin = mayBeJoined ? inSmallRegistry : HALF_PACKAGES_MIN
  let best = { text: '', packages: Math.max(packagesMin - 1, 0) }
  const end = Math.min(word.length, LETTERS_MAX) - HALF_LETTERS_MIN
  for (let at = HALF_LETTERS_MIN; at <= end; at++) {
    const [left, right] = [word.slice(0, at), word.slice(at)]
    const packages = Math.min(vocabulary.packagesWith(left), vocabulary.packagesWith(right))
    if (packages > best.packages) best = { text: `${left} ${right}`, packages }
  }
  return best.text === '' ? [] : [{ text: best.text, errors: 1 }]
}

/** Reads two words as one: `type script` → typescript. Undefined if no package has it. */
export function joinedReading(vocabulary: Vocabulary, left: string, right: string) {
  const text = left + right
  const packages = vocabulary.packagesWith(text)
  if (packages === 0) return undefined
  const rarer = Math.min(vocabulary.packagesWith(left), vocabulary.packagesWith(right))
  // Otherwise it is only one more way to find them.
  return { text, isMeant: packages >= rarer * JOINED_RATIO }
}
