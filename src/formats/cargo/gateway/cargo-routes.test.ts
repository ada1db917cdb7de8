import { randomBytes } from 'node:crypto'
import { type IncomingHttpHeaders, type OutgoingHttpHeaders, request } from 'node:http'
import { connect, type Socket } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { bodyOf, crateOf } from '../../../../test/integration/crate-fixture.js'
import { type MemoryGateway, startMemoryGateway } from '../../../../test/registry/memory-gateway.js'
import { BODIES } from '../../../gateway/edge/route-table.js'
import { formatToken } from '../../../trust/token-text.js'

const token = formatToken(randomBytes(32))
let served: MemoryGateway

beforeAll(async () => {
  served = await startMemoryGateway()
})
afterAll(async () => {
  await served?.[Symbol.asyncDispose]()
})

interface Answer {
  readonly status: number | undefined
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
  readonly text: string
}

/** Unlike fetch, this sends exactly these headers, and the length of the body. */
function call(
  method: string,
  path: string,
  headers: OutgoingHttpHeaders = {},
  body?: Uint8Array,
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const all = body === undefined ? headers : { ...headers, 'content-length': body.length }
    const sent = request(
      `${served.gateway.publicUrl}/cargo/${path}`,
      { method, headers: all },
      async (response) => {
        const chunks: Buffer[] = []
        for await (const chunk of response) chunks.push(chunk)
        const body = Buffer.concat(chunks)
        resolve({ status: response.statusCode, headers: response.headers, body, text: body.toString() })
      },
    )
    sent.on('error', reject)
    sent.end(body)
  })
}

async function publish(
  name: string,
  vers: string,
  crate?: Buffer,
  deps: readonly object[] = [],
): Promise<Answer> {
  const body = bodyOf({ name, vers, deps }, crate ?? (await crateOf(name, vers)))
  return call('PUT', 'api/v1/crates/new', { authorization: token }, body)
}

test('a publish without a Content-Type counts, and everything about the crate can be read at once', async () => {
  const crate = await crateOf('Web_App', '1.0.0+linux.5')
  expect(await publish('Web_App', '1.0.0+linux.5', crate)).toMatchObject({
    status: 200,
    text: '{"warnings":{"invalid_categories":[],"invalid_badges":[],"other":[]}}',
  })
  const index = await call('GET', 'index/we/b_/web_app')
  expect(JSON.parse(index.text)).toMatchObject({ name: 'Web_App', vers: '1.0.0+linux.5' })
  expect((await call('GET', 'index/we/b_/web_app', { 'if-none-match': index.headers.etag })).status).toBe(304)
  const file = await call('GET', 'api/v1/crates/Web_App/1.0.0+linux.5/download')
  expect(file.body.equals(crate)).toBe(true)
  expect(file.headers['content-encoding']).toBeUndefined()
})

test('the offer of HTTP/2 that cargo makes is passed over', async () => {
  const headers = {
    connection: 'Upgrade, HTTP2-Settings',
    upgrade: 'h2c',
    'http2-settings': 'AAMAAABkAAQCAAAAAAIAAAAA',
  }
  const answer = await call('GET', 'index/config.json', headers)
  const api = `${served.gateway.publicUrl}/cargo`
  expect(answer).toMatchObject({ status: 200, text: JSON.stringify({ dl: `${api}/api/v1/crates`, api }) })
})

test('a crate is only at its own path, and anything absent is 404', async () => {
  await publish('own-path', '1.0.0')
  expect((await call('GET', 'index/ow/n-/own-path')).status).toBe(200)
  for (const path of ['ow/n_/own_path', 'Ow/n-/Own-Path', 'ow/own-path', 'no/ne/none', '1/%2e', '', '2/..'])
    expect((await call('GET', `index/${path}`)).status, path).toBe(404)
  expect((await call('GET', 'api/v1/crates/none/1.0.0/download')).status).toBe(404)
  expect((await call('GET', 'api/v1/crates/own-path/2.0.0/download')).status).toBe(404)
})

test('a yank changes the line and its ETag; unyank has an empty body of type JSON', async () => {
  await publish('pulled', '1.0.0')
  const before = await call('GET', 'index/pu/ll/pulled')
  const yank = await call('DELETE', 'api/v1/crates/pulled/1.0.0/yank', { authorization: `Bearer ${token}` })
  expect(yank).toMatchObject({ status: 200, text: '{"ok":true}' })
  const yanked = await call('GET', 'index/pu/ll/pulled', { 'if-none-match': before.headers.etag })
  expect(JSON.parse(yanked.text)).toMatchObject({ yanked: true })
  const headers = { authorization: token, 'content-type': 'application/json', 'content-length': 0 }
  const unyank = await call('PUT', 'api/v1/crates/pulled/1.0.0/unyank', headers)
  expect(unyank).toMatchObject({ status: 200, text: '{"ok":true}' })
  expect((await call('GET', 'index/pu/ll/pulled')).text).toBe(before.text)
})

test('refusals have the text where cargo looks for it', async () => {
  const refused = async (answer: Promise<Answer>) => {
    const { status, text } = await answer
    return `${status} ${JSON.parse(text).errors[0].detail}`
  }
  const crate = await crateOf('once', '1.0.0')
  expect((await publish('once', '1.0.0', crate)).status).toBe(200)
  // The answer to the first attempt may have been lost.
  expect((await publish('once', '1.0.0', crate)).status).toBe(200)
  expect(await refused(publish('once', '1.0.0'))).toMatch(/^409 .*once@1\.0\.0 already exists/)
  expect(await refused(publish('ONCE', '1.0.1'))).toMatch(/^409 .*reads like crates\/once/)
  expect(await refused(publish('other', '1.0.0', crate))).toMatch(
    /^400 Cargo.toml in the archive names crates\/once/,
  )
  expect(await refused(publish('moved', '1.0.0', await crateOf('moved', '1.0.0', 'package')))).toMatch(
    /^400 .*cargo unpacks only "moved-1\.0\.0"/,
  )
  const deps = [{ name: 'far', registry: 'sparse+https://example.org/cargo/index/' }]
  expect(await refused(publish('near', '1.0.0', undefined, deps))).toMatch(/^400 the dependency far is in/)
  expect(await refused(call('PUT', 'api/v1/crates/new'))).toMatch(/^401 this needs a token/)
  expect(await refused(call('PUT', 'api/v1/crates/new', { authorization: 'secret' }))).toMatch(
    /^401 the token/,
  )
  expect(await refused(call('GET', 'api/v1/crates/a.b/owners'))).toMatch(/^400 "a.b" is not the name/)
})

test('a token cannot change owners, so the answer is the command that can', async () => {
  await publish('shared', '1.0.0')
  const { users } = JSON.parse((await call('GET', 'api/v1/crates/shared/owners')).text)
  expect(users).toEqual([
    { id: expect.any(Number), login: expect.stringMatching(/^[0-9a-f]{16}$/), name: null },
  ])
  expect(users[0].id).toBeLessThan(2 ** 32)
  const change = (method: string, names: unknown) =>
    call(
      method,
      'api/v1/crates/shared/owners',
      { authorization: token },
      Buffer.from(JSON.stringify({ users: names })),
    )
  expect((await change('PUT', ['bob'])).text).toContain('ggen-market access grant bob owner crates/shared')
  expect((await change('DELETE', [users[0].login])).text).toContain(
    `ggen-market owner remove crates/shared ${users[0].login}`,
  )
  expect(await change('DELETE', ['bob'])).toMatchObject({
    status: 404,
    text: expect.stringContaining('not an owner'),
  })
  expect(await change('PUT', [users[0].login])).toMatchObject({
    status: 200,
    text: expect.stringContaining('"ok":true'),
  })
  expect((await change('PUT', [])).status).toBe(400)
})

test('a search finds crates only, page by page', async () => {
  for (const name of ['lamp-one', 'lamp-two']) await publish(name, '1.0.0')
  const found = async (query: string) => JSON.parse((await call('GET', `api/v1/crates?${query}`)).text)
  expect(await found('q=lamp&per_page=10')).toMatchObject({ meta: { total: 2 } })
  const pages = await Promise.all([1, 2, 3].map((page) => found(`q=lamp&per_page=1&page=${page}`)))
  expect(pages.flatMap(({ crates }) => crates.map(({ name }: { name: string }) => name)).sort()).toEqual([
    'lamp-one',
    'lamp-two',
  ])
  expect(pages[0].crates[0]).toMatchObject({ max_version: '1.0.0', description: 'd' })
  expect((await found('q=lamp&per_page=-3&page=x')).crates).toHaveLength(1)
  expect((await found('q=lamp&page=99999999999999999999')).crates).toEqual([])
  expect(await found('q=license:MIT%20name:lamp%20-two')).toMatchObject({ crates: [{ name: 'lamp-one' }] })
  expect(await found('q=lamp%20-kind:library%20scope:other')).toMatchObject({ meta: { total: 0 } })
  expect((await call('GET', `api/v1/crates?q=${'a+'.repeat(5_000)}`)).status).toBe(400)
})

test('the page for people without a token names this registry', async () => {
  const page = await call('GET', 'me')
  expect(page.headers['content-type']).toBe('text/html; charset=utf-8')
  expect(page.text).toContain(`index = "sparse+${served.gateway.publicUrl}/cargo/index/"`)
})

/** Opens a publish by hand. */
async function startPublish(...headers: string[]): Promise<Socket> {
  const { port } = new URL(served.gateway.publicUrl)
  const socket = connect(Number(port), '127.0.0.1')
  socket.on('error', () => {})
  const lines = [
    'PUT /cargo/api/v1/crates/new HTTP/1.1',
    'host: localhost',
    `authorization: ${token}`,
    ...headers,
  ]
  socket.write(`${lines.join('\r\n')}\r\n\r\n`)
  return socket
}

test('a publish that is cut half-way leaves nothing behind', async () => {
  const body = bodyOf({ name: 'cut-off', vers: '1.0.0' }, await crateOf('cut-off', '1.0.0'))
  const socket = await startPublish(`content-length: ${body.length}`)
  socket.end(body.subarray(0, body.length / 2))
  await new Promise((resolve) => socket.once('close', resolve).resume())
  expect((await call('GET', 'index/cu/t-/cut-off')).status).toBe(404)
  expect((await publish('cut-off', '1.0.0')).status).toBe(200)
})

test('a body that is too large is refused and its connection closed', async () => {
  const answerTo = async (socket: Socket) => {
    let text = ''
    for await (const chunk of socket) text += chunk
    return text
  }
  const large = await startPublish(`content-length: ${BODIES.crate.bytesMax + 1}`)
  expect(await answerTo(large)).toMatch(/^HTTP\/1\.1 413 .*"detail":"the crate is too large/s)
})
