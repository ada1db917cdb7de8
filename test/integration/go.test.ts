// Go modules in a private registry, over HTTP. The real client is in test/go, and what all formats share is in format-suite.ts.
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { UPSTREAM_LIMITS } from '../../src/upstream/upstream-client.js'
import { DOCUMENT_LIMITS } from '../../src/upstream/upstream-documents.js'
import { AdminSite } from './admin-site.js'
import { runCommand } from './command-line.js'
import { zipOf } from './wheel-fixture.js'
import { moduleZipOf } from './zip-fixtures.js'

let site: AdminSite
let token = ''

beforeAll(async () => {
  vi.spyOn(DOCUMENT_LIMITS, 'freshMs', 'get').mockReturnValue(0 as never)
  vi.spyOn(UPSTREAM_LIMITS, 'backoffFirstMs', 'get').mockReturnValue(2 as never)
  site = await AdminSite.start()
  token = (await site.command('token create uploads --role publisher')).token
})

afterAll(async () => {
  await site?.[Symbol.asyncDispose]()
  vi.restoreAllMocks()
})

const get = (path: string) => site.said(`/go/${path}`)
const put = (path: string, version: string, zip = moduleZipOf(path, version), as = token) =>
  site.said(`/go/${path}/@v/${version}.zip`, {
    method: 'PUT',
    body: zip as BodyInit,
    headers: { authorization: `Bearer ${as}` },
  })

describe('hosted', () => {
  test('the list has neither commits nor yanked versions, which can still be downloaded', async () => {
    const path = 'own.example/listed'
    const commit = 'v1.3.1-0.20260101120000-abcdef123456'
    for (const version of ['v1.10.0', 'v1.2.0', 'v1.11.0-rc.1', commit, 'v1.12.0'])
      expect(await put(path, version)).toBe('201 ')
    await site.command(`yank go:${path}@1.12.0`)
    expect(await get(`${path}/@v/list`)).toBe('200 v1.2.0\nv1.10.0\nv1.11.0-rc.1\n')
    expect(await get(`${path}/@latest`)).toMatch(/^200 {"Version":"v1.10.0","Time":"20\d\d-.*Z"}$/)
    for (const version of [commit, 'v1.12.0'])
      expect(await get(`${path}/@v/${version}.mod`)).toBe(`200 module ${path}\n`)
    expect(await get(`${path}/@v/main.info`)).toMatch(/^404 .*knows no branches/)
    expect(await put(path, 'v1.2.0')).toBe('200 ')
  })

  test('without a tag, the latest version is the most recent commit', async () => {
    const path = 'own.example/commits'
    const recent = 'v0.0.0-20260101120000-abcdef123456'
    for (const version of [recent, 'v1.3.1-0.20240101120000-123456abcdef']) await put(path, version)
    expect(await get(`${path}/@latest`)).toContain(recent)
  })

  test('a commit is found by its hash, short or whole, at its highest pseudo-version that is not yanked', async () => {
    const path = 'own.example/hashes'
    const [low, high] = ['v0.0.0-20260101120000-abcdef123456', 'v1.0.1-0.20260101120000-abcdef123456']
    for (const version of [low, high, 'v0.0.0-20260102120000-abcdef1fffff']) await put(path, version)
    for (const hash of ['abcdef12', 'abcdef123456', 'abcdef123456'.padEnd(40, '7')])
      expect(await get(`${path}/@v/${hash}.info`)).toContain(`"${high}"`)
    expect(await get(`${path}/@v/abcdef1.info`)).toMatch(/^404 2 commits .*more digits/)
    expect(await get(`${path}/@v/1234567.info`)).toMatch(/^404 .*if the commit has a tag/)
    await site.command(`yank go:${path}@${high}`)
    expect(await get(`${path}/@v/abcdef12.info`)).toContain(`"${low}"`)
    await site.command(`yank go:${path}@${low}`)
    expect(await get(`${path}/@v/abcdef12.info`)).toContain(`"${high}"`)
  })

  test('the commit of a restricted module looks to others like that of a missing one', async () => {
    const path = 'closed.example/web'
    await put(path, 'v0.0.0-20260101120000-abcdef123456')
    const reader = (await site.command('token create outsider --service --role reader')).token
    const ask = (module: string) =>
      site.said(`/go/${module}/@v/abcdef1.info`, { headers: { authorization: `Bearer ${reader}` } })
    expect(await ask(path)).toMatch(/^200/)
    await site.command('access restrict go:closed.example/*')
    expect(await ask(path)).toMatch(/^404/)
    expect(await ask(path)).toBe((await ask('closed.example/none')).replaceAll('/none', '/web'))
  })

  test('code without a go.mod gets the one that Go assumes, and can be incompatible', async () => {
    const [path, version] = ['own.example/old', 'v2.0.0+incompatible']
    expect(await put(path, version, moduleZipOf(path, version, { 'go.mod': undefined }))).toBe('201 ')
    expect(await get(`${path}/@v/${version}.mod`)).toBe(`200 module ${path}\n`)
    expect(await get(`${path}/@v/v2.0.0.info`)).toContain(`"${version}"`)
    expect(await get(`${path}/@v/v2.0.0.zip`)).toMatch(/^404/)
  })

  const bad = 'own.example/bad'
  const withFiles = (files: Record<string, string>) => moduleZipOf(bad, 'v1.0.0', files)
  test.each([
    ['v2.0.0', moduleZipOf(bad, 'v2.0.0'), 'ends with /v2'],
    ['v2.0.0+incompatible', moduleZipOf(bad, 'v2.0.0+incompatible'), 'without a go.mod'],
    ['v1.0', withFiles({}), 'not the path of the zip'],
    ['v1.0.1', withFiles({}), 'has its files in'],
    ['v1.0.0', withFiles({ 'go.mod': 'module own.example/other' }), 'names the module "own.example/other"'],
    ['v1.0.0', withFiles({ 'go.mod': `\ufeffmodule ${bad}\n` }), 'byte order mark'],
    ['v1.0.0', withFiles({ 'a/x.go': '', 'A/y.go': '' }), 'differs only in case'],
    ['v1.0.0', withFiles({ '../x.go': '' }), 'a name that Go does not allow'],
    ['v1.0.0', withFiles({ 'aux.go': '' }), 'Windows'],
    ['v1.0.0', withFiles({ 'sub/go.mod': '' }), 'in the top folder'],
    ['v1.0.0', withFiles({}).subarray(0, -30), 'a part of it is missing'],
    ['v1.0.0', zipOf([['go.mod', '']]), 'not in a folder PATH@VERSION'],
  ])('a bad upload of %s is refused (%#), and nothing is stored', async (version, zip, why) => {
    const said = await put(bad, version, zip)
    expect([said.slice(0, 3), said]).toEqual(['400', expect.stringContaining(why)])
    expect(await get(`${bad}/@v/list`)).toMatch(/^404/)
  })

  test('an audit of go.sum says that it has not looked at the standard library', async () => {
    writeFileSync(join(site.work, 'go.sum'), '')
    expect((await site.command('audit go.sum')).unlisted).toContain("Go's standard library")
  })

  test('--version belongs to `publish`, and is a mistake for other packages and commands', async () => {
    mkdirSync(join(site.work, 'module'))
    writeFileSync(join(site.work, 'module/go.mod'), 'module "own.example/Folder"\n')
    expect((await site.run('publish module')).out).toContain('needs a version')
    await site.command('publish module --version v0.1.0')
    expect(await get('own.example/!folder/@v/list')).toBe('200 v0.1.0\n')
    for (const line of ['publish --version v1.0.0', 'info x --version'])
      expect((await site.run(line)).code, line).toBe(2)
  })
})

describe('modules inside each other', () => {
  const publisher = async (name: string, scope: string): Promise<string> =>
    (await site.command(`token create ${name} --service --role publisher --scope ${scope}`)).token
  const putWith = (path: string, version: string, file: string, as = token) =>
    put(path, version, moduleZipOf(path, version, { [file]: 'package x' }), as)

  test('one team nests its modules in any order, and a role for an inner path is enough', async () => {
    const team = await publisher('nesting', 'go:nest.example/*')
    expect([
      await putWith('nest.example/web/tools', 'v1.0.0', 'x.go', team),
      await putWith('nest.example/web', 'v1.0.0', 'tools/x.go', team),
      await putWith('nest.example/web/v2', 'v2.0.0', 'x.go', team),
      await putWith(
        'nest.example/web/v3',
        'v3.0.0',
        'x.go',
        await publisher('third', 'go:nest.example/web/v3'),
      ),
    ]).toEqual(Array(4).fill('201 '))
  })

  test('no version has a package in a module, or a linked or restricted prefix, of another team', async () => {
    const top = await publisher('top', 'go:top.example')
    expect(await putWith('top.example', 'v1.0.0', 'x.go', top)).toBe('201 ')
    await put('top.example/hosted', 'v1.0.0')
    await put('top.example/secret/merger', 'v1.0.0')
    await site.command('namespace link shop go:top.example/linked/* --yes')
    await site.command('access restrict go:top.example/secret/*')
    for (const folder of ['hosted', 'hosted/inner', 'linked/web'])
      expect(await putWith('top.example', 'v1.1.0', `${folder}/x.go`, top)).toMatch(
        /^409 .*top.example\/(hosted|linked)/,
      )
    const hidden = await putWith('top.example', 'v1.1.0', 'secret/merger/x.go', top)
    expect(hidden).toMatch(/^409 (?!.*(secret|merger))/)
    expect(await putWith('top.example', 'v1.1.0', 'secret/absent/x.go', top)).toBe(hidden)
    expect(await putWith('top.example', 'v1.1.0', 'hosted/README.md', top)).toBe('201 ')
    expect(await putWith('top.example', 'v1.2.0', 'hosted2/x.go', top)).toBe('201 ')
  })

  test('in an open registry, a path inside the module of another owner is not free', async () => {
    await site.command('access mode open')
    onTestFinished(() => site.command('access mode private'))
    const publishAs = async (owner: string, path: string, version: string) => {
      const options = { endpoints: site.cluster.endpoints, work: join(site.work, owner) }
      await runCommand(['keys', 'generate'], options)
      writeFileSync(join(options.work, 'module.zip'), moduleZipOf(path, version))
      return (await runCommand(['publish', 'module.zip'], options)).json.error?.reason
    }
    expect(await publishAs('first', 'open.example/web', 'v1.0.0')).toBeUndefined()
    expect(await publishAs('second', 'open.example/web/auth', 'v1.0.0')).toBe('NAME_TAKEN')
    expect(await publishAs('second', 'open.example/web/v2', 'v2.0.0')).toBe('NAME_TAKEN')
    expect(await publishAs('first', 'open.example/web/v2', 'v2.0.0')).toBeUndefined()
  })

  test('a module takes no path of an upstream, from above or from below', async () => {
    const server = createServer((_, response) => response.end('v1.0.0\n'))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    await site.command(
      `upstream add partner ${url} --format go --private-network --packages hub.example/partner/*,hub.example/kit-*,one.example/lib`,
    )
    onTestFinished(async () => {
      await site.command('upstream remove partner')
      server.close().closeAllConnections()
    })
    for (const file of ['partner/x.go', 'partner/lib/x.go', 'kit-a/x.go'])
      expect(await putWith('hub.example', 'v1.0.0', file)).toMatch(/^409 .*the upstream partner/)
    expect(await put('one.example/lib/auth', 'v1.0.0')).toMatch(/^409 .*the upstream partner/)
    expect(await put('hub.example', 'v1.0.0')).toBe('201 ')
    expect(await get('hub.example/partner/lib/@v/list')).toBe('200 v1.0.0\n')
    await site.command('upstream reserve go:one.example/lib/auth')
    expect(await put('one.example/lib/auth', 'v1.0.0')).toBe('201 ')
  })
})

describe('cached', () => {
  const files = new Map<string, string | Buffer>()
  const asked: string[] = []
  let isDown = false
  let modified: string | undefined
  const server = createServer((request, response) => {
    const path = decodeURIComponent(request.url ?? '').slice(1)
    asked.push(path)
    const body = files.get(path)
    if (isDown) response.destroy()
    else
      response
        .writeHead(body === undefined ? 404 : 200, modified ? { 'last-modified': modified } : {})
        .end(body)
  })

  function offer(path: string, ...versions: string[]): void {
    files.set(`${path}/@v/list`, versions.join('\n'))
    for (const version of versions) {
      files.set(
        `${path}/@v/${version}.info`,
        JSON.stringify({ Version: version, Time: '2001-01-01T00:00:00Z' }),
      )
      files.set(`${path}/@v/${version}.mod`, `module ${path}\n`)
      files.set(`${path}/@v/${version}.zip`, moduleZipOf(path, version))
    }
  }

  const store = (path: string, file: string) => site.client.upstreams.store('go', path, file)
  const status = async (path: string) => Number((await get(path)).slice(0, 3))

  async function withRule(options: string): Promise<void> {
    await site.command(`upstream rule trial --format go ${options}`)
    onTestFinished(() => site.command('upstream rule trial --remove'))
  }

  beforeAll(async () => {
    await put('early.example/team/web', 'v1.0.0')
    await once(server.listen(0, '127.0.0.1'), 'listening')
    await site.command(
      `upstream add public http://127.0.0.1:${(server.address() as AddressInfo).port} --format go --private-network`,
    )
  })

  afterEach(() => {
    asked.length = 0
    isDown = false
    modified = undefined
  })

  afterAll(() => server.close().closeAllConnections())

  test('no probe and no lookup reveals an own, reserved or restricted name', async () => {
    await site.command('upstream reserve go:reserved.example/team/*')
    await site.command('access restrict go:restricted.example/team/web/*')
    asked.length = 0
    for (const host of ['early', 'reserved', 'restricted'].map((word) => `${word}.example`)) {
      for (const path of [host, `${host}/team`, `${host}/team/web/internal`, `${host}/team/web/v2`])
        for (const end of ['@v/list', '@latest', '@v/v1.0.0.info', '@v/main.info', '@v/abcdef1.info'])
          expect(await status(`${path}/${end}`), `${path}/${end}`).toBe(404)
      for (const path of [`${host}/team/web`, `${host}/team/web/v2`])
        expect(await get(`sumdb/sum.golang.org/lookup/${path}@v1.0.0`)).toMatch(/^404 .*GONOSUMDB/)
    }
    expect(asked).toEqual([])
  })

  test('a public module above a reserved one is listed once a version of it was downloaded', async () => {
    offer('forked.example/sdk', 'v1.0.0')
    await site.command('upstream reserve go:forked.example/sdk/storage')
    expect(await get('forked.example/sdk/@v/list')).toMatch(/^404 .*names below it belong to this registry/)
    expect([
      await status('forked.example/sdk/@v/v1.0.0.mod'),
      await status('forked.example/sdk/@v/v1.0.0.info'),
    ]).toEqual([200, 200])
    await store('forked.example/sdk', 'v1.0.0.mod')
    expect(await get('forked.example/sdk/@v/list')).toBe('200 v1.0.0\n')
  })

  test('an empty list, a branch and a commit are passed on, and the branch moves', async () => {
    const [path, commit] = ['public.example/untagged', 'v0.0.0-20260101120000-abcdef123456']
    offer(path, commit)
    files.set(`${path}/@v/list`, '')
    expect(await get(`${path}/@v/list`)).toBe('200 ')
    for (const Version of ['v0.0.0-20250101120000-123456abcdef', commit])
      for (const query of ['@latest', '@v/main.info']) {
        files.set(`${path}/${query}`, JSON.stringify({ Version }))
        expect(await get(`${path}/${query}`)).toContain(Version)
      }
    expect(await status(`${path}/@v/${commit}.zip`)).toBe(200)
  })

  test('a branch with the name of a version does not take the place of its later tag', async () => {
    const path = 'public.example/branched'
    const Version = 'v1.1.1-0.20250101120000-123456abcdef'
    files.set(`${path}/@v/v1.2.0.info`, JSON.stringify({ Version }))
    expect(await status(`${path}/@v/v1.2.0.info`)).toBe(404)
    offer(path, 'v1.2.0')
    expect(await get(`${path}/@v/v1.2.0.info`)).toContain('"v1.2.0"')
  })

  test('a version that the path cannot have is a query, and its answer can change', async () => {
    const file = 'public.example/major/@v/v2.0.0.info'
    for (const Version of ['v0.0.0-20250101120000-123456abcdef', 'v2.0.0+incompatible']) {
      files.set(file, JSON.stringify({ Version }))
      expect(await get(file)).toContain(Version)
    }
  })

  test('in an outage, a folder of a cached module is missing, and another module fails', async () => {
    const path = 'public.example/outage'
    offer(path, 'v1.0.0', 'v1.1.0')
    for (const file of ['v1.0.0.mod', 'v1.0.0.zip']) await store(path, file)
    isDown = true
    expect(await get(`${path}/@v/list`)).toBe('200 v1.0.0\n')
    expect(await get(`${path}/@v/v1.0.0.info`)).toBe('200 {"Version":"v1.0.0"}')
    const paths = [
      `${path}/folder/@v/list`,
      `${path}/folder/@v/v1.0.0.info`,
      `${path}/@v/v1.1.0.info`,
      'public.example/other/@v/list',
    ]
    expect(await Promise.all(paths.map(status))).toEqual([404, 404, 503, 503])
  })

  test('a page for signing in is never cached as a file', async () => {
    const path = 'public.example/portal'
    for (const file of ['list', 'v1.0.0.mod', 'v1.0.0.info']) {
      files.set(`${path}/@v/${file}`, '<html>Sign in</html>')
      expect(await get(`${path}/@v/${file}`)).toMatch(/^503 .*a web page/)
    }
    offer(path, 'v1.0.0')
    expect(await status(`${path}/@v/v1.0.0.mod`)).toBe(200)
  })

  test.each([
    ['cut', 'zip', moduleZipOf('public.example/cut', 'v1.0.0').subarray(0, -40)],
    ['text', 'zip', 'Found'],
    ['mixed', 'zip', moduleZipOf('public.example/mixed', 'v1.1.0')],
    ['empty', 'mod', ''],
    ['error', 'mod', '{"errors":[{"status":500}]}'],
  ])(
    'a file that Go cannot use is not cached, so the right one can follow: %s %s',
    async (name, kind, body) => {
      const path = `public.example/${name}`
      const file = `${path}/@v/v1.0.0.${kind}`
      offer(path, 'v1.0.0')
      files.set(file, body)
      expect(await status(file)).toBe(503)
      offer(path, 'v1.0.0')
      expect(Buffer.from(await (await site.get(`/go/${file}`)).arrayBuffer())).toEqual(
        Buffer.from(files.get(file) ?? ''),
      )
    },
  )

  test('a zip is cached with capitals and a plus in its folder, and with names that an upload may not have', async () => {
    const zip = moduleZipOf('public.example/Odd', 'v2.0.0-RC+incompatible', { 'sub/go.mod': '' })
    const file = 'public.example/!odd/@v/v2.0.0-!r!c+incompatible.zip'
    files.set(file, zip)
    expect(await status(file)).toBe(200)
  })

  test('a missing version is not reported as a missing module', async () => {
    const path = 'public.example/present'
    offer(path, 'v1.0.0')
    for (const kind of ['info', 'mod', 'zip'])
      expect(await get(`${path}/@v/v1.0.1.${kind}`)).toMatch(/^404 .*v1\.0\.1/)
  })

  test('a minimum age ignores the time of the commit, counts from the first sight, and guards only the zip', async () => {
    const path = 'public.example/young'
    offer(path, 'v1.0.0', 'v1.1.0')
    await withRule('--min-age 7d')
    expect(await get(`${path}/@v/v1.0.0.zip`)).toMatch(/^403 .*at least 7 days old/)
    expect(await get(`${path}/@v/list`)).toBe('200 ')
    const cached = async () =>
      (await site.client.upstreams.describe('go', path, { mayAsk: false })).versions.filter(
        ({ sizeBytes }) => sizeBytes,
      )
    await expect.poll(cached, { timeout: 20_000 }).toHaveLength(2)
    expect([await status(`${path}/@v/v1.0.0.mod`), await status(`${path}/@v/v1.0.0.info`)]).toEqual([
      200, 200,
    ])
  })

  test('a version is as old as its cached go.mod, whatever the upstream says later', async () => {
    const path = 'public.example/seen'
    offer(path, 'v0.9.0', 'v1.0.0', 'v1.1.0')
    modified = new Date(Date.now() - 8 * 86_400_000).toUTCString()
    await store(path, 'v1.0.0.mod')
    modified = undefined
    await withRule('--min-age 7d')
    expect([await get(`${path}/@v/list`), await status(`${path}/@v/v1.0.0.zip`)]).toEqual([
      '200 v1.0.0\n',
      200,
    ])
  })

  test("an upstream's own time counts for the age", async () => {
    offer('public.example/dated', 'v1.0.0')
    modified = new Date(Date.now() - 8 * 86_400_000).toUTCString()
    await withRule('--min-age 7d')
    expect([
      await get('public.example/dated/@v/list'),
      await status('public.example/dated/@v/v1.0.0.zip'),
    ]).toEqual(['200 v1.0.0\n', 200])
  })

  test('a rule for licenses reads the file in the zip', async () => {
    const path = 'public.example/licensed'
    offer(path, 'v1.0.0', 'v1.1.0')
    files.set(`${path}/@v/v1.1.0.zip`, moduleZipOf(path, 'v1.1.0', { LICENSE: 'All rights reserved' }))
    await withRule('--licenses MIT')
    expect(
      await Promise.all(
        ['v1.0.0.zip', 'v1.1.0.zip', 'v1.1.0.mod'].map((file) => status(`${path}/@v/${file}`)),
      ),
    ).toEqual([200, 403, 200])
  })

  test('the checksum database is cached whatever rules say, and a wider tile stands in for a narrower one', async () => {
    const [database, record] = ['sumdb/sum.golang.org', '7\npublic.example/Summed v1.0.0 h1:x=\n']
    const tile = 'a'.repeat(32) + 'b'.repeat(32) + 'c'.repeat(32)
    files
      .set(`${database}/lookup/public.example/!summed@v1.0.0`, record)
      .set(`${database}/tile/8/0/x001/234.p/3`, tile)
    files.set(`${database}/tile/8/0/005`, 'cut short')
    expect(await get(`${database}/supported`)).toMatch(/^404 .*GOSUMDB/)
    await withRule('--block')
    await store('public.example/Summed', 'v1.0.0.sum')
    await store('sum.golang.org', 'v0.0.0-tile.0.1234.3.tile')
    expect(await status(`${database}/supported`)).toBe(200)
    expect(await status(`${database}/tile/8/0/005`)).toBe(503)
    isDown = true
    const paths = [
      'supported',
      'lookup/public.example/!summed@v1.0.0',
      'tile/8/0/x001/234.p/3',
      'tile/8/0/x001/234.p/2',
    ]
    expect(await Promise.all(paths.map((path) => get(`${database}/${path}`)))).toEqual(
      ['', record, tile, tile.slice(0, 64)].map((text) => `200 ${text}`),
    )
    expect(await status(`${database}/tile/8/0/x001/234.p/4`)).toBe(503)
  })

  test('prefetch caches the go.mod of every line of go.sum, and the zip only where a build needs it', async () => {
    const path = 'public.example/locked'
    offer(path, 'v1.0.0', 'v1.1.0')
    writeFileSync(
      join(site.work, 'go.sum'),
      ['v1.0.0/go.mod', 'v1.1.0', 'v1.1.0/go.mod'].map((each) => `${path} ${each} h1:x=\n`).join(''),
    )
    expect(await site.command('upstream prefetch go.sum')).toMatchObject({ cached: 2, files: 3, refused: [] })
    isDown = true
    expect(
      await Promise.all(
        ['v1.0.0.mod', 'v1.1.0.mod', 'v1.1.0.zip'].map((file) => status(`${path}/@v/${file}`)),
      ),
    ).toEqual([200, 200, 200])
    expect(JSON.stringify(await site.command(`upstream show go:${path}`))).toContain('"v1.1.0"')
  })
})
