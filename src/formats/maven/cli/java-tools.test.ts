import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { EXIT } from '../../../cli/exit-code.js'
import { run } from '../../../cli/program.js'
import { toolFiles } from '../../../cli/setup/tool-files.js'
import { formatToken } from '../../../trust/token-text.js'

const TOKEN = formatToken(new Uint8Array(32).fill(7))
const SETTINGS = 'home/.m2/settings.xml'

/** It is no registry, so `setup` learns nothing there. */
const server = createServer((_, response) => response.writeHead(404).end())
await once(server.listen(0, '127.0.0.1'), 'listening')
const URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
afterAll(() => server.close().closeAllConnections())

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ggen-java-'))
  vi.stubEnv('HOME', join(folder, 'home'))
})
afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true })
})

function write(files: Record<string, string | Buffer>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), content)
  }
}

const read = (path: string) => readFileSync(join(folder, path), 'utf8')

async function setup(args: readonly string[], env = {}) {
  let said = ''
  const output = { write: (text: string) => (said += text) }
  const shell = { env: { GGEN_MARKET_HOME: join(folder, 'ggen'), ...env }, workFolder: folder }
  const code = await run(['setup', ...args], { ...shell, stdout: output, stderr: output })
  return { code, said }
}

function warningsOf(tool: string, upstreamUrls: string[]): string[] {
  const place = { url: URL, scope: undefined, project: folder, workFolder: folder, env: {}, upstreamUrls }
  const problems = toolFiles(tool, { ...place, home: join(folder, 'home') }).problems?.() ?? []
  return problems
    .filter(({ failsCheck }) => !failsCheck)
    .map(({ warning }) => warning.replace(/.*upstream add /, ''))
}

const mirrorOf = (value: string) =>
  `<settings><mirrors><mirror><id>ggen-market</id><mirrorOf>${value}</mirrorOf></mirror></mirrors></settings>`

test.each([
  ['*', 'external:*,ggen-market'],
  ['*,!vendor', '*,!vendor'],
])('a mirror of %s becomes one of %s', async (before, after) => {
  write({ [SETTINGS]: mirrorOf(before) })
  await setup(['maven', URL, '--token', TOKEN])
  expect(read(SETTINGS)).toContain(`<mirrorOf>${after}</mirrorOf>`)
})

test("Maven's two servers have the token, and another registry gets it from neither", async () => {
  await setup(['maven', URL, '--token', TOKEN])
  expect(
    read(SETTINGS)
      .match(/<server>\s*<id>[^<]*|ggm_\w+/g)
      ?.map((each) => each.replace(/[\s\S]*>/, '')),
  ).toEqual(['ggen-market', TOKEN, 'ggen-market::default', TOKEN])
  await setup(['maven', `${URL}/other`, '--token', formatToken(new Uint8Array(32))])
  expect(read(SETTINGS)).not.toContain(TOKEN)
})

test.each([
  ['maven', { '.mvn/maven.config': '-B\n--settings=ci.xml\n' }, {}, '--settings in'],
  ['maven', {}, { MAVEN_ARGS: '-B -s ci.xml' }, 'MAVEN_ARGS'],
  ['gradle', { 'home/.gradle/init.d/ggen-market.gradle': '// older' }, {}, 'missing or outdated'],
  ['sbt', { '.sbtopts': '-Dsbt.global.base=.sbt\n' }, {}, '-Dsbt.global.base in'],
  ['sbt', {}, { SBT_OPTS: '--no-global' }, '--no-global in your environment'],
  ['sbt', { 'project/build.properties': 'sbt.version=0.13.18\r\n' }, {}, 'before 1.0'],
])('--check fails for %s with %j and %j', async (tool, files, env, cause) => {
  await setup([tool, URL, '--token', TOKEN])
  write({
    '.mvn/maven.config': '# -s old.xml\n--show-version --strict-checksums\n',
    '.sbtopts': '# -no-global\n',
  })
  expect(await setup([tool, URL, '--check'])).toMatchObject({ code: EXIT.ok })
  write(files)
  expect(await setup([tool, URL, '--check'], env)).toEqual({
    code: EXIT.conflict,
    said: expect.stringContaining(cause),
  })
})

test.each(['maven', 'gradle', 'sbt'])(
  '%s is told that a registry without an upstream lacks public artifacts',
  (tool) => {
    expect(warningsOf(tool, [])).toEqual(['central'])
    expect(warningsOf(tool, ['https://mirror.example'])).toEqual([])
  },
)

const repository = (id: string, url: string) => `<repository><id>${id}</id><url>${url}</url></repository>`

test('a POM loses the repositories that are no upstreams, but no folder and none that the mirror leaves out', () => {
  const repositories = [
    repository('a', 'https://lost.example/m2/'),
    repository('b', 'https://served.example/'),
    repository('central', 'https://repo1.maven.org/maven2'),
    repository('folder', 'file:///srv/lib'),
    repository('vendor', 'https://vendor.example'),
  ]
  write({
    [SETTINGS]: mirrorOf('external:*, !vendor'),
    'pom.xml': `<project><repositories>${repositories.join('')}</repositories></project>`,
  })
  expect(warningsOf('maven', ['https://served.example'])).toEqual([
    'NAME https://lost.example/m2 --format maven',
  ])
})

test('a Gradle build loses the repositories without a login of their own', () => {
  write({
    'build.gradle.kts': `plugins {
  kotlin("jvm") version "2.0.0"
}
repositories {
  google()
  maven("https://lost.example")
  maven("https://named.example") { credentials(PasswordCredentials::class) }
  // maven { url = uri("https://comment.example") }
  maven { url = uri("https://served.example") }
}
publishing {
  repositories { maven { url = uri("https://target.example") } }
}`,
  })
  expect(warningsOf('gradle', ['https://served.example'])).toEqual([
    'NAME https://lost.example --format maven',
    'google',
    'gradle-plugins',
  ])
})

test('an sbt build loses its resolvers, and not the place that it publishes to', () => {
  write({
    'build.sbt':
      'resolvers ++= Seq(\n  "a" at "https://lost.example"\n)\npublishTo := Some("b" at "https://target.example")\n',
    'project/plugins.sbt': 'resolvers += Resolver.sbtPluginRepo("releases")\n',
  })
  expect(warningsOf('sbt', ['https://served.example'])).toEqual([
    'NAME https://lost.example --format maven',
    'sbt-plugins',
  ])
})
