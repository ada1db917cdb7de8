import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type * as Native from '../../native/index.js'
import { MarketplaceError } from '../model/error.js'
import { quietly } from '../model/quietly.js'

/** The exports of the native module: search, dependency resolution, compression and signatures. */
export type NativeModule = typeof Native

/** The platform for which a build of the module is made. */
export interface NativePlatform {
  readonly platform: string
  readonly arch: string
  /** Linux only. */
  readonly libc?: 'gnu' | 'musl' | undefined
}

/** The interface version that this code needs: `BRIDGE_VERSION` in native/bridge/src/lib.rs. */
const BRIDGE_VERSION = 4
/** What was added without a new interface version. */
const ADDED = ['NativeGzip', 'NativeEd25519', 'placeFile', 'trimMemory'] as const
const BASE_NAME = 'ggen-search'

/** The folder into which `make build` puts the module: `native/`, next to `src/` and `dist/`. */
export const NATIVE_FOLDER = fileURLToPath(new URL('../../native/', import.meta.url))

/** The platforms for which a release has a package with the module. .github/workflows/release.yml builds them. */
export const RELEASED_PLATFORMS: readonly NativePlatform[] = [
  { platform: 'linux', arch: 'x64', libc: 'gnu' },
  { platform: 'linux', arch: 'arm64', libc: 'gnu' },
  { platform: 'darwin', arch: 'x64' },
  { platform: 'darwin', arch: 'arm64' },
]

/** Returns the file name of a build: `ggen-search.linux-x64-gnu.node`. */
export function nativeModuleName(platform: NativePlatform): string {
  return `${BASE_NAME}.${platformName(platform)}.node`
}

/** Returns the name of the npm package with a build: `ggen-marketplace-linux-x64-gnu`. */
export function nativePackageName(platform: NativePlatform): string {
  return `ggen-marketplace-${platformName(platform)}`
}

function platformName(platform: NativePlatform): string {
  const parts = [platform.platform, platform.arch]
  if (platform.platform === 'win32') parts.push('msvc')
  if (platform.libc !== undefined) parts.push(platform.libc)
  return parts.join('-')
}

/** Cached, since a report waits for every worker thread. */
let libc: NativePlatform['libc']

/** Returns the platform of this process. */
export function currentPlatform(): NativePlatform {
  if (process.platform !== 'linux') return { platform: process.platform, arch: process.arch }
  libc ??= usesGlibc() ? 'gnu' : 'musl'
  return { platform: 'linux', arch: process.arch, libc }
}

function usesGlibc(): boolean {
  // The report has the version of glibc only if the process uses glibc. Its network part is left out, because it looks
  // up the host names of open connections.
  const report = process.report as typeof process.report & { excludeNetwork?: boolean }
  const before = report.excludeNetwork ?? false
  report.excludeNetwork = true
  try {
    const { header } = report.getReport() as { header?: { glibcVersionRuntime?: string } }
    return header?.glibcVersionRuntime !== undefined
  } finally {
    report.excludeNetwork = before
  }
}

/** Whether the module for this platform exists. Does not check that it loads. */
export function isNativeModuleHere(folder: string = NATIVE_FOLDER): boolean {
  return findModule(folder, currentPlatform()) !== undefined
}

/** Returns the path of the module: in the folder, else in the package for the platform, which is looked for from the folder upward. */
function findModule(folder: string, platform: NativePlatform): string | undefined {
  const name = nativeModuleName(platform)
  const path = join(folder, name)
  if (modulesIn(folder).includes(name)) return path
  return quietly(() => createRequire(path).resolve(`${nativePackageName(platform)}/${name}`))
}

/**
 * Loads the native module for a platform, by default for that of this process.
 * @throws NATIVE_MODULE_MISSING if the file does not exist, does not load, or is of an older or newer interface
 */
export function loadNativeModule(
  folder: string = NATIVE_FOLDER,
  platform: NativePlatform = currentPlatform(),
): NativeModule {
  const path = findModule(folder, platform)
  const own = manifestIn(dirname(folder))
  const wanted = nativePackageName(platform)
  // Only the package of a release names it.
  const isReleased = own?.optionalDependencies?.[wanted] !== undefined
  const help = isReleased ? installHelp(wanted, own.version) : BUILD_HELP
  const missing = (file: string, message: string, cause?: unknown) =>
    new MarketplaceError({ reason: 'NATIVE_MODULE_MISSING', message, help, details: { file }, cause })
  if (path === undefined) {
    const file = join(folder, nativeModuleName(platform))
    if (isReleased)
      throw missing(file, `the package ${wanted}, which has the native module, is not installed`)
    const found = modulesIn(folder)
    const others = found.length === 0 ? '' : `; the folder has only ${found.join(', ')}, for another platform`
    throw missing(file, `the native module ${file} does not exist${others}`)
  }
  const installed = manifestIn(dirname(path))
  if (installed !== undefined && installed.version !== own?.version)
    throw missing(
      path,
      `${wanted} has version ${installed.version}, but ggen-marketplace has ${own?.version}`,
    )
  let loaded: Partial<NativeModule>
  try {
    loaded = createRequire(import.meta.url)(path) as Partial<NativeModule>
  } catch (cause) {
    const why = cause instanceof Error ? (cause.message.split('\n')[0] ?? '') : String(cause)
    throw missing(path, `the native module ${path} is damaged or built for another platform: ${why}`, cause)
  }
  if (loaded.BRIDGE_VERSION !== BRIDGE_VERSION) {
    const version = loaded.BRIDGE_VERSION ?? 'no'
    throw missing(
      path,
      `the native module ${path} has interface version ${version}, but ${BRIDGE_VERSION} is required`,
    )
  }
  const lacking = ADDED.filter((name) => loaded[name] === undefined)
  if (lacking.length > 0)
    throw missing(
      path,
      `the native module ${path} is of an older build: it has no ${lacking.join(' and no ')}`,
    )
  return loaded as NativeModule
}

function modulesIn(folder: string): string[] {
  // A missing folder is reported like an empty one.
  const names = quietly(() => readdirSync(folder)) ?? []
  return names.filter((name) => name.startsWith(`${BASE_NAME}.`) && name.endsWith('.node'))
}

interface Manifest {
  readonly version: string
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

function manifestIn(folder: string): Manifest | undefined {
  return quietly(() => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest)
}

const BUILD_HELP =
  'run "make build" in a checkout, on this machine and with this version of Node; releases have modules for Linux with glibc and macOS, on x64 and arm64'

function installHelp(name: string, version: string): string {
  return `install ${name}-${version}.tgz of the same release beside it; from a registry, install again without --omit=optional`
}
