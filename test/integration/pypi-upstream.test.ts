import { hash, randomBytes } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { toAccountName } from '../../src/access/account-name.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Gateway } from '../../src/gateway/gateway.js'
import { EVICTION_LIMITS } from '../../src/registry/upstream/evictor.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { UPSTREAM_LIMITS } from '../../src/upstream/upstream-client.js'
import { DOCUMENT_LIMITS } from '../../src/upstream/upstream-documents.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { Halting } from './faulty-upstream.js'
import { startGateway } from './gateway-fixture.js'
import { newSigner } from './package-fixture.js'
import { eventually, TestCluster } from './test-cluster.js'
import {
  addDistribution,
  type DistributionOptions,
  metadataOf,
  sdistOf,
  wheelOf,
  zipOf,
} from './wheel-fixture.js'

const JSON_TYPE = 'application/vnd.pypi.simple.v1+json'
const OLD = '2020-01-01T00:00:00.123456Z'
const ada = newSigner()
let cluster: TestCluster
let client: MarketplaceClient
let gateway: Gateway

/** What the index and its file server answer, by path. */
const served = new Map<string, string | Uint8Array>()
const failing = new Set<string>()
const listed = new Map<string, object[]>()
const asked: { path: string; authorization: string | undefined }[] = []
let isDown = false
let halting = new Halting()
const servers = [createServer(answer), createServer(answer)] as const
const urlOf = (at: 0 | 1) => `http://127.0.0.1:${(servers[at].address() as AddressInfo).port}`

function answer(request: IncomingMessage, response: ServerResponse): void {
  const { url = '', headers } = request
  const path = decodeURIComponent(url)
  asked.push({ path, authorization: headers.authorization })
  const files = listed.get(path)
  const body = files ? JSON.stringify({ files }) : served.get(path)
  if (isDown) response.destroy()
  else if (path.includes('denied')) response.writeHead(403).end()
  else if (/^\/(late|unhashed)-.*whl$/.test(path)) halting.send(Buffer.from(body ?? ''), response, request)
  else if (failing.has(path)) response.writeHead(500).end()
  else if (path === '/simple/moved/') response.writeHead(302, { location: '/other/place/moved/' }).end()
  else response.writeHead(body === undefined ? 404 : 200).end(body)
}

/** Lists a file as PyPI does. @returns its name */
function offer(options: DistributionOptions, more: object = {}, { name, bytes } = wheelOf(options)): string {
  const metadata = name.endsWith('.whl') ? metadataOf(options) : undefined
  served.set(`/${name}`, bytes)
  if (metadata) served.set(`/${name}.metadata`, metadata)
  const page = `/simple/${options.name}/`
  const file = {
    filename: name,
    url: `${urlOf(1)}/${name}`,
    hashes: { sha256: hash('sha256', bytes) },
    size: bytes.length,
    'upload-time': OLD,
    'core-metadata': metadata && { sha256: hash('sha256', metadata) },
  }
  listed.set(page, [...(listed.get(page) ?? []), { ...file, ...more }])
  return name
}

const admin = () => ({ endpoints: cluster.endpoints, work: join(cluster.folder, 'admin') })
const command = async (line: string) => (await runCommand(line.split(' '), admin())).json
const get = (path: string, init?: RequestInit) => fetch(`${gateway.publicUrl}/pypi/${path}`, init)
const page = (name: string) => get(`simple/${name}/`, { headers: { accept: JSON_TYPE } })
const project = async (name: string) =>
  (await (await page(name)).json()) as { versions: string[]; files: { filename: string }[] }
const namesOn = async (name: string) => (await project(name)).files.map(({ filename }) => filename)
const wasAsked = (part: string) => asked.some(({ path }) => path.includes(part))
const said = async (answer: Promise<Response>) => `${(await answer).status} ${await (await answer).text()}`

/** Downloads a file, and waits until it is stored. */
async function cache(name: string, file: string): Promise<void> {
  const bytes = Buffer.from(await (await get(`files/${name}/${encodeURIComponent(file)}`)).arrayBuffer())
  expect(hash('sha256', bytes)).toBe(hash('sha256', served.get(`/${file}`) ?? ''))
  await eventually(`${file} is stored`, async () => (await evictable()).includes(file) || undefined)
}

async function evictable(): Promise<string[]> {
  return (await client.upstreams.cache({ sizeBytesMax: 1 })).evictable.map(({ version }) => version)
}

beforeAll(async () => {
  vi.spyOn(DOCUMENT_LIMITS, 'freshMs', 'get').mockReturnValue(0 as never)
  vi.spyOn(UPSTREAM_LIMITS, 'triesMax', 'get').mockReturnValue(1 as never)
  vi.spyOn(EVICTION_LIMITS, 'lookMs', 'get').mockReturnValue(100 as never)
  for (const server of servers) await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  cluster = await TestCluster.start(1)
  client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(ada).build()
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await client.access.change(ada, changes.claim('ada'), secret.trim())
  const publicKey = Buffer.from((await command('keys generate')).publicKey, 'hex')
  await client.access.change(ada, { action: 'addKey', name: toAccountName('ada'), publicKey })
  await command('login')
  served.set('/simple/', '<html></html>')
  const added = await command(
    `upstream add pypi ${urlOf(0)}/simple/ --pypi --private-network --archive-host ${urlOf(1)}`,
  )
  expect(added).toMatchObject({ protocol: 'pypi', trial: { outcome: 'works' } })
  gateway = await startGateway(cluster.endpoints, silentLogger)
})

afterAll(async () => {
  await gateway?.[Symbol.asyncDispose]()
  await client?.close()
  await cluster?.[Symbol.asyncDispose]()
  for (const server of servers) server.close().closeAllConnections()
  vi.restoreAllMocks()
})

test('a page passes on what installers need with links to this registry, and metadata comes without its wheel', async () => {
  const options = { name: 'demo', version: '1.0+cpu' }
  const file = offer(options, { 'requires-python': '>=3.9', yanked: 'broken' })
  offer(options, { filename: 'other-1.0.tar.gz' })
  const url = `../../files/demo/${encodeURIComponent(file)}`
  expect(await project('demo')).toMatchObject({
    versions: ['1.0+cpu'],
    files: [{ ...listed.get('/simple/demo/')?.[0], url }],
  })
  expect(await said(get(`files/demo/${file}.metadata`))).toBe(`200 ${metadataOf(options)}`)
  expect(asked.map(({ path }) => path)).not.toContain(`/${file}`)
  expect((await get('files/demo/other-1.0.tar.gz')).status).toBe(404)
})

test('a project that the index denies with 403, as a bucket does with missing ones, is not found', async () => {
  expect((await page('denied')).status).toBe(404)
})

test('a large wheel has HEAD and ranges, and the metadata that its index has lost', async () => {
  const options = { name: 'large', version: '1' }
  const bytes = zipOf([
    ['data', randomBytes(3 << 20)],
    ['large-1.dist-info/METADATA', metadataOf(options)],
  ])
  const file = offer(options, {}, { name: 'large-1-py3-none-any.whl', bytes })
  served.delete(`/${file}.metadata`)
  expect(await said(get(`files/large/${file}.metadata`))).toBe(`200 ${metadataOf(options)}`)
  const head = await get(`files/large/${file}`, { method: 'HEAD' })
  expect(head.headers.get('content-length')).toBe(String(bytes.length))
  const end = await get(`files/large/${file}`, { headers: { range: 'bytes=-22' } })
  expect([end.status, Buffer.from(await end.arrayBuffer())]).toEqual([206, bytes.subarray(-22)])
})

test('metadata for which the index answers 500 comes from the wheel', async () => {
  const options = { name: 'faulty', version: '1' }
  const file = offer(options)
  failing.add(`/${file}.metadata`)
  expect(await said(get(`files/faulty/${file}.metadata`))).toBe(`200 ${metadataOf(options)}`)
})

test('HTML after a redirect may have MD5 or no hash, and bytes with another hash are refused', async () => {
  const links = [
    `moved-1.zip#md5=${hash('md5', 'bytes')}`,
    'moved-2.zip',
    `moved-3.zip#md5=${hash('md5', 'other')}`,
  ]
  served.set('/other/place/moved/', links.map((link) => `<a href="../${link}">x</a>`).join(''))
  for (const at of [1, 2, 3]) served.set(`/other/place/moved-${at}.zip`, 'bytes')
  expect((await project('moved')).versions).toEqual(['1', '2', '3'])
  for (const at of [1, 2]) expect(await said(get(`files/moved/moved-${at}.zip`))).toBe('200 bytes')
  expect(await said(get('files/moved/moved-3.zip'))).toMatch(/promises md5.*HASH_MISMATCH/s)
  served.set('/simple/portal/', '<html><a href="/login">Sign in</a></html>')
  expect(await said(page('portal'))).toMatch(/^503.*a web page without files/s)
})

test('without SHA-256, a page passes on another strong hash, and no weak one', async () => {
  const all = ['sha512', 'sha384', 'md5', 'sha1'].map((name) => ({ [name]: hash(name, '') }))
  for (const [at, hashes] of all.entries()) offer({ name: 'hashed', version: `${at}` }, { hashes })
  const { files } = (await (await page('hashed')).json()) as { files: { hashes: object }[] }
  expect(files.map(({ hashes }) => hashes)).toEqual([...all.slice(0, 2), {}, {}])
  expect(await said(get('simple/hashed/'))).toContain(`.whl#sha512=${hash('sha512', '')}"`)
})

test('reserved, restricted and published names are never asked for, in any spelling', async () => {
  expect(await command('upstream reserve Acme_* dotted.* pypi:Only.Here')).toMatchObject({ reserved: true })
  await client.access.change(ada, { action: 'restrictScope', scope: { namespace: 'pypi:secret-*' as never } })
  const wheel = wheelOf({ name: 'Own.Name', version: '1' })
  await expect(addDistribution(client, ada, wheel)).rejects.toMatchObject({
    reason: 'NAME_NOT_RESERVED',
    help: expect.stringContaining("ggen-market upstream reserve 'pypi:own-name'"),
  })
  await command('upstream reserve pypi:own-name')
  await addDistribution(client, ada, wheel)
  await command('upstream release pypi:OWN_name')
  expect((await client.upstreams.list()).reserved).toEqual(['Acme_*', 'dotted.*', 'pypi:only-here'])
  asked.length = 0
  for (const name of ['acme-web', 'dotted-web', 'only-here', 'secret-web', 'own-name']) {
    const file = offer({ name, version: '2' })
    for (const spelling of [name, name.toUpperCase().replace('-', '._')]) {
      expect((await page(spelling)).status, spelling).toBe(name === 'own-name' ? 200 : 404)
      for (const end of ['', '.metadata'])
        expect((await get(`files/${spelling}/${file}${end}`)).status).toBe(404)
      await expect(client.upstreams.find('pypi', spelling)).rejects.toMatchObject({
        reason: 'PACKAGE_NOT_FOUND',
      })
    }
  }
  expect(await namesOn('own-name')).toEqual([wheel.name])
  expect(asked).toEqual([])
})

test('rules hold files back by their age and by PEP 440 versions, also at the download', async () => {
  const [, post] = ['1.0', '1.0.post1', '1.10', '2.0rc1'].map((version) => offer({ name: 'ruled', version }))
  const late = offer(
    { name: 'ruled', version: '1.0', tag: 'py2-none-any' },
    { 'upload-time': new Date().toISOString() },
  )
  await command('upstream rule fresh --pypi --min-age 3d')
  await command('upstream rule bad --packages pypi:Ruled --versions >1.0.post0,<1.9||2.0.RC1 --block')
  expect((await project('ruled')).versions).toEqual(['1.0', '1.10'])
  expect(await namesOn('ruled')).not.toContain(late)
  expect(await said(get(`files/ruled/${late}`))).toMatch(/^403.*rule fresh/s)
  expect(await said(get(`files/ruled/${post}.metadata`))).toMatch(
    /^403.*--packages pypi:ruled --versions 1.0.post1 --allow/s,
  )
  expect(
    (await command('upstream show Ruled --pypi')).versions.map(({ rule }: { rule?: string }) => rule),
  ).toEqual([undefined, 'bad', undefined, 'bad'])
  await command('upstream rule good --packages pypi:ruled --versions 1.0.post1 --allow')
  expect((await project('ruled')).versions).toContain('1.0.post1')
  await command('upstream rule good --packages ruled --block')
  expect(await said(page('ruled'))).toMatch(/^403.*the rule bad/s)
  expect((await command('upstream rule wrong --pypi --versions ^1 --block')).error.field).toBe('--versions')
})

test('a license is read from the metadata, and then counts for the whole version', async () => {
  const options = { name: 'licensed', version: '2', license: 'GPL-3.0-only' }
  const [good, bad] = [offer({ ...options, version: '1', license: 'MIT' }), offer(options)]
  offer(options, {}, sdistOf(options))
  await command('upstream rule free --packages pypi:licensed --licenses MIT')
  await cache('licensed', good)
  expect((await get(`files/licensed/${bad}.metadata`)).status).toBe(403)
  await eventually('it is hidden', async () => (await namesOn('licensed')).join() === good || undefined)
})

test('a large wheel whose license is refused ends before its last byte', async () => {
  const options = { name: 'late', version: '1', license: 'GPL-3.0-only' }
  const name = 'late-1-py3-none-any.whl'
  const bytes = zipOf([
    ['late-1.dist-info/METADATA', metadataOf(options)],
    ['data', randomBytes(3 << 20)],
  ])
  offer(options, {}, { name, bytes })
  await command('upstream rule late --packages pypi:late --licenses MIT')
  const answer = await get(`files/late/${name}`)
  halting.finish()
  expect(answer.status).toBe(200)
  await expect(answer.arrayBuffer()).rejects.toThrow()
  expect(await said(get(`files/late/${name}`))).toMatch(/^403.*the rule late/s)
})

test('a file without a hash must have the size that its page states, and begins without a length', async () => {
  const cut = offer({ name: 'cut', version: '1' }, { hashes: {} })
  const whole = served.get(`/${cut}`) as Uint8Array
  for (const [bytes, why] of [
    [100, 'it sends 100 bytes, and its page states'],
    [0, 'an empty file'],
  ] as const) {
    served.set(`/${cut}`, whole.subarray(0, bytes))
    expect(await said(get(`files/cut/${cut}`))).toMatch(new RegExp(`^503.*${why}`, 's'))
  }
  served.set(`/${cut}`, whole)
  await cache('cut', cut)
  const large = { name: 'unhashed-1-py3-none-any.whl', bytes: randomBytes(3 << 20) }
  offer({ name: 'unhashed', version: '1' }, { hashes: {} }, large)
  halting = new Halting()
  const answer = await get(`files/unhashed/${large.name}`)
  halting.finish()
  expect([answer.headers.get('transfer-encoding'), (await answer.arrayBuffer()).byteLength]).toEqual([
    'chunked',
    3 << 20,
  ])
})

test('a quarantine blocks cached files, outlasts the project and an outage, and ends when the index lifts it', async () => {
  const file = offer({ name: 'suspect', version: '1' })
  await cache('suspect', file)
  const files = listed.get('/simple/suspect/') as object[]
  listed.delete('/simple/suspect/')
  const download = () => said(get(`files/suspect/${file}`))
  for (const text of [
    JSON.stringify({ files: [], 'project-status': { status: 'quarantined' } }),
    '<html><head><meta name="pypi:project-status" content="quarantined"></head></html>',
  ]) {
    served.set('/simple/suspect/', text)
    expect(await said(page('suspect'))).toMatch(/^403.*quarantine/s)
    expect(await download()).toMatch(/^403.*quarantine/s)
    served.delete('/simple/suspect/')
    for (isDown of [true, false]) {
      await said(page('suspect'))
      expect(await download()).toMatch(/^403.*quarantine/s)
    }
    listed.set('/simple/suspect/', files)
    expect(await namesOn('suspect')).toEqual([file])
    expect(await download()).toMatch(/^200/)
    listed.delete('/simple/suspect/')
  }
})

test('an advisory about malware blocks a version', async () => {
  const [bad] = ['1.0', '1.1'].map((version) => offer({ name: 'evil-pkg', version }))
  const affected = [{ package: { ecosystem: 'PyPI', name: 'Evil_Pkg' }, versions: ['1.0.0'] }]
  const path = join(cluster.folder, 'MAL-2025-1.json')
  await writeFile(path, JSON.stringify({ id: 'MAL-2025-1', modified: OLD, summary: 'Malicious', affected }))
  expect((await command(`import advisories ${path}`)).error).toBeUndefined()
  expect((await project('evil-pkg')).versions).toEqual(['1.1'])
  expect(await said(get(`files/evil-pkg/${bad}`))).toMatch(/^403.*is malware/s)
})

test('a takedown removes all files of a version, cached or not', async () => {
  const options = { name: 'leak', version: '1.0' }
  const cached = [offer(options), offer(options, {}, sdistOf(options))]
  const [uncached, local] = [
    offer({ ...options, tag: 'py2-none-any' }),
    offer({ ...options, version: '1.0+cpu' }),
  ]
  for (const file of cached) await cache('leak', file)
  expect((await command('takedown pypi:Leak@1.0.0 --reason secret --yes')).error).toBeUndefined()
  expect(await namesOn('leak')).toEqual([local])
  for (const file of [...cached, uncached, `${uncached}.metadata`])
    expect(await said(get(`files/leak/${file}`))).toMatch(/^410.*secret/s)
  for (const file of cached) {
    const sha256 = hash('sha256', served.get(`/${file}`) ?? '') as never
    await expect(client.download({ sha256 })[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      reason: 'PURGED',
    })
  }
})

test('people see versions, and what the cached ones need', async () => {
  const files = ['1.9', '1.10', '2.0b1'].map((version) =>
    offer({ name: 'shown', version, summary: 'Shows', requires: ['demo>=1'] }),
  )
  await cache('shown', files[1] as string)
  const { versions, shown } = await client.upstreams.describe('pypi', 'shown', {
    version: 'latest',
    mayAsk: true,
  })
  expect(versions.map(({ version, sizeBytes }) => `${version} ${sizeBytes !== undefined}`)).toEqual([
    '2.0b1 false',
    '1.10 true',
    '1.9 false',
  ])
  expect(JSON.parse(shown?.manifest ?? '').requires).toEqual([['demo', '>=1']])
  expect((await client.upstreams.packages({ query: 'shown' })).packages).toMatchObject([
    { version: '1.10', description: 'Shows' },
  ])
})

test('a withdrawn file is yanked, and a replaced one keeps its first content', async () => {
  const [gone = '', replaced = ''] = ['1', '2'].map((version) => offer({ name: 'fickle', version }))
  for (const file of [gone, replaced]) await cache('fickle', file)
  const first = listed.get('/simple/fickle/')?.[1] as { hashes: object }
  listed.delete('/simple/fickle/')
  offer({ name: 'fickle', version: '2', summary: 'Other' })
  expect((await project('fickle')).files).toMatchObject([
    { filename: replaced, hashes: first.hashes, yanked: false },
    { filename: gone, yanked: expect.stringContaining('withdrawn') },
  ])
  expect(await said(get(`files/fickle/${replaced}.metadata`))).toBe(
    `200 ${metadataOf({ name: 'fickle', version: '2' })}`,
  )
  expect((await get(`files/fickle/${gone}`)).status).toBe(200)
})

test('a limit evicts files unless they are pinned, and without the index only cached wheels are listed, with their metadata', async () => {
  const options = { name: 'kept-pkg', version: '1' }
  const [kept, evicted] = [offer(options), offer({ name: 'evicted', version: '1' })]
  offer({ ...options, version: '2' })
  await cache('kept-pkg', kept)
  await cache('evicted', evicted)
  await command('upstream pin Kept.*')
  await command('upstream cache --max-size 1')
  await eventually('the eviction', async () => !(await evictable()).includes(evicted) || undefined)
  await command('upstream cache --max-size none')
  asked.length = 0
  await cache('evicted', evicted)
  expect(wasAsked(evicted)).toBe(true)
  isDown = true
  // Nodes have no page of the new address in memory.
  await command(`upstream add pypi ${urlOf(0)}/new/simple --pypi --private-network`)
  const [file] = listed.get('/simple/kept-pkg/') ?? []
  expect((await project('kept-pkg')).files).toMatchObject([{ ...file, url: `../../files/kept-pkg/${kept}` }])
  expect(await said(get(`files/kept-pkg/${kept}.metadata`))).toBe(`200 ${metadataOf(options)}`)
  expect((await page('unknown')).status).toBe(503)
})
