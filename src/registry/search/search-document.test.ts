import { expect, test } from 'vitest'
import { searchedAuthorForms } from './search-document.js'

test.each([
  ['Acme <dev@acme.example> (https://acme.example)', ['acme <dev@acme.example>', 'acme', 'dev@acme.example']],
  ['Acme (https://acme.example)', ['acme']],
  ['Acme (Tools) <dev@acme.example>', ['acme (tools)', 'dev@acme.example']],
  ['(unknown)', []],
])('the author %s is found by the whole entry and by %j', (author, parts) => {
  expect(searchedAuthorForms(author)).toEqual([author.toLowerCase(), ...parts])
})
