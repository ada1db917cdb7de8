import type { RequestId, SignedStatement } from '../model/command.js'
import type { ContentHash } from '../model/content-hash.js'
import type { MarketplaceError } from '../model/error.js'
import type { FormatId } from '../model/format.js'
import type { KeyId, PackageVersion } from '../model/metadata.js'
import type { ClusterId, HistoryId } from '../model/node-id.js'
import type { OwnerScope } from '../model/owner-scope.js'
import type {
  DescribedFile,
  PackageDemand,
  PackageDescription,
  RoleOwner,
} from '../model/package-description.js'
import type { Namespace, PackageId, PackageRef } from '../model/package-id.js'
import type { PackageQuality } from '../model/package-quality.js'
import type { PackageQuery, ReadDemand } from '../model/read-demand.js'
import type { ResolvedPackage, ResolveRequest } from '../model/resolution.js'
import type { SignedChange, SignedOwnerChange, SignedVersion } from '../model/signed-write.js'
import type { PackageOrder, PackageSummary, VersionSummary } from '../model/summary.js'
import type { WatchedChange } from '../model/watched-change.js'
import type { ListOptions, Page, Reflected } from './answer.js'
import type { Content } from './package-store.js'
import type { WatchEvent, WatchOptions } from './watch.js'

/** Identifies a registry. */
export interface RegistryIdentity {
  /** Part of what a yank or another change signs, so a signature made for one registry is not valid in another. */
  readonly clusterId: ClusterId
  /** The history that log indexes belong to. */
  readonly historyId: HistoryId
}

export interface PublishReceipt extends Reflected {
  readonly id: PackageId
  /** Absent for a metadata-only version. */
  readonly contentHash?: ContentHash | undefined
  /** False if the same version already existed. */
  readonly created: boolean
  /** Warning: popular packages of other owners whose names are almost the same as that of this new package. */
  readonly resembles: readonly PackageRef[]
}

export interface ChangeReceipt extends Reflected {
  readonly id: PackageId
  /** False if nothing had to change. */
  readonly changed: boolean
}

export interface VersionAnswer extends Reflected {
  readonly version: PackageVersion
  /** Raw public keys that the signatures refer to. */
  readonly publicKeys: readonly Uint8Array[]
  /** The accounts of those keys, by key id, as the registry says. Absent if none has an account. */
  readonly accounts?: Readonly<Record<string, string>> | undefined
  readonly readme?: Uint8Array | undefined
  /** Absent unless the version has files instead of an archive. `publicKeys` has their signers too. */
  readonly files?: readonly DescribedFile[] | undefined
  /** Popular packages of other owners with almost the same name. Make sure that this package is the intended one. */
  readonly resembles: readonly PackageRef[]
}

/** Everything about a package, at one log index. */
export interface PackageAnswer extends PackageDescription, Reflected {}

/** Which packages changed after a log index. */
export interface ChangesAnswer extends Reflected {
  readonly changes: readonly WatchedChange[]
  /** False if there were too many, or if the registry no longer keeps all of them. Then every package may have changed. */
  readonly complete: boolean
  /** Log index of the last change to accounts, roles or the access mode. 0 if there was none. */
  readonly accessIndex: number
  /** Log index of the last change to any package, also to one that is hidden from the caller. Absent or 0 at nodes of earlier releases. */
  readonly packagesIndex?: number | undefined
  /** Log time of the last takedown among these changes. Absent or 0 if there was none. */
  readonly takenDownAtMs?: number | undefined
  /** True if the registry has no upstream. Absent or false if it does not tell. */
  readonly hasNoUpstreams?: boolean | undefined
}

export interface NpmKeysAnswer extends Reflected {
  /** Each as SubjectPublicKeyInfo in DER, oldest first. */
  readonly publicKeys: readonly Uint8Array[]
}

/** A change to the tags of a package, or an unpublish, as signed text (`proto/test-vectors/README.md`). */
export interface SignedPackageChange {
  readonly statement: SignedStatement
  readonly requestId: RequestId
}

export interface VersionSummaryAnswer extends Reflected {
  readonly version: VersionSummary
}

export interface ResolutionAnswer extends Reflected {
  /** In installation order: each package comes after its dependencies. */
  readonly packages: readonly ResolvedPackage[]
}

export interface YankedAnswer extends Reflected {
  readonly yanked: boolean
  readonly reason?: string | undefined
}

/** A key that owns a package or a namespace. */
export interface Owner {
  readonly keyId: KeyId
  /** 32 raw bytes. */
  readonly publicKey: Uint8Array
  readonly account?: string | undefined
}

export interface OwnersAnswer extends Reflected {
  /** In the order in which they were added. */
  readonly owners: readonly Owner[]
  /** Absent: none. */
  readonly roleOwners?: readonly RoleOwner[] | undefined
  /** Whether these owners belong to the package itself or to its namespace. */
  readonly scope: OwnerScope
}

export interface OwnersReceipt extends Reflected {
  /** False if nothing had to change. */
  readonly changed: boolean
}

export interface RegistryStatsAnswer extends Reflected {
  readonly packages: number
  /** Yanked ones included. */
  readonly versions: number
  readonly downloads: number
  /**
   * Downloads per day (`2026-01-31`, UTC), newest first, at most 90 days. Days follow the timestamps of the log: if
   * nothing has been written since yesterday, yesterday is the newest.
   */
  readonly days: readonly { readonly date: string; readonly downloads: number }[]
  /** For the whole registry, if it has images of its own. */
  readonly images?: { readonly repositories: number; readonly tags: number; readonly pulls: number }
  /** For one package: downloads per version, highest version first. */
  readonly versionDownloads: readonly { readonly version: string; readonly downloads: number }[]
}

/** Nodes of earlier releases ignore both. */
export interface PackageListOptions extends ListOptions {
  /** Default: by namespace and name, or `name` with a format. */
  readonly order?: PackageOrder | undefined
  /** Only packages of this format. */
  readonly format?: FormatId | undefined
  /** Only what is in this folder of paths, which begins with its format. The first path below each subfolder stands for that subfolder. */
  readonly folder?: string | undefined
  /** In place of packages: the first versions that have a file with this key, such as that of a PDB. */
  readonly fileKey?: string | undefined
}

export interface StatsOptions extends ReadDemand {
  /** Only these are in `versionDownloads`, unless the node is of an earlier release. Absent or empty: all. */
  readonly versions?: readonly string[] | undefined
}

export interface TrendingOptions extends ListOptions {
  /** From 1 to 90. Default 7. */
  readonly days?: number | undefined
  /** Only packages whose latest version is in this category. Case is ignored. */
  readonly category?: string | undefined
}

export interface TrendingPackage {
  readonly summary: PackageSummary
  /** In the days that the request covers. */
  readonly downloads: number
}

export interface UsedTogetherOptions extends ReadDemand {
  /** From 1 to 100. Default 10. */
  readonly limit?: number | undefined
}

/** Packages that are often used together with a given one, best recommendation first. */
export interface UsedTogetherAnswer extends Reflected {
  readonly packages: readonly {
    readonly summary: PackageSummary
    /** How many of the compared dependents also depend on this package. At least 2. */
    readonly shared: number
  }[]
  /** Number of dependents of the given package that were compared. If it has many, they are a sample. */
  readonly compared: number
}

export interface QualityAnswer extends PackageQuality, Reflected {}

/** An installed version, and the requirement that an update must meet. */
export interface InstalledVersion {
  readonly id: PackageId
  /** A bare version means caret. Empty: any release. */
  readonly requirement: string
}

/** The current state of one installed version. */
export interface UpdateState {
  readonly id: PackageId
  /**
   * The installed version as it is now, including whether it is yanked or deprecated. Absent if this registry does not
   * have it.
   */
  readonly installed?: VersionSummary | undefined
  /** The highest version that is not yanked and meets the requirement. Absent if there is none. */
  readonly wanted?: VersionSummary | undefined
  /** The latest version, ignoring the requirement. Absent if all versions are yanked or the package is unknown. */
  readonly latest?: VersionSummary | undefined
}

export interface UpdatesAnswer extends Reflected {
  /** In the order of the request. */
  readonly updates: readonly UpdateState[]
}

/** A signed version and the hash of its content. */
export type SignedVersionWithContent = SignedVersion & { readonly contentHash: ContentHash }

export interface PublishOptions {
  /** Called with the number of bytes sent so far. Restarts from the beginning if the upload is retried. */
  readonly onProgress?: ((sentBytes: number) => void) | undefined
  /**
   * Sends content of up to 256 KiB in one message instead of a stream. That costs less for a client that makes many calls, but reports no
   * progress. Default false.
   */
  readonly inOneMessage?: boolean | undefined
}

/** Outcome of one registration in {@link Registry.registerMany}. */
export type RegisterOutcome = {
  /** Position of the version in the input, from 0. */
  readonly position: number
} & ({ readonly receipt: PublishReceipt } | { readonly error: MarketplaceError })

/**
 * A package registry. Published versions are immutable, except that an owner can yank or deprecate them with a signed
 * change. Every answer names the log index that it reflects. By default a read sees every write that was acknowledged
 * before it, and it can demand a minimum index. Failures are `MarketplaceError`s with the reasons listed at each
 * method. Every implementation passes `registryConformance` of `ggen-marketplace/conformance`.
 */
export interface Registry {
  identity(): Promise<RegistryIdentity>

  /**
   * Registers a version, either metadata only or with content that the registry's store already holds. Registering the
   * same version again succeeds and changes nothing (`created: false`). Requests with the same request id count as one
   * request.
   * @throws VERSION_EXISTS if the version exists with other content; NAME_TAKEN, NOT_OWNER, SIGNATURE_MISSING,
   *   SIGNATURE_INVALID, HASH_MISMATCH, LIMIT_EXCEEDED, INVALID_ARGUMENT, INVALID_REQUIREMENT, SELF_DEPENDENCY; and if
   *   the version has content BLOB_MISSING, ARCHIVE_INVALID, MANIFEST_MISMATCH
   */
  register(version: SignedVersion): Promise<PublishReceipt>

  /**
   * Registers many versions; outcomes arrive in any order. If a registry does not implement this, the client calls
   * `register` for one version after the other.
   */
  registerMany?(versions: AsyncIterable<SignedVersion>): AsyncIterable<RegisterOutcome>

  /**
   * Uploads content and registers its version in one call. The metadata is checked before the first byte is accepted.
   * If a registry does not implement this, the client stores the content in its package store and then calls
   * `register`.
   * @throws SIZE_MISMATCH, and what `register` throws
   */
  publish?(
    version: SignedVersionWithContent,
    content: Content,
    options?: PublishOptions,
  ): Promise<PublishReceipt>

  /**
   * Returns one version, or the latest if the query names none.
   * @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, ALL_YANKED
   */
  get(
    query: PackageQuery,
    options?: ReadDemand & { readonly readme?: boolean | undefined },
  ): Promise<VersionAnswer>

  /**
   * Returns everything about a package that package managers need to choose a version.
   * @throws PACKAGE_NOT_FOUND
   */
  getPackage?(ref: PackageRef, options?: PackageDemand): Promise<PackageAnswer>

  /** Returns which packages changed after a log index. For programs that keep copies of packages. @throws HISTORY_MISMATCH */
  listChanges?(afterIndex: number, options?: ReadDemand): Promise<ChangesAnswer>

  /** Returns the keys with which nodes sign versions for npm clients, also those of nodes that are gone. */
  listNpmKeys?(options?: ReadDemand): Promise<NpmKeysAnswer>

  /**
   * Sets or removes a tag of a package, or unpublishes a version. Idempotent.
   * @throws SIGNATURE_INVALID, SIGNATURE_STALE, NOT_OWNER, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, PACKAGE_CHANGED, UNPUBLISH_REFUSED,
   *   LIMIT_EXCEEDED
   */
  changePackage?(change: SignedPackageChange): Promise<OwnersReceipt>

  /** Lists all versions, highest first, including yanked ones. @throws PACKAGE_NOT_FOUND, PAGE_TOKEN_INVALID */
  listVersions(ref: PackageRef, options?: ListOptions): Promise<Page<VersionSummary>>

  /**
   * Returns the highest version that meets a requirement and is not yanked. An empty requirement matches any release. A
   * bare version means caret (`1.2` is `^1.2`).
   * @throws INVALID_REQUIREMENT, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, ALL_YANKED
   */
  resolveVersion(ref: PackageRef, requirement: string, options?: ReadDemand): Promise<VersionSummaryAnswer>

  /**
   * Resolves packages and all their dependencies to one compatible version per package, preferring the highest.
   * @throws DEPENDENCY_CONFLICT, with one reasoning step per line in `details.explanation`; for a requested package
   *   itself PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, ALL_YANKED, INVALID_REQUIREMENT; LIMIT_EXCEEDED, DEADLINE,
   *   NATIVE_MODULE_MISSING
   */
  resolveDependencies(request: ResolveRequest, options?: ReadDemand): Promise<ResolutionAnswer>

  /**
   * Deprecates a version with a message for its users. Without `change.text`, the deprecation is removed.
   * `change.action` must be `deprecate`.
   * @throws SIGNATURE_MISSING, SIGNATURE_INVALID, SIGNATURE_STALE, NOT_OWNER, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND
   */
  updateMetadata(change: SignedChange): Promise<ChangeReceipt>
  /** Hides a version from resolution and search. Idempotent. @throws what `updateMetadata` throws */
  yank(change: SignedChange): Promise<ChangeReceipt>
  /** Makes a yanked version visible again. Idempotent. @throws what `updateMetadata` throws */
  unyank(change: SignedChange): Promise<ChangeReceipt>
  /** @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, ALL_YANKED */
  isYanked(query: PackageQuery, options?: ReadDemand): Promise<YankedAnswer>

  /**
   * Adds an owner to a package or a whole namespace. This method and the next two are idempotent. `change.action` must
   * match the method.
   * @throws SIGNATURE_MISSING, SIGNATURE_INVALID, SIGNATURE_STALE, NOT_OWNER, PACKAGE_NOT_FOUND, LIMIT_EXCEEDED
   */
  addOwner(change: SignedOwnerChange): Promise<OwnersReceipt>
  /** Removes an owner. @throws LAST_OWNER, and what `addOwner` throws */
  removeOwner(change: SignedOwnerChange): Promise<OwnersReceipt>
  /** Makes one key the only owner. @throws what `addOwner` throws */
  transferOwnership(change: SignedOwnerChange): Promise<OwnersReceipt>
  /** Lists the keys that can publish and change a package, or publish into a namespace. @throws PACKAGE_NOT_FOUND */
  listOwners(scope: OwnerScope, options?: ReadDemand): Promise<OwnersAnswer>

  /**
   * Lists packages by namespace (packages without one first), then by name. With `namespace`, only those in it.
   * @throws PAGE_TOKEN_INVALID
   */
  listPackages(namespace?: Namespace, options?: PackageListOptions): Promise<Page<PackageSummary>>
  /**
   * Lists packages with a version by this author. `author` is the whole text or, for `Name <mail>`, either half. ASCII
   * case is ignored.
   */
  listByAuthor(author: string, options?: ListOptions): Promise<Page<PackageSummary>>
  /** Lists packages whose latest version depends on this package. A page can be short without being the last. */
  listDependents(on: PackageRef, options?: ListOptions): Promise<Page<PackageSummary>>
  /** Lists versions by publish time, newest first. */
  listRecent(options?: ListOptions): Promise<Page<VersionSummary>>

  /**
   * Lists packages by downloads in the last `days` days, most first. Default 7, at most 90, today included; today is
   * the date of the log's timestamps.
   * @throws INVALID_ARGUMENT, PAGE_TOKEN_INVALID
   */
  listTrending(options?: TrendingOptions): Promise<Page<TrendingPackage>>

  /**
   * Lists packages that the dependents of this package also depend on.
   * @throws PACKAGE_NOT_FOUND, LIMIT_EXCEEDED
   */
  listUsedTogether?(ref: PackageRef, options?: UsedTogetherOptions): Promise<UsedTogetherAnswer>

  /**
   * Returns how good a package looks to the registry, and what its owner can do to raise that.
   * @throws PACKAGE_NOT_FOUND, ALL_YANKED
   */
  getQuality?(ref: PackageRef, options?: ReadDemand): Promise<QualityAnswer>

  /** Reports which installed versions are yanked, deprecated or outdated. @throws INVALID_REQUIREMENT */
  checkUpdates(installed: readonly InstalledVersion[], options?: ReadDemand): Promise<UpdatesAnswer>

  /**
   * Streams changes as they happen, without end. Each change arrives exactly once, even across reconnects and
   * failovers.
   * @throws COMPACTED (with `firstRetained` in its details) if the changes after the position are no longer kept;
   *   HISTORY_MISMATCH, LIMIT_EXCEEDED
   */
  watch(options?: WatchOptions): AsyncGenerator<WatchEvent, void, undefined>

  /** Returns counts for the whole registry, or for one package. @throws PACKAGE_NOT_FOUND */
  getStats(ref?: PackageRef, options?: StatsOptions): Promise<RegistryStatsAnswer>
  /**
   * Counts a download that did not go through this registry. Can return before the count is durable.
   * @param more up to 255 other downloads. Those of missing versions are skipped
   * @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND
   */
  recordDownload(query: PackageQuery, more?: readonly PackageQuery[]): Promise<Reflected>
}
