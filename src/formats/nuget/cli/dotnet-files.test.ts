import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { editFile } from '../../../cli/setup/settings-file.js'
import { DOTNET_SETUP } from './dotnet-files.js'
import { filesBelow, inheritedFiles, mergedSettings, SEARCHED_FOLDERS_MAX } from './dotnet-settings.js'

const OWN = 'work/shop/nuget.config'
const PARENT = 'work/NuGet.Config'
const USER = '.nuget/NuGet/NuGet.Config'

const sources = (...entries: string[]) => `<packageSources>${entries.join('')}</packageSources>`
const feed = (key: string) => `<add key="${key}" value="https://${key}.example" />`
const FOLDER = '<add key="local" value="./out" />'
const mapping = (patterns: Record<string, string>) =>
  `<packageSourceMapping>${Object.entries(patterns)
    .map(([key, pattern]) => `<packageSource key="${key}"><package pattern="${pattern}" /></packageSource>`)
    .join('')}</packageSourceMapping>`

function homeWith(files: Record<string, string>): string {
  const home = mkdtempSync(join(tmpdir(), 'dotnet-setup-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  for (const [path, sections] of Object.entries({ [OWN]: '', ...files })) {
    mkdirSync(dirname(join(home, path)), { recursive: true })
    writeFileSync(join(home, path), `<configuration>${sections}</configuration>`)
  }
  return home
}

function placeIn(home: string, hasUpstream = true) {
  const project = join(home, dirname(OWN))
  const url = 'https://packages.example'
  return { url, scope: undefined, project, workFolder: project, home, env: {}, hasUpstream }
}

/** Runs the edits twice. The second time must change nothing. */
async function setUp(files: Record<string, string>, hasUpstream?: boolean) {
  const place = placeIn(homeWith(files), hasUpstream)
  const first = DOTNET_SETUP.files(place, 'dotnet')
  for (const file of first.project) await editFile(file)
  for (const file of DOTNET_SETUP.files(place, 'dotnet').project)
    expect((await editFile(file)).outcome).toBe('unchanged')
  const path = join(place.home, OWN)
  const text = readFileSync(path, 'utf8')
  const merged = mergedSettings([...inheritedFiles(place), { path, text }])
  return {
    text,
    notes: first.notes,
    others: first.otherSettings(),
    problems: first.problems?.(),
    keys: merged.sources.map(({ key }) => key),
    patterns: merged.mapping.find(({ key }) => key === 'ggen-market')?.patterns,
  }
}

test.each([OWN, PARENT, USER])(
  'a folder in %s stays a source, and a feed beside it does not',
  async (path) => {
    const { keys, notes, others, text } = await setUp({ [path]: sources(feed('old'), FOLDER) })
    expect(keys).toEqual(['local', 'ggen-market'])
    expect(notes).toEqual([expect.stringMatching(/source old of .*upstream/)])
    expect(others).toEqual([])
    expect(text).toContain('<add key="nuget.org" value="true" />')
  },
)

test('without a folder, the file also turns off the feeds that only other people have', async () => {
  const { keys, text } = await setUp({ [PARENT]: sources(feed('old')) })
  expect(keys).toEqual(['ggen-market'])
  expect(text).toContain('<clear />')
})

test.each([OWN, PARENT, USER])('the registry gets the patterns that %s gives to a feed', async (path) => {
  const sections =
    sources(feed('old'), FOLDER) + mapping({ old: '*', local: 'Own.*', 'ggen-market': 'Acme.*' })
  const { patterns, notes, problems } = await setUp({ [path]: sections })
  expect(patterns).toEqual(['Acme.*', '*'])
  expect(notes).toContain('packageSourceMapping now gives ggen-market the patterns of old: *')
  expect(problems).toEqual([])
})

test('a check finds a mapping to a source that is off', () => {
  const registry = '<add key="ggen-market" value="https://packages.example/nuget/v3/index.json" />'
  const home = homeWith({
    [OWN]: sources('<clear />', registry) + mapping({ old: '*', 'ggen-market': 'A.*' }),
  })
  expect(DOTNET_SETUP.files(placeIn(home), 'dotnet').problems?.()).toEqual([
    { warning: expect.stringContaining('gives * to the source old, which is off'), failsCheck: true },
  ])
})

test.each([OWN, USER])('setup names the setting in %s that disables the source', async (path) => {
  const disabling = '<disabledPackageSources><add key="ggen-market" value="true" /></disabledPackageSources>'
  const { others } = await setUp({ [path]: disabling })
  expect(others).toEqual([
    { place: expect.stringContaining(path), name: 'disabledPackageSources', effect: 'wins' },
  ])
})

test('setup names the feeds of subfolders and of MSBuild, which it does not change', async () => {
  const { others } = await setUp({
    'work/shop/tests/NuGet.config': sources(feed('nightly'), FOLDER),
    'work/shop/Directory.Build.props':
      '<RestoreSources>$(RestoreSources);https://old.example</RestoreSources>',
    'work/shop/web/web.csproj': '<RestoreAdditionalProjectSources>../out</RestoreAdditionalProjectSources>',
  })
  expect(others.map(({ name }) => name)).toEqual(['a feed in RestoreSources', 'the source nightly'])
})

test('without an upstream, setup says that public packages and the audit are lost', async () => {
  expect((await setUp({}, false)).notes).toEqual([
    expect.stringMatching(/no upstream.*public packages.*audit/),
  ])
  const audited = await setUp({ [PARENT]: `<auditSources>${feed('audit')}</auditSources>` }, false)
  expect(audited.notes).toEqual([expect.not.stringContaining('audit')])
  expect((await setUp({}, true)).notes).toEqual([])
})

test('the search for settings ends after a number of folders', () => {
  const paths = Array.from({ length: SEARCHED_FOLDERS_MAX }, (_, at) => [`many/${at}/a.props`, ''])
  const home = homeWith(Object.fromEntries(paths))
  expect(filesBelow(join(home, 'many'), /props$/)).toHaveLength(SEARCHED_FOLDERS_MAX - 1)
})
