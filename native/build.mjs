// Builds the native module: node native/build.mjs [--release] [--optional] [--fits] [--test]
//
//   (nothing)   development profile: no link-time optimisation, 2 to 4 minutes from nothing on two cores
//   --release   what is shipped; slower to build
//   --optional  a machine that cannot build it is told so, and goes on without: registries then search in memory
//   --fits      builds nothing; exits with 0 if the module here is the one that would be built
//   --test      runs the crate's own tests, with the same compiled dependencies
//
// A module that was built of these sources and loads on this machine is kept, and no compiler is asked for. The module
// is replaced by rename: processes that have the old one loaded keep it. CARGO_TARGET_DIR is followed. What it says goes to
// standard error: `npm pack --json` runs it too.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { copyFileSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const here = dirname(fileURLToPath(import.meta.url))
const root = dirname(here)
const target = join(here, 'target')
const built = join(target, 'module')
const release = process.argv.includes('--release')
const optional = process.argv.includes('--optional')

function fail(message) {
  console.error(`native/build.mjs: ${message}`)
  if (optional)
    console.error('going on without the native module: registries of this package will search in memory')
  process.exit(optional ? 0 : 1)
}

function output(command, args) {
  const result = spawnSync(command, args, { encoding: 'utf8', cwd: here })
  if (result.error?.code === 'ENOENT') {
    fail(
      `${command} was not found: install Rust 1.88 or newer (https://rustup.rs), then run "make build" again`,
    )
  }
  if (result.status !== 0) fail(`${command} ${args.join(' ')} failed: ${(result.stderr ?? '').trim()}`)
  return result.stdout
}

function run(command, args) {
  const result = spawnSync(command, args, { stdio: ['inherit', 2, 2], cwd: root })
  if (result.error) fail(`${command} could not be started: ${result.error.message}`)
  if (result.status !== 0) fail(`${command} failed; what it says is above`)
}

function installed(path) {
  try {
    return createRequire(import.meta.url).resolve(path)
  } catch {
    fail('@napi-rs/cli is not installed: run "npm ci --ignore-scripts" first')
  }
}

/** Every file that decides what is built. */
function* sources(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true }).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  )) {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) {
      if (entry.name !== 'target') yield* sources(path)
    } else if (/\.(rs|toml|lock|mjs)$/.test(entry.name) || entry.name === 'napi.json') {
      yield path
    }
  }
}

const sourceHash = createHash('sha256')
for (const path of sources(here)) sourceHash.update(`\0${relative(here, path)}\0`).update(readFileSync(path))
const content = sourceHash.digest('hex')
const stampPath = join(target, 'module.json')
const profile = release ? 'release' : 'development'
const stamp = readStamp()
if (process.argv.includes('--fits')) process.exit(stamp === undefined ? 1 : 0)
if (stamp !== undefined && !process.argv.includes('--test')) upToDate()

output('cargo', ['--version'])
const rustc = output('rustc', ['-vV'])
const triple = /^host: (.+)$/m.exec(rustc)?.[1] ?? fail('rustc does not name its host')

if (process.argv.includes('--test')) {
  run('cargo', [
    'test',
    '--locked',
    '--manifest-path',
    join(here, 'Cargo.toml'),
    '--target',
    triple,
    '--workspace',
  ])
  process.exit(0)
}

/** What the module here was built of; undefined if it does not fit, or does not load on this machine. */
function readStamp() {
  try {
    const found = JSON.parse(readFileSync(stampPath, 'utf8'))
    // A release build serves development as well.
    const fits = found.content === content && (found.profile === profile || found.profile === 'release')
    if (!fits) return undefined
    createRequire(import.meta.url)(join(here, found.file))
    return found
  } catch {
    // No stamp, none that can be read, or a module of another platform: build.
    return undefined
  }
}

function upToDate() {
  console.error(`native module is up to date (native/${stamp.file}, ${stamp.profile})`)
  process.exit(0)
}

console.error(`building the native module (${profile}); from nothing this takes 2 to 4 minutes on two cores`)
const started = Date.now()
mkdirSync(built, { recursive: true })
const cli = installed('@napi-rs/cli/package.json')
const cliMain = join(dirname(cli), JSON.parse(readFileSync(cli, 'utf8')).bin.napi)
run(process.execPath, [
  cliMain,
  'build',
  '--manifest-path',
  join(here, 'bridge', 'Cargo.toml'),
  '--config-path',
  join(here, 'napi.json'),
  '--target-dir',
  process.env.CARGO_TARGET_DIR ?? target,
  '--output-dir',
  built,
  '--target',
  triple,
  '--platform',
  '--no-js',
  '--dts',
  'index.d.ts',
  ...(release ? ['--release'] : []),
  '--',
  '--locked',
])

const file = readdirSync(built).find((name) => name.endsWith('.node')) ?? fail(`no module in ${built}`)
for (const name of [file, 'index.d.ts']) {
  const temporary = join(target, `${name}.${process.pid}`)
  copyFileSync(join(built, name), temporary)
  renameSync(temporary, join(here, name))
}
writeFileSync(stampPath, `${JSON.stringify({ content, profile, file })}\n`)
console.error(`built native/${file} in ${Math.round((Date.now() - started) / 1000)} s`)
