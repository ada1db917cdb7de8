import { MarketplaceError } from '../../model/error.js'
import { newRequestId } from '../../model/request-id.js'
import type { CacheKey, UpstreamProtocol } from '../../model/upstream-package.js'
import type { Timer } from '../../runtime/clock.js'
import { dayOf } from '../../state/statistics/download-days.js'
import { EVICTION_CLUSTER_VERSION } from '../../state/upstream/cache-settings.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { RegistryContext } from '../context.js'

export const USE_LIMITS = {
  /** From a use to its proposal, so that an install takes few log entries. */
  gatherMs: 5_000,
  batchVersionsMax: 1_000,
  /** Uses that wait while the cluster cannot be reached. Further ones are dropped. */
  waitingVersionsMax: 100_000,
} as const

/** Proposes the first use of each cached version on a day, in batches. What still waits when the node crashes is lost. */
export class VersionUses implements AsyncDisposable {
  readonly #waiting = new Map<string, CacheKey>()
  #timer: Timer | undefined
  #stopped = false

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock' | 'random' | 'logger'>) {}

  note({ protocol, name, version, used }: StoredVersion<UpstreamProtocol>): void {
    const { state, clock } = this.context
    if (used !== undefined && used.day >= dayOf(clock.wallMs())) return
    if (state.applied.clusterVersion < EVICTION_CLUSTER_VERSION) return
    if (this.#waiting.size < USE_LIMITS.waitingVersionsMax)
      this.#waiting.set(`${protocol} ${name} ${version}`, { protocol, name, version })
    this.#schedule()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopped = true
    this.#timer?.cancel()
    await this.#flush()
  }

  #schedule(): void {
    if (this.#stopped || this.#waiting.size === 0) return
    this.#timer ??= this.context.clock.after(USE_LIMITS.gatherMs, async () => {
      await this.#flush()
      this.#timer = undefined
      this.#schedule()
    })
  }

  async #flush(): Promise<void> {
    const { state, random, logger } = this.context
    const all = [...this.#waiting]
    try {
      while (all.length > 0) {
        const batch = all.splice(0, USE_LIMITS.batchVersionsMax)
        await state.propose({
          type: 'upstream',
          requestId: newRequestId(random),
          used: batch.map(([, id]) => id),
        })
        for (const [key] of batch) this.#waiting.delete(key)
      }
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      logger.debug({ reason: error.reason }, 'could not note the use of cached versions; trying again later')
    }
  }
}
