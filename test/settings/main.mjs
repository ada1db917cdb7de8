// `setup` on settings files as people have them. The real tool is the judge: it then installs, and two servers note which of them it asks.
//
//   node test/settings/main.mjs [TOOL…]
import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { homedir, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { pythonPrograms } from '../../.build/bench/python-tools.js'
import { tarGzOf, wheelOf } from '../../.build/test/integration/wheel-fixture.js'
import { formatToken } from '../../dist/trust/token-text.js'
import { runWithLoopbackOnly } from '../upstream/loopback-only.mjs'
import { CASES, TOOLS } from './cases.mjs'

const SECRET = 'password-of-the-old-registry'
const ARCHIVE = '/@acme/core/-/core-1.0.0.tgz'
const COMMAND_MS_MAX = 120_000
const root = fileURLToPath(new URL('../..', import.meta.url))
const python = pythonPrograms('clients')
const modules = join(root, '.build/npm-clients/node_modules')
if (!process.argv.includes('--inside')) {
  execFileSync('bash', [join(root, 'test/clients/tools')], { stdio: 'ignore' })
  process.exit(runWithLoopbackOnly('--inside'))
}

const work = mkdtempSync(join(tmpdir(), 'ggen-settings-'))
const archive = tarGzOf([['package/package.json', '{"name": "@acme/core", "version": "1.0.0"}']])
const wheel = wheelOf({ name: 'acme-core', version: '1.0' })

/** A registry with one npm package, which notes each request. cargo sends a token only after a 401. */
async function startRegistry(archivePath) {
  const requests = []
  const server = createServer((request, response) => {
    const { authorization = '' } = request.headers
    requests.push(`${authorization} ${Buffer.from(authorization.slice('Basic '.length), 'base64')}`)
    request.resume()
    const dist = { tarball: `${url}${archivePath}`, shasum: hash('sha1', archive) }
    const versions = { '1.0.0': { name: '@acme/core', version: '1.0.0', dist } }
    const time = { '1.0.0': '2020-01-01T00:00:00Z' }
    if (request.url.endsWith('.tgz')) response.end(archive)
    else if (/@acme.*core$/.test(request.url))
      response
        .setHeader('content-type', 'application/json')
        .end(JSON.stringify({ name: '@acme/core', 'dist-tags': { latest: '1.0.0' }, versions, time }))
    else response.writeHead(request.url.endsWith('config.json') && !authorization ? 401 : 404).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${server.address().port}`
  return { url, requests, close: () => server.close().closeAllConnections() }
}

/** Returns a `PATH` with all tools. `yarn` is version 1 or 4. */
function pathFor(tool, home) {
  mkdirSync(join(home, 'bin'))
  const yarn = tool === 'yarn1' ? 'yarn1/bin/yarn.js' : '@yarnpkg/cli-dist/bin/yarn.js'
  symlinkSync(join(modules, yarn), join(home, 'bin/yarn'))
  return [join(home, 'bin'), join(modules, '.bin'), python, process.env.PATH].join(':')
}

/** A user with the files and variables of a case. */
function userOf({ tool, files, env = {}, folder = '' }, oldUrl, ourUrl) {
  const home = mkdtempSync(join(work, `${tool}-`))
  const filled = (text) =>
    text
      .replaceAll('OLD_LOGIN', oldUrl.replace('//', '//me:SECRET@'))
      .replaceAll('OLD_HOST', oldUrl.replace('http:', ''))
      .replaceAll('OUR_HOST', ourUrl.replace('http:', ''))
      .replaceAll('OLD', oldUrl)
      .replaceAll('SECRET', SECRET)
  mkdirSync(join(home, 'project'))
  writeFileSync(join(home, wheel.name), wheel.bytes)
  for (const [name, text] of Object.entries({ ...TOOLS[tool].files, ...files })) {
    const path = name.startsWith('~/') ? join(home, name.slice(2)) : join(home, 'project', name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, filled(text), { mode: 0o600 })
  }
  const variables = {
    ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, filled(value)])),
    HOME: home,
    PATH: pathFor(tool, home),
    LANG: 'C.UTF-8',
    RUSTUP_HOME: process.env.RUSTUP_HOME ?? join(homedir(), '.rustup'),
    // As root, yarn 1 would keep its cache outside the home folder.
    YARN_CACHE_FOLDER: join(home, '.cache/yarn'),
    // These only save time without a network.
    PDM_CHECK_UPDATE: '0',
    PDM_USE_VENV: '0',
    PIP_DISABLE_PIP_VERSION_CHECK: '1',
    POETRY_VIRTUALENVS_CREATE: 'false',
    npm_config_update_notifier: 'false',
    pnpm_config_update_notifier: 'false',
  }
  const run = (program, args, more = {}) =>
    new Promise((resolve) => {
      const options = {
        cwd: join(home, 'project', folder),
        env: { ...variables, ...more },
        timeout: COMMAND_MS_MAX,
      }
      const done = (error, stdout, stderr) =>
        resolve({ code: error?.code ?? 0, stdout, said: `${stdout}${stderr}`.replaceAll(home, '~') })
      execFile(program, args, options, done).stdin.end()
    })
  return { run, shell: (line, more) => run('sh', ['-c', line], more) }
}

async function tryCase(each, ours, old) {
  const { tool, flags = [] } = each
  const { command, fromLock } = { ...TOOLS[tool], ...each }
  const user = userOf(each, old.url, ours.url)
  const setup = (more, env) =>
    user.run(
      process.execPath,
      [join(root, 'dist/cli/main.js'), 'setup', tool, ours.url, ...flags, ...more],
      env,
    )
  if (each.hasLock) assert.equal((await user.shell(command)).code, 0, 'the lock was made')

  const { code, said } = await setup(
    each.getsNoToken ? ['--local'] : ['--token', formatToken(randomBytes(32))],
  )
  const expect = (actual, expected, what) => assert.equal(actual, expected, `${what}. setup said:\n${said}`)
  expect(said.includes(`${tool} uses `), each.uses === 'only', 'setup says "uses" only if that is true')
  expect(code, each.uses === 'not' ? 4 : 0, 'the exit code')
  expect(each.says?.test?.(said) ?? said.includes(each.says ?? ''), true, `it says ${each.says}`)
  expect(said.includes(SECRET), false, 'it prints no password')

  const [, renew] = /Renew it: (.*)/.exec(said) ?? []
  if (renew !== undefined) {
    expect((await setup(['--check'])).code, 4, '--check fails for a stale lock')
    expect((await user.shell(renew)).code, 0, 'the lock was renewed')
  }
  const checked = await setup(['--check', '--json'])
  const withoutTool = await setup(['--check', '--json'], { PATH: '' })
  expect(
    checked.code,
    each.uses === 'only' && !each.failsCheck ? 0 : 4,
    `the exit code of --check: ${checked.said}`,
  )
  expect(JSON.parse(withoutTool.stdout).uses, each.uses, 'what the files alone say')
  if (each.uses !== 'not')
    expect(JSON.parse(checked.stdout).askedTool, tool !== 'twine', 'the tool was asked')

  old.requests.length = 0
  const emptied = 'rm -rf node_modules ~/.npm ~/.cache ~/.bun ~/.local'
  const tried = await user.shell(each.hasLock ? `${emptied}; ${fromLock}` : command)
  const asked = ours.requests.length === 0 ? 'not' : old.requests.length === 0 ? 'only' : 'also'
  expect(asked, each.uses, `what ${tool} did:\n${tried.said}`)
  expect(ours.requests.join().includes(SECRET), false, 'the old password was sent here')
}

const named = process.argv.slice(2).filter((word) => word in TOOLS)
const waiting = CASES.filter(({ tool }) => named.length === 0 || named.includes(tool))
let failures = 0
async function tryWaiting() {
  for (let each = waiting.shift(); each !== undefined; each = waiting.shift()) {
    const registries = [
      await startRegistry(`/npm${ARCHIVE}`),
      await startRegistry(each.oldArchive ?? ARCHIVE),
    ]
    const failure = await tryCase(each, ...registries).catch((error) => error)
    for (const registry of registries) registry.close()
    console.log(
      `${failure ? 'FAILED' : 'ok'}  ${each.tool}: ${each.about}${failure ? `\n${failure.message}` : ''}`,
    )
    if (failure) failures++
  }
}
await Promise.all([tryWaiting(), tryWaiting()])
rmSync(work, { recursive: true, force: true })
process.exit(failures === 0 ? 0 : 1)
