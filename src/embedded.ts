import { join } from 'node:path'
import { BlobPackageStore } from './blob/blob-package-store.js'
import { FileBlobStore } from './blob/file-blob-store.js'
import { MemoryBlobStore } from './blob/memory-blob-store.js'
import { makeDataFolder, type NodeCore, openDataFolder, openNodeCore } from './compose/node-core.js'
import {
  type MadeContext,
  makeRegistryContext,
  openLocalState,
  ownGarbage,
  replicatedBlobs,
} from './compose/registry-context.js'
import { RegistrySocket } from './embedded/registry-socket.js'
import { SharedRegistry } from './embedded/shared-registry.js'
import type { PackageStore } from './interface/package-store.js'
import type { Registry } from './interface/registry.js'
import type { Replication } from './interface/replication.js'
import type { SearchEngine } from './interface/search-engine.js'
import { hasReason, MarketplaceError } from './model/error.js'
import type { HistoryId } from './model/node-id.js'
import { MemberList } from './node/identity/member-list.js'
import { NODE_DEFAULTS, type NodeOptions } from './node/node-options.js'
import type { ReplicatedState } from './node/replicated-state.js'
import type { Plugin, WasmFile } from './plugin/plugin.js'
import { bootstrapConfiguration } from './raft/bootstrap.js'
import type { RegistryContext } from './registry/context.js'
import { InProcessPackageStore } from './registry/in-process/in-process-package-store.js'
import { InProcessRegistry } from './registry/in-process/in-process-registry.js'
import { InProcessReplication } from './registry/in-process/in-process-replication.js'
import { InProcessSearch } from './registry/in-process/in-process-search.js'
import { NativeSolver } from './resolver/native-solver.js'
import { PlainSolver } from './resolver/plain-solver.js'
import type { DependencySolver } from './resolver/solver.js'
import { noPeers } from './rpc/no-peers.js'
import { pause } from './runtime/clock.js'
import { Closers } from './runtime/closers.js'
import { type Logger, silentLogger } from './runtime/logger.js'
import { type MetricsCollector, silentMetrics } from './runtime/metrics.js'
import { isNativeModuleHere } from './runtime/native-module.js'
import { nodeClock } from './runtime/node-clock.js'
import { NodeFileSystem } from './runtime/node-file-system.js'
import { nodeRandom } from './runtime/node-random.js'
import { processSpace } from './runtime/process-identity.js'
import { MemorySearchIndex } from './search/memory-index.js'
import { openNativeIndex } from './search/native-index.js'
import type { SearchIndex } from './search/search-index.js'
import { folderLocked, holderName } from './storage/data-folder.js'
import { LevelFolderLock } from './storage/level/level-folder-lock.js'
import { MemoryKeyValueStore } from './storage/memory/memory-key-value-store.js'
import { claimPackagesFolder } from './storage/packages-folder.js'
import { LOCAL_NODE, localSeed, registrySecret } from './storage/registry-secret.js'

/** A registry in this process. Closing it first finishes the calls in progress. */
export interface EmbeddedRegistry extends AsyncDisposable {
  readonly registry: Registry
  readonly store: PackageStore
  readonly search: SearchEngine
  readonly replication: Replication
}

export interface LocalRegistryOptions {
  /** Absolute path; the folder is created if it is missing. */
  readonly folder: string
  /** Absolute path of the folder for packages. Default: `folder`. */
  readonly packagesFolder?: string | undefined
  /** `memory`: an index in memory, which is rebuilt at every start. Default: tantivy, or memory if the native module is missing. */
  readonly search?: 'tantivy' | 'memory' | undefined
  /** How many milliseconds to wait for another process that has the folder open and does not answer. Default 10,000. */
  readonly lockWaitMs?: number | undefined
  /** Called once with the process that it waits for, unless the wait is short. */
  readonly onLockWait?: ((holder: LockHolder) => void) | undefined
  /** They work while this process has the registry open, and not while it uses that of another one. */
  readonly plugins?: readonly (Plugin | WasmFile)[] | undefined
  readonly logger?: Logger | undefined
  readonly metrics?: MetricsCollector | undefined
}

/** The process that has a folder open. */
export interface LockHolder {
  readonly folder: string
  /** Undefined if the process has not written its id yet, or if it runs in another container. */
  readonly processId: string | undefined
}

/** There is no other node that could be the leader, so elections need no long timeout. */
const NODE_OPTIONS: NodeOptions = { ...NODE_DEFAULTS, tickMs: 20, electionTicks: 2, heartbeatTicks: 1 }
/** Smaller than on a server: a small registry needs no large spare segments. */
const SEGMENT_BYTES = 4 * 1024 * 1024
const DISK_WRITES_MAX = 2
/** How long to wait for another process, and how often to try the lock. */
const LOCK_WAIT_MS = 10_000
const LOCK_LOOK_MS = 50
/** Shorter waits are not reported. */
const LOCK_TELL_MS = 700

/**
 * Opens the registry in a folder. It is a whole node (log, state, packages, search) in a cluster of one, without ports or peers. Every
 * acknowledged write is on the disk, so a crash loses none of them. If another program has the folder open, the calls go to that program.
 * @throws FOLDER_LOCKED (names the process) if it does not answer in time; CONFIG_INVALID, STORAGE_CORRUPT, STORAGE_FAILED,
 *   NATIVE_MODULE_MISSING
 */
export async function openLocalRegistry(options: LocalRegistryOptions): Promise<EmbeddedRegistry> {
  const { folder } = options
  await makeDataFolder(folder)
  const files = new NodeFileSystem(folder)
  const socket = await RegistrySocket.in(folder)
  return SharedRegistry.open(socket, async (connect) => {
    const held = await acquire(folder, files, options, connect)
    return held === 'connected' ? undefined : openHeld(options, files, held, socket)
  })
}

/** Opens the registry in a folder whose lock this process holds. */
async function openHeld(
  options: LocalRegistryOptions,
  files: NodeFileSystem,
  held: AsyncDisposable,
  socket: RegistrySocket,
): Promise<EmbeddedRegistry> {
  const { logger = silentLogger } = options
  const closers = new Closers()
  closers.use('lock', held)
  try {
    const context = await assemble(options, files, held, socket, logger, closers)
    return embedded(context, () => closers.close(logger))
  } catch (error) {
    await closers.close(logger)
    throw error
  }
}

async function assemble(
  options: LocalRegistryOptions,
  files: NodeFileSystem,
  held: AsyncDisposable,
  socket: RegistrySocket,
  logger: Logger,
  closers: Closers,
): Promise<RegistryContext> {
  const { metrics = silentMetrics } = options
  const members = new MemberList(LOCAL_NODE)
  const core = await openCore(options, files, held, members, closers)
  await socket.serve({ core, members, logger, metrics }, closers)
  closers.add('watches', () => core.context.changes.stop())
  return core.context
}

/** Opens the registry in a folder for this process alone: others wait for the lock. @throws as {@link openLocalRegistry} */
export async function openFolderCore(folder: string, closers: Closers): Promise<NodeCore> {
  const files = new NodeFileSystem(folder)
  const held = closers.use('lock', await acquire(folder, files))
  return openCore({ folder, search: 'memory' }, files, held, new MemberList(LOCAL_NODE), closers)
}

async function openCore(
  options: LocalRegistryOptions,
  files: NodeFileSystem,
  held: AsyncDisposable,
  members: MemberList,
  closers: Closers,
): Promise<NodeCore> {
  const { folder: path, packagesFolder = path, logger = silentLogger, metrics = silentMetrics } = options
  // A folder without a secret belongs to a node. Opening it below then fails with an error that names the owner.
  const clusterToken = (await registrySecret(files, nodeRandom)) ?? ''
  const seed = localSeed(clusterToken)
  const owner = { ...bootstrapConfiguration(seed), nodeId: LOCAL_NODE }
  const folder = await openDataFolder(path, files, owner, closers, { tryAcquire: async () => held })
  let blobFiles: NodeFileSystem | undefined
  if (packagesFolder !== path) {
    await makeDataFolder(packagesFolder)
    blobFiles = new NodeFileSystem(packagesFolder)
    closers.use('lock of packages', await acquire(packagesFolder, blobFiles, options))
    await claimPackagesFolder(blobFiles, packagesFolder, owner.clusterId)
  }
  const core = await openNodeCore(
    {
      nodeId: LOCAL_NODE,
      dataFolder: path,
      walSegmentBytes: SEGMENT_BYTES,
      diskWritesMax: DISK_WRITES_MAX,
      node: NODE_OPTIONS,
      folder,
      blobFiles,
      beginning: { type: 'found', seed },
      members,
      stopped: () => false,
      transport: noPeers,
      openSearch: (history) => openSearch(options, history),
      solver: solver(),
      logger,
      metrics,
    },
    closers,
  )
  for (const plugin of options.plugins ?? []) await core.context.plugins.take(plugin)
  core.start()
  return core
}

/**
 * Waits for the lock of a folder and takes it.
 * @param instead ends the wait if it returns anything else
 * @throws FOLDER_LOCKED if it is not free in time
 */
async function acquire<Other = never>(
  path: string,
  files: NodeFileSystem,
  { lockWaitMs = LOCK_WAIT_MS, onLockWait }: Pick<LocalRegistryOptions, 'lockWaitMs' | 'onLockWait'> = {},
  instead: () => Promise<Other | undefined> = async () => undefined,
): Promise<AsyncDisposable | Other> {
  const lock = new LevelFolderLock(join(path, 'lock'))
  const startMs = nodeClock.monotonicMs()
  for (let told = false; ; ) {
    const held = await lock.tryAcquire()
    if (held !== undefined) return held
    const other = await instead()
    if (other !== undefined) return other
    const waitedMs = nodeClock.monotonicMs() - startMs
    if (waitedMs >= lockWaitMs)
      throw inUse(await folderLocked(path, files, processSpace(), lock.isHeldHere), lock.isHeldHere)
    if (!told && waitedMs >= LOCK_TELL_MS) {
      told = true
      const { details } = await folderLocked(path, files, processSpace())
      onLockWait?.({ folder: path, processId: details.processId })
    }
    await pause(nodeClock, LOCK_LOOK_MS)
  }
}

function inUse({ details, cause }: MarketplaceError, isHeldHere: boolean): MarketplaceError {
  const { path = '', processId } = details
  const holder = holderName(processId, isHeldHere)
  return new MarketplaceError({
    reason: 'FOLDER_LOCKED',
    message: `the registry in ${path} is in use by ${holder}`,
    help: isHeldHere
      ? 'use the registry that is already open, or close it first'
      : `wait until ${holder} is done, or stop it. It shares the registry only if it is not suspended and is of this release`,
    details,
    cause,
  })
}

export async function openSearch(
  { folder, search }: Pick<LocalRegistryOptions, 'folder' | 'search'>,
  historyId: HistoryId,
): Promise<SearchIndex> {
  if (search === 'memory') return new MemorySearchIndex(nodeClock, historyId)
  try {
    return await openNativeIndex(join(folder, 'search'), historyId)
  } catch (error) {
    const isMissing = hasReason(error, 'NATIVE_MODULE_MISSING')
    if (search === 'tantivy' || !isMissing) throw error
    return new MemorySearchIndex(nodeClock, historyId)
  }
}

/** Without the native module, dependencies resolve only if their highest versions fit together. */
export function solver(): DependencySolver {
  return isNativeModuleHere() ? new NativeSolver() : new PlainSolver(nodeClock)
}

/** Opens a registry in memory. It applies the same rules as any other, but its data is lost when the process ends. */
export async function openMemoryRegistry(
  plugins: LocalRegistryOptions['plugins'] = [],
): Promise<EmbeddedRegistry> {
  const state = await openLocalState(new MemoryKeyValueStore())
  const { context, close } = memoryContext(state, new MemoryBlobStore())
  try {
    for (const plugin of plugins) await context.plugins.take(plugin)
  } catch (error) {
    await close()
    throw error
  }
  return embedded(context, close)
}

/**
 * Opens a package store without a registry: in a folder, or in memory if `folder` is undefined.
 * @throws FOLDER_LOCKED, CONFIG_INVALID, STORAGE_FAILED
 */
export async function openPackageStore(folder: string | undefined): Promise<PackageStore & AsyncDisposable> {
  if (folder === undefined) return disposable(new BlobPackageStore(new MemoryBlobStore()), async () => {})
  await makeDataFolder(folder)
  const files = new NodeFileSystem(folder)
  const held = await acquire(folder, files)
  try {
    const blobs = await FileBlobStore.open({ files })
    return disposable(new BlobPackageStore(blobs), async () => {
      await blobs[Symbol.asyncDispose]()
      await held[Symbol.asyncDispose]()
    })
  } catch (error) {
    await held[Symbol.asyncDispose]()
    throw error
  }
}

function disposable<T extends object>(what: T, close: () => Promise<void>): T & AsyncDisposable {
  return Object.assign(what, { [Symbol.asyncDispose]: close })
}

/** Makes the context of a registry whose state is in memory. */
export function memoryContext(
  state: ReplicatedState,
  ownDisk: MemoryBlobStore,
): { readonly context: MadeContext; close(): Promise<void> } {
  const closers = new Closers()
  const logger = silentLogger
  const sources = { state, ownDisk, transport: noPeers, logger, metrics: silentMetrics }
  const blobs = closers.use('blobs', replicatedBlobs(sources))
  const search = closers.use('search', new MemorySearchIndex(nodeClock, state.historyId))
  const garbage = ownGarbage(sources, closers)
  const context = makeRegistryContext(
    { state, blobs, garbage, search, solver: solver(), logger, metrics: silentMetrics },
    closers,
  )
  context.searchFeed.start()
  context.popularityFeed.start()
  context.pinnedPlugins.start()
  context.takedowns.start()
  closers.use('downloads', context.downloads)
  closers.add('watches', () => context.changes.stop())
  return { context, close: () => closers.close(logger) }
}

export function embedded(context: RegistryContext, close: () => Promise<void>): EmbeddedRegistry {
  return {
    registry: new InProcessRegistry(context),
    store: new InProcessPackageStore(context),
    search: new InProcessSearch(context),
    replication: new InProcessReplication(context),
    [Symbol.asyncDispose]: close,
  }
}
