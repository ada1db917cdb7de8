import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { toArchiveOrigins } from '../../access/upstream/upstream.js'
import { addressIn, originIn } from '../../client/typed-upstream.js'
import { readUpstreamToken } from './upstream-address.js'

async function tokenOf(text: string, more = {}): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ggen-token-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const tokenFile = join(folder, 'token')
  await writeFile(tokenFile, text)
  return String(await readUpstreamToken({ tokenFile, ...more }))
}

test('a file has a token, a whole header, or the password of a user', async () => {
  expect(await tokenOf('abc\n')).toBe('abc')
  expect(await tokenOf('Bearer abc\n')).toBe('Bearer abc')
  // The examples of RFC 7617.
  expect(await tokenOf('open sesame\n', { user: 'Aladdin' })).toBe('Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==')
  expect(await tokenOf('123£', { user: 'test' })).toBe('Basic dGVzdDoxMjPCow==')
})

test('what no header can hold is refused before it is signed', async () => {
  for (const text of ['a\nb', 'a b c', 'é', 'a'.repeat(4097)])
    await expect(tokenOf(text)).rejects.toMatchObject({ reason: 'FILE_INVALID' })
  await expect(tokenOf('a', { user: 'a:b' })).rejects.toMatchObject({ field: '--user' })
  await expect(readUpstreamToken({ user: 'a' })).rejects.toMatchObject({ field: '--user' })
})

test('an address with a password is refused without it', () => {
  expect(() => addressIn('https://ada:secret@npm.example.org')).toThrow(/^https:\/\/\[redacted\]@npm/)
  expect(addressIn('sparse+https://npm.example.org/@acme/')).toBe('https://npm.example.org/@acme')
})

test('servers for archives are origins, and at most eight', () => {
  const origins = (...texts: string[]) => toArchiveOrigins(texts.map(originIn), 'field')
  expect(origins('Store.example.org:443', ' http://[::1]:9000/bucket/')).toEqual([
    'https://store.example.org',
    'http://[::1]:9000',
  ])
  for (const text of ['', 'ftp://a', '*.example.org']) expect(() => origins(text)).toThrow('not the address')
  expect(() => origins(...Array(9).fill('a'))).toThrow('the limit is 8')
})
