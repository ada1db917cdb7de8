import { tmpdir } from 'node:os'
import { scopesOf } from '../access/name-scopes.js'
import type { BlobStore } from '../blob/blob-store.js'
import { CopyFolders } from '../blob/copy-folders.js'
import { GarbageCollector } from '../blob/garbage-collector.js'
import type { KeptBlobStore } from '../blob/kept-blob-store.js'
import { QuorumBlobStore, type QuorumBlobStoreOptions } from '../blob/quorum-blob-store.js'
import { UploadRelay } from '../blob/upload-relay.js'
import { UploadSessions } from '../blob/upload-sessions.js'
import { votersBut } from '../blob/voter-sets.js'
import { OciClient } from '../formats/oci/upstream/oci-client.js'
import { bytesToHex } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import type { ClusterId, HistoryId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import { MemoryState } from '../node/memory-state.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { PluginHost } from '../plugin/plugin-host.js'
import type { RegistryContext } from '../registry/context.js'
import { ImageDescriber } from '../registry/image/image-describer.js'
import { Inventory } from '../registry/inventory/inventory.js'
import { PinnedPlugins } from '../registry/policy/pinned-plugins.js'
import { DistrustedContent } from '../registry/publish/distrusted-content.js'
import { ManifestReader } from '../registry/publish/manifest-reader.js'
import { RestrictedContent } from '../registry/publish/restricted-content.js'
import { TyposquatDetector } from '../registry/publish/typosquatting.js'
import { WaitingUploads } from '../registry/publish/waiting-uploads.js'
import { PopularSearches } from '../registry/search/popular-searches.js'
import { PopularityFeed } from '../registry/search/popularity-feed.js'
import { QUERY_LIMITS } from '../registry/search/query-queue.js'
import { SearchFeed } from '../registry/search/search-feed.js'
import { DownloadCounter } from '../registry/statistics/download-counter.js'
import { UsualDependencies } from '../registry/statistics/usual-dependencies.js'
import { TakedownSweeper, type TakedownSweeperParts } from '../registry/takedown/takedown-sweeper.js'
import { UpstreamFetches } from '../registry/upstream/upstream-fetches.js'
import { UpstreamImages } from '../registry/upstream/upstream-images.js'
import { VersionUses } from '../registry/upstream/version-uses.js'
import { ChangeHub } from '../registry/watch/change-hub.js'
import type { DependencySolver } from '../resolver/solver.js'
import { noPeers } from '../rpc/no-peers.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { Closers } from '../runtime/closers.js'
import { WorkerPool } from '../runtime/content/worker-pool.js'
import type { FileSystem } from '../runtime/file-system.js'
import type { Logger } from '../runtime/logger.js'
import type { MetricsCollector } from '../runtime/metrics.js'
import { loadNativeModule } from '../runtime/native-module.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import { NodeOutbound } from '../runtime/outbound/node-outbound.js'
import { Semaphore } from '../runtime/semaphore.js'
import { Spool } from '../runtime/spool.js'
import { withPrefixedNames } from '../search/prefixed-index.js'
import type { SearchIndex } from '../search/search-index.js'
import type { KeyValueStore } from '../state/key-value-store.js'
import { LOCAL_NODE } from '../storage/registry-secret.js'
import { NativeVerifier } from '../trust/native-verifier.js'
import { UpstreamClient } from '../upstream/upstream-client.js'
import { UpstreamDocuments } from '../upstream/upstream-documents.js'
import { workerFile } from '../workers/worker-file.js'

/** What the blob store of a registry needs. */
export interface BlobParts {
  readonly state: ReplicatedState
  /** The blobs that this process keeps itself. */
  readonly ownDisk: KeptBlobStore
  readonly transport: PeerTransport
  /** Holds packages that no node keeps on its disk any more. */
  readonly behind?: Pick<BlobStore, 'info' | 'read'> | undefined
  readonly bring?: QuorumBlobStoreOptions['bring']
  readonly logger: Logger
  readonly metrics: MetricsCollector
}

/** What differs between a node, a registry in a folder, one in memory and one in a shared store. */
export interface ContextParts
  extends Pick<BlobParts, 'state' | 'logger' | 'metrics'>,
    Pick<RegistryContext, 'blobs' | 'signForNpm' | 'log' | 'isMirror' | 'sharesStores'> {
  readonly garbage: RegistryContext['garbage'] & { readonly collect: TakedownSweeperParts['remove'] }
  /** Called with each blob that was taken down, so that nothing goes on fetching it. */
  readonly unwanted?: (digest: Digest) => void
  /** Absent if there are no other members. */
  readonly transport?: PeerTransport
  readonly search: SearchIndex
  readonly solver: DependencySolver
  /** For the start of files that are being downloaded from upstreams. Default: that of the system. */
  readonly temporaryFolder?: string | undefined
  /** Folders that packages can be copied to, by name; default: none. */
  readonly stores?: ReadonlyMap<string, FileSystem> | undefined
}

/** A context whose parts are not started yet. The caller of {@link makeRegistryContext} starts them. */
export interface MadeContext extends RegistryContext {
  readonly searchFeed: SearchFeed
  readonly popularityFeed: PopularityFeed
  /** Close it before the state, because closing writes the last counts to the state. */
  readonly downloads: DownloadCounter
}

/** Makes the blob store that spans all members. The caller closes it. */
export function replicatedBlobs({ state, ...parts }: BlobParts): QuorumBlobStore {
  return new QuorumBlobStore({
    ...parts,
    self: state.nodeId,
    clock: nodeClock,
    random: nodeRandom,
    quorum: { voters: () => state.voterSets() },
    // Log time stands still while the log is idle. A lease counted from it could end before the entry that needs it gets its timestamp.
    logTimeMs: () => Math.max(state.applied.logTimeMs, Math.floor(nodeClock.wallMs())),
  })
}

/**
 * Makes what removes unreferenced blobs from this process's own disk. The caller starts it.
 * @param wanted called with each blob that this process may have to fetch from another member
 */
export function ownGarbage(
  { state, ...parts }: Omit<BlobParts, 'behind' | 'bring'>,
  closers: Closers,
  wanted: (digest: Digest) => void = () => {},
): GarbageCollector {
  const garbage = new GarbageCollector({
    ...parts,
    self: state.nodeId,
    // Stale is enough: a lease ends by the log time of the same view that lacks the reference.
    referrer: () => state.view({ consistency: 'stale' }),
    tick: async () => {
      const { index } = await state.propose({ type: 'tick', requestId: newRequestId(nodeRandom) })
      // The next stale view must show the new log time, and views show only what is flushed.
      await using _ = await state.view({ consistency: 'stale', minIndex: index })
    },
    wanted,
    peers: () => votersBut(state.voterSets(), state.nodeId),
    clock: nodeClock,
    random: nodeRandom,
  })
  return closers.use('garbage', garbage)
}

/** Makes the context that the registry's operations need, for every kind of registry. */
export function makeRegistryContext(sources: ContextParts, closers: Closers): MadeContext {
  const { state, blobs, garbage, logger, metrics } = sources
  const search = withPrefixedNames(sources.search)
  const clock = nodeClock
  const random = nodeRandom
  const content = closers.use(
    'content workers',
    new WorkerPool({ workerFile: workerFile('content-worker'), clock }),
  )
  const describer = new ImageDescriber({ blobs, content, clock })
  const searchFeed = new SearchFeed({ state, index: search, describer, clock, logger })
  closers.use('search feed', searchFeed)
  const popularityFeed = new PopularityFeed({ state, index: search, clock, logger })
  closers.use('popularity feed', popularityFeed)
  const stores = new CopyFolders(sources.stores ?? new Map(), random)
  const remove = (digest: Digest) => {
    sources.unwanted?.(digest)
    return garbage.collect(digest).finally(() => stores.remove(digest))
  }
  const takedowns = new TakedownSweeper({ state, remove, clock, logger })
  closers.use('takedowns', takedowns)
  const outbound = new NodeOutbound()
  closers.add('requests to other servers', () => outbound.close())
  const upstreamClient = new UpstreamClient({ outbound, clock, random, logger, metrics })
  closers.add('retries at upstream registries', () => upstreamClient.close())
  const ociClient = new OciClient(upstreamClient, clock, content)
  const { isMirror, temporaryFolder = tmpdir() } = sources
  const openSpool = () => new Spool([temporaryFolder], LIMITS.largeBlobBytesMax)
  const upstreamFetches = new UpstreamFetches({ state, blobs, clock, random, logger, isMirror, openSpool })
  const upstreamUses = new VersionUses({ state, clock, random, logger })
  const inventory = closers.use('inventory', new Inventory({ state, blobs, content, clock, random, logger }))
  const plugins = closers.use(
    'plugins',
    new PluginHost({ logger, scopesOf: (ref) => scopesOf(state.applied.access, ref) }),
  )
  const pinnedPlugins = new PinnedPlugins({ state, blobs, plugins, logger })
  closers.add('list of plugins', async () => pinnedPlugins[Symbol.dispose]())
  const self = state.nodeId
  const blobUploads = new UploadRelay({
    self,
    own: closers.use('uploads', new UploadSessions({ self, blobs, clock })),
    transport: sources.transport ?? noPeers,
    peers: () => votersBut(state.voterSets(), self),
  })
  return {
    state,
    blobs,
    blobUploads,
    verifier: new NativeVerifier(loadNativeModule),
    search,
    searchFeed,
    describer,
    inventory,
    popularityFeed,
    searches: new PopularSearches(clock),
    searchQueries: new Semaphore(QUERY_LIMITS.runningMax, {
      clock,
      waitingMax: QUERY_LIMITS.waitingMax,
      what: 'search',
    }),
    solver: sources.solver,
    resolutions: new Semaphore(LIMITS.resolutionsMax, {
      clock,
      waitingMax: LIMITS.resolutionsWaitingMax,
      what: 'resolution',
    }),
    garbage,
    takedowns,
    uploads: new WaitingUploads(state),
    stores,
    downloads: new DownloadCounter({ state, clock, random, logger }),
    changes: new ChangeHub({ state, clock }),
    lookAlikes: new TyposquatDetector({ state, clock, logger }),
    manifests: new ManifestReader({ blobs, content, logger }),
    usualDependencies: new UsualDependencies(),
    distrustedContent: new DistrustedContent(),
    restrictedContent: new RestrictedContent(),
    signForNpm: sources.signForNpm,
    log: sources.log,
    isMirror,
    sharesStores: sources.sharesStores,
    outbound,
    upstreamClient,
    upstreamDocuments: new UpstreamDocuments({ client: upstreamClient, clock, content }),
    content,
    upstreamFetches,
    upstreamUses,
    ociClient,
    upstreamImages: new UpstreamImages({
      state,
      blobs,
      content,
      ociClient,
      upstreamClient,
      upstreamFetches,
      upstreamUses,
      clock,
      random,
      logger,
    }),
    plugins,
    pinnedPlugins,
    pluginTrials: new Semaphore(2, { clock, waitingMax: 16, what: 'plugin trial' }),
    clock,
    random,
    logger,
  }
}

/** Opens the state of a registry that belongs to this process alone. An empty store gets new ids. */
export function openLocalState(store: KeyValueStore): Promise<MemoryState> {
  const clusterId = bytesToHex(nodeRandom.bytes(16)) as ClusterId
  const historyId = bytesToHex(nodeRandom.bytes(16)) as HistoryId
  return MemoryState.open({ nodeId: LOCAL_NODE, clusterId, historyId, store, clock: nodeClock })
}
