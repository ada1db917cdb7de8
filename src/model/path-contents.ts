// In a format that is identified by paths, a package is a path. Its versions are the contents that the path has had, numbered from 1, and
// each has one file. Only the highest one is served at the path, so yanking that one deletes the path.
// Apply uses this file, so its results and texts never change.
import { MarketplaceError } from './error.js'
import type { RangeScheme } from './file-format.js'
import type { PackageMetadata } from './metadata.js'
import type { PackageId } from './package-id.js'
import { quoted } from './quoted.js'
import { compareNumeric, type Version, type VersionScheme } from './version.js'

/** The first cluster version with such formats, and with the rule that lets paths be replaced. */
export const PATHS_CLUSTER_VERSION = 5

/** `AddedFile.identity` of every content. So a version has only one. */
export const CONTENT_IDENTITY = 'content'

const NUMBER = /^[1-9]\d{0,23}$/
const BASE_NAME_LENGTH_MAX = 200

export const CONTENT_NUMBERS: VersionScheme = {
  parse(text, field = 'version') {
    if (NUMBER.test(text)) return text as Version
    throw new MarketplaceError({
      reason: 'INVALID_VERSION',
      field,
      message: `version ${quoted(text)} is not the number of a content`,
      help: 'the first content of a path is version 1, the one that replaces it is 2, and so on',
    })
  },
  identity: (version) => version,
  compare: compareNumeric,
  isPrerelease: () => false,
}

export const CONTENT_RANGES: RangeScheme = {
  parse(text) {
    if (text.trim() === '*') return () => true
    const numbers = text.split('||').map((each) => each.trim())
    return numbers.every((each) => NUMBER.test(each)) ? (version) => numbers.includes(version) : undefined
  },
  isOnly: (text, version) => text === version,
  noun: 'list of version numbers',
  help: "use numbers such as '1 || 2', or * for all",
}

/** Returns the name of the one file of a content. It has the version, because the signature of a file leaves that out. */
export function contentFileName({ name, version }: Pick<PackageId, 'name' | 'version'>): string {
  const baseName = name.replace(/^.*[/:]/, '').replace(/[^\w.+-]/g, '_')
  return `${version}-${baseName.slice(-BASE_NAME_LENGTH_MAX)}`
}

/** Returns the metadata of a content. Its file says nothing about itself. */
export function contentMetadata(id: PackageId): PackageMetadata {
  return { id, kind: 'file', authors: [], keywords: [], categories: [], capabilities: [], dependencies: [] }
}

/** Returns the version that follows one, or the first. */
export function nextContent(version: Version | undefined): Version {
  return String(BigInt(version ?? 0) + 1n) as Version
}
