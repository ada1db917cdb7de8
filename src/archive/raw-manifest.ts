import { MarketplaceError } from '../model/error.js'
import type { DependencyKind } from '../model/metadata.js'

/** The unchecked content of a manifest. An empty text is undefined, like an absent one. */
export interface RawManifest {
  readonly name: string | undefined
  readonly namespace: string | undefined
  readonly version: string | undefined
  readonly kind: string | undefined
  readonly description: string | undefined
  readonly authors: readonly string[]
  readonly license: string | undefined
  readonly repository: string | undefined
  readonly homepage: string | undefined
  readonly keywords: readonly string[]
  readonly categories: readonly string[]
  readonly language: string | undefined
  readonly capabilities: readonly string[]
  readonly dependencies: readonly RawDependency[]
  /** Paths of fields whose values are in another file, the workspace of a crate. */
  readonly inherited: readonly string[]
  /** The part of the manifest that forbids to publish the package; undefined if there is none. */
  readonly keptPrivate: string | undefined
  /** Programming language of packages with this type of manifest, if the manifest has no other. */
  readonly defaultLanguage: string | undefined
  /** Path of the readme, if the manifest names one. */
  readonly readmePath?: string | undefined
  /** Whether the manifest is in one of ggen's formats. */
  readonly isGgen?: boolean
  /** What the publisher should know about how the manifest was read. */
  readonly warnings?: readonly string[]
}

export interface RawDependency {
  /** Includes the namespace, as `@scope/x` or `namespace/x`. */
  readonly name: string
  readonly kind: DependencyKind
  /** The requirement as written. */
  readonly original: string
  /** The requirement in the registry's grammar; undefined if it cannot be expressed in it. */
  readonly requirement: string | undefined
}

export function manifestInvalid(
  file: string,
  why: string,
  cause?: unknown,
  field?: string,
  help = `correct ${file}; it needs at least a name and a version`,
): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: field === undefined ? file : `${file}: ${field}`,
    message: `${file} cannot be read: ${why}`,
    help,
    cause,
  })
}

/** Returns the error for a manifest that would take too much time or memory to read. */
export function manifestTooLarge(file: string, why: string): MarketplaceError {
  return manifestInvalid(
    file,
    why,
    undefined,
    undefined,
    `shorten ${file}: move data into other files, or split the package`,
  )
}
