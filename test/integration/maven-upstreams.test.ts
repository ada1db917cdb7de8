// Several Maven upstreams without a group, in a private registry.
import { hash } from 'node:crypto'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { UPSTREAM_LIMITS } from '../../src/upstream/upstream-client.js'
import { DOCUMENT_LIMITS } from '../../src/upstream/upstream-documents.js'
import { AdminSite } from './admin-site.js'
import { pathOf, pomOf } from './pom-fixture.js'

const MODIFIED = 'Thu, 02 Jan 2020 12:00:00 GMT'

let site: AdminSite
/** By `/UPSTREAM/PATH`. The upstream `b` answers 401 for what it lacks. */
const files = new Map<string, string>()
const failing = new Set<string>()
const asked: string[] = []
const server = createServer(({ url = '' }, response) => {
  asked.push(url)
  const [, upstream = ''] = url.split('/')
  const body = files.get(url)
  if (/labelled.*sha1$/.test(url)) response.setHeader('content-type', 'text/html')
  if (failing.has(upstream)) response.writeHead(503).end()
  else if (body === undefined) response.writeHead(upstream === 'b' ? 401 : 404).end()
  else if (url.includes('/compressed/'))
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(body === 'no gzip' ? body : gzipSync(body))
  else response.writeHead(200, { 'last-modified': MODIFIED, 'content-length': body.length }).end(body)
})

function stock(upstream: string, id: string, ending: string, body: string, sha1 = hash('sha1', body)): void {
  files.set(`/${upstream}/${pathOf(id, ending)}`, body)
  files.set(`/${upstream}/${pathOf(id, ending)}.sha1`, sha1)
}

/** The last version is the release. */
function list(upstream: string, folder: string, ...versions: string[]): void {
  const all = versions.map((each) => `<version>${each}</version>`).join('')
  const versioning = `<release>${versions.at(-1)}</release><versions>${all}</versions>`
  files.set(
    `/${upstream}/${folder}/maven-metadata.xml`,
    `<metadata><versioning>${versioning}</versioning></metadata>`,
  )
}

const get = (id: string, ending: string) => site.said(`/maven/${pathOf(id, ending)}`)

/** Returns the release, and then all versions. */
async function listed(folder: string): Promise<string> {
  const said = await site.said(`/maven/${folder}/maven-metadata.xml`)
  return said.match(/(?<=<(release|version)>)[^<]+/g)?.join(' ') ?? said.slice(0, 3)
}

beforeAll(async () => {
  vi.spyOn(DOCUMENT_LIMITS, 'freshMs', 'get').mockReturnValue(0 as never)
  vi.spyOn(UPSTREAM_LIMITS, 'backoffFirstMs', 'get').mockReturnValue(2 as never)
  site = await AdminSite.start()
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  for (const name of ['a', 'b', 'c'])
    await site.command(
      `upstream add ${name} http://127.0.0.1:${port}/${name} --format maven --private-network`,
    )
})

afterEach(() => failing.clear())

afterAll(async () => {
  await site?.[Symbol.asyncDispose]()
  server.close().closeAllConnections()
  vi.restoreAllMocks()
})

test('lists are merged, and the release is the highest that an upstream names', async () => {
  list('a', 'org/merged', '20030203', '2.3')
  list('c', 'org/merged', '2.3', '8.1', '8.2')
  expect(await listed('org/merged')).toBe('8.2 2.3 8.1 8.2 20030203')
  const { versions } = await site.command('upstream show maven:org:merged')
  expect(versions.map(({ upstream }: { upstream: string }) => upstream).join('')).toBe('acca')
  await site.command('upstream rule bad --packages maven:org:merged --versions 8.2 --block')
  expect(await listed('org/merged')).toBe('8.1 2.3 8.1 20030203')
})

test('an outage costs no list of an earlier upstream, lets no later one stand in, and is no 404', async () => {
  list('a', 'org/early', '1')
  list('c', 'org/late', '1')
  stock('c', 'org:late:1', '.jar', 'late')
  failing.add('b')
  expect([await listed('org/early'), await listed('org/late'), await listed('org/none')]).toEqual([
    '1 1',
    '503',
    '503',
  ])
  expect(await get('org:late:1', '.jar')).toMatch(/^503/)
})

test.each(['cached', 'uncached'])(
  'beside a POM that is %s, a later upstream adds a jar only with the same POM',
  async (name) => {
    for (const version of ['1', '2', '3']) {
      stock('a', `org:${name}:${version}`, '.pom', pomOf(`org:${name}:${version}`))
      stock('c', `org:${name}:${version}`, '.jar', 'jar')
      if (name === 'cached')
        await site.client.upstreams.store('maven', `org:${name}`, `${version}/${name}-${version}.pom`)
    }
    stock('c', `org:${name}:1`, '.pom', pomOf(`org:${name}:1`))
    stock('c', `org:${name}:2`, '.pom', 'another', hash('sha1', pomOf(`org:${name}:2`)))
    expect(await get(`org:${name}:1`, '.jar')).toBe('200 jar')
    for (const version of ['2', '3'])
      expect(await get(`org:${name}:${version}`, '.jar')).toMatch(
        /^404 .*c has this file, but not the same POM/,
      )
  },
)

test('an upstream that begins to deny what it has supplied hands the name to no later one', async () => {
  for (const upstream of ['b', 'c']) list(upstream, 'org/vendor', upstream === 'b' ? '1' : '2')
  stock('b', 'org:vendor:1', '.jar', 'vendor')
  for (const version of ['2', '3']) stock('c', `org:vendor:${version}`, '.jar', 'public')
  await site.client.upstreams.store('maven', 'org:vendor', '1/vendor-1.jar')
  expect(await get('org:vendor:2', '.jar')).toBe('200 public')
  for (const path of files.keys()) if (path.startsWith('/b/org/vendor/')) files.delete(path)
  expect(await get('org:vendor:3', '.jar')).toMatch(/^503 .*--token-file/)
  expect(await listed('org/vendor')).toBe('503')
})

test('a checksum counts also if it is labelled as a web page', async () => {
  stock('a', 'org:labelled:1', '.jar', 'wrong', '0'.repeat(40))
  expect(await get('org:labelled:1', '.jar')).toMatch(/^502/)
})

test.each([
  ['plain', '.jar', '<!DOCTYPE html><title>Sign in</title>'],
  ['licensed', '.pom', '<?xml version="1.0"?>\n<!-- All rights reserved -->\n<HTML lang="en">Sign in</HTML>'],
])('a web page without its type is not cached, so the file can follow: %s', async (name, ending, page) => {
  const id = `org:${name}:1`
  stock('a', id, ending, page, page)
  expect(await get(id, ending)).toMatch(/^503 .*a web page/)
  const right = '<!-- a --><project><!-- b --><html></html></project>'
  stock('a', id, ending, right, 'none')
  expect(await get(id, ending)).toBe(`200 ${right}`)
})

test('a file that is named as a web page may be one', async () => {
  stock('a', 'org:report:1', '.html', '<html>Report</html>', 'none')
  expect(await get('org:report:1', '.html')).toBe('200 <html>Report</html>')
})

test('a 404 names the upstream that has asked for a login', async () => {
  expect(await get('org:none:1', '.pom')).toMatch(/^404 .*b answers 401.*--token-file/)
})

test('metadata and checksums count if an upstream compresses them unasked', async () => {
  list('a', 'org/compressed', '1', '2')
  expect(await listed('org/compressed')).toBe('2 1 2')
  stock('a', 'org:compressed:1', '.jar', 'right')
  stock('a', 'org:compressed:2', '.jar', 'wrong', '0'.repeat(40))
  expect(await get('org:compressed:1', '.jar')).toBe('200 right')
  expect(await get('org:compressed:2', '.jar')).toMatch(/^502/)
})

test.each([
  ['damaged', 'no gzip', /^503 .*is something else/],
  ['large', ' '.repeat(17 * 1024 * 1024), /^503 .*more than 16777216 bytes/],
])('compressed metadata that is %s fails', async (name, body, refusal) => {
  files.set(`/a/compressed/${name}/maven-metadata.xml`, body)
  expect(await site.said(`/maven/compressed/${name}/maven-metadata.xml`)).toMatch(refusal)
})

test('an empty file is cached, and a file keeps the time of its upstream', async () => {
  stock('a', 'org:empty:1', '.txt', '', 'none')
  await site.client.upstreams.store('maven', 'org:empty', '1/empty-1.txt')
  failing.add('a')
  const answer = await site.get(`/maven/${pathOf('org:empty:1', '.txt')}`)
  expect([answer.status, await answer.text(), answer.headers.get('last-modified')]).toEqual([
    200,
    '',
    MODIFIED,
  ])
})

test('a snapshot without build numbers follows its upstream, and its last content serves during an outage', async () => {
  const id = 'org:nightly:1.0-SNAPSHOT'
  let cachedBytes = 0
  for (const content of ['first', 'other']) {
    stock('a', id, '.jar', content)
    expect(await get(id, '.jar')).toBe(`200 ${content}`)
    cachedBytes += content.length
    await expect.poll(() => site.cachedBytes('maven', 'org:nightly'), { timeout: 30_000 }).toBe(cachedBytes)
  }
  failing.add('a')
  const answer = await site.get(`/maven/${pathOf(id, '.jar')}`)
  expect([await answer.text(), answer.headers.get('cache-control')]).toEqual([
    'other',
    expect.stringContaining('no-cache'),
  ])
  files.delete(`/a/${pathOf(id, '.jar')}`)
  failing.clear()
  expect(await get(id, '.jar')).toBe('200 other')
})

test('a file with a wrong checksum passes only by a later rule for exactly its version, and only with the refused bytes', async () => {
  const id = 'org:bom:1.7'
  const allow = (rule: string, packages: string, versions: string) =>
    site.command(`upstream rule ${rule} --packages ${packages} --versions ${versions} --allow`)
  stock('a', id, '.pom', 'checked', '0'.repeat(40))
  await allow('older', 'maven:org:bom', '1.7')
  expect(await get(id, '.pom')).toMatch(new RegExp(`^502 .*${hash('sha256', 'checked')}`))
  await allow('any-name', 'maven:org.*', '1.7')
  await allow('any-version', 'maven:org:bom', '[1,2)')
  expect(await get(id, '.pom')).toMatch(/^502/)

  await allow('checked', 'maven:org:bom', '1.7')
  stock('a', id, '.pom', 'changed', '0'.repeat(40))
  await get(id, '.pom')
  const [command = ''] = /upstream rule checksum-.* --allow/.exec(await get(id, '.pom')) ?? []
  await site.command(command)
  expect([await get(id, '.pom'), await get(id, '.pom.sha1')]).toEqual([
    '200 changed',
    `200 ${hash('sha1', 'changed')}`,
  ])
})

test('a restriction ends the merge of a name, and no upstream hears of it', async () => {
  const { token } = await site.command('token create uploads --role publisher')
  list('a', 'com/secret/lib', '1')
  await site.command('upstream unhide maven:com.secret:lib --merge')
  const upload = { method: 'PUT', body: 'own', headers: { authorization: `Bearer ${token}` } }
  await site.said(`/maven/${pathOf('com.secret:lib:2-20260101.120000-1', '.jar')}`, upload)
  expect(await listed('com/secret/lib')).toBe('1 1 2-SNAPSHOT')
  asked.length = 0
  expect(await get('com.secret:lib:2-SNAPSHOT', '.jar')).toBe('200 own')
  expect(await listed('com/secret/lib/2-SNAPSHOT')).toBe('2-SNAPSHOT')
  await site.command('access restrict maven:com.secret.*')
  expect(await listed('com/secret/lib')).toBe('2-SNAPSHOT')
  expect(asked).toEqual([])
})

test('no name below a freed one leaves its reserved prefix', async () => {
  await site.command('upstream reserve maven:com.acme.*')
  await site.command('upstream unhide maven:com.acme:oss')
  asked.length = 0
  for (const path of ['hidden/ivy.xml', 'hidden/1/hidden-1.jar', 'hidden/maven-metadata.xml'])
    expect(await site.said(`/maven/com/acme/oss/${path}`)).toMatch(/^404/)
  expect(asked).toEqual([])
})

test('a group lets its first member with a name supply all versions, unless it merges every name', async () => {
  list('a', 'org/grouped', '1', '2')
  list('c', 'org/grouped', '2')
  for (const upstream of ['a', 'c']) stock(upstream, 'org:grouped:2', '.jar', upstream)
  await site.command('upstream group java c b a')
  expect(await listed('org/grouped')).toBe('2 2')
  await site.command('upstream group java c b a --merge *')
  expect([await listed('org/grouped'), await get('org:grouped:2', '.jar')]).toEqual(['2 1 2', '200 c'])
})
