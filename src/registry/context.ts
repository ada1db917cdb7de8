import type { KeyHolder } from '../access/authority.js'
import type { Visibility } from '../access/people/visibility.js'
import type { Expectation } from '../blob/blob-error.js'
import type { BlobInfo, BlobRange, BlobStore, OpenedBlob } from '../blob/blob-store.js'
import type { CopyFolders } from '../blob/copy-folders.js'
import type { GarbageCollector } from '../blob/garbage-collector.js'
import type { HeldBlob } from '../blob/replication.js'
import type { BlobUploads } from '../blob/upload-sessions.js'
import type { OciClient } from '../formats/oci/upstream/oci-client.js'
import type { ClientProtocol } from '../model/client-protocol.js'
import type { FileDownload, ImagePulls } from '../model/command.js'
import type { Digest } from '../model/content-hash.js'
import type { NodeId } from '../model/node-id.js'
import type { NpmSignature } from '../model/npm-signature.js'
import type { OldAddressUse } from '../model/old-address.js'
import type { PackageId } from '../model/package-id.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import type { PluginHost } from '../plugin/plugin-host.js'
import type { DependencySolver } from '../resolver/solver.js'
import type { ContentPool } from '../runtime/content/content-reader.js'
import type { Outbound } from '../runtime/outbound/outbound.js'
import type { Runtime } from '../runtime/runtime.js'
import type { Semaphore } from '../runtime/semaphore.js'
import type { SearchIndex } from '../search/search-index.js'
import type { TransparencyLog } from '../transparency/transparency-log.js'
import type { SignatureVerifier } from '../trust/public-key.js'
import type { UpstreamClient } from '../upstream/upstream-client.js'
import type { UpstreamDocuments } from '../upstream/upstream-documents.js'
import type { KnownCaller } from './access/caller-check.js'
import type { ImageDescriber } from './image/image-describer.js'
import type { Inventory } from './inventory/inventory.js'
import type { PinnedPlugins } from './policy/pinned-plugins.js'
import type { DistrustedContent } from './publish/distrusted-content.js'
import type { ManifestReader } from './publish/manifest-reader.js'
import type { RestrictedContent } from './publish/restricted-content.js'
import type { TyposquatDetector } from './publish/typosquatting.js'
import type { WaitingUploads } from './publish/waiting-uploads.js'
import type { PopularSearches } from './search/popular-searches.js'
import type { SearchFeed } from './search/search-feed.js'
import type { UsualDependencies } from './statistics/usual-dependencies.js'
import type { TakedownSweeper } from './takedown/takedown-sweeper.js'
import type { UpstreamFetches } from './upstream/upstream-fetches.js'
import type { UpstreamImages } from './upstream/upstream-images.js'
import type { VersionUses } from './upstream/version-uses.js'
import type { ChangeHub } from './watch/change-hub.js'

/** A blob that a majority of the cluster holds. */
export type ReplicatedBlob = HeldBlob

/**
 * The blobs of the whole cluster. But `list`, `stats` and `verify` cover only this node's own
 * store.
 */
export interface ReplicatedBlobs extends BlobStore {
  /** @throws NO_QUORUM, and the errors of {@link BlobStore.write} */
  write(source: AsyncIterable<Uint8Array>, expect?: Expectation): Promise<ReplicatedBlob>
  /**
   * Stores a blob on this node alone, which takes less time. Call {@link ensure} soon after.
   * @throws the errors of {@link BlobStore.write}
   */
  hold(source: AsyncIterable<Uint8Array>, expect?: { readonly sizeBytes?: number }): Promise<BlobInfo>
  /**
   * Makes sure that a majority holds a blob that was uploaded before, and keeps it for a full
   * lease.
   * @throws BLOB_MISSING if no reachable member has it; NO_QUORUM
   */
  ensure(digest: Digest): Promise<ReplicatedBlob>
  /**
   * Returns one majority that holds all of these blobs. Each blob may have reached a different
   * majority before.
   * @throws BLOB_MISSING if one was deleted meanwhile; NO_QUORUM
   */
  findCommonHolders(blobs: readonly ReplicatedBlob[]): Promise<Pick<ReplicatedBlob, 'holders' | 'leaseEndMs'>>
  read(digest: Digest, range?: BlobRange): Promise<OpenedBlob>
  /** Whether a blob that the state refers to is gone. False if too few holders answer to tell. */
  isLost(digest: Digest): Promise<boolean>
  /**
   * Copies a blob to a member, unless it has the blob already.
   * @throws BLOB_NOT_FOUND, UNREACHABLE
   */
  copyTo(digest: Digest, member: NodeId): Promise<BlobInfo>
}

/** Counts downloads. */
export interface DownloadTally {
  count(id: PackageId): void
  /** Records that a download of a blob began today, for retention rules. Needs cluster version 4. */
  use(digest: Digest): void
  /** Records who downloaded a file today. Needs cluster version 5. */
  downloaded(download: FileDownload): void
  /** The same for a file that the state does not have yet, as that of an upstream at its first download. */
  downloadedUnstored(download: FileDownload): void
  /** Needs cluster version 5. */
  pulled(pulls: ImagePulls): void
  /** Needs cluster version 5. */
  usedOldAddress(use: OldAddressUse): void
}

/** The dependencies of the use cases. `registry-context.ts` creates it. */
export interface RegistryContext extends Omit<Runtime, 'metrics'> {
  readonly state: ReplicatedState
  readonly blobs: ReplicatedBlobs
  readonly verifier: SignatureVerifier
  readonly search: SearchIndex
  readonly searchFeed: Pick<SearchFeed, 'rebuild' | 'reach' | 'verify'>
  readonly describer: ImageDescriber
  readonly inventory: Inventory
  /** Counts the search texts of this node. */
  readonly searches: PopularSearches
  /** Lets callers take turns at the search index. */
  readonly searchQueries: Semaphore
  /** Reads what publishers and upstreams have sent. */
  readonly content: ContentPool
  readonly solver: DependencySolver
  /** Limits how many dependency resolutions run at once, and how many wait. */
  readonly resolutions: Semaphore
  readonly garbage: Pick<GarbageCollector, 'collectEverywhere' | 'run'>
  /** Removes the files of versions that were taken down. */
  readonly takedowns: TakedownSweeper
  /** Uploads that no package refers to yet. */
  readonly uploads: WaitingUploads
  /** Uploads of image blobs that take several calls. */
  readonly blobUploads: BlobUploads
  /** Whether other nodes use the same stores, and cannot be called. */
  readonly sharesStores?: boolean | undefined
  /** The folders in this node's settings that blobs can be copied to. */
  readonly stores: Pick<CopyFolders, 'copy'>
  readonly downloads: DownloadTally
  /** Passes flushed changes to watches. */
  readonly changes: ChangeHub
  readonly lookAlikes: TyposquatDetector
  readonly manifests: ManifestReader
  readonly usualDependencies: UsualDependencies
  readonly distrustedContent: DistrustedContent
  readonly restrictedContent: RestrictedContent
  /** Signs a text with the key of this node. Absent in a registry without one: npm clients find no signatures there. */
  readonly signForNpm?: ((text: string) => NpmSignature) | undefined
  /** Whether reads are answered from what this node has, unless the caller wants more. */
  readonly isMirror?: boolean | undefined
  /** Has checkpoints of the transparency log signed. Absent in a registry whose members sign none. */
  readonly log?: Pick<TransparencyLog, 'checkpoint' | 'newest' | 'take' | 'admitted'> | undefined
  /** Asks servers outside, such as issuers. */
  readonly outbound: Outbound
  readonly upstreamClient: UpstreamClient
  readonly upstreamDocuments: UpstreamDocuments
  readonly upstreamFetches: UpstreamFetches
  readonly upstreamUses: VersionUses
  readonly ociClient: OciClient
  readonly upstreamImages: UpstreamImages
  readonly plugins: PluginHost
  /** Keeps the plugins in the state among them. */
  readonly pinnedPlugins: PinnedPlugins
  /** Limits how many plugins are tried at once. */
  readonly pluginTrials: Semaphore
}

/** Who makes a call. */
export interface Principal {
  /** Address of the connection, as host:port. Behind a proxy this is the proxy's. */
  readonly address: string
  /** The key that it proved to have. Absent if the call does not depend on it. */
  readonly known?: KnownCaller | undefined
  /** Whose key that is. Also set for downloads and pulls that everybody may make. */
  readonly holder?: KeyHolder | undefined
  /** Which packages exist for it. Absent: all. It may change with each `confirm`. */
  readonly visibility?: Visibility | undefined
  /** Whether it can take a backup, and so download all content by its hash. */
  readonly backsUp?: boolean | undefined
  /** How the call came. Default `grpc`. */
  readonly protocol?: ClientProtocol | undefined
  /** Checks again whether the call is allowed, if access has changed or a right has expired since. Throws the refusal. */
  readonly confirm?: (() => Promise<void>) | undefined
}

/** Options of one call. */
export interface CallOptions {
  /** Absent for calls within this process. */
  readonly caller?: Principal | undefined
  /** How long the caller waits at most. If absent, each step has its own default. */
  readonly deadlineMs?: number | undefined
  /** Aborts when the client cancels the call. Only some calls set it. */
  readonly signal?: AbortSignal | undefined
}
