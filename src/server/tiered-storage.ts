import type { BlobStore } from '../blob/blob-store.js'
import { DiskLimit } from '../blob/disk-limit.js'
import { StoreCopier } from '../blob/store-copier.js'
import type { NodeCore } from '../compose/node-core.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { ClusterId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import type { Backend, BackendParts, SharedStore } from '../order/backend.js'
import { SharedGarbageCollector } from '../order/shared-garbage-collector.js'
import { referencedBlobs } from '../registry/blob/blob-feed.js'
import { TakedownSweeper } from '../registry/takedown/takedown-sweeper.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import { loadBackend } from './load-backend.js'
import type { StartupContext } from './startup.js'

/** The cluster version in which a log may say what was copied. */
const NOTED_SINCE_VERSION = 3

/** A shared store that may be away when the node starts. It is opened by the first call that reaches it. */
class LateStore implements BlobStore, AsyncDisposable {
  #opened: Promise<SharedStore> | undefined

  constructor(
    private readonly backend: Backend,
    private readonly parts: BackendParts,
    private readonly clusterId: ClusterId,
  ) {}

  async write(...args: Parameters<BlobStore['write']>) {
    return (await this.open()).write(...args)
  }

  async info(digest: Digest) {
    return (await this.open()).info(digest)
  }

  async read(...args: Parameters<BlobStore['read']>) {
    return (await this.open()).read(...args)
  }

  async delete(digest: Digest) {
    return (await this.open()).delete(digest)
  }

  async *list(after?: Digest) {
    yield* (await this.open()).list(after)
  }

  async verify(digest: Digest) {
    return (await this.open()).verify(digest)
  }

  async stats() {
    return (await this.open()).stats()
  }

  open(): Promise<SharedStore> {
    this.#opened ??= this.#open().catch((error: unknown) => {
      this.#opened = undefined
      throw error
    })
    return this.#opened
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const store = await this.#opened?.catch(() => undefined)
    await store?.[Symbol.asyncDispose]()
  }

  async #open(): Promise<SharedStore> {
    const { backend } = this
    if (backend.openBytes === undefined)
      throw new MarketplaceError({
        reason: 'CONFIG_INVALID',
        field: 'backend.bytes',
        message: `${backend.place} cannot keep the files of packages`,
        help: 'name one that can, such as s3://BUCKET',
      })
    const store = await backend.openBytes(this.parts)
    try {
      await store.claim?.(this.clusterId)
      return store
    } catch (error) {
      await store[Symbol.asyncDispose]()
      throw error
    }
  }
}

/**
 * Opens tiered storage, if any. A store that does not answer is no reason to wait: the disks have
 * the newest packages.
 * @throws CONFIG_INVALID, FOLDER_FOREIGN
 */
export async function openTieredStorage(
  { config, logger, metrics, closers }: StartupContext,
  clusterId: ClusterId,
): Promise<BlobStore | undefined> {
  const { behind } = config.blobs
  if (behind === undefined) return undefined
  const backend = await loadBackend(behind, 'backend.bytes')
  const store = closers.use('tiered storage', new LateStore(backend, { logger, metrics }, clusterId))
  try {
    await store.open()
  } catch (error) {
    if (!(error instanceof MarketplaceError) || error.code !== 'UNAVAILABLE') throw error
    logger.warn({ error: error.message }, 'tiered storage does not answer yet')
  }
  return store
}

/** Begins to copy packages to the store while this node leads, and to remove there what is unused or was taken down. */
export function startTieredStorage(
  { logger, closers }: StartupContext,
  { node, context }: NodeCore,
  behind: BlobStore,
): StoreCopier {
  const clock = nodeClock
  const random = nodeRandom
  const garbage = new SharedGarbageCollector({ state: node, store: behind, clock, random, logger })
  closers.use('garbage collection of tiered storage', garbage)
  const copier = new StoreCopier({
    blobs: context.blobs,
    behind,
    clock,
    logger,
    referenced: () => referencedBlobs(node, undefined),
    isLeader: () => node.status().role === 'leader' && node.applied.clusterVersion >= NOTED_SINCE_VERSION,
    written: (digest) => garbage.removeIfTakenDown(digest),
    note: async (digests, lost) => {
      await node.propose({ type: 'copied', requestId: newRequestId(random), digests, lost })
    },
  })
  const stopListening = node.onLanded(({ changes }) => {
    if (changes === undefined) return copier.compareSoon()
    for (const { blobs } of changes) if (blobs.length > 0) copier.wanted(blobs)
  })
  closers.add('copies', async () => {
    stopListening()
    await copier[Symbol.asyncDispose]()
  })
  copier.start()
  garbage.start()
  const takedowns = new TakedownSweeper({
    state: node,
    remove: (digest) => garbage.collect(digest),
    clock,
    logger,
  })
  closers.use('takedowns in tiered storage', takedowns).start()
  return copier
}

/** Keeps to the limit of this node's disk, if it has one and its package files are elsewhere too. */
export function startDiskLimit(
  { config, logger, closers }: StartupContext,
  { node, blobFiles, blobs }: NodeCore,
  behind: BlobStore | undefined,
): void {
  const { diskBytesMax: bytesMax } = config.blobs
  if (bytesMax === 0) return
  const limit = new DiskLimit({
    ownDisk: blobFiles,
    behind,
    bytesMax,
    clock: nodeClock,
    logger,
    // Stale is enough: a blob stays on the disk until the state says that it may go.
    state: () => node.view({ consistency: 'stale' }),
  })
  blobs.onUsed((digest) => limit.used(digest))
  closers.use('limit of the disk', limit)
  limit.start()
}
