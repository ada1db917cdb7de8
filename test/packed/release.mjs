// Installs the packages of `make release` with npm, from their files and from a registry: `node test/packed/release.mjs`.
// The registry is a node of this checkout, which has the dependencies from node_modules. So nothing needs a network, and no compiler is on the PATH.
import { strict as assert } from 'node:assert'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { currentPlatform, nativePackageName, RELEASED_PLATFORMS } from '../../dist/runtime/native-module.js'
import { tarballOf } from '../../src/cli/client-package/tarball.mjs'
import { freePorts } from '../chaos/node-facts.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
const work = mkdtempSync(join(tmpdir(), 'ggen-market-release-'))
process.on('exit', () => rmSync(work, { recursive: true, force: true, maxRetries: 5 }))
const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'))
const { version } = readJson(join(root, 'package.json'))
const native = nativePackageName(currentPlatform())
const [mainFile, nativeFile] = ['ggen-marketplace', native].map((name) =>
  join(root, `.release/${name}-${version}.tgz`),
)
const checkout = join(root, 'dist/cli/main.js')

const env = { PATH: join(work, 'bin'), HOME: join(work, 'home'), npm_config_update_notifier: 'false' }
for (const folder of [env.PATH, env.HOME]) mkdirSync(folder)
for (const name of ['node', 'npm', 'sh'])
  symlinkSync(
    execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim(),
    join(env.PATH, name),
  )

const attempt = (command, args, cwd = work) => spawnSync(command, args, { cwd, env, encoding: 'utf8' })

function run(command, args, cwd) {
  const { status, stdout, stderr } = attempt(command, args, cwd)
  assert.equal(status, 0, `${command} ${args.join(' ')}: ${stdout}${stderr}`)
}

async function oneNode() {
  const [client, peer, http, gateway] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`)
  const args = [
    'serve',
    '--node-id',
    'one',
    '--data',
    mkdtempSync(join(work, 'data-')),
    '--cluster-token',
    'of a release',
    '--listen',
    client,
    '--peer-listen',
    peer,
    '--http-listen',
    http,
    '--gateway-listen',
    gateway,
    '--member',
    `one=${peer},${client}`,
  ]
  return { args, client, url: `http://localhost:${gateway.split(':')[1]}` }
}

/** Starts a node, and checks the client that it hands out. */
async function serve(command) {
  const node = await oneNode()
  const child = spawn(command, [...node.args, '--log-level', 'error'], { env, stdio: 'inherit' })
  process.prependListener('exit', () => child.kill('SIGKILL'))
  for (const deadline = Date.now() + 60_000; ; await pause(100)) {
    assert(child.exitCode === null && Date.now() < deadline, `${command} does not serve`)
    const answer = await fetch(`${node.url}/cli.tgz`).catch(() => undefined)
    if (answer === undefined) continue
    assert(readFileSync(join(root, '.release/cli.tgz')).equals(Buffer.from(await answer.arrayBuffer())))
    return { ...node, stop: () => child.kill() }
  }
}

for (const line of readFileSync(join(root, '.release/SHA256SUMS'), 'utf8').trimEnd().split('\n')) {
  const [sum, file] = line.split('  ')
  assert.equal(
    createHash('sha256')
      .update(readFileSync(join(root, '.release', file)))
      .digest('hex'),
    sum,
  )
}

const registry = await serve(checkout)
for (const [path, { dev, devOptional }] of Object.entries(readJson(join(root, 'package-lock.json')).packages))
  if (path !== '' && !dev && !devOptional && existsSync(join(root, path)))
    cpSync(join(root, path), join(work, 'needed', path), { recursive: true })
env.GGEN_MARKET_ENDPOINTS = registry.client
run(checkout, ['import', 'node_modules', join(work, 'needed/node_modules')])
run(checkout, ['setup', 'npm', registry.url])
delete env.GGEN_MARKET_ENDPOINTS
env.npm_config_registry = `${registry.url}/npm/`

const global = join(work, 'global')
run('npm', ['install', '--global', '--prefix', global, mainFile, nativeFile])
const command = join(global, 'bin/ggen-market')
await serve(command).then((node) => node.stop())
console.log('from the files: a node serves, and hands out the client of the release')

run('npm', ['uninstall', '--global', '--prefix', global, native])
const { stderr } = attempt(command, (await oneNode()).args)
assert.match(stderr, new RegExp(`^error: the package ${native}, .* is not installed\n  try: install .*\n$`))
console.log('without the package of the platform: one error')

const other = RELEASED_PLATFORMS.find(({ platform }) => platform !== process.platform)
const otherFile = join(work, 'other.tgz')
writeFileSync(
  otherFile,
  await tarballOf({ name: nativePackageName(other), version, os: [other.platform] }, {}),
)
for (const file of [otherFile, nativeFile, mainFile]) run('npm', ['publish', file])
const project = join(work, 'project')
cpSync(join(root, 'test/packed/first-use.mjs'), join(project, 'first-use.mjs'))
run('npm', ['install', '--prefix', project, 'ggen-marketplace'])
const installed = readdirSync(join(project, 'node_modules')).filter((name) => name.startsWith('ggen-'))
assert.deepEqual(installed.sort(), ['ggen-marketplace', native])
run('node', ['first-use.mjs'], project)
console.log('from a registry: npm takes the package of this platform, and library and command work')
process.exit()
