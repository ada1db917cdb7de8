import { expect, test } from 'vitest'
import { readInParts } from './document-parts.js'

/** Answers each call with two letters of the next text. */
function asking(...texts: string[]) {
  return async (offset: number) => {
    const text = texts.shift() ?? ''
    const document = Buffer.from(text.slice(offset, offset + 2))
    return { revision: text, document, documentBytes: text.length }
  }
}

test('parts of two revisions are never mixed', async () => {
  const { revision, document } = await readInParts(asking('aaaaa', 'aaaaa', ...Array(4).fill('bcdef')))
  expect([revision, String(document)]).toEqual(['bcdef', 'bcdef'])
})

test('a document that keeps changing is given up', async () => {
  const texts = Array.from({ length: 20 }, (_, n) => `text ${n}`)
  await expect(readInParts(asking(...texts))).rejects.toThrow('changed 4 times')
})
