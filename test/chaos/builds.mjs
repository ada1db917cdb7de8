// Other builds than the present one, under .build/releases.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { extractRelease } from '../../proto/releases.mjs'

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))

/** An empty folder that finds the present dependencies and native module. */
function emptyRelease(name) {
  const folder = join(root, '.build/releases', name)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  symlinkSync(join(root, 'native'), join(folder, 'native'))
  return folder
}

/** The build packs them into cli.tgz and the web UI. */
const DOCUMENTS = [
  'LICENSE',
  'LICENSE-APACHE',
  'LICENSE-MIT',
  'docs',
  'README.md',
  'SECURITY.md',
  'CHANGELOG.md',
]

/** The folder of a released commit, built with the present dependencies. It is built again when those change. */
export function releaseFolder(commit) {
  const dependencies = createHash('sha256')
    .update(root)
    .update(readFileSync(join(root, 'package-lock.json')))
  const built = join(root, '.build/releases', `${commit}-${dependencies.digest('hex').slice(0, 8)}`)
  if (existsSync(built)) return built
  const folder = emptyRelease(`${commit}-by-${process.pid}`)
  try {
    extractRelease(
      commit,
      ['src', 'console', 'proto', 'package.json', 'tsconfig.json', 'tsconfig.build.json', ...DOCUMENTS],
      folder,
    )
    execFileSync(join(root, 'node_modules/.bin/tsc'), ['-p', 'tsconfig.build.json', '--noCheck'], {
      cwd: folder,
    })
    // The first release has neither.
    for (const script of ['console/build.mjs', 'src/cli/build.mjs'])
      if (existsSync(join(folder, script))) execFileSync(process.execPath, [join(folder, script)])
    renameSync(folder, built)
  } catch (error) {
    rmSync(folder, { recursive: true, force: true })
    // Another test may have built it meanwhile.
    if (!existsSync(built)) throw error
  }
  return built
}

/** The command line of a released commit. */
export function releaseOf(commit) {
  return join(releaseFolder(commit), 'dist/cli/main.js')
}

/** The command line of the present build, with changes of its text. Each pattern must match in exactly one file. */
function changedBuild(name, changes) {
  const folder = emptyRelease(name)
  for (const name of ['dist', 'proto', 'package.json'])
    cpSync(join(root, name), join(folder, name), { recursive: true })
  const files = readdirSync(join(folder, 'dist/cli')).map((file) => join(folder, 'dist/cli', file))
  for (const [pattern, replacement] of changes) {
    const changed = files.filter((file) => file.endsWith('.js') && pattern.test(readFileSync(file, 'utf8')))
    if (changed.length !== 1)
      throw new Error(`${pattern} is not in one file of dist/cli, but in ${changed.length}`)
    writeFileSync(changed[0], readFileSync(changed[0], 'utf8').replace(pattern, replacement))
  }
  return join(folder, 'dist/cli/main.js')
}

/** The command line of the present build, but for its cluster version, which is higher by one. */
export function nextRelease() {
  const raise = (_, version) => `const CLUSTER_VERSION = ${Number(version) + 1};`
  return changedBuild('next', [[/^const CLUSTER_VERSION = (\d+);$/m, raise]])
}

/** The command line of the present build with a deliberate fault: a takedown removes a file that another version refers to. */
export function faultyBuild() {
  return changedBuild('faulty', [
    [/(takedowns\.blobs\(\)\))\.filter\(.*;$/m, '$1;'],
    [/if \(state\.blobs\.isReferenced\(digest\)\) return \{/, 'if (false) return {'],
    // Otherwise each node fetches the file back from one that has not swept yet, and it may never be lost.
    [/(?<=isReferenced\(digest\)\)) this\.options\.wanted\(digest\);/, ';'],
  ])
}
