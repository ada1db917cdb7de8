import { LRUCache } from 'lru-cache'
import type { MarketplaceError } from '../model/error.js'
import type { Runtime } from '../runtime/runtime.js'

/** Anybody can cause refusals, under any name. Further ones are only counted, so that they cannot fill the disk. */
export const REFUSAL_LINES_PER_MINUTE_MAX = 64
const MINUTE_MS = 60_000

/** Counts each refusal at the peer port. Logs it once per peer and message, since a refused peer keeps retrying. */
export class RefusalLog {
  readonly #logged = new LRUCache<string, true>({ max: REFUSAL_LINES_PER_MINUTE_MAX })
  #minuteEndMs = 0
  #lines = 0

  constructor(private readonly parts: Omit<Runtime, 'random'>) {}

  add(peer: string, refusal: MarketplaceError): void {
    const { clock, logger, metrics } = this.parts
    const help = 'Connections, calls and messages that the peer port refused.'
    metrics.counter('peer_refusals_total', help, 1, { reason: refusal.reason })
    const key = `${peer} ${refusal.message}`
    if (this.#logged.get(key)) return
    if (clock.monotonicMs() >= this.#minuteEndMs) {
      this.#minuteEndMs = clock.monotonicMs() + MINUTE_MS
      this.#lines = 0
    }
    if (++this.#lines > REFUSAL_LINES_PER_MINUTE_MAX) return
    this.#logged.set(key, true)
    // Members are refused like this for a moment, while they meet for the first time or one of them catches up.
    if (refusal.reason === 'UNREACHABLE') logger.info({ peer, why: refusal.message }, 'a peer has to wait')
    else logger.warn({ peer, cause: refusal }, 'refused a peer')
  }
}
