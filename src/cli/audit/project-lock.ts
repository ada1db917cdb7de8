import { existsSync, readdirSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { XmlProblem } from '../../archive/xml-tree.js'
import { readNpmLock } from '../../formats/npm/archive/npm-lock.js'
import { NAMED_PYLOCK } from '../../formats/pypi/cli/pypi-lock.js'
import { LOCK_NAME, readLockAt } from '../../install/lock-file.js'
import { MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import { FORMATS, upstreamNameOf } from '../../model/format.js'
import { quietly } from '../../model/quietly.js'
import { formatsWith } from '../file-formats.js'
import { BOM_NAMES, isCycloneDx, readCycloneDx } from './cyclonedx.js'
import { integrityOf } from './lock-hashes.js'
import {
  jsonOf,
  LockProblem,
  type LockReader,
  NO_LOCK,
  type ProjectLock,
  tomlOf,
  type UsedVersion,
} from './lock-reader.js'

/** By format, for those that have lock files. A bill of materials can have packages of all. */
const LOCKS: Readonly<Record<string, LockReader>> = {
  ggen: { names: [LOCK_NAME], recognizes: () => true, read: ofOwnLock },
  npm: { names: ['npm-shrinkwrap.json', 'package-lock.json'], recognizes: isNpmLock, read: ofNpmLock },
  cargo: { names: ['Cargo.lock'], recognizes: (_, text) => !isJson(text), read: ofCargoLock },
  ...formatsWith('locks'),
  cyclonedx: { names: BOM_NAMES, recognizes: (_, text) => isCycloneDx(text), read: ofBom },
}

/** In one folder, the first one counts: npm too prefers its shrinkwrap. */
export const LOCK_NAMES = Object.values(LOCKS).flatMap(({ names }) => names)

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
    const [first, ...others] = [...LOCK_NAMES.filter((name) => existsSync(join(at, name))), ...named.sort()]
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
  try {
    const reader = Object.values(LOCKS).reduce((found, each) => (each.recognizes(path, text) ? each : found))
    return await reader.read(path, text)
  } catch (cause) {
    throw cause instanceof LockProblem ? unreadable(path, cause.message, cause) : cause
  }
}

function isJson(text: string): boolean {
  return text.trimStart().startsWith('{')
}

/** Our own lock may have both sides of a merge, so it is not parsed here. */
function isNpmLock(path: string, text: string): boolean {
  return isJson(text) && basename(path) !== LOCK_NAME && !('lockVersion' in jsonOf(text))
}

function ofNpmLock(path: string, text: string): ProjectLock {
  const content = jsonOf(text)
  const lock = readNpmLock(content)
  // Other files, such as package.json, have `dependencies` too. An audit of nothing must not look like good news.
  const isEmpty = lock?.packages.length === 0 && !Object.hasOwn(content, 'lockfileVersion')
  if (lock === undefined || isEmpty) throw new LockProblem(NO_LOCK)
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
  const entries = tomlOf(text).package
  if (!Array.isArray(entries)) throw new LockProblem(NO_LOCK)
  const used = entries.flatMap((entry): UsedVersion[] => {
    const { name, version, source, checksum } = entry as Readonly<Record<string, unknown>>
    const isFromRegistry = typeof source === 'string' && /^(registry|sparse)\+/.test(source)
    return isFromRegistry && typeof name === 'string' && typeof version === 'string'
      ? [{ ecosystem: 'crates.io', name, version, integrity: integrityOf([checksum]) }]
      : []
  })
  return { path, own: [], used, leftOut: entries.length - used.length }
}

function ofBom(path: string, text: string): ProjectLock {
  try {
    return { path, own: [], ...readCycloneDx(text) }
  } catch (cause) {
    if (!(cause instanceof SyntaxError || cause instanceof XmlProblem)) throw cause
    throw unreadable(path, cause.message, cause)
  }
}

function unreadable(path: string, why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `cannot read ${path}: ${why}`,
    help: `name a ${LOCK_NAMES.join(', ')}`,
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
    help: `install the packages first, or name a ${LOCK_NAMES.join(', ')}`,
  })
}
