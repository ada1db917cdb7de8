import type { Digest } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import type { NodeId } from '../model/node-id.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { Clock } from '../runtime/clock.js'
import { type Logger, silentLogger } from '../runtime/logger.js'
import { type MetricsCollector, silentMetrics } from '../runtime/metrics.js'
import type { Random } from '../runtime/random.js'
import {
  COLLECT_PROCEDURE,
  type Collected,
  decodeCollectReply,
  decodeCollectRequest,
  encodeCollectReply,
  encodeCollectRequest,
} from './blob-message.js'
import type { KeptBlobStore } from './kept-blob-store.js'
import { TaskScope } from './task-scope.js'

export interface GarbageLimits {
  /** Delay from the start of the node to the first run, so that more urgent work comes first. */
  readonly firstMs: number
  /** Pause between two runs. */
  readonly intervalMs: number
  /** How long a peer may take to reply about one blob. */
  readonly answerMs: number
}

export const GARBAGE_LIMITS: GarbageLimits = {
  firstMs: 60_000,
  intervalMs: 15 * 60_000,
  answerMs: 5_000,
}

/** Blobs checked against one view of the state, so that no view stays open for long. */
const PAGE_DIGESTS = 200

/** A frozen view of the state, reduced to what garbage collection needs. */
export interface Referrer extends AsyncDisposable {
  readonly logTimeMs: number
  readonly appliedIndex?: number
  readonly blobs: {
    isReferenced(digest: Digest): boolean
    /** For a blob that was taken down: leases that end by this log time do not count. No later version can rely on them. */
    leasesVoidUntilMs?(digest: Digest): number | undefined
    /** The same for all blobs, after an admin has ended leases. */
    leasesEndedUntilMs?(): number
  }
}

export interface GarbageCollectorOptions {
  readonly self: NodeId
  readonly ownDisk: KeptBlobStore
  /** Opens a view of the state that this node has applied. */
  referrer(): Promise<Referrer>
  /** Advances log time by appending an entry to the log. Without it, log time advances only with writes. */
  tick(): Promise<void>
  /** Reports a blob that this node needs, so that it is fetched if it is missing. */
  wanted(digest: Digest): void
  /** Returns the other voters. */
  peers(): readonly NodeId[]
  readonly transport: Pick<PeerTransport, 'call' | 'serve'>
  readonly clock: Clock
  readonly random: Random
  /** Duration of a lease, in log time. Default LIMITS.blobLeaseMs. */
  readonly leaseMs?: number
  readonly logger?: Logger
  readonly metrics?: MetricsCollector
  readonly limits?: Partial<GarbageLimits>
}

/** The result of one run. */
export interface GarbageReport {
  /** Blobs on this node that were checked. */
  readonly examined: number
  /** Unreferenced blobs that a lease still protects. */
  readonly leased: number
  readonly removed: number
  readonly removedBytes: number
  /** Log time at which the first of those leases ends. */
  readonly nextMs: number | undefined
}

/**
 * Removes unreferenced blobs from this node once all its leases for them have ended. Both conditions are checked against one
 * frozen view of the state: it has no reference to the blob, and its log time is past the leases.
 *
 * No version loses a copy that it relies on. A version that is registered later names holders whose leases end after that log
 * time, or is refused. If this node is one of those holders, it has renewed its lease, and the store itself then refuses the
 * removal. If a later version needs the blob here without naming this node, repair fetches it again.
 */
export class GarbageCollector implements AsyncDisposable {
  readonly #limits: GarbageLimits
  readonly #leaseMs: number
  readonly #scope: TaskScope
  readonly #logger: Logger
  readonly #metrics: MetricsCollector
  /** Latest end of each blob's leases from before the store was opened. Undefined until they are read. */
  #promised: Promise<Map<Digest, number>> | undefined
  /** If a lease record could not be read, every blob counts as leased until this log time. */
  #floorMs = -1
  /** When the first run began. A lease whose record was lost is older than this. */
  #firstRunMs: number | undefined
  #looking: Promise<unknown> = Promise.resolve()

  constructor(private readonly options: GarbageCollectorOptions) {
    this.#limits = { ...GARBAGE_LIMITS, ...options.limits }
    this.#leaseMs = options.leaseMs ?? LIMITS.blobLeaseMs
    this.#scope = new TaskScope(options.clock)
    this.#logger = options.logger ?? silentLogger
    this.#metrics = options.metrics ?? silentMetrics
    options.transport.serve(COLLECT_PROCEDURE, async (_from, call) => ({
      header: encodeCollectReply((await this.collect(decodeCollectRequest(call.header))).collected),
    }))
  }

  start(): void {
    this.#scope.run(() => this.#forEver())
  }

  /**
   * Checks all blobs on this node now, after any run that is already in progress.
   * @param endedIndex the log entry that has just ended leases. Blobs without a lease record then get no new one
   */
  run(endedIndex = Number.POSITIVE_INFINITY): Promise<GarbageReport> {
    const mine = this.#looking.then(() => this.#look(endedIndex))
    this.#looking = mine.catch(() => {})
    return mine
  }

  /** Removes one blob from this node, unless it is referenced or leased. */
  async collect(digest: Digest): Promise<{ readonly collected: Collected; readonly bytes: number }> {
    const promised = await this.#promises()
    const collected = await this.#judge(digest, promised)
    if (collected.collected.state === 'gone') await this.#lookBack(digest)
    if (collected.collected.state === 'leased') await this.#hurryTakedown(digest)
    return collected
  }

  /** The leases of a blob that was taken down are short, so log time must go on for them, also on an idle cluster. */
  async #hurryTakedown(digest: Digest): Promise<void> {
    await using state = await this.options.referrer()
    if (state.blobs.leasesVoidUntilMs?.(digest) === undefined) return
    // Without a majority this waits, and other blobs must not. The next call tries again.
    this.#scope.run(() => this.#scope.orClosed(this.options.tick()).catch(() => {}))
  }

  /**
   * Removes one blob from this node and from the other voters, unless it is referenced or leased there. Voters that do
   * not reply are skipped.
   * @returns the nodes that still keep the blob, and why; empty if no node that replied has it
   */
  async collectEverywhere(
    digest: Digest,
  ): Promise<readonly { readonly node: NodeId; readonly collected: Collected }[]> {
    const { self, transport } = this.options
    const here = this.collect(digest).then(({ collected }) => ({ node: self, collected }))
    const asked = this.options.peers().map(async (node) => {
      const call = { header: encodeCollectRequest(digest) }
      try {
        const reply = await transport.call(node, COLLECT_PROCEDURE, call, {
          deadlineMs: this.#limits.answerMs,
        })
        return { node, collected: decodeCollectReply(reply.header) }
      } catch (error) {
        // The peer will remove the blob in its own run, by the same rule.
        this.#logger.debug(
          { node, digest, error: String(error) },
          'a peer could not be asked to remove a blob',
        )
        return undefined
      }
    })
    const answers = await Promise.all([here, ...asked])
    return answers.filter((answer) => answer !== undefined && answer.collected.state !== 'gone') as {
      node: NodeId
      collected: Collected
    }[]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#scope.close()
  }

  async #forEver(): Promise<void> {
    await this.#scope.sleep(this.#limits.firstMs + this.#jitter(this.#limits.firstMs))
    while (!this.#scope.closed) {
      try {
        const { nextMs } = await this.#scope.orClosed(this.run())
        await this.#hurry(nextMs)
      } catch (error) {
        if (this.#scope.closed) return
        this.#logger.warn({ error: String(error) }, 'garbage collection failed and will be retried')
      }
      await this.#scope.sleep(this.#limits.intervalMs + this.#jitter(this.#limits.intervalMs))
    }
  }

  /** Advances log time if a lease has ended by the wall clock: on an idle cluster, log time does not advance by itself. */
  async #hurry(nextMs: number | undefined): Promise<void> {
    if (nextMs === undefined || nextMs >= Math.floor(this.options.clock.wallMs())) return
    {
      await using state = await this.options.referrer()
      if (state.logTimeMs > nextMs) return
    }
    await this.#scope.orClosed(this.options.tick())
    await this.#scope.orClosed(this.run())
  }

  async #look(endedIndex: number): Promise<GarbageReport> {
    const { ownDisk } = this.options
    const promised = await this.#promises()
    let [examined, leased, removed, removedBytes] = [0, 0, 0, 0]
    let nextMs: number | undefined
    let logTimeMs = -1
    for (let after: Digest | undefined; !this.#scope.closed; ) {
      const page: Digest[] = []
      for await (const digest of ownDisk.digests(after)) if (page.push(digest) === PAGE_DIGESTS) break
      const gone: Digest[] = []
      {
        await using state = await this.options.referrer()
        if (logTimeMs < 0) logTimeMs = state.logTimeMs
        this.#firstRunMs ??= this.#nowMs(state)
        // An older state, such as one that is being rebuilt, may lack references.
        const grantsLease = (state.appliedIndex ?? 0) < endedIndex
        for (const digest of page) {
          examined++
          const { collected, bytes } = await this.#judge(digest, promised, state, grantsLease)
          if (collected.state === 'leased') {
            leased++
            nextMs = Math.min(nextMs ?? collected.untilMs, collected.untilMs)
          }
          if (collected.state !== 'gone') continue
          gone.push(digest)
          removed++
          removedBytes += bytes
        }
      }
      for (const digest of gone) await this.#lookBack(digest)
      after = page.at(-1)
      if (page.length < PAGE_DIGESTS) break
    }
    if (!this.#scope.closed && logTimeMs >= 0) await this.#forget(promised, logTimeMs)
    if (removed > 0) this.#logger.info({ removed, removedBytes }, 'unreferenced blobs were removed')
    return { examined, leased, removed, removedBytes, nextMs }
  }

  /** Checks one blob against one frozen view of the state, and removes it if it is garbage. */
  async #judge(
    digest: Digest,
    promised: Map<Digest, number>,
    given?: Referrer,
    grantsLease = true,
  ): Promise<{ readonly collected: Collected; readonly bytes: number }> {
    const { ownDisk } = this.options
    const state = given ?? (await this.options.referrer())
    try {
      if (state.blobs.isReferenced(digest)) return { collected: { state: 'referenced' }, bytes: 0 }
      const info = await ownDisk.info(digest)
      const voidUntilMs = state.blobs.leasesVoidUntilMs?.(digest)
      if (voidUntilMs !== undefined) this.#shortenLeases(digest, promised, state)
      // An unreadable record must not delay a takedown. A torn one was never acknowledged, and a rotten one costs only this copy.
      const floorMs = voidUntilMs === undefined ? this.#floorMs : -1
      const known = Math.max(promised.get(digest) ?? -1, ownDisk.promisedUntil(digest) ?? -1, floorMs)
      if (grantsLease && info !== undefined && known < 0 && voidUntilMs === undefined)
        return { collected: await this.#promise(digest, state), bytes: 0 }
      const endedUntilMs = state.blobs.leasesEndedUntilMs?.() ?? -1
      const fromMs = Math.max(state.logTimeMs, endedUntilMs + 1, (voidUntilMs ?? -1) + 1)
      if (known >= fromMs) return { collected: { state: 'leased', untilMs: known }, bytes: 0 }
      if (!(await ownDisk.collect(digest, fromMs))) {
        const untilMs = ownDisk.promisedUntil(digest) ?? known
        return { collected: { state: 'leased', untilMs }, bytes: 0 }
      }
      if (info !== undefined) {
        this.#logger.debug({ digest }, 'an unreferenced blob was removed')
        this.#metrics.counter('blob_collected_total', 'Unreferenced blobs removed by this node.')
      }
      return { collected: { state: 'gone' }, bytes: info?.sizeBytes ?? 0 }
    } finally {
      if (given === undefined) await state[Symbol.asyncDispose]()
    }
  }

  /** A lease that began in the future, because this clock was ahead, must not delay a takedown. It counts as taken out now. */
  #shortenLeases(digest: Digest, promised: Map<Digest, number>, { logTimeMs }: Referrer): void {
    const untilMs = Math.max(logTimeMs, Math.floor(this.options.clock.wallMs())) + this.#leaseMs
    if ((promised.get(digest) ?? -1) > untilMs) promised.set(digest, untilMs)
    this.options.ownDisk.shortenLeases?.(digest, untilMs)
  }

  /** Takes out a lease for a blob that has no lease record. The lease is durable, so it also counts after a restart. */
  async #promise(digest: Digest, state: Referrer): Promise<Collected> {
    // No second view: it would wait for a snapshot to be installed, and the snapshot waits for the first view to close.
    const nowMs = this.#nowMs(state)
    // The lease is backdated, so that it does not pass for that of a recent push. It still outlasts any whose record was lost.
    const runningMs = Math.max(0, nowMs - (this.#firstRunMs ?? nowMs))
    const untilMs = nowMs - Math.min(runningMs, LIMITS.recentPushMs) + this.#leaseMs
    const held = await this.options.ownDisk.keep(digest, untilMs)
    return held === undefined ? { state: 'gone' } : { state: 'leased', untilMs }
  }

  /**
   * Reports a removed blob as needed if a version now refers to it. The reference may have arrived during the removal,
   * when the blob feed still found the blob here.
   */
  async #lookBack(digest: Digest): Promise<void> {
    await using state = await this.options.referrer()
    if (state.blobs.isReferenced(digest)) this.options.wanted(digest)
  }

  /** Returns the leases from before the store was opened, and reads them only once. The store itself knows the later ones. */
  #promises(): Promise<Map<Digest, number>> {
    this.#promised ??= this.#readPromises().catch((error: unknown) => {
      this.#promised = undefined
      throw error
    })
    return this.#promised
  }

  async #readPromises(): Promise<Map<Digest, number>> {
    const promised = new Map<Digest, number>()
    let unreadable = 0
    for await (const lease of this.options.ownDisk.leases()) {
      if (lease === 'unreadable') unreadable++
      else promised.set(lease.digest, Math.max(lease.untilMs, promised.get(lease.digest) ?? 0))
    }
    if (unreadable > 0) {
      await using state = await this.options.referrer()
      this.#floorMs = this.#nowMs(state) + this.#leaseMs
      this.#logger.warn({ unreadable }, 'some lease records could not be read; every blob gets a full lease')
    }
    return promised
  }

  /**
   * Returns the later of log time and wall time. Log time lags on an idle cluster, so a lease that starts from it could end
   * too early.
   */
  #nowMs(state: Referrer): number {
    return Math.max(state.logTimeMs, Math.floor(this.options.clock.wallMs()))
  }

  async #forget(promised: Map<Digest, number>, logTimeMs: number): Promise<void> {
    for (const [digest, untilMs] of promised) if (untilMs < logTimeMs) promised.delete(digest)
    await this.options.ownDisk.dropLeases(logTimeMs)
  }

  #jitter(ofMs: number): number {
    return this.options.random.below(Math.max(1, Math.ceil(ofMs / 4)))
  }
}
