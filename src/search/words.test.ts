import { expect, test } from 'vitest'
import { descriptionWords, nameParts, nameTokens, queryText, queryWords } from './words.js'

// The first three tests have the cases of native/core/src/tokenizer.rs, and the last two those of text.rs.

test('a name gives its parts and their joined forms', () => {
  expect(nameTokens('@acme/WebPack-cli2')).toEqual([
    'acme',
    'webpackcli2',
    'webpack',
    'cli2',
    'web',
    'pack',
    'cli',
    '2',
  ])
  expect(nameTokens('node_fetch.io')).toEqual(['nodefetchio', 'node', 'fetch', 'io'])
  expect(nameTokens('HTTPServer')).toEqual(['httpserver', 'http', 'server'])
  expect(nameTokens('react')).toEqual(['react'])
  expect(nameTokens('--')).toEqual([])
})

test('parts are in the order of the text', () => {
  expect(nameParts('es6-module loader')).toEqual(['es', '6', 'module', 'loader'])
})

test('letters with accents are folded to ASCII, and other scripts stay as they are', () => {
  expect(nameTokens('Café')).toEqual(['cafe'])
  expect(nameTokens('STRASSE Straße Łódź ｗｅｂ')).toEqual(['strasse', 'strasse', 'lodz', 'web'])
  expect(nameTokens('日本語')).toEqual(['日本語', '日', '本', '語'])
  expect(nameTokens('が й')).toEqual(['が', 'й'])
})

test('words of 130 bytes or more are left out', () => {
  expect(nameTokens(`a ${'x'.repeat(129)}`)).toHaveLength(2)
  expect(nameTokens(`a ${'x'.repeat(130)} ${'ж'.repeat(65)}`)).toEqual(['a'])
})

test('stop words of a description keep their places', () => {
  expect(descriptionWords('The parser of YAML.')).toEqual([undefined, 'parser', undefined, 'yaml'])
})

test('quoted words are one, and a quote that is never closed is a space', () => {
  const words = (text: string) => queryWords(text).map((word) => [word.text, word.quoted])
  expect(words('a "b c" d')).toEqual([
    ['a', false],
    ['b c', true],
    ['d', false],
  ])
  expect(words('a "b c')).toEqual([
    ['a', false],
    ['b', false],
    ['c', false],
  ])
  expect(words('“b c”')).toEqual([['b c', true]])
  expect(words('"')).toEqual([])
  expect(words('w '.repeat(40))).toHaveLength(32)
})

test('a text is cut to 1,024 bytes at a character', () => {
  expect(Buffer.byteLength(queryText('é'.repeat(600)))).toBe(1_024)
  expect(Buffer.byteLength(queryText(`a${'é'.repeat(600)}`))).toBe(1_023)
})
