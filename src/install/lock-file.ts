import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { type ContentHash, toDigest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { decodeFileText } from '../model/file-text.js'
import type { Dependency, KeyId } from '../model/metadata.js'
import type { ClusterId } from '../model/node-id.js'
import {
  formatPackageId,
  type PackageId,
  type PackageKey,
  type PackageRef,
  packageKey,
  toNamespace,
  toPackageName,
} from '../model/package-id.js'
import { quietly } from '../model/quietly.js'
import { parseVersion } from '../model/version.js'
import { absent } from '../runtime/absent.js'
import { type AtomicFileOptions, writeFileAtomically } from '../runtime/atomic-file.js'
import { conflictSides, mergeLocks, onePerPackage } from './lock-merge.js'
import { type PlatformLimits, platformLimitsOf } from './platform.js'

export const LOCK_NAME = 'ggen-market.lock'
const LOCK_VERSION = 1

/** A requirement of the project itself. */
export interface DirectRequirement extends PackageRef {
  readonly requirement: string
  /** Whether the optional dependencies of the package and of its dependencies are installed too. Default: false. */
  readonly optional?: boolean | undefined
}

/** The first admin of a registry, from whom the right to publish a package must come. Who signs below it may change. */
export interface TrustRoot {
  readonly keyId: KeyId
  /** The same person can be the admin of another registry, and trust other people there. */
  readonly clusterId: ClusterId
}

/** One package with its exact content and signing keys. It is installed if it supports the platform. */
export interface LockedPackage extends PlatformLimits {
  readonly id: PackageId
  readonly contentHash: ContentHash
  /** The keys that signed this version. Without a root, one of them must also sign other versions. */
  readonly keyIds: readonly KeyId[]
  readonly root?: TrustRoot | undefined
  readonly dependencies: readonly Dependency[]
}

/**
 * The packages of a project, and the state of the registry that they came from. Unknown fields from newer versions are kept, here and in every
 * entry.
 */
export interface Lock {
  readonly historyId: string | undefined
  readonly index: number
  readonly requirements: readonly DirectRequirement[]
  readonly packages: readonly LockedPackage[]
  /** Whether the lock was combined from both sides of a merge. The file still contains the conflict marks. */
  readonly isMerged?: boolean
}

export const EMPTY_LOCK: Lock = { historyId: undefined, index: 0, requirements: [], packages: [] }

/**
 * @returns undefined if there is no lock
 * @throws FILE_INVALID
 */
export async function readLock(folder: string): Promise<Lock | undefined> {
  return readLockAt(join(folder, LOCK_NAME))
}

/** Does the same for a lock with any name. @throws FILE_INVALID */
export async function readLockAt(path: string): Promise<Lock | undefined> {
  const bytes = await readFile(path).catch(absent(() => undefined))
  if (bytes === undefined) return undefined
  const text = decodeFileText(bytes, (why, cause) => unreadable(path, why, cause))
  try {
    return await parseText(text, path)
  } catch (cause) {
    throw unreadable(path, (cause as Error).message, cause)
  }
}

async function parseText(text: string, path: string): Promise<Lock> {
  const sides = conflictSides(text)
  if (sides === undefined) return parseLock(JSON.parse(text))
  const baseText = (await baseInGit(path)) ?? sides.base
  // Between the conflicts the base contains merged lines, so it may be no valid lock.
  const base = baseText === undefined ? undefined : quietly(() => parseLock(JSON.parse(baseText)))
  return mergeLocks(parseLock(JSON.parse(sides.ours)), parseLock(JSON.parse(sides.theirs)), base)
}

/**
 * Returns the common ancestor of a file in conflict. Git keeps it as stage 1 of its index until the conflict is resolved, and writes it
 * between the marks only if configured so. Undefined if git has none, or is not installed.
 */
async function baseInGit(path: string): Promise<string | undefined> {
  const args = [
    '-C',
    dirname(path),
    '-c',
    'core.fsmonitor=false',
    'cat-file',
    'blob',
    `:1:./${basename(path)}`,
  ]
  const shown = await promisify(execFile)('git', args, { maxBuffer: Number.POSITIVE_INFINITY }).catch(
    () => undefined,
  )
  return shown?.stdout
}

function unreadable(path: string, why: string, cause: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: path,
    message: `cannot read ${path}: ${why}`,
    help: `restore it from version control (git checkout HEAD -- ${LOCK_NAME}), then add the missing packages again with \`ggen-market add\``,
    cause,
  })
}

/** Writes the lock atomically, in a stable order. @param commit see {@link AtomicFileOptions} */
export async function writeLock(
  folder: string,
  { isMerged: _, ...lock }: Lock,
  commit?: AtomicFileOptions['commit'],
): Promise<void> {
  const byKey = <T extends PackageRef>(a: T, b: T) => (packageKey(a) < packageKey(b) ? -1 : 1)
  const content = {
    lockVersion: LOCK_VERSION,
    ...lock,
    requirements: [...lock.requirements].sort(byKey),
    packages: [...lock.packages].sort((a, b) => byKey(a.id, b.id)),
  }
  const text = `${JSON.stringify(content, null, 2)}\n`
  await writeFileAtomically(join(folder, LOCK_NAME), text, commit && { commit })
}

/** Returns the lock with the entry of one package replaced, and with its requirement if there is a new one. */
export function withPackage(lock: Lock, locked: LockedPackage, direct?: DirectRequirement): Lock {
  const key = packageKey(locked.id)
  return {
    ...lock,
    requirements:
      direct === undefined
        ? lock.requirements
        : [...lock.requirements.filter((each) => packageKey(each) !== key), direct],
    packages: [...lock.packages.filter((each) => packageKey(each.id) !== key), locked],
  }
}

/** Returns the lock without these packages. */
export function withoutPackages(lock: Lock, keys: ReadonlySet<PackageKey>): Lock {
  return { ...lock, packages: lock.packages.filter((each) => !keys.has(packageKey(each.id))) }
}

function parseLock(content: unknown): Lock {
  const root = objectOf(content, 'it')
  if (root.lockVersion !== LOCK_VERSION)
    throw new Error(
      `its lockVersion is ${JSON.stringify(root.lockVersion) ?? 'missing'}, but this version of ggen-market supports ${LOCK_VERSION}`,
    )
  const index = root.index
  if (typeof index !== 'number' || !Number.isSafeInteger(index) || index < 0)
    throw new Error('index is not a whole number')
  return onePerPackage({
    ...root,
    historyId: typeof root.historyId === 'string' ? root.historyId : undefined,
    index,
    requirements: listOf(root.requirements, 'requirements').map((each) => ({
      ...each,
      ...parseRef(each),
      requirement: String(each.requirement),
      optional: each.optional === true ? true : undefined,
    })),
    packages: listOf(root.packages, 'packages').map(parsePackage),
  })
}

function parsePackage(entry: Record<string, unknown>): LockedPackage {
  const id = objectOf(entry.id, 'the id of a package')
  const ref = { ...id, ...parseRef(id), version: parseVersion(String(id.version)) }
  const contentHash = objectOf(entry.contentHash, `contentHash of ${formatPackageId(ref)}`)
  const { keyIds } = entry
  if (!Array.isArray(keyIds) || keyIds.length === 0 || !keyIds.every(isKeyId))
    throw new Error(`keyIds of ${formatPackageId(ref)} is not a list of key ids`)
  return {
    ...entry,
    ...platformLimitsOf(entry),
    id: ref,
    contentHash: { ...contentHash, algorithm: 'sha256', digest: toDigest(String(contentHash.digest)) },
    keyIds,
    root: entry.root === undefined ? undefined : parseRoot(entry.root, `root of ${formatPackageId(ref)}`),
    dependencies: listOf(entry.dependencies, 'dependencies') as unknown as Dependency[],
  }
}

function parseRoot(value: unknown, what: string): TrustRoot {
  const entry = objectOf(value, what)
  const { keyId, clusterId } = entry
  if (!isKeyId(keyId) || typeof clusterId !== 'string')
    throw new Error(`${what} is not a keyId with a clusterId`)
  return { ...entry, keyId, clusterId: clusterId as ClusterId }
}

function isKeyId(value: unknown): value is KeyId {
  return typeof value === 'string' && /^[0-9a-f]{16}$/.test(value)
}

function parseRef(entry: Record<string, unknown>): PackageRef {
  const name = toPackageName(String(entry.name))
  return entry.namespace === undefined ? { name } : { namespace: toNamespace(String(entry.namespace)), name }
}

function listOf(value: unknown, what: string): Record<string, unknown>[] {
  if (!Array.isArray(value)) throw new Error(`${what} is not a list`)
  return value.map((each) => objectOf(each, `an entry of ${what}`))
}

function objectOf(value: unknown, what: string): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Error(`${what} is ${value === undefined ? 'missing' : 'not an object'}`)
  return value as Record<string, unknown>
}
