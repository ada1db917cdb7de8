import { hash } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { FILE_LIMITS } from '../../console/files/limits.js'
import { sdistEntries, zipEntries } from '../../console/release/pypi-entries.js'
import { fileInMemory } from '../../src/archive/stored-file.js'
import { rangeMatcher } from '../../src/client/deprecation-range.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { matchesWrite } from '../../src/model/write-filter.js'
import { PrivateRegistry, publishSamples, type TestToken } from '../integration/private-registry.js'
import { addDistribution, sdistOf, tarGzOf, wheelOf, zipOf } from '../integration/wheel-fixture.js'
import { changes } from '../state/access.js'
import { ConsoleSite } from './console-site.js'

const PAGE = '/packages/_/pypi:demo-pkg'
const requires = ['Web>=1.0', 'idna[all]>=2; extra == "uni"']
const demo = { name: 'Demo.Pkg', requires, requiresPython: '>=3.9', readme: '# A demo' }
const LINUX = 'cp311-cp311-linux_x86_64'
const wheel = wheelOf({ ...demo, version: '1.0+cpu' })

let registry: PrivateRegistry
let site: ConsoleSite
let token: TestToken

const get = (path: string, init: RequestInit = {}) =>
  fetch(site.url + path, { headers: { cookie: `ggen_market_token=${token.text}` }, ...init })
const send = (method: string, path: string, body: object) => {
  const headers = { authorization: `Bearer ${token.text}`, 'content-type': 'application/json' }
  return get(path, { method, headers, body: JSON.stringify(body) })
}
const jsonOf = async (path: string) => (await get(path)).json()
async function textOf(path: string): Promise<string> {
  const answer = await get(path)
  const text = (await answer.text()).replace(/<[^>]*>/g, '').replaceAll('&quot;', '"')
  expect(answer.status, `${path}: ${text}`).toBe(200)
  return text
}

beforeAll(async () => {
  registry = await PrivateRegistry.start(1)
  site = await ConsoleSite.start(registry.cluster.endpoints)
  token = await registry.token('publisher')
  const { signer } = token
  await using client = new MarketplaceBuilder()
    .withCluster(registry.cluster.endpoints)
    .withIdentity(signer)
    .build()
  for (const file of [
    wheelOf({ name: 'web', version: '1.0' }),
    ...['1.0', '1.0rc1', '1!2.0'].map((version) => wheelOf({ ...demo, version })),
    ...['1.0', '1!2.0'].flatMap((version) => [
      sdistOf({ ...demo, version }),
      wheelOf({ ...demo, version, tag: LINUX }),
    ]),
    wheel,
  ])
    await addDistribution(client, signer, file)
  await publishSamples(site.url, token)
})
afterAll(async () => {
  await site?.[Symbol.asyncDispose]()
  await registry?.[Symbol.asyncDispose]()
})

test('every page takes the versions of Python', async () => {
  for (const version of ['latest', '1.0', '1.0%2Bcpu', '1!2.0', '1.0rc1'])
    for (const part of ['', '/files', '/changes', '/versions', '/dependencies', '/dependents', '/trust'])
      await textOf(`${PAGE}/${version}${part}`)
  const first = await textOf('/packages/_/pypi:Demo.Pkg/1.0+cpu')
  expect(first).toContain(`pip install --index-url ${site.url}/pypi/simple/ demo-pkg==1.0+cpu`)
  expect(first).toMatch(/A demo.*Python >=3.9/s)
  expect(first).not.toMatch(/pypi:|ggen-market add/)
  expect(await textOf(`${PAGE}/versions`)).toMatch(/1!2\.0.*3 files.*1\.0\+cpu.*1\.0.*3 files.*1\.0rc1/s)
  expect(await textOf(`${PAGE}/versions?cursor=1.0`)).not.toContain('+cpu')
  expect(await textOf(`${PAGE}/trust`)).toContain('The signatures fit the version and each of its files')
  expect(await textOf(`${PAGE}/dependencies`)).toMatch(/web.*>=1.0.*from this registry.*idna.*uni/s)
  expect(await textOf('/packages/_/pypi:web/dependents')).toContain('demo-pkg pypi 1!2.0')
  const settings = await textOf(`${PAGE}/settings?versions=1.0`)
  expect(settings).toContain('Yank 1.0')
  expect(settings).not.toMatch(/Yank 1.0\+cpu|Add a tag/)
  expect(await textOf('/packages?format=pypi')).not.toContain('@acme')
  expect(await textOf('/search?q=web')).toMatch(/web pypi 1.0/)
  for (const short of ['demo-pkg', 'pypi:demo-pkg/1.0'])
    expect(await textOf(`/packages/${short}`)).toContain('A demo')
})

test('each file of a release can be browsed, and is compared with one of its kind', async () => {
  const files = await textOf(`${PAGE}/1.0%2Bcpu/files`)
  expect(files).toContain(`${wheel.name}SHA-256 ${hash('sha256', wheel.bytes)}`)
  expect(files).toContain(token.account)
  const at = `${PAGE}/${encodeURIComponent(wheel.name)}`
  expect(await textOf(`${at}/raw/demo_pkg/__init__.py`)).toBe('__version__ = "1.0+cpu"\n')
  expect(await textOf(`${PAGE}/demo_pkg-1.0.tar.gz/files/PKG-INFO`)).toContain('Name: Demo.Pkg')
  expect(await textOf(`${PAGE}/demo_pkg-1!2.0.tar.gz/changes`)).toMatch(
    /3 changedPKG-INFO.*Version: 1\.0\dVersion: 1!2/s,
  )
  const changed = `${PAGE}/demo_pkg-1!2.0-${LINUX}.whl/changes?from=demo_pkg-1.0-${LINUX}.whl`
  expect(await textOf(changed)).toContain('3 files: 3 changed')
  expect(await textOf(`${changed}&file=demo_pkg-1!2.0.dist-info/METADATA`)).toContain('+1 −1')
  expect((await get(`${PAGE}/other-1.0.tar.gz/files`)).status).toBe(404)
})

test('archives with links, repeated files or large files are listed within the limits', async () => {
  const chunks = (bytes: Uint8Array) => fileInMemory(bytes).read(0, bytes.length)
  const paths = async (entries: ReturnType<typeof zipEntries>) => {
    const found: string[] = []
    for await (const { segments, sizeBytes } of entries) found.push(`${segments.join('/')} ${sizeBytes}`)
    return found
  }
  const sdist = tarGzOf([
    ['a/b', 'b'],
    ['a/b', 'b'],
    ['a/link', '', '2'],
    ['a/\u0001', ''],
  ])
  expect(await paths(sdistEntries(chunks(sdist)))).toEqual(['b 1', '\ufffd 0'])
  const zip = zipOf([
    ['a/', ''],
    ['a/large', '12345'],
  ])
  const within = (limits: object) => paths(zipEntries(chunks(zip), { ...FILE_LIMITS, ...limits }))
  expect(await within({ fileBytesMax: 4, zipBytesMax: zip.length })).toEqual(['a/large 5'])
  await expect(within({ zipBytesMax: zip.length - 1 })).rejects.toThrow('more than')
})

test('a range of Python versions is a specifier, and a whole version is only itself', () => {
  const ref = parsePackageRef('pypi:demo')
  const within = (range: string) => ['1.0', '1.0+cpu', '2.0rc1'].filter(rangeMatcher(range, ref))
  expect(['1.0.0', '==1.*', '>1.0', '*'].map(within)).toEqual([
    ['1.0'],
    ['1.0', '1.0+cpu'],
    ['2.0rc1'],
    ['1.0', '1.0+cpu', '2.0rc1'],
  ])
  expect(() => within('^1')).toThrow('not a range')
})

test('the audit log finds an added file among the publishes', () => {
  expect(matchesWrite({ action: 'publish' }, { action: 'addFile', outcome: 'ok' })).toBe(true)
})

test('REST, GraphQL and Connect have the files, and REST yanks one version', async () => {
  const api = `/api/v1${PAGE}`
  const { files } = await jsonOf(`${api}/1.0+cpu`)
  expect(files).toMatchObject([{ name: wheel.name, sizeBytes: wheel.bytes.length, requiresPython: '>=3.9' }])
  expect(Buffer.from(await (await get(files[0].path)).arrayBuffer())).toEqual(wheel.bytes)
  expect((await send('PUT', `${api}/1.0%2Bcpu/yank`, {})).status).toBe(200)
  const { versions } = await jsonOf('/api/v1/packages/pypi:Demo_Pkg')
  expect(versions).toMatchObject(
    [false, true, false, false].map((yanked) => ({ yanked, files: expect.any(Array) })),
  )
  expect((await jsonOf('/api/v1/packages?format=pypi')).entries).toMatchObject([
    { id: { name: 'pypi:demo-pkg' } },
    { id: { name: 'pypi:web' } },
  ])
  for (const part of ['versions', 'quality', 'dependents', 'owners', 'stats', '1.0/readme'])
    await textOf(`${api}/${part}`)
  expect((await get(`${api}/1.0/download`)).status).toBe(404)

  const fields = 'files { name path sha256 sizeBytes addedAt publisher requiresPython signatures { keyId } }'
  const query = `{ package(name: "pypi:web") { latest { details { ${fields} } } } }`
  const name = 'web-1.0-py3-none-any.whl'
  const listed = [{ name, path: `/pypi/files/web/${name}`, signatures: [{ keyId: expect.any(String) }] }]
  expect(await (await send('POST', '/graphql', { query })).json()).toMatchObject({
    data: { package: { latest: { details: { files: listed } } } },
  })
  const id = { name: 'pypi:web', version: '1.0' }
  const answer = await send('POST', '/ggen.marketplace.v1.RegistryService/Get', { id })
  expect(await answer.text()).toContain(name)
})

test("npm's and cargo's routes neither show nor take Python packages", async () => {
  await registry.change(changes.grant(token.account, 'publisher', 'pypi:demo-*'))
  expect(await jsonOf('/npm/-/v1/search?text=web')).toMatchObject({
    objects: [{ package: { name: '@acme/web' } }],
    total: 1,
  })
  for (const path of ['/cargo/api/v1/crates?q=pypi:web', `/npm/-/user/${token.account}/package`])
    expect(await textOf(path)).not.toMatch(/pypi|"1.0"/)
  for (const path of ['pypi:web', '-/package/pypi:web/dist-tags', '-/package/pypi:web/collaborators'])
    expect((await get(`/npm/${path}`)).status).toBe(400)
})
