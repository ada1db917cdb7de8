import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { upstreamIndexOf } from './cargo-index.js'

const line = (vers: string, yanked = false) => JSON.stringify({ name: 'a', vers, cksum: 'c', yanked })
const text = `${line('1.0.0')}\n${line('1.1.0')}\n`
const found = { document: gzipSync(text), hidden: [], kept: [], yanked: [] }
const kept = [{ version: '0.9.0', manifest: line('0.9.0'), publishedAtMs: undefined }]

test('versions that a rule holds back are yanked, so lock files still name them', () => {
  expect(upstreamIndexOf(found)).toBe(text)
  expect(upstreamIndexOf({ ...found, hidden: [{ version: '1.1.0', rule: 'fresh' }], kept })).toBe(
    `${line('1.0.0')}\n${line('1.1.0', true)}\n${line('0.9.0')}\n`,
  )
})

test('without an index, the versions that are kept here can be installed', () => {
  expect(upstreamIndexOf({ ...found, document: undefined, kept })).toBe(`${line('0.9.0')}\n`)
})
