import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import type { Shell } from '../command-context.js'
import { advisoryRecords } from './advisory-files.js'

const LINE = '{"summary":"Lücke \ufffd"}\n'
const READ = { value: JSON.parse(LINE) }

/** Pieces end inside characters. */
async function recordsOf(bytes: Buffer) {
  const pieces = Array.from({ length: Math.ceil(bytes.length / 3) }, (_, at) =>
    bytes.subarray(3 * at, 3 * at + 3),
  )
  const shell = { stdin: Readable.from(pieces) } as unknown as Shell
  const records = []
  for await (const { name: _, ...record } of advisoryRecords(shell, ['-'], async function* () {}))
    records.push(record)
  return records
}

test.each(['utf8', 'utf16le'] as const)('%s with a byte-order mark is read', async (encoding) => {
  expect(await recordsOf(Buffer.from(`\ufeff${LINE}`, encoding))).toEqual([READ])
})

test('a record in a code page is refused with its cause, and the others are read', async () => {
  const bytes = Buffer.concat([Buffer.from('{"summary":"Lücke"}\n', 'latin1'), Buffer.from(LINE)])
  expect(await recordsOf(bytes)).toEqual([{ problem: expect.stringContaining('not UTF-8') }, READ])
})
