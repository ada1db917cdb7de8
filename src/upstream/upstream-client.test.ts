import { expect, test } from 'vitest'
import { connectionReset, type Reply, ScriptedUpstream, UPSTREAM } from '../../test/sim/scripted-upstream.js'
import { pause } from '../runtime/clock.js'
import { readBody, UPSTREAM_LIMITS } from './upstream-client.js'

const scripted = (...replies: Reply[]) => new ScriptedUpstream().reply(...replies)
const timesOf = ({ requests }: ScriptedUpstream) => requests.map(({ atMs }) => atMs)

function get(script: ScriptedUpstream, path = '/x', upstream = UPSTREAM): Promise<string> {
  const request = { url: new URL(path, upstream.url).href, headers: {} }
  return script.run(
    script.client.get(upstream, request, async (response) =>
      response.status === 200 ? String(await readBody(upstream, response, 100_000)) : `${response.status}`,
    ),
  )
}

test('resets, server errors and a body that breaks off are retried, with a backoff that doubles', async () => {
  async function* broken() {
    yield Buffer.from('wh')
    throw connectionReset()
  }
  const script = scripted('reset', { status: 502 }, { body: broken() }, { status: 408 }, { body: 'whole' })
  expect(await get(script)).toBe('whole')
  expect(timesOf(script)).toEqual([0, 100, 300, 700, 1500])
  expect(script.open).toBe(0)
  expect(await script.metrics.exportPrometheus()).toContain('upstream_retries_total{upstream="main"} 4')
})

test('an answer that would be the same again is not retried, and one that is too long is refused', async () => {
  const script = scripted({ status: 404 }, { body: 'x'.repeat(100_001) })
  expect(await get(script)).toBe('404')
  await expect(get(script)).rejects.toThrow('more than 100000 bytes')
  expect([script.requests.length, script.open]).toEqual([2, 0])
})

test('an upstream is down only after requests for two addresses have used up their tries, and is still asked', async () => {
  const script = scripted('reset')
  const fail = (path: string) => expect(get(script, path)).rejects.toMatchObject({ kind: 'unreachable' })
  await fail('/a')
  expect(script.requests).toHaveLength(UPSTREAM_LIMITS.triesMax)
  await fail('/a')
  expect(script.client.isDown(UPSTREAM)).toBe(false)
  await fail('/b')
  expect(script.client.isDown(UPSTREAM)).toBe(true)
  script.requests.length = 0
  await fail('/c')
  expect(script.requests).toHaveLength(UPSTREAM_LIMITS.triesWhileDownMax)
  expect(await script.metrics.exportPrometheus()).toContain('upstream_failures_total{upstream="main"} 4')
  expect(await get(script.reply({ body: 'back' }))).toBe('back')
  expect(script.client.isDown(UPSTREAM)).toBe(false)
})

test('old failures are forgotten', async () => {
  const script = scripted('reset')
  for (const path of ['/a', '/b']) await get(script, path).catch(() => {})
  await script.pass(UPSTREAM_LIMITS.downMs)
  expect(script.client.isDown(UPSTREAM)).toBe(false)
})

test.each([
  [429, { 'retry-after': '7' }],
  [503, { 'retry-after': 'Fri, 01 Jan 1999 00:00:07 GMT', date: 'Fri, 01 Jan 1999 00:00:00 GMT' }],
  [429, { 'retry-after': 'Thu, 01 Jan 2026 00:00:07 GMT' }],
])('status %i with %o is retried when the upstream says', async (status, headers) => {
  const script = scripted({ status, headers }, { body: 'now' })
  expect(await get(script)).toBe('now')
  expect(timesOf(script)).toEqual([0, 7000])
})

test('throttling without a time is retried, and ends before a proxy gives up', async () => {
  const script = scripted({ status: 429, headers: { 'retry-after': 'soon' } })
  await expect(get(script)).rejects.toMatchObject({ kind: 'throttled' })
  expect(timesOf(script)).toEqual([0, 400, 1200, 2800, 6000])
})

test('a long Retry-After is passed on, and holds requests of its kind back for ten minutes at most', async () => {
  const script = scripted({ status: 429, headers: { 'retry-after': '86400' } }, { body: 'later' })
  const { retryAfterMsMax } = UPSTREAM_LIMITS
  await expect(get(script)).rejects.toMatchObject({ details: { waitMs: String(retryAfterMsMax) } })
  await script.pass(retryAfterMsMax - 30_000)
  await expect(get(script, '/other')).rejects.toThrow('no requests for another 30 s')
  await script.pass(25_000)
  expect(await get(script, '/other')).toBe('later')
  expect(timesOf(script)).toEqual([0, retryAfterMsMax])
})

test('a body that only trickles ends, and one that is merely slow does not', async () => {
  const script = scripted()
  async function* slow(chunkBytes: number) {
    for (let n = 0; n < 30; n++) {
      await pause(script.clock, 2_000)
      yield Buffer.alloc(chunkBytes)
    }
  }
  await expect(get(script.reply({ body: slow(1) }))).rejects.toThrow('only 10 bytes in 20 s')
  expect(await get(script.reply({ body: slow(512) }))).toHaveLength(30 * 512)
})

test('a download that loses its connection late gets one more try', async () => {
  const script = scripted()
  async function* late() {
    await pause(script.clock, 2 * UPSTREAM_LIMITS.retryWithinMs)
    yield Buffer.alloc(UPSTREAM_LIMITS.progressBytesMin)
    throw connectionReset()
  }
  expect(await get(script.reply({ body: late() }, { body: 'whole' }))).toBe('whole')
})

test('redirects have a limit, and another host gets neither the token nor a private address', async () => {
  const script = scripted({ status: 302, headers: { location: 'https://store.example.org/x' } })
  const upstream = { ...UPSTREAM, token: 'secret', mayBePrivate: true }
  await expect(get(script, '/x', upstream)).rejects.toThrow('redirects more than 5 times')
  expect(script.requests.slice(0, 2)).toMatchObject([
    { headers: { authorization: 'Bearer secret' }, mayBePrivate: true },
    { mayBePrivate: false },
  ])
  expect([script.requests[1]?.headers, script.open]).toEqual([{}, 0])
})

test('closing ends a backoff, and no request follows', async () => {
  const script = scripted({ status: 429, headers: { 'retry-after': '10' } })
  script.clock.after(1_000, () => script.client.close())
  await expect(get(script)).rejects.toMatchObject({ reason: 'SHUTTING_DOWN' })
  expect([script.clock.monotonicMs(), script.clock.pending]).toEqual([1_000, 0])
  await expect(
    get(script, '/other', { ...UPSTREAM, url: 'https://other.example.org' }),
  ).rejects.toMatchObject({ reason: 'SHUTTING_DOWN' })
  expect(script.requests).toHaveLength(1)
})

test('a Python index gets its token with Basic, and the public host of its files gets none', async () => {
  const script = scripted({ body: 'found' })
  const upstream = { ...UPSTREAM, protocol: 'pypi', token: 'secret' } as const
  for (const url of ['/simple/demo/', 'https://files.example.org/demo-1.zip'])
    await get(script, url, upstream)
  expect(script.requests.map(({ headers }) => headers?.authorization)).toEqual([
    `Basic ${btoa('__token__:secret')}`,
    undefined,
  ])
})

test('a server that an admin has named for archives may be private, and gets the token unless a redirect leads there', async () => {
  const store = 'http://store.example.org:9000'
  const upstream = { ...UPSTREAM, token: 'Basic YTpi', archiveOrigins: [store] }
  const script = scripted({ status: 302, headers: { location: `${store}/signed` } }, {})
  await get(script, '/x.tgz', upstream)
  await get(script, `${store}/x.tgz`, upstream)
  await get(script, 'http://store.example.org:9001/x.tgz', upstream)
  expect(script.requests.map(({ mayBePrivate, headers }) => [mayBePrivate, headers?.authorization])).toEqual([
    [false, 'Basic YTpi'],
    [true, undefined],
    [true, 'Basic YTpi'],
    [false, undefined],
  ])
})

test('an upstream that encrypts is asked with HTTPS, even if it names itself with http:', async () => {
  const script = scripted({})
  await get(script, 'http://npm.example.org/x.tgz')
  await get(script, 'http://other.example.org/x.tgz')
  expect(script.requests.map(({ url }) => url)).toEqual([
    'https://npm.example.org/x.tgz',
    'http://other.example.org/x.tgz',
  ])
})
