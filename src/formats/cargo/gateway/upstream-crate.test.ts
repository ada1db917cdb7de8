import { expect, test } from 'vitest'
import { upstreamIndexOf } from './upstream-crate.js'

const line = (vers: string, yanked = false) => JSON.stringify({ name: 'a', vers, cksum: 'c', yanked })
const text = `${line('1.0.0')}\n${line('1.1.0')}\n`
const kept = [{ version: '0.9.0', manifest: line('0.9.0'), publishedAtMs: undefined }]

test('versions that a rule holds back are yanked, so lock files still name them', () => {
  expect(upstreamIndexOf(text, { hidden: [], kept: [] })).toBe(text)
  expect(upstreamIndexOf(text, { hidden: [{ version: '1.1.0', rule: 'fresh' }], kept })).toBe(
    `${line('1.0.0')}\n${line('1.1.0', true)}\n${line('0.9.0')}\n`,
  )
})

test('without an index, the versions that are kept here can be installed', () => {
  expect(upstreamIndexOf(undefined, { hidden: [], kept })).toBe(`${line('0.9.0')}\n`)
})
