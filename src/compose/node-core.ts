import { join } from 'node:path'
import { BlobPaths } from '../blob/blob-path.js'
import { BlobRepair } from '../blob/blob-repair.js'
import type { BlobStore } from '../blob/blob-store.js'
import { FileBlobStore } from '../blob/file-blob-store.js'
import type { QuorumBlobStore } from '../blob/quorum-blob-store.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { HistoryId, NodeId } from '../model/node-id.js'
import type { Node } from '../node/node.js'
import type { NodeOptions } from '../node/node-options.js'
import { type OpenedNode, type OpenNodeParts, openNode } from '../node/open-node.js'
import { TracedState } from '../node/traced-state.js'
import { BlobFeed, isReferencedBlob, referencedBlobs } from '../registry/blob/blob-feed.js'
import type { RegistryContext } from '../registry/context.js'
import type { DependencySolver } from '../resolver/solver.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import { readBootId } from '../runtime/boot-id.js'
import type { Closers } from '../runtime/closers.js'
import type { FileSystem } from '../runtime/file-system.js'
import type { Logger } from '../runtime/logger.js'
import { makeFolder } from '../runtime/make-folder.js'
import type { MetricsCollector } from '../runtime/metrics.js'
import { loadNativeModule } from '../runtime/native-module.js'
import { coreClock, nodeClock } from '../runtime/node-clock.js'
import { ThreadFileSystem } from '../runtime/node-file-system-thread.js'
import { nodeRandom } from '../runtime/node-random.js'
import { NodeOutbound } from '../runtime/outbound/node-outbound.js'
import { processSpace } from '../runtime/process-identity.js'
import type { Tracer } from '../runtime/tracer.js'
import type { SearchIndex } from '../search/search-index.js'
import { DataFolder, type DataFolderOptions } from '../storage/data-folder.js'
import { LevelFolderLock } from '../storage/level/level-folder-lock.js'
import { LevelStateFolders } from '../storage/level/level-state-folders.js'
import { Wal } from '../storage/wal/wal.js'
import { LogDuties } from '../transparency/log-duties.js'
import type { WitnessPlace } from '../transparency/remote-witness.js'
import { type MemberKeys, TransparencyLog } from '../transparency/transparency-log.js'
import { Witnesses } from '../transparency/witnesses.js'
import { NativeVerifier } from '../trust/native-verifier.js'
import { type BlobParts, makeRegistryContext, ownGarbage, replicatedBlobs } from './registry-context.js'

/** A data folder that this process has locked, until the closers have run. */
export interface OpenFolder {
  readonly identity: DataFolder['identity']
  readonly files: FileSystem
}

export interface NodeCoreOptions
  extends Pick<OpenNodeParts, 'beginning' | 'members' | 'stopped' | 'onUnconfirmed'>,
    Pick<RegistryContext, 'signForNpm'> {
  readonly nodeId: NodeId
  /** Absolute. */
  readonly dataFolder: string
  readonly walSegmentBytes: number
  /** Holds packages that nodes no longer keep. */
  readonly behind?: Pick<BlobStore, 'info' | 'read'> | undefined
  /** Brings a package file that no node gives to this one. */
  readonly bring?: BlobParts['bring']
  /** Whether this node does without packages that `behind` has. */
  readonly leavesCopied?: boolean
  /** Set on a mirror: whether it fetches package files when asked, or ahead of time. */
  readonly mirror?: 'asked' | 'ahead' | undefined
  /** Most blob writes that use the disk at the same time. */
  readonly diskWritesMax: number
  readonly node: NodeOptions
  readonly folder: OpenFolder
  /** The folder for packages; default: the data folder. */
  readonly blobFiles?: FileSystem | undefined
  readonly onNotAMember?: () => void
  readonly transport: PeerTransport
  /** With these, the members sign the transparency log. Absent if there are no others. */
  readonly keys?: MemberKeys
  /** Those outside who sign it too; default: nobody. */
  readonly witnesses?: readonly WitnessPlace[]
  openSearch(historyId: HistoryId): Promise<SearchIndex>
  readonly solver: DependencySolver
  /** Folders that packages can be copied to, by name; default: none. */
  readonly stores?: ReadonlyMap<string, FileSystem>
  readonly logger: Logger
  readonly metrics: MetricsCollector
  /** Absent if the node records no traces. */
  readonly tracer?: Tracer | undefined
}

/** The parts of a node without its network ports. A server and a registry in this process are both built on them. */
export interface NodeCore {
  readonly node: Node
  readonly log: OpenedNode['log']
  readonly holder: OpenedNode['holder']
  /** Everything that the registry's operations need. */
  readonly context: RegistryContext
  /** The blobs on this node's disk. */
  readonly blobFiles: FileBlobStore
  /** The blobs of the cluster. */
  readonly blobs: QuorumBlobStore
  /** Absent if the members sign no transparency log. */
  readonly logDuties: LogDuties | undefined
  readonly repair: BlobRepair
  readonly blobFeed: BlobFeed
  /** Starts to take part in the cluster. */
  start(): void
}

/** Locks a folder and checks that it belongs to `owner`. @throws FOLDER_LOCKED, FOLDER_FOREIGN, STORAGE_CORRUPT, STORAGE_FAILED */
export async function openDataFolder(
  path: string,
  files: FileSystem,
  owner: DataFolderOptions['owner'],
  closers: Closers,
  lock: DataFolderOptions['lock'] = new LevelFolderLock(join(path, 'lock')),
): Promise<OpenFolder> {
  const folder = await DataFolder.open({
    fileSystem: files,
    lock,
    owner,
    random: nodeRandom,
    processId: process.pid,
    processSpace: processSpace(),
    displayPath: path,
  })
  closers.use('data folder', folder)
  return { identity: folder.identity, files }
}

/**
 * Creates a data folder, and the folder of its lock inside it. So a folder that cannot be written to is reported immediately, and later
 * steps need not create parent folders.
 */
export async function makeDataFolder(path: string): Promise<void> {
  await makeFolder(join(path, 'lock')).catch((cause: Error) => {
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: 'data.folder',
      message: `cannot create or write to the data folder ${path}: ${cause.message}`,
      help: 'choose a folder that this user may write to, with --data or `folder` in [data]',
      cause,
    })
  })
}

/**
 * Opens the log, state, packages and search of a node. The caller opens the ports, then starts the node.
 * @throws IDENTITY_LOST, STORAGE_CORRUPT, NATIVE_MODULE_MISSING, …
 */
export async function openNodeCore(options: NodeCoreOptions, closers: Closers): Promise<NodeCore> {
  const { logger } = options
  const opened = await openConsensus(options, closers)
  const { node } = opened
  const { ownDisk, blobs, repair, blobFeed } = await openBlobs(options, opened, closers)

  const search = closers.use('search', await options.openSearch(node.historyId))
  const { transport, solver, stores, signForNpm, metrics, tracer } = options
  const state = tracer === undefined ? node : new TracedState(node, tracer)
  const wanted = (digest: Digest) => repair.wanted([digest])
  const garbage = ownGarbage({ state, ownDisk, transport, logger, metrics }, closers, wanted)
  const log = openLog(options, node)
  const witnesses = openWitnesses(options, node)
  const logDuties =
    log && new LogDuties({ state: node, log, witnesses, clock: nodeClock, random: nodeRandom, logger })
  const isMirror = options.mirror !== undefined
  const unwanted = (digest: Digest) => repair.unwanted(digest)
  const context = makeRegistryContext(
    {
      isMirror,
      state,
      blobs,
      garbage,
      unwanted,
      transport,
      search,
      solver,
      stores,
      temporaryFolder: join(options.dataFolder, new BlobPaths('blobs').temporary),
      signForNpm,
      log,
      logger,
      metrics,
    },
    closers,
  )
  return {
    ...opened,
    context,
    blobFiles: ownDisk,
    blobs,
    logDuties,
    repair,
    blobFeed,
    start() {
      node.start({ campaignsAlone: true })
      closers.add('node', () => node.stop())
      closers.use('downloads', context.downloads)
      if (options.mirror !== 'asked') repair.start()
      blobFeed.start()
      closers.add('blob feed', () => blobFeed.stop())
      context.searchFeed.start()
      context.popularityFeed.start()
      context.pinnedPlugins.start()
      context.takedowns.start()
      garbage.start()
      log?.serve()
      logDuties?.start()
      closers.add('transparency log', async () => logDuties?.[Symbol.asyncDispose]())
    },
  }
}

function openLog(
  { keys, transport, logger, metrics }: NodeCoreOptions,
  state: Node,
): TransparencyLog | undefined {
  if (keys === undefined) return undefined
  const verifier = new NativeVerifier(loadNativeModule)
  return new TransparencyLog({
    state,
    transport,
    keys,
    verifier,
    clock: nodeClock,
    logger,
    metrics,
  })
}

function openWitnesses(
  { witnesses = [], logger, metrics }: NodeCoreOptions,
  state: Node,
): Witnesses | undefined {
  if (witnesses.length === 0) return undefined
  const verifier = new NativeVerifier(loadNativeModule)
  const outbound = new NodeOutbound()
  return new Witnesses(witnesses, { state, outbound, verifier, clock: nodeClock, logger, metrics })
}

async function openConsensus(options: NodeCoreOptions, closers: Closers): Promise<OpenedNode> {
  const { dataFolder, folder, logger } = options
  const logFiles = closers.use('file thread', new ThreadFileSystem(dataFolder))
  const bootId = await readBootId()
  const opened = await openNode({
    id: options.nodeId,
    beginning: options.beginning,
    members: options.members,
    onUnconfirmed: options.onUnconfirmed,
    openLog: (fresh, retryIfFull) =>
      Wal.open({
        fileSystem: logFiles,
        clock: nodeClock,
        random: nodeRandom,
        bootId,
        segmentBytes: options.walSegmentBytes,
        bootstrap: fresh,
        retryIfFull,
        onSynced: (durationMs) =>
          options.metrics.timing(
            'log_sync_seconds',
            'Duration of one write and sync of the consensus log.',
            durationMs,
          ),
      }),
    folders: new LevelStateFolders({ root: dataFolder, fileSystem: folder.files }),
    identity: folder.identity,
    transport: options.transport,
    clock: coreClock,
    random: nodeRandom,
    logger,
    metrics: options.metrics,
    tracer: options.tracer,
    options: options.node,
    onFault: (fault) => logger.error({ error: fault }, 'this node no longer takes part in the cluster'),
    onNotAMember: () => options.onNotAMember?.(),
    stopped: options.stopped,
  })
  closers.add('admission', () => opened.admission.stop())
  closers.use('log', opened.log)
  closers.add('state', () => opened.holder.close())
  return opened
}

async function openBlobs(
  options: NodeCoreOptions,
  { node, holder }: OpenedNode,
  closers: Closers,
): Promise<{ ownDisk: FileBlobStore; blobs: QuorumBlobStore; repair: BlobRepair; blobFeed: BlobFeed }> {
  const { folder, blobFiles, diskWritesMax, transport, behind, bring, leavesCopied, logger, metrics } =
    options
  const ownDisk = await FileBlobStore.open({
    files: blobFiles ?? folder.files,
    logger,
    metrics,
    diskOperationsMax: diskWritesMax,
    reserveBytesMax: LIMITS.diskReserveBytesMax,
  })
  closers.use('blob files', ownDisk)
  const blobs = replicatedBlobs({ state: node, ownDisk, transport, behind, bring, logger, metrics })
  closers.use('blobs', blobs)
  const repair = new BlobRepair({
    store: blobs,
    ownDisk,
    referenced: (after) => referencedBlobs(node, after),
    isReferenced: (digest) => isReferencedBlob(node, digest),
    leavesCopied,
    clock: nodeClock,
    random: nodeRandom,
    logger,
    metrics,
  })
  closers.use('blob repair', repair)
  transport.onConnection((_peer, connected) => connected && repair.peersChanged())
  const blobFeed = new BlobFeed({
    state: node,
    clock: nodeClock,
    logger,
    fromIndex: holder.machine.appliedIndex,
    wanted: (digests, index) => repair.wanted(digests, index),
    missed: () => repair.scrubSoon(),
  })
  return { ownDisk, blobs, repair, blobFeed }
}
