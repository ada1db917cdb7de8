import { hash } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { once } from '../runtime/streams.js'
import { strongestHash, withHash } from './integrity.js'

test('the strongest hash counts, and md5 only on request', () => {
  expect(strongestHash('sha1-AA== sha512-BB==')).toEqual({ algorithm: 'sha512', value: 'BB==' })
  expect(strongestHash('md5-CC==')).toBeUndefined()
  expect(strongestHash('md5-CC==', true)).toEqual({ algorithm: 'md5', value: 'CC==' })
})

test('bytes with the expected hash pass, and others end with an error that names theirs', async () => {
  const expected = { algorithm: 'sha512', value: hash('sha512', 'right', 'base64') } as const
  const read = (text: string) =>
    buffer(withHash(once(Buffer.from(text)), expected, (found) => new Error(found)))
  expect(String(await read('right'))).toBe('right')
  await expect(read('wrong')).rejects.toThrow(`sha512-${hash('sha512', 'wrong', 'base64')}`)
})
