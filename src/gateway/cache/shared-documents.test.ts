import { expect, test } from 'vitest'
import { makeDocument, textOf } from '../document.js'
import { SharedDocuments } from './shared-documents.js'

const secret = new Uint8Array(32).fill(1)

/** Keeps everything in memory, where a test can change it. */
function memoryCache() {
  const entries = new Map<string, Buffer>()
  return {
    entries,
    get: async (key: string) => entries.get(key),
    put: (key: string, value: Buffer) => void entries.set(key, value),
    async [Symbol.asyncDispose]() {},
  }
}

test('a gateway reads what another one made, and nothing that others wrote or moved', async () => {
  const cache = memoryCache()
  const url = () => 'https://packages.example'
  const documents = new SharedDocuments(cache, secret, url)
  const document = { ...(await makeDocument('application/json', '{"name":"web"}')), name: 'web' }
  documents.put('one', 'npm full', 'acme/web', { index: 7, accessIndex: 3 }, document)
  const found = await documents.find('one', 'npm full', 'acme/web')
  expect(found).toMatchObject({ index: 7, accessIndex: 3, document: { name: 'web', etag: document.etag } })
  expect(found && (await textOf(found.document))).toBe('{"name":"web"}')
  expect(await documents.find('two', 'npm full', 'acme/web')).toBeUndefined()
  expect(
    await new SharedDocuments(cache, secret, () => 'http://other').find('one', 'npm full', 'acme/web'),
  ).toBeUndefined()

  const [[key, value]] = [...cache.entries] as [[string, Buffer]]
  const stranger = new SharedDocuments(cache, new Uint8Array(32).fill(2), url)
  stranger.put('one', 'npm full', 'acme/web', { index: 7, accessIndex: 3 }, document)
  expect(await documents.find('one', 'npm full', 'acme/web')).toBeUndefined()
  cache.entries.set(key.replace('acme/web', 'acme/net'), value)
  expect(await documents.find('one', 'npm full', 'acme/net')).toBeUndefined()
  for (const damaged of [Buffer.alloc(0), value.subarray(0, 20), value.subarray(0, -1)]) {
    cache.entries.set(key, damaged)
    expect(await documents.find('one', 'npm full', 'acme/web')).toBeUndefined()
  }
})
