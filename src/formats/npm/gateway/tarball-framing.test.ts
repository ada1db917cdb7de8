import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { get } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newToken, publishBody } from '../../../../test/integration/gateway-fixture.js'
import { type MemoryGateway, startMemoryGateway } from '../../../../test/registry/memory-gateway.js'
import { FRAMED_BYTES_MAX } from './tarball-framing.js'

const PROXY = { 'registry-framing': 'close' }
const NPM = { 'pacote-integrity': 'sha512-any' }
const archives = new Map<string, Buffer>()
let site: MemoryGateway

beforeAll(async () => {
  site = await startMemoryGateway()
  for (const [name, sizeBytes] of Object.entries({ small: 100, large: FRAMED_BYTES_MAX })) {
    const manifest = { padding: randomBytes(sizeBytes).toString('base64') }
    const { body, archive } = await publishBody(name, '1.0.0', { manifest })
    const headers = { authorization: `Bearer ${newToken()}`, 'content-type': 'application/json' }
    const init = { method: 'PUT', headers, body: JSON.stringify(body) }
    const answer = await fetch(`${site.gateway.publicUrl}/npm/${name}`, init)
    if (!answer.ok) throw new Error(await answer.text())
    archives.set(name, Buffer.from(archive))
  }
})
afterAll(() => site?.[Symbol.asyncDispose]())

async function download(name: string, headers: Record<string, string>) {
  const url = `${site.gateway.publicUrl}/npm/${name}/-/${name}-1.0.0.tgz`
  const [answer] = await once(get(url, { headers }), 'response')
  return { headers: answer.headers, body: await buffer(answer) }
}

test('for npm behind a proxy that asks, a large tarball ends with its connection, and no shared cache keeps it', async () => {
  const { headers, body } = await download('large', { ...PROXY, ...NPM })
  expect([headers['content-length'], headers['transfer-encoding']]).toEqual([undefined, undefined])
  expect(headers).toMatchObject({ connection: 'close', 'cache-control': expect.stringMatching(/^private,/) })
  expect(body.equals(archives.get('large') as Buffer)).toBe(true)
})

test.each([
  ['a small tarball', 'small', { ...PROXY, ...NPM }],
  ['a client that names no hash', 'large', PROXY],
  ['a proxy that does not ask', 'large', NPM],
  ['a range', 'large', { ...PROXY, ...NPM, range: 'bytes=1-' }],
])('the length is sent for %s', async (_, name, given) => {
  const { headers, body } = await download(name, given)
  expect(headers).toMatchObject({ 'content-length': String(body.length), connection: 'keep-alive' })
  expect(headers['cache-control']).toMatch(/^public,/)
})
