import { readdirSync } from 'node:fs'
import { createRequire } from 'node:module'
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
const ADDED = ['NativeGzip', 'NativeEd25519', 'placeFile'] as const
const BASE_NAME = 'ggen-search'

/** The folder into which `make build` puts the module: `native/`, next to `src/` and `dist/`. */
export const NATIVE_FOLDER = fileURLToPath(new URL('../../native/', import.meta.url))

/** Returns the file name of a build: `ggen-search.linux-x64-gnu.node`. */
export function nativeModuleName(platform: NativePlatform): string {
  const parts = [platform.platform, platform.arch]
  if (platform.platform === 'win32') parts.push('msvc')
  if (platform.libc !== undefined) parts.push(platform.libc)
  return `${BASE_NAME}.${parts.join('-')}.node`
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
  return modulesIn(folder).includes(nativeModuleName(currentPlatform()))
}

/**
 * Loads the native module for a platform, by default for that of this process.
 * @throws NATIVE_MODULE_MISSING if the file does not exist, does not load, or is of an older or newer interface
 */
export function loadNativeModule(
  folder: string = NATIVE_FOLDER,
  platform: NativePlatform = currentPlatform(),
): NativeModule {
  const name = nativeModuleName(platform)
  const path = `${folder.replace(/\/?$/, '/')}${name}`
  const found = modulesIn(folder)
  if (!found.includes(name)) {
    const others = found.length === 0 ? '' : `; the folder has only ${found.join(', ')}, for another platform`
    throw missing(path, `the native module ${path} does not exist${others}`)
  }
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

function missing(path: string, message: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'NATIVE_MODULE_MISSING',
    message,
    help: 'run "make build" in a checkout, on this machine and with this version of Node; an installed package has modules for some platforms only',
    details: { file: path },
    cause,
  })
}
