import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gunzipSync, gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { type Reply, ScriptedUpstream, UPSTREAM } from '../../test/sim/scripted-upstream.js'
import { newPool } from '../../test/workers/new-pool.js'
import { toNamePattern, toUpstreamName } from '../access/upstream/upstream.js'
import { pause } from '../runtime/clock.js'
import { IN_PLACE_BYTES_MAX } from '../runtime/content/in-place.js'
import { silentLogger } from '../runtime/logger.js'
import { silentMetrics } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import { NodeOutbound } from '../runtime/outbound/node-outbound.js'
import { UPSTREAM_LIMITS, UpstreamClient } from './upstream-client.js'
import { DOCUMENT_LIMITS, type FindOptions, UpstreamDocuments } from './upstream-documents.js'

test('a large document is read in a worker, and asked for once', async () => {
  const versions = {
    '1.0.0': { name: 'x', version: '1.0.0', scripts: { install: 'make' }, dist: { tarball: 'http://a/x' } },
  }
  let asked = 0
  const server = createServer((_, response) => {
    asked++
    response.end(JSON.stringify({ name: 'x', versions }).padEnd(IN_PLACE_BYTES_MAX + 1))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const outbound = new NodeOutbound()
  await using content = newPool()
  const parts = {
    outbound,
    clock: nodeClock,
    random: nodeRandom,
    logger: silentLogger,
    metrics: silentMetrics,
  }
  const documents = new UpstreamDocuments({ client: new UpstreamClient(parts), clock: nodeClock, content })
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const upstream = {
    upstream: toUpstreamName('u'),
    protocol: 'npm',
    url,
    packages: [toNamePattern('*')],
    mayBePrivate: true,
  } as const
  const outcome = await Promise.all([documents.find(upstream, 'x'), documents.find(upstream, 'x')])
  outbound.close()
  server.close()
  expect(outcome[0]).toBe(outcome[1])
  expect(outcome[0]).toMatchObject({ kind: 'document', versions: [{ version: '1.0.0' }] })
  const { document } = outcome[0] as { document: Uint8Array }
  expect(JSON.parse(gunzipSync(document).toString()).versions).toEqual(versions)
  // Its length is what counts towards the limit of memory.
  expect(document.buffer.byteLength).toBe(document.length)
  expect(asked).toBe(1)
})

function documentWith(...numbers: string[]): { readonly body: string } {
  const entries = numbers.map((version) => [
    version,
    { name: 'x', version, dist: { tarball: 'https://a/x' } },
  ])
  return { body: JSON.stringify({ name: 'x', versions: Object.fromEntries(entries) }) }
}

function scripted(...replies: Reply[]) {
  const script = new ScriptedUpstream().reply(...replies)
  const documents = new UpstreamDocuments(script)
  const find = (name = 'x', options: FindOptions = {}, upstream = UPSTREAM) =>
    script.run(documents.find(upstream, name, options))
  return { script, find }
}

test('an archive that a mirror names at the public registry comes from the mirror', async () => {
  const dist = { tarball: 'https://registry.npmjs.org/x/-/x-1.0.0.tgz' }
  const versions = { '1.0.0': { name: 'x', version: '1.0.0', dist } }
  const { script, find } = scripted({ body: JSON.stringify({ name: 'x', versions }) })
  const { document } = (await find()) as { document: Uint8Array }
  const source = await new UpstreamDocuments(script).sourceOf(UPSTREAM, document, '1.0.0')
  expect(source?.url).toBe(`${UPSTREAM.url}/x/-/x-1.0.0.tgz`)
})

test.each<Reply>(['reset', 'silence', { status: 429 }, { status: 500 }, { status: 401 }, { body: '<html>' }])(
  'after %o, the last whole document serves, until the upstream has a new one',
  async (failure) => {
    const { script, find } = scripted(documentWith('1.0.0', '2.0.0'), failure)
    await find()
    await script.pass(DOCUMENT_LIMITS.freshMs)
    expect(await find()).toMatchObject({
      versions: { length: 2 },
      staleBecause: { reason: 'UPSTREAM_FAILED' },
    })
    expect(script.requests.at(-1)?.atMs).toBeLessThanOrEqual(
      DOCUMENT_LIMITS.freshMs + DOCUMENT_LIMITS.refreshRetryMs,
    )
    script.reply(documentWith('1.0.0', '2.0.0', '3.0.0'))
    const fresh = await find()
    expect(fresh).toMatchObject({ versions: { length: 3 } })
    expect(fresh).not.toHaveProperty('staleBecause')
  },
)

test('while the upstream is down, only a caller without a fallback waits for it', async () => {
  const { script, find } = scripted('silence')
  for (const name of ['a', 'b']) await find(name)
  const waitedMs = async (name: string, options: FindOptions) => {
    const beganMs = script.clock.monotonicMs()
    expect(await find(name, options)).toMatchObject({ kind: 'away', error: { kind: 'timeout' } })
    return script.clock.monotonicMs() - beganMs
  }
  expect(await waitedMs('c', { hasFallback: true })).toBe(DOCUMENT_LIMITS.waitWhileDownMs)
  expect(await waitedMs('d', {})).toBe(UPSTREAM_LIMITS.silenceMs)
})

test('a caller gives up on a long download, which goes on for the next one', async () => {
  const { script, find } = scripted()
  async function* slow() {
    await pause(script.clock, DOCUMENT_LIMITS.waitMs + 1)
    yield Buffer.from(documentWith('1.0.0').body.padEnd(UPSTREAM_LIMITS.progressBytesMin))
  }
  script.reply({ body: slow() })
  expect(await find()).toMatchObject({ error: { message: expect.stringContaining('not ended after 50 s') } })
  expect(await find()).toMatchObject({ kind: 'document' })
  expect(script.requests).toHaveLength(1)
})

const JAR = { name: 'g:a', version: '1/a-1.jar' }
const ZIP = { name: 'example.org/a', version: 'v1.0.0.zip' }
const CENTRAL = { url: 'https://repo.maven.apache.org/maven2' }

test.each([
  ['maven', { status: 401 }, {}, 'absent'],
  ['maven', { status: 401 }, { token: 't' }, 'away'],
  ['maven', { status: 409 }, { token: 't' }, 'absent'],
  ['maven', { status: 403 }, {}, 'absent'],
  ['maven', { status: 403 }, CENTRAL, 'away'],
  ['maven', { status: 404 }, CENTRAL, 'absent'],
  ['maven', { status: 416 }, {}, 'document'],
  ['go', { status: 401 }, {}, 'away'],
  ['go', { status: 403 }, { url: 'https://proxy.golang.org' }, 'away'],
  ['go', { status: 404, body: 'not found: fetch timed out' }, {}, 'away'],
  ['go', { status: 410, body: 'not found: unknown revision' }, {}, 'absent'],
] as const)('for a file of %s, %j with %j counts as %s', async (protocol, reply, settings, kind) => {
  const script = new ScriptedUpstream().reply(reply)
  const upstream = { ...UPSTREAM, protocol, ...settings }
  const answer = await script.run(new UpstreamDocuments(script).find(upstream, protocol === 'go' ? ZIP : JAR))
  expect(answer.kind).toBe(kind)
})

test('a caller waits for a file that an upstream may have to build, but not while that is down', async () => {
  const script = new ScriptedUpstream().reply('silence')
  const documents = new UpstreamDocuments(script)
  const find = (name: string) => documents.find({ ...UPSTREAM, protocol: 'maven' }, { ...JAR, name })
  await script.run(Promise.all([find('g:a'), find('g:b')]))
  expect(script.clock.monotonicMs()).toBe(DOCUMENT_LIMITS.waitForBuildMs)
  await script.pass(0)
  await script.run(find('g:c'))
  expect(script.clock.monotonicMs()).toBe(DOCUMENT_LIMITS.waitForBuildMs + UPSTREAM_LIMITS.silenceMs)
})

test('two upstreams at one address share no answers', async () => {
  const { find } = scripted({ status: 404 }, documentWith('1.0.0'))
  const kindAt = async (name: string) => (await find('x', {}, { ...UPSTREAM, upstream: name as never })).kind
  expect([await kindAt('one'), await kindAt('other')]).toEqual(['absent', 'document'])
})

test('404 is doubtful only as the answer to a token', async () => {
  const { find } = scripted({ status: 404 })
  expect(await find('a')).toEqual({ kind: 'absent', isDoubtful: false })
  expect(await find('b', {}, { ...UPSTREAM, token: 't' })).toEqual({ kind: 'absent', isDoubtful: true })
})

test('403 is a doubtful absence only from a Python index without a token, for a project that it never listed', async () => {
  const index = { ...UPSTREAM, protocol: 'pypi' } as const
  const { script, find } = scripted(
    { body: '{"files":[{"filename":"known-1.0.tar.gz","url":"/k","hashes":{}}]}' },
    { status: 403 },
  )
  await find('known', {}, index)
  expect(await find('a', {}, index)).toEqual({ kind: 'absent', isDoubtful: true })
  expect(await find('b', {}, { ...index, token: 't' })).toMatchObject({ kind: 'away' })
  expect(await find('c')).toMatchObject({ kind: 'away' })
  await script.pass(DOCUMENT_LIMITS.freshMs)
  expect(await find('known', {}, index)).toMatchObject({ staleBecause: { reason: 'UPSTREAM_FAILED' } })
})

test.each([true, false])(
  'with auth-required: %s, that decides whether crates on another host get the token',
  async (required) => {
    const line = JSON.stringify({ name: 'x', vers: '1.0.0', cksum: 'ab' })
    const settings = JSON.stringify({ dl: 'https://dl.example.org', 'auth-required': required })
    const redirect = { status: 302, headers: { location: 'https://store.example.org/x' } }
    const script = new ScriptedUpstream().reply({ body: settings }, redirect, {})
    const upstream = { ...UPSTREAM, protocol: 'cargo', token: 'secret' } as const
    const source = await new UpstreamDocuments(script).sourceOf(upstream, gzipSync(line), '1.0.0')
    const address = typeof source?.url === 'function' ? await source.url() : expect.fail()
    await script.client.get(upstream, { ...address, headers: {} }, async () => {})
    expect(script.requests.map(({ url, headers }) => [new URL(url).host, headers?.authorization])).toEqual([
      ['npm.example.org', 'secret'],
      ['dl.example.org', required ? 'secret' : undefined],
      ['store.example.org', undefined],
    ])
  },
)

test.each<[Reply[], string]>([
  [[{}], 'document'],
  [[{ status: 404 }], 'absent'],
  [[{ status: 500 }], 'away'],
])("after %j, an upstream's checksum database counts as %s", async (replies, kind) => {
  const answer = await scripted(...replies).find(
    'sum.golang.org@supported',
    {},
    { ...UPSTREAM, protocol: 'go' },
  )
  expect(answer.kind).toBe(kind)
})
