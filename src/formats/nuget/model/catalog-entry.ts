import type { Version } from '../../../model/version.js'

/** What a `.nuspec` says about a version, as far as clients ask a registry for it. */
export interface Description {
  /** As its authors spell it. */
  readonly id: string
  /** In normal form. */
  readonly version: Version
  readonly description?: string | undefined
  readonly authors?: string | undefined
  /** An SPDX expression. */
  readonly license?: string | undefined
  readonly homepage?: string | undefined
  readonly tags: readonly string[]
  readonly dependencyGroups: readonly DependencyGroup[]
}

export interface DependencyGroup {
  /** Absent: all frameworks. */
  readonly targetFramework?: string | undefined
  /** A range is absent if every version will do. */
  readonly dependencies: readonly { readonly id: string; readonly range?: string | undefined }[]
}

/** A version in a registration. */
export interface CatalogEntry extends Description {
  readonly listed: boolean
  readonly publishedAtMs?: number | undefined
  /** Why it is deprecated. */
  readonly deprecated?: string | undefined
  readonly vulnerabilities?: readonly Vulnerability[] | undefined
}

/** An advisory as a registration names it. */
export interface Vulnerability {
  readonly advisoryUrl: string
  /** A digit, from `0` for low to `3` for critical. */
  readonly severity: string
}

/** Lists each dependency once, with the range of the last framework that has it. */
export function requirementsOf({ dependencyGroups }: Description): [id: string, range: string][] {
  const all = dependencyGroups.flatMap(({ dependencies }) => dependencies)
  return [...new Map(all.map(({ id, range = '*' }) => [id.toLowerCase(), range]))]
}

/** What is stored of a hosted package for its registration. Stored JSON has these names, so they never change. */
export type NugetIndexMetadata = Omit<Description, 'id' | 'version'>

export function indexMetadataOf(nuspec: Description): NugetIndexMetadata {
  const { description, authors, license, homepage, tags, dependencyGroups } = nuspec
  return { description, authors, license, homepage, tags, dependencyGroups }
}
