import type { ContentHash } from './content-hash.js'
import { MarketplaceError } from './error.js'
import type { FormatId } from './format.js'
import type { PackageId } from './package-id.js'
import { quoted } from './quoted.js'

/** One version in a listing. */
export interface VersionSummary {
  readonly id: PackageId
  /** Absent on a metadata-only version. */
  readonly contentHash?: ContentHash | undefined
  /** 0 on a metadata-only version. */
  readonly sizeBytes: number
  /** When it was first published, in whichever registry that was. */
  readonly publishedAtMs: number
  /** Log time of the publish here, if it was published elsewhere before. */
  readonly registeredAtMs?: number | undefined
  readonly publishedIndex: number
  readonly yanked: boolean
  readonly yankReason?: string | undefined
  readonly deprecated?: string | undefined
  /** Only in the list of recent versions. */
  readonly format?: FormatId | undefined
}

/** One package in a listing, described by its latest version, or by its highest version if all are yanked. */
export interface PackageSummary {
  readonly id: PackageId
  readonly kind: string
  readonly description?: string | undefined
  readonly license?: string | undefined
  readonly keywords: readonly string[]
  readonly publishedAtMs: number
  /** Absent on a metadata-only version. */
  readonly contentHash?: ContentHash | undefined
  /** Whether every version is yanked. */
  readonly yanked: boolean
  readonly deprecated?: string | undefined
  /** Absent from nodes of earlier releases. */
  readonly format?: FormatId | undefined
  /** In the last 90 days. Only in a list that is ordered by them, and absent if there were none. */
  readonly downloads?: number | undefined
  /** Set for a path. `contentHash` is then that of its file. */
  readonly sizeBytes?: number | undefined
}

/** `name`: as their tools write it. `recent`: the newest publish first. `downloads`: most in the last 90 days first. */
export const PACKAGE_ORDERS = ['name', 'recent', 'downloads'] as const
export type PackageOrder = (typeof PACKAGE_ORDERS)[number]

/** Checks the order or the format of a list. Returns undefined if there is none. @throws INVALID_ARGUMENT */
export function toListChoice<T extends string>(
  all: readonly T[],
  text: string | undefined,
  field: string,
): T | undefined {
  if (!text || all.includes(text as T)) return (text || undefined) as T | undefined
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${field} ${quoted(text)} is not known`,
    help: `use one of ${all.join(', ')}`,
  })
}
