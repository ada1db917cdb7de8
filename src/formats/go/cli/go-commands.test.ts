import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { fileInMemory } from '../../../archive/stored-file.js'
import { zippedFiles } from '../../../archive/zip-file.js'
import { GO_SETUP } from './go-files.js'
import { GO_SUM } from './go-sum.js'
import { FILES_MAX, packModule } from './pack-module.js'

const home = mkdtempSync(join(tmpdir(), 'go-setup-'))
afterAll(() => rmSync(home, { recursive: true }))

function setUp(saved: string, ownNames: string[] | undefined, url = 'https://packages.example:8443') {
  mkdirSync(home, { recursive: true })
  writeFileSync(join(home, 'env'), saved)
  const place = {
    url,
    scope: undefined,
    project: home,
    workFolder: home,
    home,
    env: { GOENV: join(home, 'env') },
    ownNames,
  }
  const files = GO_SETUP.files(place, 'go')
  return {
    ...files,
    settings: Object.fromEntries(files.user[0]?.settings.map(({ at, value }) => [at[0], value]) ?? []),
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

test('setup says when Go will pass by the registry, will send no token, or lacks the own names', () => {
  expect(setUp('GOPRIVATE=a.org\n', ['a.org/web']).notes?.join()).toContain('GONOPROXY=none')
  expect(setUp('GOPRIVATE=a.org\nGONOPROXY=none\n', ['a.org/web']).notes).toEqual([])
  expect(setUp('', [], 'http://localhost:7701').withoutToken).toContain('https')
  expect(setUp('', undefined).notes?.join()).toContain('GONOSUMDB')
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
