import { prefixOf } from '../model/name-prefix.js'
import type { PackageRef } from '../model/package-id.js'
import { CARGO } from './cargo.js'
import { GGEN } from './ggen.js'
import { NPM } from './npm.js'
import { PYPI } from './pypi.js'

/** All package formats. Positions are stored, so a new one goes last. docs/design/formats.md says how to add one. */
export const FORMAT_IDS = ['ggen', 'npm', 'cargo', 'pypi'] as const
export type FormatId = (typeof FORMAT_IDS)[number]

/** The formats with tools and public registries of their own: all but the first. */
export const [, ...PACKAGE_MANAGERS] = FORMAT_IDS
export type PackageManager = (typeof PACKAGE_MANAGERS)[number]

/** The package managers whose versions have one archive with a manifest. The others have files, and their format in the name. */
export const ARCHIVE_MANAGERS = ['npm', 'cargo'] as const satisfies readonly PackageManager[]
export type ArchiveManager = (typeof ARCHIVE_MANAGERS)[number]

type InNamespace = { readonly namespace?: string | undefined; readonly name?: string | undefined }

/** What all layers know of a format. Apply uses it, so its results for released names never change. */
export interface Format {
  /** Returns the name by which the tools of the format know a package. */
  nativeName(ref: PackageRef): string
}

export interface PackageManagerFormat extends Format {
  /** Whether a name of this registry is one of the format. If several say so, the last one has it. */
  hasName(ref: InNamespace): boolean
  /** The reverse of `nativeName`: returns a text for `parsePackageRef`, without checking it. */
  qualifiedName(nativeName: string): string
  /** Returns one spelling for all that its registries take for the same name. */
  canonicalName(nativeName: string): string
  /** Whether its registries can have two packages such as `a-b` and `a_b`. */
  readonly hasSimilarNames: boolean
  /** What the first publish in a namespace claims. */
  readonly ownedBy: 'namespace' | 'name'
  readonly osvEcosystem: 'npm' | 'crates.io' | 'PyPI'
  /** What messages call a package. */
  readonly noun: string
  /** Whether its tools know namespaces, as `@acme`. */
  readonly hasScopes: boolean
  readonly hasTags: boolean
  /** The names that its registries can have. They become parts of URLs, so they must not lead anywhere else. */
  readonly upstreamNames: RegExp
  /** Returns the `Authorization` header with which its tools send a token. */
  authorization(token: string): string
  /** Lists the versions in the document that its registries have for a package. */
  versionsIn(document: string): string[]
  /** Set if a version has several files. Each is then cached by itself, with its name as `UpstreamVersionId.version`. */
  readonly files?: {
    /** Returns the version of a file in normal form; undefined if it is no file of the package. */
    versionOf(nativeName: string, file: string): string | undefined
    /** Returns the file that another one was copied out of; undefined for a file of its own. */
    containerOf(file: string): string | undefined
  }
}

export const FORMATS: Readonly<Record<FormatId, Format> & Record<PackageManager, PackageManagerFormat>> = {
  ggen: GGEN,
  npm: NPM,
  cargo: CARGO,
  pypi: PYPI,
}

/** Returns the package manager that has a name. ggen's own packages share their names with npm. */
export function managerOf(ref: InNamespace): PackageManager {
  return PACKAGE_MANAGERS.reduce((found, id) => (FORMATS[id].hasName(ref) ? id : found))
}

/** Returns the format that a version is shown with: that of its package manager, if its name says so or it has a manifest for it. */
export function formatOf(
  ref: InNamespace,
  manifests?: Readonly<Partial<Record<PackageManager, unknown>>>,
): FormatId {
  const manager = managerOf(ref)
  return prefixOf(ref.name) === undefined && manifests?.[manager] === undefined ? 'ggen' : manager
}

export function hasNpmName(ref: PackageRef): boolean {
  return managerOf(ref) === 'npm'
}

/** Returns the package manager of a package, and the name that it and its upstreams use. */
export function upstreamNameOf(ref: PackageRef): { protocol: PackageManager; name: string } {
  const protocol = managerOf(ref)
  return { protocol, name: FORMATS[protocol].nativeName(ref) }
}
