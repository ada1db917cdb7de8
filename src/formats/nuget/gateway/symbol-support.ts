import type { GatewayCaller } from '../../../gateway/callers.js'
import { MarketplaceError } from '../../../model/error.js'
import type { Clock } from '../../../runtime/clock.js'
import { SYMBOLS_CLUSTER_VERSION } from '../model/symbol-keys.js'

/** How long an answer counts that may change. */
const CACHED_MS = 10_000

/** Whether the cluster can store symbol packages. `dotnet` pushes one if the feed offers that, so an early offer would fail jobs during an upgrade. */
export class SymbolSupport {
  #known: { readonly answer: Promise<boolean>; untilMs: number } | undefined

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  isOffered(caller: GatewayCaller): Promise<boolean> {
    const nowMs = this.clock.monotonicMs()
    if (this.#known === undefined || this.#known.untilMs <= nowMs)
      this.#known = { answer: this.#ask(caller), untilMs: nowMs + CACHED_MS }
    return this.#known.answer
  }

  async #ask({ client }: GatewayCaller): Promise<boolean> {
    try {
      const { clusterVersion = SYMBOLS_CLUSTER_VERSION } = await client.clusterStatus()
      const isSupported = clusterVersion >= SYMBOLS_CLUSTER_VERSION
      // The cluster version never falls.
      if (isSupported && this.#known !== undefined) this.#known.untilMs = Number.POSITIVE_INFINITY
      return isSupported
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      // Without the offer, a push would leave its symbols out and not say so.
      return true
    }
  }
}
