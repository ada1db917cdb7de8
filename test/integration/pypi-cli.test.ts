import { hash } from 'node:crypto'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { serve } from '../moving/local-server.js'
import { runCommand } from './command-line.js'
import { type Distribution, sdistOf, tarGzOf, wheelOf } from './wheel-fixture.js'

let work: string
beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'ggen-pypi-cli-test-'))
})
afterAll(() => rm(work, { recursive: true, force: true, maxRetries: 10, retryDelay: 50 }))

const cli = async (...args: string[]) => (await runCommand(args, { work })).json
const names = (files: readonly { name: string }[]) => files.map(({ name }) => name)

async function save(folder: string, ...files: readonly Distribution[]): Promise<string[]> {
  await mkdir(join(work, folder), { recursive: true })
  for (const { name, bytes } of files) await writeFile(join(work, folder, name), bytes)
  return files.map(({ name }) => join(folder, name))
}

test('wheels and source archives are published, shown, deprecated and yanked', async () => {
  const demo = { name: 'Demo.Pkg', version: '1.0', requires: ['idna>=2'] }
  const wheel = wheelOf(demo)
  const sdist = sdistOf({ ...demo, files: { 'package.json': '{"name": "ui", "version": "1.0.0"}' } })
  const [sdistPath = ''] = await save('dist', sdist, wheel, { name: '.gitignore', bytes: Buffer.from('*') })
  const [broken = ''] = await save('other', { name: 'demo_pkg-2-py3-none-any.whl', bytes: Buffer.from('no') })
  expect((await cli('publish', 'dist', broken)).error.message).toContain('demo_pkg-2-py3-none-any.whl')
  expect(names((await cli('publish', sdistPath, '--dry-run')).files)).toEqual([sdist.name])
  expect((await cli('publish', 'dist')).files).toMatchObject([
    { name: wheel.name, created: true },
    { name: sdist.name, created: true },
  ])
  await save('cpu', wheelOf({ ...demo, version: '1.0+cpu' }))
  await cli('publish', 'cpu')
  const { out } = await runCommand(['info', 'pypi:DEMO_pkg==1.0.0'], { work, json: false })
  for (const part of [wheel.name, sdist.name, 'pypi:idna >=2', '`pip install demo-pkg==1.0`'])
    expect(out).toContain(part)
  expect((await cli('info', 'demo_pkg')).error.help).toContain('info pypi:demo-pkg')
  expect((await cli('deprecate', 'pypi:demo-pkg==1', 'old')).versions).toEqual(['1.0'])
  expect((await cli('deprecate', 'pypi:demo-pkg<2', 'old')).versions).toEqual(['1.0+cpu'])
  expect(await cli('yank', sdistPath)).toMatchObject({
    id: { name: 'pypi:demo-pkg', version: '1.0' },
    changed: true,
  })
  expect((await cli('add', 'pypi:demo-pkg==1.0')).error.help).toContain('`pip install demo-pkg`')
})

test('a .tar.gz without PKG-INFO is an archive as before, whatever its name', async () => {
  const bytes = tarGzOf([['web-1.0.0/package.json', '{"name": "web", "version": "1.0.0"}']])
  const [path = ''] = await save('packed', { name: 'web-1.0.0.tar.gz', bytes })
  expect((await cli('publish', path, '--dry-run')).id).toEqual({ name: 'web', version: '1.0.0' })
})

test('an index moves in file by file, with times and yanks, and its password goes to no other host', async () => {
  const of = (version: string, tag = 'py3-none-any') => wheelOf({ name: 'old-pkg', version, tag })
  const [first, late, yankedFile, yanked] = [
    of('1.0'),
    of('1.0', 'cp312-abi3-any'),
    of('1.0', 'py2-none-any'),
    of('2.0rc1'),
  ]
  const egg = { name: 'old_pkg-1.0-py2.7.egg', bytes: Buffer.from('egg') }
  const all = [first, late, yankedFile, yanked, egg]
  const fetched: string[] = []
  let isDamaged = true
  const store = await serve(({ url = '', headers }, answer) => {
    fetched.push(`${url.slice(1)}${headers.authorization ?? ''}`)
    const file = all.find(({ name }) => url === `/${name}`)
    answer.end(file === late && isDamaged ? first.bytes : file?.bytes)
  })
  const files = all.map((file, at) => ({
    filename: file.name,
    url: `${store}/${file.name}`,
    hashes: { [at === 0 ? 'md5' : 'sha256']: hash(at === 0 ? 'md5' : 'sha256', file.bytes) },
    'upload-time': `2020-01-0${at + 1}T00:00:00Z`,
    yanked: (file === yanked || file === yankedFile) && 'broken',
  }))
  const index = await serve(({ url, headers }, answer) => {
    if (headers.authorization !== `Basic ${btoa('jo:secret')}`) answer.writeHead(401).end()
    else if (url === '/simple/') answer.end('<a href="old-pkg/">Old_Pkg</a>')
    else if (url === '/simple/old-pkg/') answer.end(JSON.stringify({ files }))
    else answer.writeHead(303, { location: `${store}/elsewhere` }).end()
  })
  const move = (...named: string[]) =>
    runCommand(['import', 'registry', `${index}/simple/`, '--pypi', ...named], {
      work,
      env: { GGEN_MARKET_SOURCE_TOKEN: 'jo:secret' },
    })
  expect((await move()).json).toMatchObject({
    published: 2,
    refused: [{ file: late.name, reason: 'HASH_MISMATCH' }],
    differences: [{ what: 'file', file: late.name }],
  })
  isDamaged = false
  const second = await move()
  expect([second.code, second.json.differences]).toEqual([0, []])
  expect(second.json.leftBehind).toMatchObject([{ files: [egg.name] }, { files: [yankedFile.name] }])
  expect(fetched.sort()).toEqual(names([first, late, late, yanked]).sort())
  expect(await cli('info', 'pypi:old-pkg@2.0rc1')).toMatchObject({
    yankReason: 'broken',
    publishedAt: '2020-01-04T00:00:00.000Z',
  })
  expect((await move('stranger')).json.refused).toMatchObject([
    { message: expect.stringContaining('another index') },
  ])
})
