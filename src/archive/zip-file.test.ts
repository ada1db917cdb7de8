import { zipSync } from 'fflate'
import { expect, test } from 'vitest'
import { fileInMemory } from './stored-file.js'
import { zippedFiles } from './zip-file.js'

test('a file at the limit is unpacked, and one with a byte more is not', async () => {
  const archive = zipSync({ over: new Uint8Array(1_001), within: new Uint8Array(1_000) })
  const files = []
  for await (const file of zippedFiles(fileInMemory(archive), 1_000)) files.push(file)
  expect(files).toMatchObject([
    { name: 'over', problem: 'it has more than 1000 bytes' },
    { name: 'within', bytes: Buffer.alloc(1_000) },
  ])
})
