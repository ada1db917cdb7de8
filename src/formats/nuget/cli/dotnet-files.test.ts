import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { DOTNET_SETUP } from './dotnet-files.js'

const home = mkdtempSync(join(tmpdir(), 'dotnet-setup-'))
afterAll(() => rmSync(home, { recursive: true }))

function setUp(sections: string) {
  writeFileSync(join(home, 'nuget.config'), `<configuration>${sections}</configuration>`)
  const url = 'https://packages.example'
  return DOTNET_SETUP.files(
    { url, scope: undefined, project: home, workFolder: home, home, env: {} },
    'dotnet',
  )
}

test('a file that maps packages only to other sources stays, because no restore would work', () => {
  const mapping = (key: string) =>
    `<packageSourceMapping><packageSource key="${key}"><package pattern="*" /></packageSource></packageSourceMapping>`
  const refused = setUp(
    `<packageSources><add key="old" value="https://a" /></packageSources>${mapping('old')}`,
  )
  expect(refused.project[0]?.conflict).toContain('packageSourceMapping')
  expect(refused.notes).toEqual([])
  expect(setUp(mapping('ggen-market')).project[0]?.conflict).toBeUndefined()
})

test('setup names the setting that disables the source', () => {
  const files = setUp(
    '<disabledPackageSources><add key="ggen-market" value="true" /></disabledPackageSources>',
  )
  expect(files.otherSettings()).toMatchObject([{ name: 'disabledPackageSources', effect: 'wins' }])
})

test('a feed that is dropped can be an upstream, and a folder cannot', () => {
  const { notes } = setUp(
    '<packageSources><add key="old" value="https://a" /><add key="local" value="./out" /></packageSources>',
  )
  expect(notes).toEqual([expect.stringMatching(/old.*upstream/), expect.stringMatching(/local.*Publish/)])
})
