import type { Page, Reflected } from '../interface/answer.js'
import type { CryptoVerifier } from '../interface/crypto-verifier.js'
import type {
  ChangeReceipt,
  InstalledVersion,
  OwnersAnswer,
  OwnersReceipt,
  PackageAnswer,
  PublishOptions,
  PublishReceipt,
  QualityAnswer,
  RegisterOutcome,
  Registry,
  RegistryStatsAnswer,
  ResolutionAnswer,
  StatsOptions,
  TrendingOptions,
  TrendingPackage,
  UpdatesAnswer,
  UsedTogetherAnswer,
  UsedTogetherOptions,
  VersionAnswer,
} from '../interface/registry.js'
import type { Replication } from '../interface/replication.js'
import type {
  FacetsAnswer,
  FacetsRequest,
  SearchAnswer,
  SearchEngine,
  SearchRequest,
  SimilarAnswer,
  SuggestAnswer,
} from '../interface/search-engine.js'
import type { WatchEvent, WatchOptions } from '../interface/watch.js'
import { bytesOf, collect } from '../interface/whole-content.js'
import { type ContentHash, sha256Hash } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import type { KeyId } from '../model/metadata.js'
import type { OwnerScope } from '../model/owner-scope.js'
import type { PackageDemand } from '../model/package-description.js'
import type { PackageId, PackageRef } from '../model/package-id.js'
import type { PackageQuery, ReadDemand } from '../model/read-demand.js'
import { newRequestId } from '../model/request-id.js'
import type { ResolveRequest } from '../model/resolution.js'
import type { SignedVersion } from '../model/signed-write.js'
import type { VersionSummary } from '../model/summary.js'
import type { Clock } from '../runtime/clock.js'
import type { MetricsCollector } from '../runtime/metrics.js'
import type { Random } from '../runtime/random.js'
import type { PackageChange } from '../trust/package-change.js'
import type { Signer } from '../trust/signer.js'
import { ClientCalls } from './calls/client-calls.js'
import type { DownloadRequest } from './calls/download-call.js'
import type { Content } from './calls/publish-call.js'
import type { ClientParts } from './client-parts.js'
import { noCluster } from './client-refusals.js'
import { ClientReplication } from './cluster/client-replication.js'
import { ClusterAdministration } from './cluster/cluster-administration.js'
import type { NewVersion } from './new-version.js'
import { type Promotion, type PromotionRequest, promote } from './promotion.js'
import { SessionRegistry } from './session-registry.js'
import { signVersion } from './sign-version.js'
import { SignedChanges } from './signed-changes.js'
import type { ProgramTracer } from './transport/program-tracer.js'
import type { RpcClient } from './transport/rpc-client.js'
import type { Session } from './transport/session.js'
import { verifyVersion } from './verify-version.js'

export type { PackageAnswer, QualityAnswer, UpdateState, UsedTogetherAnswer } from '../interface/registry.js'
export type {
  ChangeReceipt,
  NewVersion,
  PublishReceipt,
  Reflected,
  ResolutionAnswer,
  SearchAnswer,
  SearchRequest,
  VersionAnswer,
}

/** Settings and services of a client, apart from its registry. */
export interface ClientContext {
  /** Shared with the client's parts if they need it. */
  readonly session: Session
  readonly clock: Clock
  readonly random: Random
  readonly crypto: CryptoVerifier
  readonly metrics?: MetricsCollector | undefined
  /** Absent if the program has not set up OpenTelemetry. */
  readonly tracer?: ProgramTracer | undefined
}

/**
 * The client of a registry: a cluster, a registry embedded in this process, or the caller's own implementation. Create
 * it with `MarketplaceBuilder`. It signs writes, and its reads reflect its own earlier writes. With a cluster, every
 * call is retried on one node after the other until one answers or refuses. All attempts of a write carry the same
 * request id, so that it takes effect once.
 */
export class MarketplaceClient extends ClusterAdministration implements AsyncDisposable {
  readonly #calls: ClientCalls
  readonly #changes: SignedChanges
  readonly #context: ClientContext
  /** All calls of the registry, including those without a method on this client. Reads reflect this client's writes. */
  readonly registry: Registry & Required<Registry>
  /** Status and membership of the registry's replicas. An in-process registry has exactly one. */
  readonly replication: Replication

  /** @param open called by the first call that needs the parts, and again by the next one if it failed */
  constructor(open: () => Promise<ClientParts>, context: ClientContext) {
    super()
    this.#context = context
    this.#calls = new ClientCalls(open, context)
    this.#changes = new SignedChanges(this.#calls, context)
    this.registry = new SessionRegistry(this.#calls)
    this.replication = new ClientReplication(this.#calls)
  }

  /**
   * Position of this client's last write. Pass it as `minIndex` and `historyId` of a read, so that another client sees
   * the write.
   */
  get written(): { readonly index: number; readonly historyId: string | undefined } {
    const { index, historyId } = this.#context.session
    return { index, historyId }
  }

  /** Checks signatures, and generates, imports and exports keys. */
  get crypto(): CryptoVerifier {
    return this.#context.crypto
  }

  /** Collector for the metrics of this client. Undefined if none was configured. */
  get metrics(): MetricsCollector | undefined {
    return this.#context.metrics
  }

  /**
   * Opens the registry now instead of with the first call.
   * @throws FOLDER_LOCKED, and whatever else opening it throws
   */
  async open(): Promise<void> {
    await this.#calls.ready()
  }

  /**
   * Publishes a package. Resolves once the version is durable; in a cluster, once a majority has the log entry and the
   * content on disk.
   */
  async publish(
    version: NewVersion,
    content: Content,
    options: PublishOptions = {},
  ): Promise<PublishReceipt> {
    const contentHash = sha256Hash(content.sha256)
    const signed = { ...this.#signed(version, contentHash), contentHash }
    return this.registry.publish({ ...signed, ...(await this.#tagging(version, signed)) }, content, options)
  }

  /**
   * Publishes a version of another registry here, for example from staging: the same bytes and signatures, and that of one more person.
   * Repeating it changes nothing.
   * @throws VERIFICATION_FAILED, PURGED; INVALID_ARGUMENT if the person signed it before; and what `publish` throws
   */
  promote(request: PromotionRequest): Promise<Promotion> {
    return promote(request, this, async (found, content) => {
      const { tag, signer, onProgress } = request
      const signed = { ...found, requestId: newRequestId(this.#context.random) }
      const tagging = await this.#tagging({ metadata: found.metadata, tag, signers: [signer] }, signed)
      const version = { ...signed, ...tagging }
      if (content === undefined) return this.registry.register(version)
      if (found.file === undefined)
        return this.registry.publish({ ...version, contentHash: content.contentHash }, content, {
          onProgress,
        })
      await (await this.#calls.ready()).store.uploadStream(content)
      return this.registry.register(version)
    })
  }

  /**
   * Registers a version, either metadata only or with content that was uploaded before.
   * @param options.sizeBytes of the content. A node reads all of it before it answers, so a large one gets more time.
   */
  async register(
    version: NewVersion,
    contentHash?: ContentHash,
    options: { readonly sizeBytes?: number } = {},
  ): Promise<PublishReceipt> {
    const signed = this.#signed(version, contentHash)
    return this.registry.register({ ...signed, ...options, ...(await this.#tagging(version, signed)) })
  }

  /**
   * Adds a file, such as a wheel, to a version of a package like `pypi:requests`. The first file creates the version. The same file again
   * changes nothing. @throws VERSION_EXISTS for other bytes under a known name, and what `publish` throws
   */
  async addFile(version: NewVersion, name: string, content: Content): Promise<PublishReceipt> {
    const { sha256, sizeBytes } = content
    const isSmall = sizeBytes <= LIMITS.inlineFileBytesMax
    if (!isSmall) await (await this.#calls.ready()).store.uploadStream(content)
    const inline = isSmall && { content: await collect(bytesOf(content)) }
    return this.register({ ...version, file: { name, sha256, sizeBytes, ...inline } })
  }

  /** Registers many versions. Outcomes arrive in any order, each with the position of its version. */
  async *registerMany(
    versions: AsyncIterable<{ readonly version: NewVersion; readonly contentHash?: ContentHash }>,
  ): AsyncGenerator<RegisterOutcome, void, undefined> {
    const signed = async function* (this: MarketplaceClient) {
      for await (const { version, contentHash } of versions) yield this.#signed(version, contentHash)
    }.call(this)
    yield* this.registry.registerMany(signed)
  }

  /** Returns one version, or the latest if the query names none. */
  get(query: PackageQuery, options: ReadDemand & { readonly readme?: boolean } = {}): Promise<VersionAnswer> {
    return this.registry.get(query, options)
  }

  /**
   * Returns one version after checking its signatures on the client, so that the registry need not be trusted. The
   * signatures cover the hash of the content or of each file, and `download` verifies that hash.
   * @param options.pinned keys that were accepted before; one of them must have signed
   * @throws VERIFICATION_FAILED, and what `get` throws
   */
  async getVerified(
    query: PackageQuery,
    options: ReadDemand & { readonly readme?: boolean; readonly pinned?: readonly KeyId[] } = {},
  ): Promise<VersionAnswer & { readonly keyIds: readonly KeyId[] }> {
    const { pinned, ...rest } = options
    const answer = await this.get(query, rest)
    const { crypto } = this
    const verify = crypto.verifySignature.bind(crypto)
    const keyIds = verifyVersion(answer.version, answer.publicKeys, { verify }, pinned, answer.files)
    return { ...answer, keyIds }
  }

  /** Returns all versions, highest first, including yanked ones. */
  listVersions(
    ref: PackageRef,
    options: ReadDemand = {},
  ): Promise<Reflected & { readonly versions: readonly VersionSummary[] }> {
    return this.#calls.read('listVersions', options, async ({ registry }, demand) => {
      const versions: VersionSummary[] = []
      for (let pageToken: string | undefined; ; ) {
        const page = await registry.listVersions(ref, {
          ...demand,
          pageSize: LIMITS.pageEntriesMax,
          pageToken,
        })
        versions.push(...page.entries)
        pageToken = page.nextPageToken
        if (pageToken === undefined) return { versions, index: page.index, historyId: page.historyId }
      }
    })
  }

  /**
   * Returns the highest version that meets a requirement and is not yanked. An empty requirement matches any release.
   */
  resolveVersion(
    ref: PackageRef,
    requirement: string,
    options: ReadDemand = {},
  ): Promise<Reflected & { readonly version: VersionSummary }> {
    return this.registry.resolveVersion(ref, requirement, options)
  }

  /**
   * Resolves packages and all their dependencies to one compatible version per package, in installation order.
   * @throws DEPENDENCY_CONFLICT, with one reasoning step per line in `details.explanation`
   */
  resolveDependencies(request: ResolveRequest, options: ReadDemand = {}): Promise<ResolutionAnswer> {
    return this.registry.resolveDependencies(request, options)
  }

  /** Searches packages by relevance. The answer reflects this client's writes. */
  search(request: SearchRequest): Promise<SearchAnswer> {
    return this.#calls.read('search', request, ({ search }, demand) =>
      search.search({ ...request, ...demand }),
    )
  }

  /** Completes a package name while it is being typed: popular packages first, then by name. */
  suggest(text: string, options: ReadDemand & { readonly limit?: number } = {}): Promise<SuggestAnswer> {
    return this.#calls.read('suggest', options, ({ search }, demand) =>
      search.suggest(text, { ...options, ...demand }),
    )
  }

  /** Counts the hits of a search by kind, keyword, capability and so on. */
  facets(request: FacetsRequest): Promise<FacetsAnswer> {
    return this.#calls.read('facets', request, ({ search }, demand) =>
      search.facets({ ...request, ...demand }),
    )
  }

  /** Finds packages similar to this one. @throws PACKAGE_NOT_FOUND, ALL_YANKED */
  similar(to: PackageRef, options: ReadDemand & { readonly limit?: number } = {}): Promise<SimilarAnswer> {
    return this.#calls.read('similar', options, ({ search }, demand) =>
      search.similar(to, { ...options, ...demand }),
    )
  }

  /**
   * Returns the search engine itself, for everything else it offers, such as popular searches and rebuilding its index.
   */
  async searchEngine(): Promise<SearchEngine> {
    return (await this.#calls.ready()).search
  }

  /** Hides a version from resolution and search. */
  yank(id: PackageId, reason: string | undefined, signer: Signer): Promise<ChangeReceipt> {
    return this.#changes.ofVersion({ action: 'yank', id, text: reason }, signer, (registry, change) =>
      registry.yank(change),
    )
  }

  /** Makes a yanked version visible again. */
  unyank(id: PackageId, signer: Signer): Promise<ChangeReceipt> {
    return this.#changes.ofVersion({ action: 'unyank', id }, signer, (registry, change) =>
      registry.unyank(change),
    )
  }

  /** Deprecates a version with a message for its users. An empty message removes the deprecation. */
  deprecate(id: PackageId, message: string | undefined, signer: Signer): Promise<ChangeReceipt> {
    return this.#changes.ofVersion({ action: 'deprecate', id, text: message }, signer, (registry, change) =>
      registry.updateMetadata(change),
    )
  }

  /** Returns everything about a package that package managers need to choose a version. @throws PACKAGE_NOT_FOUND */
  getPackage(ref: PackageRef, options: PackageDemand = {}): Promise<PackageAnswer> {
    return this.registry.getPackage(ref, options)
  }

  /**
   * Sets or removes a tag of a package, or unpublishes a version.
   * @throws NOT_OWNER, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, PACKAGE_CHANGED, UNPUBLISH_REFUSED
   */
  changePackage(change: PackageChange, signer: Signer): Promise<OwnersReceipt> {
    return this.#changes.ofPackage(change, signer)
  }

  /** Adds an owner to a package or a whole namespace. @throws NOT_OWNER, PACKAGE_NOT_FOUND, LIMIT_EXCEEDED */
  addOwner(scope: OwnerScope, publicKey: Uint8Array, signer: Signer): Promise<OwnersReceipt> {
    const what = { action: 'addOwner', scope, owner: { publicKey } } as const
    return this.#changes.ofOwners(what, signer, (registry, change) => registry.addOwner(change))
  }

  /** Removes an owner. @throws LAST_OWNER, NOT_OWNER, PACKAGE_NOT_FOUND */
  removeOwner(scope: OwnerScope, keyId: KeyId, signer: Signer): Promise<OwnersReceipt> {
    const what = { action: 'removeOwner', scope, owner: { keyId } } as const
    return this.#changes.ofOwners(what, signer, (registry, change) => registry.removeOwner(change))
  }

  /** Makes one key the only owner. @throws NOT_OWNER, PACKAGE_NOT_FOUND */
  transferOwnership(scope: OwnerScope, publicKey: Uint8Array, signer: Signer): Promise<OwnersReceipt> {
    const what = { action: 'transferOwnership', scope, owner: { publicKey } } as const
    return this.#changes.ofOwners(what, signer, (registry, change) => registry.transferOwnership(change))
  }

  /** Lists the keys that can publish and change a package, or publish into a namespace. @throws PACKAGE_NOT_FOUND */
  listOwners(scope: OwnerScope, options: ReadDemand = {}): Promise<OwnersAnswer> {
    return this.registry.listOwners(scope, options)
  }

  /**
   * Returns the counts of the registry or of one package: in total, by version and by day.
   * @throws PACKAGE_NOT_FOUND
   */
  stats(ref?: PackageRef, options: StatsOptions = {}): Promise<RegistryStatsAnswer> {
    return this.registry.getStats(ref, options)
  }

  /** Lists packages by recent downloads. @throws PAGE_TOKEN_INVALID */
  trending(options: TrendingOptions = {}): Promise<Page<TrendingPackage>> {
    return this.registry.listTrending(options)
  }

  /** Lists packages that are often used together with this one. @throws PACKAGE_NOT_FOUND, UNSUPPORTED */
  usedTogether(ref: PackageRef, options: UsedTogetherOptions = {}): Promise<UsedTogetherAnswer> {
    return this.registry.listUsedTogether(ref, options)
  }

  /** Returns the quality of a package, and what its owner can do to raise it. @throws PACKAGE_NOT_FOUND, ALL_YANKED, UNSUPPORTED */
  quality(ref: PackageRef, options: ReadDemand = {}): Promise<QualityAnswer> {
    return this.registry.getQuality(ref, options)
  }

  /** Reports which installed versions are yanked, deprecated or outdated. Takes any number of them. */
  checkUpdates(installed: readonly InstalledVersion[], options: ReadDemand = {}): Promise<UpdatesAnswer> {
    return this.registry.checkUpdates(installed, options)
  }

  /**
   * Streams changes as they happen, without end. Each change arrives exactly once, even across reconnects and
   * failovers.
   * @throws COMPACTED, HISTORY_MISMATCH
   */
  watch(options: WatchOptions = {}): AsyncGenerator<WatchEvent, void, undefined> {
    return this.registry.watch(options)
  }

  /**
   * Downloads package content and verifies its hash. If a node of a cluster fails in the middle, another one continues.
   * @throws VERIFICATION_FAILED
   */
  async *download(
    request: DownloadRequest,
    options: { readonly onProgress?: (receivedBytes: number, sizeBytes: number) => void } = {},
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const { store } = await this.#calls.ready()
    const demand = this.#context.session.demand(request.demand)
    yield* store.stream({ ...request, demand }, options)
  }

  /** Closes the client and everything it opened. Objects that the caller passed in stay open. */
  close(): Promise<void> {
    return this.#calls.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  protected override async cluster(): Promise<RpcClient> {
    const { caller } = await this.#calls.ready()
    if (caller === undefined) throw noCluster()
    return caller
  }

  async #tagging(
    { metadata, tag, signers: [signer] }: NewVersion,
    { requestId }: SignedVersion,
  ): Promise<Pick<SignedVersion, 'tagging'>> {
    if (tag === undefined || signer === undefined || requestId === undefined) return {}
    const change = { action: 'setTag', id: metadata.id, tag } as const
    return { tagging: await this.#changes.sign(change, signer, requestId, this.registry) }
  }

  #signed(version: NewVersion, contentHash: ContentHash | undefined): SignedVersion {
    const requestId = version.requestId ?? newRequestId(this.#context.random)
    return signVersion(version, contentHash, requestId)
  }
}
