import { MarketplaceError } from './error.js'
import { LIMITS } from './limit.js'
import { PEP_440 } from './pep440.js'
import { quoted } from './quoted.js'
import { SEMVER, type VersionScheme } from './version.js'

// Apply uses this file, so its results and texts never change.

/** The first cluster version with names such as `pypi:requests`. No name of an earlier one has a colon. */
export const PREFIXED_NAMES_CLUSTER_VERSION = 4

export const PYPI_PREFIX = 'pypi:'

/** The rules of a format that is part of the stored name. Its packages have no namespace, and its versions have files instead of an archive. */
interface NamePrefix {
  /** Returns the one spelling that is stored, without the prefix. @throws INVALID_NAME */
  normalize(name: string, field: string): string
  readonly versions: VersionScheme
}

const PYPI_NAME = /^[a-z0-9](?:[a-z0-9._-]*[a-z0-9])?$/i

/** Returns the normal form of a Python project's name (PEP 503), without checking it. */
export function normalPypiName(name: string): string {
  return name.toLowerCase().replace(/[-_.]+/g, '-')
}

const PREFIXES: ReadonlyMap<string, NamePrefix> = new Map([
  [
    PYPI_PREFIX,
    {
      normalize(name, field) {
        const lengthMax = LIMITS.nameLengthMax - PYPI_PREFIX.length
        if (name.length <= lengthMax && PYPI_NAME.test(name)) return normalPypiName(name)
        throw new MarketplaceError({
          reason: 'INVALID_NAME',
          field,
          message: `Python package name ${quoted(name)} is not valid`,
          help: `use 1 to ${lengthMax} letters, digits and . _ -, starting and ending with a letter or digit`,
        })
      },
      versions: PEP_440,
    },
  ],
])

/** Returns the format at the start of a name with its colon, such as `pypi:`. Undefined if the name has none. */
export function prefixOf(name: string | undefined): string | undefined {
  const colon = name?.indexOf(':') ?? -1
  if (colon < 0) return undefined
  const prefix = (name as string).slice(0, colon + 1)
  return PREFIXES.has(prefix) ? prefix : undefined
}

/** `pypi:requests` becomes `requests`. Other names stay. */
export function withoutPrefix(name: string): string {
  return name.slice(prefixOf(name)?.length)
}

/** Returns a name with a prefix as it is stored; undefined for other names. @throws INVALID_NAME */
export function normalPrefixedName(text: string, field: string): string | undefined {
  const prefix = prefixOf(text)
  return prefix && prefix + PREFIXES.get(prefix)?.normalize(text.slice(prefix.length), field)
}

/** Returns how the versions of a package are read and compared. */
export function versionsOf({ name }: { readonly name: string }): VersionScheme {
  const prefix = prefixOf(name)
  return (prefix !== undefined && PREFIXES.get(prefix)?.versions) || SEMVER
}

/** Whether the versions of a package have files (`release-file.ts`) instead of one archive. */
export function hasFiles({ name }: { readonly name: string }): boolean {
  return prefixOf(name) !== undefined
}
