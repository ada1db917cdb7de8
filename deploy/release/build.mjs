// Makes the npm packages of a release in .release: `node deploy/release/build.mjs [--modules FOLDER]`.
//
// As napi-rs does it, the main package has one optional dependency for each platform, and npm installs the one that fits. Without
// --modules, only the package of this platform is made. With it, the folder must have the native module of every platform.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import packlist from 'npm-packlist'
import {
  currentPlatform,
  NATIVE_FOLDER,
  nativeModuleName,
  nativePackageName,
  RELEASED_PLATFORMS,
} from '../../dist/runtime/native-module.js'
import { LICENSE_FILES, tarballOf } from '../../src/cli/client-package/tarball.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
const outFolder = join(root, '.release')
const read = (path) => readFileSync(join(root, path))
const contentsOf = (paths) => Object.fromEntries(paths.map((path) => [path, read(path)]))
// Users need none of these. Without `scripts`, no package manager tries to build anything.
const { scripts, devDependencies, overrides, ...manifest } = JSON.parse(read('package.json'))
const { version, license, engines } = manifest
const fileOf = (name) => `${name}-${version}.tgz`

/** @param platforms those that have a package */
async function mainPackage(platforms) {
  const optionalDependencies = Object.fromEntries(platforms.map((each) => [nativePackageName(each), version]))
  const files = manifest.files.filter((pattern) => !pattern.endsWith('.node'))
  const released = { ...manifest, files, optionalDependencies }
  const paths = await packlist({ path: root, package: released, isProjectRoot: true, edgesOut: new Map() })
  return tarballOf(released, contentsOf(paths))
}

function platformPackage(platform, folder) {
  const main = nativeModuleName(platform)
  return tarballOf(
    {
      name: nativePackageName(platform),
      version,
      license,
      engines,
      main,
      description: `The native module of ${manifest.name} for one platform`,
      os: [platform.platform],
      cpu: [platform.arch],
      libc: platform.libc && [platform.libc === 'gnu' ? 'glibc' : 'musl'],
    },
    { [main]: readFileSync(join(folder, main)), ...contentsOf(LICENSE_FILES) },
  )
}

const { modules } = parseArgs({ options: { modules: { type: 'string' } } }).values
const folder = modules ?? NATIVE_FOLDER
const platforms = modules === undefined ? [currentPlatform()] : RELEASED_PLATFORMS
const lacking = platforms.map(nativeModuleName).filter((name) => !existsSync(join(folder, name)))
if (lacking.length > 0) {
  console.error(
    `${folder} lacks ${lacking.join(', ')}: run "node native/build.mjs --release" on each platform`,
  )
  process.exit(1)
}

const packages = await Promise.all([
  mainPackage([...RELEASED_PLATFORMS, ...platforms]).then((bytes) => [fileOf(manifest.name), bytes]),
  ...platforms.map(async (each) => [fileOf(nativePackageName(each)), await platformPackage(each, folder)]),
  ['cli.tgz', read('dist/cli.tgz')],
])
const sums = packages.map(([file, bytes]) => `${createHash('sha256').update(bytes).digest('hex')}  ${file}\n`)
const shown = (file) => `./${relative(process.cwd(), join(outFolder, file))}`
rmSync(outFolder, { recursive: true, force: true })
mkdirSync(outFolder)
for (const [file, content] of [...packages, ['SHA256SUMS', sums.join('')]]) {
  writeFileSync(join(outFolder, file), content)
  console.log(`${shown(file)} (${Math.ceil(content.length / 1024)} KiB)`)
}
const needed = [manifest.name, nativePackageName(currentPlatform())].map(fileOf).map(shown)
console.log(`npm install --global --ignore-scripts ${needed.join(' ')}`)
