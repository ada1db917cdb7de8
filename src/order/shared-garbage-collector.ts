import type { Collected } from '../blob/blob-message.js'
import type { BlobStore } from '../blob/blob-store.js'
import type { GarbageReport } from '../blob/garbage-collector.js'
import type { RequestId } from '../model/command.js'
import type { Digest } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import type { NodeId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { pause, type Timer } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'

/** Pause between two runs. A blob that nobody needs stays for a day anyway. */
const RUN_MS = 60 * 60_000
/** Blobs in one entry of the log. */
const PAGE_DIGESTS = 500
/** A node that needs longer for one portion gives up. After a day, another node may go on. */
const DELETING_MS_MAX = 60 * 60_000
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

  /** Removes an archive that was taken down, unless a version still refers to it. None can begin to, so this needs no steps. */
  async collect(digest: Digest): Promise<void> {
    const { state, store } = this.parts
    {
      await using view = await state.view({ consistency: 'stale' })
      if (view.blobs.isReferenced(digest) || view.takedowns.archiveRefusal(digest) === undefined) return
    }
    if ((await store.info(digest)) !== undefined) await store.delete(digest)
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
    const { store, logger, clock } = this.parts
    const found = {
      examined: 0,
      leased: 0,
      removed: 0,
      removedBytes: 0,
      nextMs: undefined as number | undefined,
    }
    let page = await this.#left()
    const take = async () => {
      const blobs = page
      page = []
      const beganMs = clock.monotonicMs()
      const { requestId, leaving, keptUntilMs } = await this.#advance(blobs.map(({ digest }) => digest))
      found.leased += keptUntilMs.length
      for (const untilMs of keptUntilMs) found.nextMs = Math.min(found.nextMs ?? untilMs, untilMs)
      for (const { digest, sizeBytes } of blobs.filter((blob) => leaving.has(blob.digest))) {
        // Later, another node may do it, and somebody may have uploaded the same again.
        if (clock.monotonicMs() - beganMs > DELETING_MS_MAX) return
        await store.delete(digest)
        found.removed++
        found.removedBytes += sizeBytes
      }
      if (leaving.size > 0) await this.#propose(requestId, [...leaving], true)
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
      // An upload that begins now must be later in log time.
      await pause(this.parts.clock, APART_MS)
      await this.parts.state.propose({ type: 'tick', requestId: newRequestId(this.parts.random) })
    }
    return found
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
  async #left(): Promise<{ readonly digest: Digest; readonly sizeBytes: number }[]> {
    await using view = await this.parts.state.view()
    const left = await view.blobs.listLeft(view.logTimeMs - LIMITS.blobLeaseMs)
    return left.slice(0, PAGE_DIGESTS).map((digest) => ({ digest, sizeBytes: 0 }))
  }

  async #propose(requestId: RequestId, digests: readonly Digest[], deleted: boolean): Promise<void> {
    await this.parts.state.propose({ type: 'collect', requestId, digests, deleted })
  }
}
