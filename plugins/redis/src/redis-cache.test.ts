import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:tls'
import { afterEach, expect, test, vi } from 'vitest'
import { RedisServer } from '../test/redis-server.mjs'
import { withRedis } from './index.js'
import { SENDING_BYTES_MAX } from './redis-cache.js'

/** A busy machine makes Redis look slow, and then it gets a pause. */
const PATIENCE_MS = 60_000
vi.setConfig({ testTimeout: 4 * PATIENCE_MS })

const opened = []
afterEach(async () => {
  for (const each of opened.splice(0)) await each()
})

async function startRedis(settings) {
  const server = await RedisServer.start(settings)
  opened.push(() => server.stop())
  return server
}

function open(url) {
  const lines = []
  const log = (fields, message) => lines.push(`${message} ${JSON.stringify(fields)}`)
  const logger = { debug: log, info: log, warn: log, error: log }
  const cache = withRedis(url).openCache({ logger })
  opened.push(() => cache[Symbol.asyncDispose]())
  return { cache, lines }
}

/** Asks until the cache has it. */
const found = (cache, key) => expect.poll(async () => String(await cache.get(key)), { timeout: PATIENCE_MS })

/** Keeps something as soon as Redis is there. */
async function keep(cache, key, value) {
  const attempt = async () => {
    cache.put(key, Buffer.from(value))
    return String(await cache.get(key))
  }
  await expect.poll(attempt, { timeout: PATIENCE_MS }).toBe(value)
}

test('what one gateway keeps, another finds', async () => {
  const { url } = await startRedis()
  const [{ cache: one }, { cache: other }] = [open(url), open(url)]
  await keep(one, 'a', 'text')
  await found(other, 'a').toBe('text')
  const bytes = randomBytes(50_000)
  one.put('b', bytes)
  const isSame = async () => (await other.get('b'))?.equals(bytes)
  await expect.poll(isSame, { timeout: PATIENCE_MS }).toBe(true)
  expect(await other.get('c')).toBeUndefined()
})

test('entries end by themselves', async () => {
  const server = await startRedis()
  const { cache } = open(server.url)
  await keep(cache, 'a', 'text')
  expect(await server.ask('TTL', 'ggen-market:a')).toBeGreaterThan(60_000)
})

test('a Redis that is away at the start, or killed, is used as soon as it is there', async () => {
  const server = await startRedis()
  await server.stop()
  const { cache, lines } = open(server.url)
  expect(await cache.get('a')).toBeUndefined()
  cache.put('a', Buffer.from('lost'))
  await expect.poll(() => lines.join(), { timeout: PATIENCE_MS }).toContain('ECONNREFUSED')
  await server.start()
  await keep(cache, 'a', 'one')
  await server.stop()
  expect(await cache.get('a')).toBeUndefined()
  await server.start()
  await keep(cache, 'a', 'two')
  expect(lines.filter((line) => line.includes('answers again'))).toHaveLength(2)
})

test('a Redis that hangs costs one short wait, and none after it', async () => {
  const server = await startRedis()
  const { cache } = open(server.url)
  await keep(cache, 'a', 'text')
  server.hang()
  expect(await Promise.all([cache.get('a'), cache.get('a')])).toEqual([undefined, undefined])
  // Without a wait, the answer is there before anything else happens.
  const first = await Promise.race([cache.get('a').then(() => 'answer'), new Promise(setImmediate)])
  expect(first).toBe('answer')
  server.resume()
  await found(cache, 'a').toBe('text')
})

test('a full Redis still gives what it has', async () => {
  const server = await startRedis({ maxmemory: '3mb' })
  const { cache, lines } = open(server.url)
  await keep(cache, 'a', 'text')
  const fill = () => {
    cache.put(`large ${randomBytes(8).toString('hex')}`, randomBytes(200_000))
    return lines.join()
  }
  await expect.poll(fill, { timeout: PATIENCE_MS }).toContain('maxmemory')
  await found(cache, 'a').toBe('text')
})

test('what is on its way to Redis is limited, and the rest is not kept', async () => {
  const server = await startRedis()
  const { cache } = open(server.url)
  await keep(cache, 'a', 'text')
  const value = Buffer.alloc(100_000)
  // All in one turn, so none has arrived before the last is refused. If the connection breaks, the same ones are sent again.
  const fill = () => {
    for (let n = 0; n < 20; n++) cache.put(`large ${n}`, value)
    return server.ask('DBSIZE')
  }
  const sentMax = Math.floor(SENDING_BYTES_MAX / value.length)
  await expect.poll(fill, { timeout: PATIENCE_MS }).toBe(1 + sentMax)
  expect(await server.ask('EXISTS', `ggen-market:large ${sentMax}`)).toBe(0)
})

test('a wrong password is reported once, without the password', async () => {
  const server = await startRedis({ requirepass: 'right-one' })
  const { cache, lines } = open(server.url.replace('right-one', 'wrong-one'))
  await expect.poll(() => lines.join(), { timeout: PATIENCE_MS }).toContain('WRONGPASS')
  expect(await cache.get('a')).toBeUndefined()
  expect(lines).toHaveLength(1)
  expect(lines.join()).not.toMatch(/(wrong|right)-one/)
  await keep(open(server.url).cache, 'a', 'text')
})

test('an entry of another type is none', async () => {
  const server = await startRedis()
  const { cache } = open(server.url)
  await keep(cache, 'a', 'text')
  await server.ask('LPUSH', 'ggen-market:b', 'item')
  expect(await cache.get('b')).toBeUndefined()
  await found(cache, 'a').toBe('text')
})

test.each([
  '',
  'cache.example',
  'http://cache.example',
  'redis://',
  'redis://cache.example:port',
  'redis://:se/cret@cache.example',
  'redis://:se%cret@cache.example',
  'redis://:secret@cache.example/first',
  'redis://:secret@cache.example?db=1',
])('%s is refused, and no part of a password is shown', (url) => {
  const attempt = () => withRedis(url)
  expect(attempt).toThrow(expect.objectContaining({ reason: 'CONFIG_INVALID' }))
  expect(attempt).toThrow(expect.not.objectContaining({ message: expect.stringMatching(/cret/) }))
})

test('the place names the server alone', () => {
  expect(withRedis('rediss://ada:secret@cache.example:6380/2').place).toBe('the Redis at cache.example:6380')
  expect(withRedis('redis://[::1]').place).toBe('the Redis at [::1]')
})

test('an encrypted connection names its server, by which proxies route', async () => {
  const server = createServer({
    SNICallback: (name, done) => {
      server.emit('named', name)
      done(new Error('no certificate'))
    },
  })
  await once(server.listen(0, 'localhost'), 'listening')
  opened.push(() => server.close())
  open(`rediss://localhost:${server.address().port}`)
  expect(await Promise.race([once(server, 'named'), once(server, 'tlsClientError')])).toEqual(['localhost'])
})

test('a takedown removes all entries of gateways and no others, once Redis is there', async () => {
  const server = await startRedis()
  const { cache } = open(server.url)
  expect(await cache.clear()).toBe(false)
  await keep(cache, 'a', 'text')
  await server.ask(
    'MSET',
    'other',
    '1',
    ...Array.from({ length: 2_500 }, (_, i) => [`ggen-market:${i}`, '1']).flat(),
  )
  await expect.poll(() => cache.clear(), { timeout: PATIENCE_MS }).toBe(true)
  expect(await server.ask('KEYS', '*')).toEqual(['other'])
})
