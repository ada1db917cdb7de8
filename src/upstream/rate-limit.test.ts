import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { readRateLimit } from './rate-limit.js'

const read = (status: number, headers: Record<string, string>, text = '') =>
  readRateLimit({ status, headers, body: Readable.from([Buffer.from(text)]) }, 0)

test('only status 429, or a server error with Retry-After, is a rate limit', async () => {
  expect([await read(403, { 'retry-after': '1' }), await read(503, {})]).toEqual([undefined, undefined])
  expect(await read(503, { 'retry-after': '1.5' })).toMatchObject({ waitMs: 1500, isUsedUp: false })
})

test.each([
  ['OCI', '{"errors":[{"code":"TOOMANYREQUESTS","message":"Slow down."}]}', 'Slow down.'],
  ['cargo', '{"errors":[{"detail":"Slow down."}]}', 'Slow down.'],
  ['npm', '{"error":"Slow down."}', 'Slow down.'],
  ['text with control characters', 'Slow\r\n\u001b[2Jdown.\n', 'Slow [2Jdown.'],
  ['long text', 'x'.repeat(5000), 'x'.repeat(300)],
  ['a web page', '<html>Slow down.</html>', undefined],
  ['other JSON', '{"errors":[null],"error":{}}', undefined],
  ['null', 'null', undefined],
])('the reason in %s', async (_, text, reason) => {
  expect((await read(429, {}, text))?.reason).toBe(reason)
})

test.each([
  [{ 'ratelimit-remaining': '0;w=21600' }, '', true],
  [{}, 'You have reached your unauthenticated pull rate limit.', true],
  [{ 'ratelimit-remaining': '0;w=60' }, '', false],
  [{ 'ratelimit-remaining': '10;w=21600' }, '', false],
])('a quota with %o and "%s" is used up: %s', async (headers, text, isUsedUp) => {
  expect(await read(429, headers, text)).toMatchObject({ isUsedUp })
})
