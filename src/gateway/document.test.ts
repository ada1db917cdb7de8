import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { makeDocument, textOf } from './document.js'

test.each([0, 3, 1_000])(
  'a document of %i lines keeps its text, and no more memory than it says',
  async (lines) => {
    const text = Array.from({ length: lines }, (_, n) => `größe ${hash('sha256', String(n))}`).join('\n')
    const document = await makeDocument('text/plain', text)
    expect(await textOf(document)).toBe(text)
    expect(document.compressed.buffer.byteLength).toBe(document.sizeBytes)
  },
)
