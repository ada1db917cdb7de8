import { UPSTREAM_GROUPS_CLUSTER_VERSION } from '../../access/upstream/upstream-routing.js'
import type { UpstreamCommand } from '../../model/command.js'
import { newRequestId } from '../../model/request-id.js'
import type { CachedVersion, UpstreamProtocol } from '../../model/upstream-package.js'
import { pause } from '../../runtime/clock.js'
import { Semaphore } from '../../runtime/semaphore.js'
import { once } from '../../runtime/streams.js'
import { isAboutCopies } from '../../state/blob/holders.js'
import { refusalError } from '../../state/command-result.js'
import type { RegistryContext, ReplicatedBlob } from '../context.js'

/** Most proposals of one version: members may change meanwhile, as for a publish. */
const COPIES_TRIES_MAX = 4
/** Small files that are stored at the same time. More would take the disks and processors that installs need. */
const STORES_MAX = 1
const WAITING_MAX = 10_000
/** Thousands of them may take their time. */
const STORE_WAIT_MS = 6 * 60 * 60_000
/** After each one, the others get this multiple of its time. */
const STORE_PAUSE_RATIO = 2
/** An install is over if nobody has fetched anything for so long: tools unpack for a while. Storing waits for that … */
const REST_MS = 10_000
/** … but no longer than this. */
const STORE_WITHIN_MS = 120_000
const LOOK_MS = 500
/** So few files are stored at once. */
const FEW = 16

export type WriterContext = Pick<RegistryContext, 'state' | 'blobs' | 'clock' | 'random' | 'logger'>

/** A new entry of the cache, and the name of the upstream that gave it. */
export type NewEntry = CachedVersion<UpstreamProtocol> & { readonly source: string }

/** Brings fetched files to a majority. */
export class CacheWriter {
  readonly #stores: Semaphore
  #waiting = 0

  /** @param idleMs says how long ago the last download has ended; 0 while one runs */
  constructor(
    private readonly context: WriterContext,
    private readonly idleMs: () => number,
  ) {
    const queue = { clock: context.clock, waitingMax: WAITING_MAX, what: 'upstream download' } as const
    this.#stores = new Semaphore(STORES_MAX, queue)
  }

  /** Stores a file that this node has on its disk. Resolves once reads of this node see the entry. */
  async storeNow(entry: NewEntry): Promise<void> {
    const { blobs, state } = this.context
    const minIndex = await proposeCached(this.context, entry, await blobs.ensure(entry.sha256))
    await using _ = await state.view({ consistency: 'stale', minIndex })
  }

  /** Stores a small file once the install that wanted it is over. @param bytes undefined if this node has it on its disk */
  async storeLater(entry: NewEntry, bytes: Uint8Array | undefined): Promise<void> {
    const { clock, blobs } = this.context
    const { sha256: digest, sizeBytes } = entry
    const store = async () => {
      const beganMs = clock.monotonicMs()
      const blob = await (bytes ? blobs.write(once(bytes), { digest, sizeBytes }) : blobs.ensure(digest))
      await proposeCached(this.context, entry, blob)
      await pause(clock, STORE_PAUSE_RATIO * (clock.monotonicMs() - beganMs))
    }
    this.#waiting++
    try {
      const endMs = clock.monotonicMs() + STORE_WITHIN_MS
      while (this.idleMs() < REST_MS && this.#waiting > FEW && clock.monotonicMs() < endMs)
        await pause(clock, LOOK_MS)
      await this.#stores.run(store, { waitMs: STORE_WAIT_MS })
    } finally {
      this.#waiting--
    }
  }
}

/** Adds a file that a majority holds to the cache. Repeats the proposal if the members change. @returns its log index */
export async function proposeCached(
  { state, blobs, random }: Pick<WriterContext, 'state' | 'blobs' | 'random'>,
  { source, ...kept }: NewEntry,
  blob: ReplicatedBlob,
): Promise<number> {
  const requestId = newRequestId(random)
  for (let tries = 1; ; tries++) {
    const { holders, leaseEndMs } = await blobs.findCommonHolders([
      tries === 1 ? blob : { ...blob, holders: [] },
    ])
    const command: UpstreamCommand = {
      type: 'upstream',
      requestId,
      kept: { ...kept, holders, leaseEndMs },
      ...(state.applied.clusterVersion >= UPSTREAM_GROUPS_CLUSTER_VERSION && { source }),
    }
    const { result, index } = await state.propose(command)
    if (result.type !== 'refused') return index
    if (!isAboutCopies(result) || tries === COPIES_TRIES_MAX) throw refusalError(result)
  }
}
