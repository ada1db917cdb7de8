// Apply uses this file, so its results and texts never change.

import { MarketplaceError } from '../../../model/error.js'
import { defineFileFormat } from '../../../model/file-format.js'
import { quietly } from '../../../model/quietly.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import { advisedModule } from './advised-module.js'
import { GO_DEPENDENCIES, GO_RANGES, GO_VERSIONS, isCanonical } from './go-versions.js'
import { escaped, hasPathElements, PATH_LENGTH_MAX, parentPaths } from './module-path.js'

/** A package is a module, by its path. A version that is published here has one file, such as `v1.2.3.zip`. */
export const GO = defineFileFormat({
  id: 'go',
  sinceClusterVersion: 5,
  noun: 'module',
  basePath: '/go',
  normalize,
  canonicalName: withoutQuery,
  scopeSeparator: '/',
  scopeCoversStem: true,
  beginsWithDomain: true,
  keepsCase: true,
  versions: GO_VERSIONS,
  ranges: GO_RANGES,
  identifiedBy: 'manifest',
  dependencies: GO_DEPENDENCIES,
  advisories: {
    ecosystem: 'Go',
    purlType: 'golang',
    advisedAs: advisedModule,
    scheme: 'semver',
    lowestVersion: 'v0.0.0-0',
    comparing(text) {
      const version = quietly(() => GO_VERSIONS.parse(text))
      return version && ((other) => GO_VERSIONS.compare(version, other as Version))
    },
    and: ' ',
  },
  downloadPath: (path, _, file) => `/${escaped(path)}/@v/${escaped(file)}`,
  // The answer to a query is a document of its own, whose name ends with that query.
  upstreamNames: /^[a-z0-9][a-z0-9-]*\.[a-z0-9.-]+(\/[\w.~-]+)*(@[\w~+-][\w.~+-]{0,127})?$/,
  namesInRequest: (name) => [withoutQuery(name)],
  nesting: {
    parentsOf: (name) => parentPaths(withoutQuery(name)),
    // Go asks for other files only once it knows that the module exists.
    isProbe: (file) => file === undefined || file.endsWith('.info'),
  },
  // A token with a blank has its scheme already, as in `Basic dXNlcjpwYXNz`.
  authorization: (token) => (token.includes(' ') ? token : `Bearer ${token}`),
  versionsIn: (document) => (JSON.parse(document) as Partial<VersionList>).files ?? [],
  files: {
    versionOf: (name, file) => (name.includes('@') ? undefined : splitFile(file)?.version),
    containerOf: () => undefined,
    datingFileOf: goModOf,
    // Go reads the `go.mod` of many versions that it then does not use.
    isExemptFromRules: (file) => !file.endsWith('.zip'),
  },
})

/** The list of an upstream, as it is kept in memory. */
export interface VersionList {
  /** The zip of each version, the lowest first. */
  readonly files: string[]
}

/** What an upstream answers to a query, such as a branch. */
export interface ResolvedQuery {
  /** In JSON, as it was sent. */
  readonly info: string
}

/** The query for the newest version. */
export const LATEST = 'latest'

/** What the cache can hold of a version. `sum` is its record in the checksum database, and `tile` a part of that database. */
export type FileKind = 'info' | 'mod' | 'zip' | 'sum' | 'tile'

export function fileName(version: string, kind: FileKind): string {
  return `${version}.${kind}`
}

export function splitFile(file: string): { readonly version: Version; readonly kind: FileKind } | undefined {
  const [, version = '', kind] = /^(.+)\.(info|mod|zip|sum|tile)$/.exec(file) ?? []
  return isCanonical(version) ? { version, kind: kind as FileKind } : undefined
}

function withoutQuery(name: string): string {
  return name.replace(/@.*/, '')
}

/** The folded form ends with a slash. */
function normalize(name: string, field: string): string {
  const path = name.replace(/\/$/, '')
  if (hasPathElements(path)) return path
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `module path ${quoted(name)} is not valid`,
    help: `write one such as example.com/acme/web, with up to ${PATH_LENGTH_MAX} letters, digits and . _ ~ - between slashes`,
  })
}

/** The time in `.info` is that of the commit, which its author chooses. So the `go.mod` dates a version. */
function goModOf(file: string): string | undefined {
  const { version = '', kind } = splitFile(file) ?? {}
  return kind === 'zip' || kind === 'mod' || kind === 'info' ? fileName(version, 'mod') : undefined
}
