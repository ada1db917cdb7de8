import fc from 'fast-check'
import { expect, test } from 'vitest'
import { highlightName, highlightText, soughtWords } from './highlight.js'
import { parseQueryText, withQualifiers } from './query-text.js'
import { matches } from './search-conditions.js'
import { SEARCH_LIMITS, type SearchDocument } from './search-index.js'
import { queryText } from './words.js'

/** FUZZ_MINUTES=n: runs for so long, with the texts of FUZZ_SEED; `make fuzz` does it. */
const MINUTES = Number(process.env.FUZZ_MINUTES ?? 0)
const endless = { numRuns: Number.POSITIVE_INFINITY, interruptAfterTimeLimit: (MINUTES * 60_000) / 2 }
const options = { seed: Number(process.env.FUZZ_SEED ?? 1), ...(MINUTES > 0 ? endless : { numRuns: 300 }) }
const timeoutMs = 60_000 + MINUTES * 60_000

const syntax = fc.constantFrom(
  'name:',
  'kind:',
  'authors:',
  'deps:',
  '-',
  '--',
  '"',
  '“',
  '”',
  ',',
  ':',
  ' ',
  '\n',
  '@',
  '/',
  '=',
  'web',
  'Kit',
  'parsing',
  'the',
  '日本語',
  'é',
  'e\u0301',
  '\u202e',
  '\u0000',
  '\ud800',
  '👩‍💻',
  'שלום',
  'हिन्दी',
  '1️⃣',
)
const anyText = fc.string({ unit: 'binary', maxLength: 8 })
const texts = fc
  .array(fc.oneof({ weight: 4, arbitrary: syntax }, anyText), { maxLength: 60 })
  .chain((parts) => fc.constantFrom(1, 1, 1, 40).map((times) => parts.join('').repeat(times)))

test(
  'any text is read within its limit, loses no word, and is read the same again',
  () => {
    fc.assert(
      fc.property(texts, (text) => {
        const read = parseQueryText(text)
        const { words, qualifiers, conditions } = read
        expect(Buffer.byteLength(words)).toBeLessThanOrEqual(SEARCH_LIMITS.queryBytesMax)
        expect(conditions === undefined).toBe(qualifiers === '')
        const lists = [conditions?.required, conditions?.excluded].flatMap((traits = {}) => {
          const { facets = {}, ...others } = traits
          return Object.values({ ...facets, ...others })
        })
        for (const values of lists) {
          expect(values?.length).toBeGreaterThan(0)
          expect(values).not.toContain('')
        }
        expect(letters(`${words} ${qualifiers}`)).toEqual(letters(queryText(text)))
        if (conditions === undefined) return
        const again = parseQueryText(withQualifiers(words, read))
        // A quote that was closed adds a byte.
        const fits = Buffer.byteLength(`${words} ${qualifiers}`) <= SEARCH_LIMITS.queryBytesMax
        expect(again).toEqual({ ...read, words: fits ? words : words.slice(0, again.words.length) })
      }),
      options,
    )
  },
  timeoutMs,
)

test(
  'any text can be matched and highlighted: the parts of a text, joined, are the text',
  () => {
    fc.assert(
      fc.property(texts, texts, (text, description) => {
        const { words, conditions } = parseQueryText(text)
        if (conditions !== undefined)
          expect(matches(documentOf(description), conditions)).toBeTypeOf('boolean')
        const sought = soughtWords([words])
        for (const highlight of [highlightName, highlightText]) {
          const parts = highlight(description, sought)
          expect(parts.map((part) => part.text).join('')).toBe(description)
          for (const [at, part] of parts.entries()) {
            expect(part.text).not.toBe('')
            expect(part.matched).not.toBe(parts[at + 1]?.matched)
          }
        }
      }),
      options,
    )
  },
  timeoutMs,
)

/** In one order, because qualifiers and words change places. */
function letters(text: string): readonly string[] {
  return (text.match(/[\p{L}\p{N}]/gu) ?? []).sort()
}

function documentOf(description: string): SearchDocument {
  const lists = { keywords: [description], categories: [], authors: [], capabilities: [] }
  return {
    key: 'acme/web' as SearchDocument['key'],
    ...lists,
    description,
    packageNumber: 1,
    kind: 'tool',
    publishedAtMs: 0,
    quality: 0.5,
    yanked: false,
  }
}
