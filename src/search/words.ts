/**
 * Splits names, descriptions and queries into words, without stemming. The rules must match native/core/src/tokenizer.rs and
 * native/core/src/text.rs.
 */
import { SEARCH_LIMITS } from './search-index.js'

/**
 * A character class of Chinese, Japanese and Korean. Blanks do not separate the words of these scripts, so each letter is indexed as a
 * word. Same in native/core/src/prose.rs.
 */
export const CJK = String.raw`[\u3005-\u9fff\uac00-\ud7ff\uf900-\ufaff\uff66-\uff9f\u{20000}-\u{3ffff}]`
const LETTER = String.raw`[\p{Alphabetic}\p{N}]`
const WORD = new RegExp(`(?:(?!${CJK})${LETTER})+|${LETTER}`, 'gu')
/** Between letters and digits, and at the camelCase of `webPack` and `HTTPServer`. */
const PART_BOUNDARY =
  /(?<=\p{N})(?=\P{N})|(?<=\P{N})(?=\p{N})|(?<=\p{Lowercase})(?=\p{Uppercase})|(?<=\p{Uppercase})(?=\p{Uppercase}\p{Lowercase})/u
const ONE_PART = /^(?:[a-z]+|[0-9]+)$/
const ASCII = /^\p{ASCII}*$/u
/** Longer words are noise, such as hashes, and are left out. */
const WORD_BYTES_MAX = 130

/** Letters that are folded to ASCII, but have no accent that Unicode could take off. */
const PLAIN_LETTERS: Readonly<Record<string, string>> = {
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  ß: 'ss',
  ł: 'l',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ħ: 'h',
  ı: 'i',
  ŋ: 'n',
  ŧ: 't',
}

const STOP_WORDS = new Set(
  (
    'a an and are as at be but by for if in into is it no not of on or such that the their then there these they this ' +
    'to was will with'
  ).split(' '),
)

/** One word of a query, separated by spaces, or a quoted phrase. */
export interface QueryWord {
  readonly text: string
  readonly quoted: boolean
}

/** Returns the parts of a name or keyword in order: `@acme/WebPack-cli2` → acme, web, pack, cli, 2. */
export function nameParts(text: string): string[] {
  return indexed(wordsOf(text).flatMap(partsOf))
}

/** Returns the parts and their joined forms: for `WebPack-cli2` also webpackcli2, webpack and cli2. */
export function nameTokens(text: string): string[] {
  const tokens: string[] = []
  for (const piece of text.split(/[/\s]+/)) {
    if (ONE_PART.test(piece)) {
      tokens.push(piece)
      continue
    }
    const words = wordsOf(piece).map(partsOf)
    const parts = words.flat()
    if (parts.length > 1) tokens.push(parts.join(''))
    if (words.length > 1) tokens.push(...words.filter((word) => word.length > 1).map((word) => word.join('')))
    tokens.push(...parts)
  }
  return indexed(tokens)
}

/** Returns the words of a description in order. Stop words become undefined, so that distances in phrases stay the same. */
export function descriptionWords(text: string): readonly (string | undefined)[] {
  return indexed(wordsOf(text)).map((word) => (STOP_WORDS.has(word) ? undefined : word))
}

/** Returns the words of a query, up to the maximum number. A quote that is never closed counts as a space. */
export function queryWords(text: string): readonly QueryWord[] {
  const pieces = text.replace(/[“”„]/g, '"').split('"')
  const closed = pieces.length - ((pieces.length + 1) % 2)
  const words = pieces.flatMap((piece, at) =>
    at % 2 === 1 && at < closed
      ? [{ text: piece, quoted: true }]
      : (piece.match(/\S+/g) ?? []).map((word) => ({ text: word, quoted: false })),
  )
  return words.slice(0, SEARCH_LIMITS.queryWordsMax)
}

/** Trims the text and cuts it to the maximum length, without splitting a character. */
export function queryText(text: string): string {
  const trimmed = text.trim()
  const bytes = Buffer.from(trimmed)
  if (bytes.length <= SEARCH_LIMITS.queryBytesMax) return trimmed
  let end: number = SEARCH_LIMITS.queryBytesMax
  while (((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1
  return bytes.toString('utf8', 0, end)
}

function wordsOf(text: string): readonly string[] {
  return text.match(WORD) ?? []
}

function partsOf(word: string): readonly string[] {
  return ONE_PART.test(word) ? [word] : word.split(PART_BOUNDARY)
}

/** Returns the words as the index has them. */
function indexed(words: readonly string[]): string[] {
  return words.filter(isShort).map(foldWord)
}

function isShort(word: string): boolean {
  // No character of a string takes more than three bytes.
  return word.length * 3 < WORD_BYTES_MAX || Buffer.byteLength(word) < WORD_BYTES_MAX
}

/** Returns lower case, with ASCII letters in the place of those with accents. Other scripts stay as they are. */
export function foldWord(word: string): string {
  const lower = word.toLowerCase()
  return ASCII.test(lower) ? lower : lower.replace(/\P{ASCII}/gu, foldLetter)
}

function foldLetter(letter: string): string {
  const plain = letter.normalize('NFKD').replace(/\p{M}/gu, '')
  return plain !== '' && ASCII.test(plain) ? plain : (PLAIN_LETTERS[letter] ?? letter)
}
