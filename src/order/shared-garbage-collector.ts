import type { Collected } from '../blob/blob-message.js'
import type { BlobInfo, BlobStore } from '../blob/blob-store.js'
import type { GarbageReport } from '../blob/garbage-collector.js'
import type { RequestId } from '../model/command.js'
import type { Digest } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import type { NodeId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { pause, type Timer } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'
import { TAKEDOWN_LEAVING_MS } from '../state/blob/shared-garbage.js'
import type { StateView } from '../state/state-view.js'

/** Pause between two runs. A blob that nobody needs stays for a day anyway. */
const RUN_MS = 60 * 60_000
/** Blobs in one entry of the log. */
const PAGE_DIGESTS = 500
/** A node that needs longer for one portion gives up. After a day, another node may go on. */
const DELETING_MS_MAX = 60 * 60_000
/** The same for a blob that was taken down. It is far below {@link TAKEDOWN_LEAVING_MS}. */
const TAKEDOWN_DELETING_MS_MAX = 60_000
/** For this long after its takedown, an archive is looked for again: an upload may have been about to end. Later, a run finds it. */
const ARRIVING_MS = 10 * 60_000
/** Longer than the steps of any clock, so that the next upload begins after the deletion in log time too. */
const APART_MS = 20

export interface SharedGarbageParts extends Omit<Runtime, 'metrics'> {
  readonly state: ReplicatedState
  readonly store: BlobStore
}

/**
 * Removes unused blobs from a store that all nodes share. One node cannot know what another one has just promised to its caller. So each step
 * is an entry of the log: first a blob is noted as unused. A day later it is noted as leaving, and no version can refer to it any more. Then a
 * node deletes it, and notes that it is gone.
 */
export class SharedGarbageCollector implements AsyncDisposable {
  #timer: Timer | undefined
  #running: Promise<GarbageReport> | undefined
  #stopped = false
  /** Blobs that need no more work, with the index of their takedown. */
  readonly #settled = new Map<Digest, number>()

  constructor(private readonly parts: SharedGarbageParts) {}

  /** Runs again and again while this node does the duties. */
  start(): void {
    this.#timer = this.parts.clock.after(RUN_MS, async () => {
      if (this.parts.state.status().role === 'leader')
        await this.run().catch((error: unknown) =>
          this.parts.logger.warn({ error: String(error) }, 'could not look for unused packages'),
        )
      if (!this.#stopped) this.start()
    })
  }

  /** Lets all unused blobs take the next step that they may take now. */
  run(): Promise<GarbageReport> {
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined
    })
    return this.#running
  }

  /**
   * Removes a blob that was taken down, if this node leads and no version refers to it. It can be called again and again: the store is
   * asked only until the blob is gone.
   */
  async collect(digest: Digest): Promise<undefined> {
    const { state, clock } = this.parts
    if (state.status().role !== 'leader') return
    const takedown = await this.#read((view) => view.takedowns.ofBlob(digest))
    if (takedown === undefined || this.#settled.get(digest) === takedown.index) return
    // A readme that comes now belongs to the next version.
    const mayArrive = takedown.sha256 === digest && clock.wallMs() < takedown.atMs + ARRIVING_MS
    this.#settled.set(digest, takedown.index)
    await this.removeIfTakenDown(digest)
    if (mayArrive) this.#settled.delete(digest)
  }

  /** Does the same at any node, and always asks the store. If that leaves something to do, {@link collect} does it. */
  async removeIfTakenDown(digest: Digest): Promise<void> {
    const { store, clock } = this.parts
    const isDead = (view: StateView) =>
      view.takedowns.ofBlob(digest) !== undefined && !view.blobs.isReferenced(digest)
    const leaving = (view: StateView) => [view.blobs.unused(digest)].find((each) => each?.stage === 'leaving')
    let isGone = false
    try {
      if (!(await this.#read(isDead))) return
      const begun = await this.#read(leaving)
      if (begun !== undefined && clock.wallMs() < begun.sinceMs + TAKEDOWN_LEAVING_MS) return
      // Asked first, because a blob that is noted as leaving while the store is down could not be published meanwhile.
      const info = await store.info(digest)
      if (info === undefined && begun === undefined) isGone = true
      else isGone = (await this.#remove([{ digest, sizeBytes: 0 }])).removed.length > 0
      if (isGone && info !== undefined) await this.#tick()
    } finally {
      if (!isGone) this.#settled.delete(digest)
    }
  }

  /** Says why a blob stays, for the one that keeps it. It goes by itself when it was unused for a day. */
  async collectEverywhere(
    digest: Digest,
  ): Promise<readonly { readonly node: NodeId; readonly collected: Collected }[]> {
    const { state, store } = this.parts
    if ((await store.info(digest)) === undefined) return []
    await using view = await state.view()
    if (view.blobs.isReferenced(digest)) return [{ node: state.nodeId, collected: { state: 'referenced' } }]
    const sinceMs = view.blobs.unused(digest)?.sinceMs ?? view.logTimeMs
    return [{ node: state.nodeId, collected: { state: 'leased', untilMs: sinceMs + LIMITS.blobLeaseMs } }]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopped = true
    this.#timer?.cancel()
    await this.#running?.catch(() => {})
  }

  async #run(): Promise<GarbageReport> {
    const { store, logger } = this.parts
    const found = {
      examined: 0,
      leased: 0,
      removed: 0,
      removedBytes: 0,
      nextMs: undefined as number | undefined,
    }
    const page = await this.#left()
    const take = async () => {
      const { removed, keptUntilMs } = await this.#remove(page.splice(0))
      found.leased += keptUntilMs.length
      for (const untilMs of keptUntilMs) found.nextMs = Math.min(found.nextMs ?? untilMs, untilMs)
      found.removed += removed.length
      for (const { sizeBytes } of removed) found.removedBytes += sizeBytes
    }
    for await (const blob of store.list()) {
      if (this.#stopped) break
      found.examined++
      if (page.push(blob) >= PAGE_DIGESTS) await take()
    }
    await take()
    if (found.removed > 0) {
      const { removed, removedBytes } = found
      logger.info({ removed, removedBytes }, 'unused packages were removed from the shared store')
      await this.#tick()
    }
    return found
  }

  /** Lets blobs take their next step, and deletes those that begin to leave. */
  async #remove(blobs: readonly BlobInfo[]) {
    const { store, clock } = this.parts
    const beganMs = clock.monotonicMs()
    const { requestId, leaving, keptUntilMs } = await this.#advance(blobs.map(({ digest }) => digest))
    const removed: BlobInfo[] = []
    for (const blob of blobs.filter(({ digest }) => leaving.has(digest))) {
      const isTakenDown = await this.#read((view) => view.takedowns.ofBlob(blob.digest) !== undefined)
      // Later, another node may do it, and somebody may have uploaded the same again.
      if (clock.monotonicMs() - beganMs > (isTakenDown ? TAKEDOWN_DELETING_MS_MAX : DELETING_MS_MAX)) continue
      await store.delete(blob.digest)
      removed.push(blob)
    }
    const gone = [...new Set(removed.map(({ digest }) => digest))]
    if (gone.length > 0) await this.#propose(requestId, gone, true)
    return { removed, keptUntilMs }
  }

  /** An upload that begins after a deletion must be later in log time. */
  async #tick(): Promise<void> {
    await pause(this.parts.clock, APART_MS)
    await this.parts.state.propose({ type: 'tick', requestId: newRequestId(this.parts.random) })
  }

  /** Stale is enough: the log decides what may be deleted. */
  async #read<T>(read: (view: StateView) => T): Promise<T> {
    await using view = await this.parts.state.view({ consistency: 'stale' })
    return read(view)
  }

  async #advance(digests: readonly Digest[]): Promise<{
    readonly requestId: RequestId
    readonly leaving: ReadonlySet<Digest>
    readonly keptUntilMs: readonly number[]
  }> {
    const { state } = this.parts
    let unused: readonly Digest[]
    {
      await using view = await state.view()
      unused = digests.filter(
        (digest) => !view.blobs.isReferenced(digest) || view.blobs.unused(digest) !== undefined,
      )
    }
    const requestId = newRequestId(this.parts.random)
    if (unused.length > 0) await this.#propose(requestId, unused, false)
    await using view = await state.view()
    const stages = unused.map((digest) => ({ digest, unused: view.blobs.unused(digest) }))
    return {
      requestId,
      leaving: new Set(stages.flatMap(({ digest, unused }) => (unused?.by === requestId ? digest : []))),
      keptUntilMs: stages.flatMap(({ unused }) =>
        unused?.stage === 'unused' ? unused.sinceMs + LIMITS.blobLeaseMs : [],
      ),
    }
  }

  /** Begins with what was on its way long ago. The store may no longer list it. */
  async #left(): Promise<BlobInfo[]> {
    await using view = await this.parts.state.view()
    const left = await view.blobs.listLeft(view.logTimeMs - LIMITS.blobLeaseMs)
    return left.slice(0, PAGE_DIGESTS).map((digest) => ({ digest, sizeBytes: 0 }))
  }

  async #propose(requestId: RequestId, digests: readonly Digest[], deleted: boolean): Promise<void> {
    await this.parts.state.propose({ type: 'collect', requestId, digests, deleted })
  }
}
