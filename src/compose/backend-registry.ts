import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SharedBlobs } from '../blob/shared-blobs.js'
import { type EmbeddedRegistry, embedded, openSearch, solver } from '../embedded.js'
import { assert } from '../model/assert.js'
import { bytesToHex } from '../model/codec.js'
import { CLUSTER_VERSION } from '../model/command.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { type NodeId, toNodeId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import type { Backend } from '../order/backend.js'
import { openOrderedState } from '../order/open-ordered-state.js'
import type { NodeFacts, Presence } from '../order/presence.js'
import { SharedGarbageCollector } from '../order/shared-garbage-collector.js'
import type { Plugin, WasmFile } from '../plugin/plugin.js'
import type { RegistryContext } from '../registry/context.js'
import { Closers } from '../runtime/closers.js'
import { type Logger, silentLogger } from '../runtime/logger.js'
import { type MetricsCollector, silentMetrics } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { KeyValueSnapshot } from '../state/key-value-store.js'
import { folderLocked } from '../storage/data-folder.js'
import { LevelFolderLock } from '../storage/level/level-folder-lock.js'
import { LevelStateFolders } from '../storage/level/level-state-folders.js'
import { makeDataFolder } from './node-core.js'
import { makeRegistryContext, openLocalState } from './registry-context.js'

export interface BackendOptions {
  /** What keeps the registry. The order comes from the first backend that has one, and the files of packages are in the last that takes them. */
  readonly backends: readonly Backend[]
  /** Absolute path of a folder for this process's copy of the state and its search index. Default: a temporary one, which is removed at the end. */
  readonly folder?: string | undefined
  /** Default: a random one. */
  readonly nodeId?: NodeId | undefined
  /** What other nodes on the same order see. */
  readonly facts?: Pick<NodeFacts, 'address' | 'build'> | undefined
  readonly search?: 'tantivy' | 'memory' | undefined
  readonly signForNpm?: RegistryContext['signForNpm']
  readonly plugins?: readonly (Plugin | WasmFile)[] | undefined
  readonly logger?: Logger | undefined
  readonly metrics?: MetricsCollector | undefined
  /** Called once if this process cannot go on with its copy of the state. Opened again, it makes a new one. */
  readonly onFault?: ((fault: MarketplaceError) => void) | undefined
}

/** The parts of a registry that backends keep. */
export interface BackendCore {
  readonly context: RegistryContext
  /** Returns the whole state as plain keys and values. The caller closes it. */
  snapshot(): Promise<KeyValueSnapshot>
  /** The nodes on the same order. Undefined if the registry belongs to this process alone. */
  readonly presence?: Presence | undefined
}

type Parts = Required<Pick<BackendOptions, 'backends' | 'logger' | 'metrics'>> & BackendOptions

/** Opens a registry that backends keep, for a program. @throws CONFIG_INVALID, UNREACHABLE, FOLDER_LOCKED, STORAGE_CORRUPT, … */
export async function openBackendRegistry(options: BackendOptions): Promise<EmbeddedRegistry> {
  const { logger = silentLogger, plugins = [] } = options
  const closers = new Closers()
  try {
    const { context } = await openBackendCore(options, closers)
    for (const plugin of plugins) await context.plugins.take(plugin)
    return embedded(context, () => closers.close(logger))
  } catch (error) {
    await closers.close(logger)
    throw error
  }
}

/** Opens the parts of a registry that backends keep, and starts them. */
export async function openBackendCore(options: BackendOptions, closers: Closers): Promise<BackendCore> {
  const parts: Parts = { logger: silentLogger, metrics: silentMetrics, ...options }
  const { backends, logger, metrics } = parts
  const bytesIn = backends.findLast(({ openBytes }) => openBytes !== undefined)
  if (bytesIn?.openBytes === undefined) throw lacks(backends, 'the files of packages')
  const folder = await workFolder(options.folder, closers)
  const store = closers.use('files of packages', await bytesIn.openBytes({ logger, metrics }))
  const { state, snapshot, presence } = await openState(parts, folder, closers)
  await store.claim?.(state.clusterId)
  const [holder] = state.voterSets().flat()
  assert(holder !== undefined, 'a registry has a voter')
  const blobs = new SharedBlobs({ store, holder, leaseStartMs: () => leaseStartMs(state) })
  const search = closers.use('search', await openSearch({ folder, search: options.search }, state.historyId))
  const garbage = new SharedGarbageCollector({
    state,
    store,
    clock: nodeClock,
    random: nodeRandom,
    logger,
  })
  closers.use('garbage', garbage)
  const context = makeRegistryContext(
    {
      state,
      blobs,
      garbage,
      search,
      solver: solver(),
      temporaryFolder: folder,
      logger,
      metrics,
      signForNpm: options.signForNpm,
      sharesStores: presence !== undefined,
    },
    closers,
  )
  context.searchFeed.start()
  context.popularityFeed.start()
  context.pinnedPlugins.start()
  context.takedowns.start()
  garbage.start()
  closers.use('downloads', context.downloads)
  closers.add('watches', () => context.changes.stop())
  return { context, snapshot, presence }
}

async function openState(
  { backends, logger, metrics, nodeId, facts, onFault }: Parts,
  folder: string,
  closers: Closers,
): Promise<Omit<BackendCore, 'context'> & { readonly state: ReplicatedState }> {
  const id = nodeId ?? toNodeId(`program-${bytesToHex(nodeRandom.bytes(6))}`)
  const orderIn = backends.find(({ openOrder }) => openOrder !== undefined)
  if (orderIn?.openOrder !== undefined) {
    const order = closers.use('order of the commands', await orderIn.openOrder({ logger, metrics }))
    const { state, holder, presence } = await openOrderedState({
      id,
      order,
      clock: nodeClock,
      random: nodeRandom,
      logger,
      onFault,
      folders: new LevelStateFolders({ root: folder, fileSystem: new NodeFileSystem(folder) }),
      facts: () => ({ version: CLUSTER_VERSION, ...facts }),
    })
    closers.add('copy of the state', () => holder.close())
    closers.add('state', () => state.stop())
    return { state, snapshot: () => holder.snapshot(), presence }
  }
  const stateIn = backends.find(({ openState }) => openState !== undefined)
  if (stateIn?.openState === undefined) throw lacks(backends, 'the order of the commands')
  const store = closers.use('state', await stateIn.openState({ logger, metrics }))
  return { state: await openLocalState(store), snapshot: async () => store.snapshot() }
}

/** Returns a locked folder below the one that was named, or a temporary one. */
async function workFolder(path: string | undefined, closers: Closers): Promise<string> {
  if (path === undefined) {
    const folder = await mkdtemp(join(tmpdir(), 'ggen-market-'))
    closers.add('temporary folder', () => rm(folder, { recursive: true, force: true }))
    return folder
  }
  // A folder of its own: what a node without backends keeps in the same place stays as it is.
  const folder = join(path, 'copy')
  await makeDataFolder(folder)
  const lock = new LevelFolderLock(join(folder, 'lock'))
  const held = await lock.tryAcquire()
  if (held === undefined) throw await folderLocked(folder, new NodeFileSystem(folder), '', lock.isHeldHere)
  closers.use('lock', held)
  return folder
}

/** While nobody writes, log time stands still. A lease from then could end before the entry that needs it has its stamp. */
async function leaseStartMs(state: ReplicatedState): Promise<number> {
  if (nodeClock.wallMs() - state.applied.logTimeMs > LIMITS.blobLeaseMs / 4)
    await state.propose({ type: 'tick', requestId: newRequestId(nodeRandom) })
  return state.applied.logTimeMs
}

export function lacks(backends: readonly Backend[], what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: 'backend',
    message: `nothing keeps ${what}: ${backends.map(({ place }) => place).join(' and ')} cannot`,
    help: 'add a backend that does. PostgreSQL keeps the order of the commands, S3 and IPFS keep the files, SQLite keeps everything',
  })
}
