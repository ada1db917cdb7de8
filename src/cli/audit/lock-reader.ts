import { parse, TomlError } from 'smol-toml'
import type { LockedPackage } from '../../install/lock-file.js'
import type { Ecosystem } from '../../model/advisory.js'

/** A version that a project uses, by the name that its ecosystem gives to the package. */
export interface UsedVersion {
  readonly ecosystem: Ecosystem
  readonly name: string
  readonly version: string
  /** The hashes of its files, such as `sha512-BASE64`, with spaces between them. */
  readonly integrity?: string | undefined
  /** The files of it that a build needs. Absent: those that its upstream lists. */
  readonly files?: readonly string[] | undefined
}

/** What the lock of a project says. */
export interface ProjectLock {
  readonly path: string
  readonly used: readonly UsedVersion[]
  /** Versions that a build only reads the manifest of. None of their code is used. */
  readonly consulted?: readonly UsedVersion[] | undefined
  /** Number of packages that no registry knows: links, files and repositories. */
  readonly leftOut: number
  /** What a build uses beside the packages in the lock, and why an audit cannot see it. */
  readonly unlisted?: string | undefined
  /** Only in `ggen-market.lock`: packages that this registry has itself. */
  readonly own: readonly LockedPackage[]
}

export interface LockReader {
  readonly names: readonly string[]
  /** A lock may have any name. If several formats recognize it, the last one reads it. */
  recognizes(path: string, text: string): boolean
  /** @throws LockProblem */
  read(path: string, text: string): ProjectLock | Promise<ProjectLock>
}

/** Says why a text cannot be read as a lock. */
export class LockProblem extends Error {
  override readonly name = 'LockProblem'
}

export const NO_LOCK = 'it is no lock file that this command knows, and no CycloneDX file'

/** @throws LockProblem */
export function jsonOf(text: string): object {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new LockProblem((cause as Error).message, { cause })
  }
}

/** @throws LockProblem */
export function tomlOf(text: string): Record<string, unknown> {
  try {
    return parse(text)
  } catch (cause) {
    if (!(cause instanceof TomlError)) throw cause
    throw new LockProblem(`${NO_LOCK} (${cause.message.split('\n', 1)[0]})`, { cause })
  }
}
