import { expect, test } from 'vitest'
import { highlightName, highlightText, soughtWords } from './highlight.js'

/** Matched parts in brackets. */
function marked(highlight: typeof highlightName, text: string, ...sought: readonly string[]): string {
  const parts = highlight(text, soughtWords(sought))
  return parts.map((part) => (part.matched ? `[${part.text}]` : part.text)).join('')
}

test.each([
  ['acme/web-kit', 'kit', 'acme/web-[kit]'],
  ['acme/WebPack-cli2', 'pack', 'acme/Web[Pack]-cli2'],
  ['acme/web-pack-cli', 'webpack', 'acme/[web-pack]-cli'],
  ['lodash', 'lod', '[lodash]'],
  ['lodash', 'lod x', 'lodash'],
  ['acme/web', 'acmeweb', 'acme/web'],
  ['yaml-parser', '"yaml parser"', '[yaml-parser]'],
])('in the name %s, %s matches: %s', (name, sought, expected) => {
  expect(marked(highlightName, name, sought)).toBe(expected)
})

test.each([
  ['Parses the <b>JSON</b> format', 'parsing json', '[Parses] the <b>[JSON]</b> format'],
  ['the web for the rest of us', 'the web', 'the [web] for the rest of us'],
  ['the web', 'the', '[the] web'],
  ['framework of the web, a web framework', '"web framework"', 'framework of the web, a [web framework]'],
  ['\x1b[2K red \x1b[0m', 'red', '\x1b[2K [red] \x1b[0m'],
  ['un cafe\u0301 noir', 'café', 'un [cafe\u0301] noir'],
  ['a 👩‍💻 tool 1️⃣', 'tool', 'a 👩‍💻 [tool] 1️⃣'],
  ['日本語 text', '日本', '[日本]語 text'],
  ['用于Postgres的数据库工具', 'postgres 数据库', '用于[Postgres]的[数据库]工具'],
  ['', 'web', ''],
  ['web', '', 'web'],
])('in the text %j, %s matches: %j', (text, sought, expected) => {
  expect(marked(highlightText, text, sought)).toBe(expected)
})

test('the words as they were typed and as they were read both match', () => {
  expect(marked(highlightText, 'parser, not parsr', 'parsr', 'parser')).toBe('[parser], not [parsr]')
})
