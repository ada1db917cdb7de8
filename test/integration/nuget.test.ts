// NuGet packages in a private registry, over HTTP. The real client is in test/nuget, and what all formats share is in format-suite.ts.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { NUPKG_LIMITS } from '../../src/formats/nuget/archive/package-zip.js'
import type { Leaf } from '../../src/formats/nuget/gateway/feed-documents.js'
import { SEARCH_LIMITS } from '../../src/formats/nuget/gateway/search.js'
import { PAGES_MAX } from '../../src/formats/nuget/upstream/registration.js'
import { VULNERABILITY_PAGES_MAX } from '../../src/formats/nuget/upstream/vulnerability-pages.js'
import { ManifestCache } from '../../src/gateway/files/only-file.js'
import { LIMITS } from '../../src/model/limit.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { DOCUMENT_LIMITS } from '../../src/upstream/upstream-documents.js'
import { AdminSite } from './admin-site.js'
import { zipOf } from './wheel-fixture.js'
import { MIT_TEXT, nupkgOf, nuspecOf, pushOf } from './zip-fixtures.js'

let site: AdminSite
let key: Record<string, string>

beforeAll(async () => {
  vi.spyOn(DOCUMENT_LIMITS, 'freshMs', 'get').mockReturnValue(0 as never)
  site = await AdminSite.start()
  key = { 'x-nuget-apikey': (await site.command('token create uploads --role publisher')).token }
})

afterAll(async () => {
  await site?.[Symbol.asyncDispose]()
  vi.restoreAllMocks()
})

const get = (path: string) => site.said(`/nuget/v3/${path}`)
const json = async (path: string) => (await site.get(`/nuget/v3/${path}`)).json()
const anonymously = (path: string, init?: RequestInit) =>
  fetch(`${site.gateway.publicUrl}/nuget/${path}`, init)
const push = (nupkg: Buffer) => anonymously('v3/package/', pushOf(nupkg, key))
const entriesOf = async (id: string) =>
  (await json(`registration/${id}/index.json`)).items.flatMap(({ items }: { items: Leaf[] }) =>
    items.map(({ catalogEntry }) => catalogEntry),
  )

describe('hosted', () => {
  test('case and the form of a version do not count, and the first spelling is shown', async () => {
    const first = nupkgOf('Acme.Spelled', '1.02.0.0-Beta.1+abc')
    const statuses = []
    for (const nupkg of [
      first,
      first,
      nupkgOf('ACME.SPELLED', '1.2-beta.1'),
      nupkgOf('ACME.SPELLED', '1.10'),
      nupkgOf('Acme_Spelled', '1.0'),
    ])
      statuses.push((await push(nupkg)).status)
    expect(statuses).toEqual([201, 200, 409, 201, 201])
    expect(await json('content/acme.spelled/index.json')).toEqual({ versions: ['1.2.0-beta.1', '1.10.0'] })
    expect(await entriesOf('acme.spelled')).toMatchObject([
      { id: 'Acme.Spelled', version: '1.2.0-Beta.1' },
      { id: 'Acme.Spelled', version: '1.10.0' },
    ])
    expect(await get('content/acme.spelled/1.2.0-beta.1/acme.spelled.nuspec')).toBe(
      `200 ${nuspecOf('Acme.Spelled', '1.02.0.0-Beta.1+abc')}`,
    )
  })

  test('a registration opens only the packages whose index metadata is too large, and says the same of both', async () => {
    await push(nupkgOf('Acme.Indexed', '1.0'))
    const limit = vi.spyOn(LIMITS, 'fileMetadataBytesMax', 'get').mockReturnValue(10)
    await push(nupkgOf('Acme.Indexed', '2.0'))
    limit.mockRestore()
    const opened = vi.spyOn(ManifestCache.prototype, 'find')
    const entries = await entriesOf('acme.indexed')
    expect(opened.mock.calls.map(([, file]) => file)).toMatchObject([{ version: '2.0.0' }])
    const [stored, read] = entries.map((each: object) =>
      JSON.stringify({ ...each, published: '', packageHash: '' }),
    )
    expect(stored).toBe(read.replaceAll('2.0.0', '1.0.0'))
    const { versions } = await site.client.getPackage(parsePackageRef('nuget:acme.indexed'))
    expect(versions[0]?.files?.[0]).not.toHaveProperty('indexMetadata')
  })

  test('a delete unlists: search passes over the version, and a restore still gets it', async () => {
    for (const version of ['1.0', '2.0', '3.0-rc']) await push(nupkgOf('Acme.Quokka', version))
    const latest = async (query = '') =>
      (await json(`search?q=quokka${query}`)).data.map(
        ({ id, version }: Record<string, string>) => `${id} ${version}`,
      )
    await expect.poll(latest).toEqual(['Acme.Quokka 2.0.0'])
    expect(await latest('&prerelease=true')).toEqual(['Acme.Quokka 3.0.0-rc'])
    expect((await anonymously('v3/package/ACME.quokka/2.0', { method: 'DELETE', headers: key })).status).toBe(
      204,
    )
    expect([await latest(), await json('content/acme.quokka/index.json')]).toEqual([
      ['Acme.Quokka 1.0.0'],
      { versions: ['1.0.0', '2.0.0', '3.0.0-rc'] },
    ])
    expect(await json('registration/acme.quokka/2.0.0.json')).toMatchObject({ listed: false })
    expect((await anonymously('v3/package/Acme.Quokka/2.0', { method: 'POST', headers: key })).status).toBe(
      200,
    )
    expect(await latest()).toEqual(['Acme.Quokka 2.0.0'])
    expect(await get(`search?take=${SEARCH_LIMITS.takeMax + 1}`)).toMatch(/^400 take is/)
    expect(await get(`search?skip=${SEARCH_LIMITS.skipMax + 1}`)).toMatch(/^400 skip is/)
  })

  test('the registration has the dependencies of each framework, also of a large package with a license file', async () => {
    const groups =
      '<dependencies><group targetFramework="net8.0"><dependency id="Dep.One" version="[1.0, 2.0)"/></group><group targetFramework="net48"/></dependencies>'
    const files = {
      'docs/my%20license.txt': MIT_TEXT,
      'lib/a.dll': randomBytes(2 * LIMITS.inlineFileBytesMax),
    }
    expect(
      (
        await push(
          nupkgOf('Acme.Large', '1.0', `<license type="file">docs\\my license.txt</license>${groups}`, files),
        )
      ).status,
    ).toBe(201)
    expect((await entriesOf('acme.large'))[0].dependencyGroups).toEqual([
      { targetFramework: 'net8.0', dependencies: [{ id: 'Dep.One', range: '[1.0, 2.0)' }] },
      { targetFramework: 'net48', dependencies: [] },
    ])
    expect(JSON.stringify(await site.command('info nuget:Acme.Large'))).toMatch(/"MIT".*nuget:dep\.one/)
  })

  test('a range that NuGet cannot read becomes that of all versions, or it would refuse the whole registration', async () => {
    const readable = [
      '1.0',
      '[1.0]',
      '(1.0, 2.0]',
      '(, 2.0)',
      '[1.0.0-rc.1+abc, )',
      '6.*',
      '[6.2.*, )',
      '1.*-*',
    ]
    const unreadable = [
      '[1.0.0.preview]',
      '$version$',
      '(1.0)',
      '[2.0,1.0]',
      '[1.0,1.0)',
      '(,)',
      '1.*.3',
      '[1.*]',
    ]
    const elements = [...readable, ...unreadable].map(
      (range, at) => `<dependency id="D${at}" version="${range}"/>`,
    )
    await push(nupkgOf('Acme.Ranges', '1.0', `<dependencies>${elements.join('')}</dependencies>`))
    const [{ dependencies }] = (await entriesOf('acme.ranges'))[0].dependencyGroups
    expect(dependencies).toEqual([
      ...readable.map((range) => ({ id: expect.any(String), range })),
      ...unreadable.map(() => ({ id: expect.any(String), range: '(, )' })),
    ])
  })

  test('a long list of authors without commas is no reason to refuse a package', async () => {
    const nuspec = nuspecOf('Acme.Crowd', '1.0').replace('Ada', 'Zoë; '.repeat(400))
    expect((await push(zipOf([['Acme.Crowd.nuspec', nuspec]]))).status).toBe(201)
  })

  test.each([
    [Buffer.from('no zip'), 'a part of it is missing'],
    [zipOf([['lib/a.nuspec', nuspecOf('Bad', '1.0')]]), 'no .nuspec'],
    [nupkgOf('Bad', '1.0', '', { 'other.nuspec': nuspecOf('Other', '1.0') }), 'two manifests'],
    [nupkgOf('Bad', '1.0', '', { 'lib/%2E%2E/%2E%2E/a': '' }), 'leads out of the package'],
    [nupkgOf('Bad', '1.0', '<open>'), 'no valid XML'],
    [zipOf([['a.nuspec', '<!DOCTYPE package [<!ENTITY a "b">]><package/>']]), 'declares entities'],
    [nupkgOf('Bad', '1.0', ' '.repeat(NUPKG_LIMITS.textBytesMax)), 'more than 1048576 bytes'],
    [nupkgOf('Bad', '1.0.0.0.0'), 'version "1.0.0.0.0" is not valid'],
    [nupkgOf('Bad..Id', '1.0'), 'its id "Bad..Id"'],
  ])('a bad package is refused where the client shows it (%#)', async (nupkg, why) => {
    const answer = await push(nupkg)
    expect([answer.status, answer.statusText, answer.headers.get('x-nuget-warning')]).toEqual([
      400,
      expect.stringContaining(why),
      answer.statusText,
    ])
    expect(await get('content/bad/index.json')).toMatch(/^404/)
  })

  test('only the service index is open, and a key that is no token leaves the decision to the password', async () => {
    expect((await anonymously('v3/index.json')).status).toBe(200)
    const refused = await anonymously('v3/content/acme.spelled/index.json')
    expect([refused.status, refused.headers.get('www-authenticate')]).toEqual([
      401,
      'Basic realm="ggen-market"',
    ])
    const nupkg = nupkgOf('Acme.Keyless', '1.0')
    const dummy = { 'x-nuget-apikey': 'any' }
    expect((await anonymously('v3/package/', pushOf(nupkg, dummy))).status).toBe(401)
    const authorization = `Basic ${btoa(`token:${key['x-nuget-apikey']}`)}`
    expect((await anonymously('v3/package/', pushOf(nupkg, { ...dummy, authorization }))).status).toBe(201)
  })

  test('the second address asks for a password also where everybody may read', async () => {
    await site.command('access mode guarded')
    onTestFinished(() => site.command('access mode private'))
    const { resources } = await (await anonymously('login/v3/index.json')).json()
    const statuses = [
      await anonymously('v3/content/acme.spelled/index.json'),
      await fetch(`${resources[0]['@id']}acme.spelled/index.json`),
    ]
    expect(statuses.map(({ status }) => status)).toEqual([200, 401])
  })

  test('a restore gets all advisories, but those about restricted names', async () => {
    expect(await json('vulnerabilities/index.json')).toEqual([])
    const events = [{ introduced: '0' }, { fixed: '1.2' }, { introduced: '2.0' }, { last_affected: '2.1' }]
    const affected = ['Acme.Weak', 'Secret.Weak'].map((name) => ({
      package: { ecosystem: 'NuGet', name },
      ranges: [{ type: 'ECOSYSTEM', events }],
      versions: ['3.0'],
    }))
    const record = {
      id: 'TEST-1',
      modified: '2026-01-01T00:00:00Z',
      database_specific: { severity: 'HIGH' },
      affected,
    }
    writeFileSync(join(site.work, 'advisory.json'), JSON.stringify(record))
    await site.command('import advisories advisory.json')
    await site.command('access restrict nuget:secret.*')
    const { token } = await site.command('token create outsider --service --role reader')
    const [page] = await json('vulnerabilities/index.json')
    const known = await (await fetch(page['@id'], { headers: { authorization: `Bearer ${token}` } })).json()
    const ranges = ['[0.0.0-0, 1.2.0)', '[2.0.0, 2.1.0]', '[3.0.0]']
    expect(known).toEqual({
      'acme.weak': ranges.map((versions) => ({ severity: 2, url: expect.any(String), versions })),
    })
  })
})

describe('cached', () => {
  const files = new Map<string, Buffer>()
  const server = createServer((request, response) => {
    const body = files.get(request.url ?? '')
    response.writeHead(body === undefined ? 404 : 200).end(body)
  })
  let url = ''
  const offer = (path: string, value: unknown) => files.set(path, gzipSync(JSON.stringify(value)))

  function offerPackage(id: string, entries: Record<string, object>): void {
    const items = Object.entries(entries).map(([version, more]) => {
      const address = `${url}/elsewhere/${id}/${version}`
      files.set(address.slice(url.length), nupkgOf(id, version))
      const links = {
        '@id': address,
        iconUrl: address,
        licenseUrl: address,
        projectUrl: address,
        packageContent: address,
      }
      const dependencyGroups = [
        { '@id': address, dependencies: [{ id: 'Other', range: '[1.0, )', registration: address }] },
      ]
      return {
        ...links,
        commitTimeStamp: '2020-01-01T00:00:00Z',
        catalogEntry: { ...links, id, version, dependencyGroups, ...more },
      }
    })
    offer(`/about/${id.toLowerCase()}/index.json`, { items: [{ '@id': `${url}/pages/${id}` }] })
    offer(`/pages/${id}`, { items })
  }

  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    offer('/feed/index.json', {
      resources: [
        { '@id': `${url}/about`, '@type': ['RegistrationsBaseUrl/3.0.0-rc'] },
        { '@id': `${url}/weak/index.json`, '@type': 'VulnerabilityInfo/6.7.0' },
      ],
    })
    await site.command(`upstream add public ${url}/feed/index.json --format nuget --private-network`)
  })

  afterAll(() => server.close().closeAllConnections())

  test('no address of the upstream is in an answer', async () => {
    offerPackage('Public.Web', { '1.0.0+build': {}, '2.0.0-RC.1': { listed: false } })
    await site.client.upstreams.store('nuget', 'public.web', '1.0.0.nupkg')
    const paths = [
      'index.json',
      'content/public.web/index.json',
      'registration/Public.Web/index.json',
      'registration/public.web/1.0.0.json',
      'search?q=public',
    ]
    for (const path of [...paths, 'content/public.web/2.0.0-rc.1/public.web.nuspec']) {
      const said = await get(path)
      expect([said.slice(0, 3), said.includes(url)], path).toEqual(['200', false])
    }
    expect(await get('search?q=public')).toContain('public.web')
    expect(await entriesOf('public.web')).toMatchObject([
      {
        id: 'Public.Web',
        version: '1.0.0',
        listed: true,
        dependencyGroups: [{ dependencies: [{ id: 'Other' }] }],
      },
      { version: '2.0.0-RC.1', listed: false },
    ])
  })

  test('a range of the upstream that NuGet cannot read becomes that of all versions', async () => {
    const dependencyGroups = [{ dependencies: [{ id: 'Other', range: '[15.106.0.preview]' }] }]
    offerPackage('Ranged', { '1.0.0': { dependencyGroups } })
    expect((await entriesOf('ranged'))[0].dependencyGroups).toEqual([
      { dependencies: [{ id: 'Other', range: '(, )' }] },
    ])
  })

  test.each([
    ['cut', nupkgOf('cut', '1.0.0').subarray(0, -40)],
    ['text', Buffer.from('Blocked by the firewall')],
  ])('a file that is no zip is not cached, so the right one can follow: %s', async (id, body) => {
    const path = `content/${id}/1.0.0/${id}.1.0.0.nupkg`
    offerPackage(id, { '1.0.0': {} })
    files.set(`/elsewhere/${id}/1.0.0`, body)
    expect(await get(path)).toMatch(/^503 /)
    offerPackage(id, { '1.0.0': {} })
    expect(Buffer.from(await (await site.get(`/nuget/v3/${path}`)).arrayBuffer())).toEqual(
      nupkgOf(id, '1.0.0'),
    )
  })

  test('a search offers the cached versions that are listed and allowed', async () => {
    const entries = { '1.0.0': {}, '1.1.0': {}, '2.0.0': { listed: false }, '3.0.0': {}, '4.0.0-rc': {} }
    offerPackage('Wombat', { ...entries, '5.0.0': {} })
    for (const version of Object.keys(entries))
      await site.client.upstreams.store('nuget', 'wombat', `${version}.nupkg`)
    await site.command('upstream rule wombat --block --packages nuget:wombat --versions 3.0.0')
    onTestFinished(() => site.command('upstream rule wombat --remove'))
    const hitWith = (...versions: string[]) => ({
      data: [{ version: versions.at(-1), versions: versions.map((version) => ({ version })) }],
    })
    expect(await json('search?q=wombat')).toMatchObject(hitWith('1.0.0', '1.1.0'))
    expect(await json('search?q=wombat&prerelease=true')).toMatchObject(hitWith('1.0.0', '1.1.0', '4.0.0-rc'))
  })

  test('a search counts only some cached packages after its page', async () => {
    for (const id of ['Counted.A', 'Counted.B', 'Counted.C']) {
      offerPackage(id, { '1.0.0': {} })
      await site.client.upstreams.store('nuget', id.toLowerCase(), '1.0.0.nupkg')
    }
    expect((await json('search?q=counted&take=1')).totalHits).toBe(3)
    const limit = vi.spyOn(SEARCH_LIMITS, 'countLookupsMax', 'get').mockReturnValue(0 as never)
    onTestFinished(() => limit.mockRestore())
    expect((await json('search?q=counted&take=1')).totalHits).toBe(2)
    expect(await site.said("/nuget/api/v2/Search()/$count?searchTerm='counted'")).toBe('200 3')
    expect((await json('autocomplete?q=counted.b')).data).toEqual(['counted.b'])
  })

  test('a registration has the advisories of the upstream, and the imported ones', async () => {
    const theirs = { advisoryUrl: 'https://advisories.example/1', severity: '3' }
    const unreadable = [
      { advisoryUrl: 'javascript:1', severity: '1' },
      { ...theirs, severity: 'high' },
    ]
    offerPackage('Acme.Weak', {
      '1.0.0': { vulnerabilities: [theirs, ...unreadable] },
      '1.5.0': { vulnerabilities: [theirs] },
    })
    expect(await entriesOf('acme.weak')).toMatchObject([
      { vulnerabilities: [theirs, { severity: '2' }] },
      { vulnerabilities: [theirs] },
    ])
  })

  test('a restore gets the advisories of the upstream about its own names, also while it fails', async () => {
    const advisory = { severity: 2, url: 'https://advisories.example/2', versions: '(, 2.0.0)' }
    const pages = [{ '@id': `${url}/weak/base.json` }, { '@id': `${url}/weak/update.json` }]
    offer('/weak/index.json', Array(VULNERABILITY_PAGES_MAX + 1).fill(pages[0]))
    offer('/weak/base.json', {
      'public.web': [advisory],
      'acme.spelled': [advisory],
      'secret.web': [advisory],
    })
    offer('/weak/update.json', {
      'Public.Web': [
        { ...advisory, severity: 0 },
        { ...advisory, versions: 'any' },
      ],
    })
    expect(await json('vulnerabilities/index.json')).toMatchObject([{ '@name': 'all' }])
    offer('/weak/index.json', pages)
    expect(await json('vulnerabilities/index.json')).toMatchObject([
      { '@name': 'all' },
      { '@name': 'upstream' },
    ])
    const expected = { 'public.web': [advisory, { ...advisory, severity: 0 }] }
    expect(await json('vulnerabilities/upstream.json')).toEqual(expected)
    files.delete('/weak/update.json')
    expect(await json('vulnerabilities/upstream.json')).toEqual(expected)
  })

  test('a missing page, or too many, fail the list and withdraw nothing', async () => {
    offer('/about/torn/index.json', { items: [{ '@id': `${url}/pages/none` }] })
    offer('/about/endless/index.json', { items: Array(PAGES_MAX + 1).fill({ items: [] }) })
    expect(await get('content/torn/index.json')).toMatch(/^503 .*a page of its registration/)
    expect(await get('content/endless/index.json')).toMatch(/^503 .*more than 400 pages/)
  })

  test('a minimum age goes by the time of the publish, or of the last change of an unlisted version', async () => {
    const unlisted = { listed: false, published: '1900-01-01T00:00:00Z' }
    offerPackage('Aged', {
      '1.0.0': unlisted,
      '2.0.0': { published: '2021-01-01T00:00:00Z' },
      '3.0.0': { published: new Date().toISOString() },
    })
    await site.command('upstream rule aged --format nuget --min-age 7d')
    onTestFinished(() => site.command('upstream rule aged --remove'))
    expect(await json('content/aged/index.json')).toEqual({ versions: ['1.0.0', '2.0.0'] })
    expect(await get('content/aged/3.0.0/aged.3.0.0.nupkg')).toMatch(/^403 .*7 days old/)
  })

  test('an address that is no service index is named as such', async () => {
    expect(
      JSON.stringify(
        await site.run(`upstream add wrong ${url}/feed --format nuget --packages wrong.* --private-network`),
      ),
    ).toContain('ends with index.json')
  })
})
