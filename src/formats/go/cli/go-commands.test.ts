import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { fileInMemory } from '../../../archive/stored-file.js'
import { zippedFiles } from '../../../archive/zip-file.js'
import { editFile } from '../../../cli/setup/settings-file.js'
import type { ToolPlace } from '../../../cli/setup/tool-files.js'
import { GO_SETUP } from './go-files.js'
import { GO_NETRC } from './go-settings.js'
import { GO_SUM } from './go-sum.js'
import { FILES_MAX, packModule } from './pack-module.js'

const home = mkdtempSync(join(tmpdir(), 'go-setup-'))
afterAll(() => rmSync(home, { recursive: true }))

const URL = 'https://packages.example:8443'

function setUp(saved: string, ownNames: string[] | undefined, more: Partial<ToolPlace> = {}) {
  const path = join(home, 'env')
  writeFileSync(path, saved)
  const place = {
    url: URL,
    scope: undefined,
    project: home,
    workFolder: home,
    home,
    ownNames,
    hasUpstream: true,
    ...more,
    env: { GOENV: path, ...more.env },
  }
  const files = GO_SETUP.files(place, 'go')
  return {
    ...files,
    settings: Object.fromEntries(files.user[0]?.settings.map(({ at, value }) => [at[0], value]) ?? []),
    /** Edits the file of Go, and returns its text. */
    async write(): Promise<string> {
      for (const file of files.user) await editFile(file)
      return readFileSync(path, 'utf8')
    },
  }
}

test('own modules are added to those that skip the checksum database already', () => {
  const { settings, token } = setUp('GOPRIVATE=*.corp.example\n', [
    'a.org/team/*',
    'a.org/team/web',
    'b.org/one',
    'b.org/one/v2',
    'git.corp.example/x',
  ])
  expect(settings).toEqual({
    GOPROXY: 'https://packages.example:8443/go',
    GONOSUMDB: '*.corp.example,a.org/team,b.org/one',
  })
  expect(token.at[0]).toBe('packages.example:8443')
})

test('setup says when Go will send no token, or lacks the own names', () => {
  expect(setUp('', [], { url: 'http://localhost:7701' }).withoutToken).toContain('https')
  expect(setUp('', undefined).notes?.join()).toContain('GONOSUMDB')
})

test.each([
  ['GOPRIVATE=a.org\n', {}, 'GONOPROXY=none'],
  ['', { GONOSUMDB: 'b.org' }, 'Set it to b.org,a.org/web'],
  ['GOAUTH=off\n', {}, 'GOAUTH lacks netrc'],
])('the check fails for what setup cannot mend: %j with %j', async (saved, env, text) => {
  const files = setUp(saved, ['a.org/web'], { env })
  await files.write()
  expect(files.problems?.()).toEqual([{ warning: expect.stringContaining(text), failsCheck: true }])
})

test('the check fails for a new own path until setup has run', async () => {
  const files = setUp('GOPRIVATE=b.org\nGONOPROXY=none\n', ['a.org/web', 'b.org/web'])
  expect(files.problems?.()).toMatchObject([{ failsCheck: true }])
  await files.write()
  expect(files.problems?.()).toEqual([])
})

test('without an upstream, setup warns and tells how to keep the old proxies, which it then leaves alone', async () => {
  const list = `${URL}/go,https://old.example,direct`
  const first = setUp('GOPROXY=https://me:secret@old.example,direct\n', [], { hasUpstream: false })
  expect(first.notes).toEqual([expect.stringContaining('no longer has https://old.example, direct')])
  expect(first.problems?.()).toEqual([
    { warning: expect.stringContaining(`GOPROXY=${list}`), failsCheck: false },
  ])
  const second = setUp(`GOPROXY=${list}\n`, [], { hasUpstream: false })
  expect(await second.write()).toBe(`GOPROXY=${list}\n`)
  expect([second.notes, second.problems?.()]).toEqual([[], []])
})

test('setup names the private modules that Go has taken from their repositories', () => {
  expect(setUp('GONOSUMDB=git.corp.example\n', []).notes?.join()).toContain('fetches git.corp.example')
  expect(setUp('GOPRIVATE=git.corp.example\n', []).notes).toEqual([])
})

test.each([
  ['GONOSUMDB=a.org\r\n', `GONOSUMDB=a.org\nGOPROXY=${URL}/go\n`],
  ['#GOPROXY=off\r\n', `#GOPROXY=off\r\nGOPROXY=${URL}/go\nGONOSUMDB=a.org\n`],
  [
    ' GOPROXY=off\nGONOSUMDB = a.org',
    ` GOPROXY=off\nGONOSUMDB = a.org\nGOPROXY=${URL}/go\nGONOSUMDB=a.org\n`,
  ],
])('the file %j gets lines that Go reads', async (saved, expected) => {
  expect(await setUp(saved, ['a.org/*']).write()).toBe(expected)
})

test.each([
  'macdef init\r\nbinary\r\n\r\n',
  'macdef init\nbinary\n',
  '# the default\n',
  '# old: machine packages.example login token password OLD\n',
])('the token comes first in a .netrc whose end does not count for Go: %j', (text) => {
  const edited = GO_NETRC.edit(text, { at: ['packages.example', 'token'], value: 'NEW' })
  expect(edited?.split(/(?<=password NEW)\r?\n/)).toEqual([
    'machine packages.example login token password NEW',
    text,
  ])
})

test('on Windows, the token goes into _netrc if that exists', () => {
  expect(setUp('', []).token.path).toBe(join(home, '.netrc'))
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  onTestFinished(() => platform.mockRestore())
  expect(setUp('', []).token.path).toBe(join(home, '.netrc'))
  writeFileSync(join(home, '_netrc'), '')
  expect(setUp('', []).token.path).toBe(join(home, '_netrc'))
})

test('of go.sum, only the versions with a hash of their code are used', () => {
  const text = 'a.org/b v1.0.0/go.mod h1:x=\r\na.org/b v1.1.0 h1:y=\r\n\r\na.org/b v1.1.0/go.mod h1:z=\r\n'
  expect(GO_SUM.read('go.sum', text)).toMatchObject({ used: [{ name: 'a.org/b', version: 'v1.1.0' }] })
  expect(() => GO_SUM.read('go.sum', `${text}<<<<<<< HEAD`)).toThrow('line 5')
})

test('a packed file can be unpacked, also one that repeats zeros near its start', async () => {
  const bytes = Buffer.from('00000000030000000000', 'hex')
  const path = join(home, 'zeros.zip')
  await packModule([{ path: 'a', sizeBytes: bytes.length, read: async () => bytes }], 'a.org/b@v1.0.0/', path)
  const files = []
  for await (const file of zippedFiles(fileInMemory(readFileSync(path)), bytes.length)) files.push(file)
  expect(files).toMatchObject([{ name: 'a.org/b@v1.0.0/a', bytes }])
})

test('a folder with too many files is refused before anything is written', async () => {
  const files = Array(FILES_MAX + 1).fill({ path: 'a', sizeBytes: 0 })
  await expect(packModule(files, 'a.org/b@v1.0.0/', join(home, 'many.zip'))).rejects.toThrow(
    `the limit is ${FILES_MAX}`,
  )
})
