import { expect, test } from 'vitest'
import type { SearchAnswer } from '../../client/marketplace-client.js'
import { parsePackageId } from '../../model/package-id.js'
import { terminalLine } from '../styled-line.js'
import { pipedSearch, terminalSearch } from './search-lines.js'

const now = Date.parse('2030-06-15T12:00:00Z')
const id = parsePackageId('acme/web-kit@1.2.0')
const hit: SearchAnswer['hits'][number] = {
  id,
  score: 1.62,
  summary: {
    id,
    kind: 'library',
    description: ' a fast web\nframework \x1b[2J for browsers',
    keywords: [],
    publishedAtMs: now - 3 * 24 * 60 * 60_000,
    yanked: false,
  },
}
const answer = (hits: SearchAnswer['hits'], more: Partial<SearchAnswer> = {}) =>
  ({ hits, total: 3, relaxed: false, index: 5, stateIndex: 5, ...more }) as SearchAnswer
const shown = (result: SearchAnswer, columns = 30) =>
  terminalSearch({ answer: result, didYouMean: result.hits[0]?.id }, { columns, nowMs: now }).map(
    terminalLine,
  )

test('a terminal shows name, version, age and one line of the description', () => {
  expect(shown(answer([hit], { read: 'web' }))).toEqual([
    'acme/web-kit  1.2.0  3 days ago',
    '  a fast web framework ^[[2J…',
    '1 of 3 packages',
  ])
})

test('a terminal shows the format', () => {
  const [first] = shown(answer([{ ...hit, summary: { ...hit.summary, format: 'npm' } }]))
  expect(first).toBe('npm:@acme/web-kit  1.2.0  npm  3 days ago')
})

test('what matched is bold', () => {
  const highlight = {
    name: [
      { text: 'acme/', matched: false },
      { text: 'web', matched: true },
      { text: '-kit', matched: false },
    ],
    description: [
      { text: ' a fast ', matched: false },
      { text: 'web', matched: true },
    ],
  }
  expect(shown(answer([{ ...hit, highlight }], { read: 'web' })).slice(0, 2)).toEqual([
    'acme/\x1b[1mweb\x1b[22m-kit  1.2.0  3 days ago',
    '  a fast \x1b[1mweb\x1b[22m',
  ])
})

test('a pipe gets one plain line for each package, and the parts of the score only if they were asked for', () => {
  const line = 'acme/web-kit@1.2.0  a fast web framework \x1b[2J for browsers'
  const piped = (each: SearchAnswer['hits'][number]) =>
    pipedSearch({ answer: answer([each], { relaxed: true }), didYouMean: id })
  const before = 'no package matches all words; these match some:'
  expect(piped(hit)).toEqual([before, line, 'did you mean: acme/web-kit', '1 of 3 packages'])
  const scoreParts = { relevance: 0.3, popularity: 0.1, quality: 0.2, recency: 0.02 }
  expect(piped({ ...hit, scoreParts })[2]).toBe(
    '  score 1.62 = exact name 1 + relevance 0.30 + popularity 0.10 + quality 0.20 + recency 0.02',
  )
})
