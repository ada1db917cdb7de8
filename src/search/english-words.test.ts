import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { GENERIC_WORDS, SENTENCE_STOP_WORDS, SYNONYMS, synonymsOf } from './english-words.js'

test('the native index has the same lists', () => {
  const source = readFileSync(new URL('../../native/core/src/english.rs', import.meta.url), 'utf8')
  const lists = [...source.replace(/\\\n */g, '').matchAll(/const (\w+): &str =\s+"(.*)";/g)]
  expect(Object.fromEntries(lists.map(([, name, text]) => [name, text]))).toEqual({
    SENTENCE_STOP_WORDS: SENTENCE_STOP_WORDS.join(' '),
    GENERIC_WORDS: GENERIC_WORDS.join(' '),
    SYNONYMS: SYNONYMS.map((group) => group.join(' ')).join(', '),
  })
})

test('a plural has the synonyms of its singular, unless that is short', () => {
  expect(synonymsOf('folders')).toEqual(['directory'])
  expect(synonymsOf('tss')).toEqual([])
})
