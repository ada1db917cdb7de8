import { existsSync, readdirSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { parse, TomlError } from 'smol-toml'
import { XmlProblem } from '../../archive/xml-tree.js'
import { GRADLE_LOCK_NAMES, isGradleLock, readGradleLock } from '../../formats/maven/cli/gradle-lock.js'
import { readNpmLock } from '../../formats/npm/archive/npm-lock.js'
import { isPypiLock, NAMED_PYLOCK, PYPI_LOCK_NAMES, readPypiLock } from '../../formats/pypi/cli/pypi-lock.js'
import { LOCK_NAME, type LockedPackage, readLockAt } from '../../install/lock-file.js'
import type { Ecosystem } from '../../model/advisory.js'
import { MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import { FORMATS, upstreamNameOf } from '../../model/format.js'
import { quietly } from '../../model/quietly.js'
import { BOM_NAMES, isCycloneDx, readCycloneDx } from './cyclonedx.js'
import { integrityOf } from './lock-hashes.js'

/** A version that a project uses, by the name that its ecosystem gives to the package. */
export interface UsedVersion {
  readonly ecosystem: Ecosystem
  readonly name: string
  readonly version: string
  /** The hashes of its files, such as `sha512-BASE64`, with spaces between them. */
  readonly integrity?: string | undefined
}

/** What the lock of a project says. */
export interface ProjectLock {
  readonly path: string
  readonly used: readonly UsedVersion[]
  /** Number of packages that no registry knows: links, files and repositories. */
  readonly leftOut: number
  /** Only in `ggen-market.lock`: packages that this registry has itself. */
  readonly own: readonly LockedPackage[]
}

interface LockReader {
  readonly names: readonly string[]
  /** A lock may have any name. If several formats recognize it, the last one reads it. */
  recognizes(path: string, text: string): boolean
  read(path: string, text: string): ProjectLock | Promise<ProjectLock>
}

/** By format, for those that have lock files. A bill of materials can have packages of all. */
const LOCKS: Readonly<Record<string, LockReader>> = {
  ggen: { names: [LOCK_NAME], recognizes: () => true, read: ofOwnLock },
  npm: { names: ['npm-shrinkwrap.json', 'package-lock.json'], recognizes: isNpmLock, read: ofNpmLock },
  cargo: { names: ['Cargo.lock'], recognizes: (_, text) => !isJson(text), read: ofCargoLock },
  pypi: { names: PYPI_LOCK_NAMES, recognizes: (_, text) => isPypiLock(text), read: ofPypiLock },
  maven: { names: GRADLE_LOCK_NAMES, recognizes: (_, text) => isGradleLock(text), read: ofGradleLock },
  cyclonedx: { names: BOM_NAMES, recognizes: (_, text) => isCycloneDx(text), read: ofBom },
}

/** In one folder, the first one counts: npm too prefers its shrinkwrap. */
const NAMES = Object.values(LOCKS).flatMap(({ names }) => names)

const NO_LOCK = 'it is no lock of npm, cargo, Python, Gradle or ggen-market, and no CycloneDX file'

/** Locks of other tools, each with the command of that tool that asks this registry. */
const COMMANDS: Readonly<Record<string, string>> = {
  'pnpm-lock.yaml': 'pnpm audit',
  'yarn.lock': 'yarn npm audit',
  'bun.lock': 'bun audit',
  'bun.lockb': 'bun audit',
}

/** Returns the nearest lock in a folder or its parents, and names the other ones beside it. A file is its own lock. @throws FILE_INVALID */
export function findProjectLock(folder: string): {
  readonly path: string
  readonly others: readonly string[]
} {
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return { path: folder, others: [] }
  for (let at = resolve(folder); ; at = dirname(at)) {
    const named = quietly(() => readdirSync(at).filter((name) => NAMED_PYLOCK.test(name))) ?? []
    const [first, ...others] = [...NAMES.filter((name) => existsSync(join(at, name))), ...named.sort()]
    const unreadables = Object.keys(COMMANDS).filter((name) => existsSync(join(at, name)))
    const hints = unreadables.map((name) => `${name}; run \`${COMMANDS[name]}\``)
    if (first !== undefined) return { path: join(at, first), others: [...others, ...hints] }
    if (unreadables[0] !== undefined) throw foreign(join(at, unreadables[0]))
    if (dirname(at) === at) throw noLock(resolve(folder))
  }
}

/** Reads a lock of any name. @throws FILE_INVALID */
export async function readProjectLock(path: string): Promise<ProjectLock> {
  if (basename(path) in COMMANDS) throw foreign(path)
  const text = decodeFileText(await readFile(path), (why, cause) => unreadable(path, why, cause))
  const reader = Object.values(LOCKS).reduce((found, each) => (each.recognizes(path, text) ? each : found))
  return reader.read(path, text)
}

function isJson(text: string): boolean {
  return text.trimStart().startsWith('{')
}

/** Our own lock may have both sides of a merge, so it is not parsed here. */
function isNpmLock(path: string, text: string): boolean {
  return isJson(text) && basename(path) !== LOCK_NAME && !('lockVersion' in jsonOf(path, text))
}

function ofNpmLock(path: string, text: string): ProjectLock {
  const content = jsonOf(path, text)
  const lock = readNpmLock(content)
  // Other files, such as package.json, have `dependencies` too. An audit of nothing must not look like good news.
  const isEmpty = lock?.packages.length === 0 && !Object.hasOwn(content, 'lockfileVersion')
  if (lock === undefined || isEmpty) throw unreadable(path, NO_LOCK)
  const used = lock.packages.map(({ name, version, integrity }) => ({
    ecosystem: 'npm' as const,
    name,
    version,
    integrity,
  }))
  return { path, used, leftOut: lock.leftOut, own: [] }
}

async function ofOwnLock(path: string): Promise<ProjectLock> {
  const own = (await readLockAt(path))?.packages ?? []
  const used = own.flatMap(({ id }): UsedVersion[] => {
    const { protocol, name } = upstreamNameOf(id)
    const ecosystem = FORMATS[protocol].osvEcosystem
    return ecosystem === undefined ? [] : [{ ecosystem, name, version: id.version }]
  })
  return { path, used, leftOut: 0, own }
}

/** Packages without a source are folders of the project. */
function ofCargoLock(path: string, text: string): ProjectLock {
  const entries = tomlOf(path, text).package
  if (!Array.isArray(entries)) throw unreadable(path, NO_LOCK)
  const used = entries.flatMap((entry): UsedVersion[] => {
    const { name, version, source, checksum } = entry as Readonly<Record<string, unknown>>
    const isFromRegistry = typeof source === 'string' && /^(registry|sparse)\+/.test(source)
    return isFromRegistry && typeof name === 'string' && typeof version === 'string'
      ? [{ ecosystem: 'crates.io', name, version, integrity: integrityOf([checksum]) }]
      : []
  })
  return { path, own: [], used, leftOut: entries.length - used.length }
}

function ofPypiLock(path: string, text: string): ProjectLock {
  const lock = readPypiLock(tomlOf(path, text))
  if (lock === undefined) throw unreadable(path, NO_LOCK)
  return { path, own: [], ...lock }
}

function ofGradleLock(path: string, text: string): ProjectLock {
  const used = readGradleLock(text)
  if (used === undefined) throw unreadable(path, 'a line is not GROUP:ARTIFACT:VERSION')
  return { path, own: [], used, leftOut: 0 }
}

function ofBom(path: string, text: string): ProjectLock {
  try {
    return { path, own: [], ...readCycloneDx(text) }
  } catch (cause) {
    if (!(cause instanceof SyntaxError || cause instanceof XmlProblem)) throw cause
    throw unreadable(path, cause.message, cause)
  }
}

function jsonOf(path: string, text: string): object {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw unreadable(path, (cause as Error).message, cause)
  }
}

function tomlOf(path: string, text: string): Record<string, unknown> {
  try {
    return parse(text)
  } catch (cause) {
    if (!(cause instanceof TomlError)) throw cause
    throw unreadable(path, `${NO_LOCK} (${cause.message.split('\n', 1)[0]})`, cause)
  }
}

function unreadable(path: string, why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `cannot read ${path}: ${why}`,
    help: `name a ${NAMES.join(', ')}`,
    cause,
  })
}

function foreign(path: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `${path} belongs to another tool`,
    help: `that tool asks this registry itself: ${COMMANDS[basename(path)]}`,
  })
}

function noLock(folder: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `there is no lock in ${folder} or its parents`,
    help: `install the packages first, or name a ${NAMES.join(', ')}`,
  })
}
