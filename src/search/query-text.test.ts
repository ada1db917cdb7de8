import { expect, test } from 'vitest'
import { parseQueryText, withQualifiers } from './query-text.js'
import type { SearchConditions } from './search-conditions.js'

const parsed = (text: string) => {
  const { words, conditions } = parseQueryText(text)
  return [words, conditions?.required ?? {}, conditions?.excluded ?? {}]
}

const cases: readonly [string, string, SearchConditions['required'], SearchConditions['excluded']?][] = [
  ['web kind:tool', 'web', { facets: { kinds: ['tool'] } }],
  ['KIND:tool kinds:plugin web', 'web', { facets: { kinds: ['tool', 'plugin'] } }],
  ['keywords:cli,yaml', '', { facets: { keywords: ['cli', 'yaml'] } }],
  ['keyword:cli category:"build tools"', '', { facets: { keywords: ['cli'], categories: ['build tools'] } }],
  ['scope:@acme license:MIT', '', { facets: { namespaces: ['acme'] }, licenses: ['MIT'] }],
  ['name:web author:"Jane  Doe" fast', 'fast', { nameWords: ['web'], authors: ['Jane Doe'] }],
  ['author:"Doe, Jane",Ann', '', { authors: ['Doe, Jane', 'Ann'] }],
  ['deps:@acme/zlib deps:react', '', { dependencies: ['acme/zlib', 'react'] }],
  ['author:“Jane Doe”', '', { authors: ['Jane Doe'] }],
  ['web -legacy -"two words"', 'web', {}, { words: ['legacy', 'two words'] }],
  ['-kind:plugin -deps:react', '', {}, { facets: { kinds: ['plugin'] }, dependencies: ['react'] }],
  ['format:NPM,oci format:json', 'format:json', { facets: { formats: ['NPM', 'oci'] } }],
  ['date -format:iso', 'date', {}, { words: ['format:iso'] }],
  ['web -foo:bar', 'web', {}, { words: ['foo:bar'] }],
  ['"kind:tool x" license:MIT', '"kind:tool x"', { licenses: ['MIT'] }],
  // While a value is typed, its quote is open.
  ['author:"Jane', '', { authors: ['Jane'] }],
  ['web author:"Jane Doe', 'web', { authors: ['Jane Doe'] }],
  ['web -"old api', 'web', {}, { words: ['old api'] }],
  ['web "kit kind:tool', 'web kit', { facets: { kinds: ['tool'] } }],
]
test.each(cases)('%s is read as the words %j and what it demands', (text, words, required, excluded = {}) => {
  expect(parsed(text)).toEqual([words, required, excluded])
})

test.each([
  'foo:bar',
  'https://example.org/a',
  'std::vec',
  'name::web',
  'kind:',
  'kind:""',
  'name:,',
  'c++',
  '-',
  '--save',
  '- a',
  'web-kit',
  '-"!"',
  '"kind:tool"',
  '"-a b"',
  '"',
  ' :',
  'constructor:x',
  'a  b',
  '',
])('%s has no qualifier', (text) => {
  expect(parseQueryText(text)).toEqual({ words: text.trim(), qualifiers: '' })
})

test('words that were read otherwise keep the qualifiers as they were typed', () => {
  const text = parseQueryText('kind:tool yaml -"Old  One" parsr author:“J D”')
  expect(withQualifiers('yaml parser', text)).toBe('yaml parser kind:tool -"Old  One" author:"J D"')
  expect(withQualifiers('yaml', parseQueryText('yalm'))).toBe('yaml')
})

test('where words and qualifiers do not fit into the limit, the last words go, and no qualifier', () => {
  const words = `"a b" ${'c'.repeat(1000)}`
  const joined = withQualifiers(`${words} "d e f g h"`, parseQueryText('kind:tool'))
  expect(joined).toBe(`${words} kind:tool`)
})
