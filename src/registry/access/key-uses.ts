import { LRUCache } from 'lru-cache'
import { type ClientProtocol, protocolAt } from '../../model/client-protocol.js'
import type { KeyUsesCommand } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import type { KeyId } from '../../model/metadata.js'
import { newRequestId } from '../../model/request-id.js'
import type { Timer } from '../../runtime/clock.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'
import { hourOf, type KeyUse } from '../../state/access/key-use.js'
import type { RegistryContext } from '../context.js'

/** Time between the first new use and its proposal, so that the uses of several keys share a log entry. */
const GATHER_MS = 5_000
/** Keys whose last use is remembered. One that is evicted is noted again. */
const KEYS_MAX = 10_000

/**
 * Notes by which protocol each key was used on this node, and proposes that at most once an hour for each key and protocol. What another node
 * has noted already is left out, so a busy key costs about one small write an hour. Uses that are not proposed when the node stops are lost.
 */
export class KeyUses implements AsyncDisposable {
  readonly #noted = new LRUCache<KeyId, KeyUse>({
    ...entriesAtMost(KEYS_MAX),
    dispose: (_, keyId, reason) => reason === 'evict' && this.#waiting.delete(keyId),
  })
  #waiting = new Map<KeyId, ClientProtocol>()
  #timer: Timer | undefined
  #stopped = false

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock' | 'random' | 'logger'>) {}

  /** @param keyId the key or token of an account */
  note(keyId: KeyId, protocol: ClientProtocol): void {
    const hourMs = hourOf(this.context.clock.wallMs())
    const before = this.#noted.get(keyId)
    if (this.#stopped || (before?.hourMs === hourMs && before.door === protocol)) return
    this.#noted.set(keyId, { hourMs, door: protocol })
    this.#waiting.set(keyId, protocol)
    this.#timer ??= this.context.clock.after(GATHER_MS, () => void this.flush())
  }

  /** Proposes the new uses. Resolves when the attempt has ended, even if it failed. */
  async flush(): Promise<void> {
    this.#timer?.cancel()
    this.#timer = undefined
    const waiting = this.#waiting
    this.#waiting = new Map()
    try {
      const uses = await this.#unknown(waiting)
      if (uses.length === 0) return
      const requestId = newRequestId(this.context.random)
      await this.context.state.propose({ type: 'keyUses', requestId, uses })
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      // The next use of each key is noted again.
      for (const keyId of waiting.keys()) this.#noted.delete(keyId)
      this.context.logger.debug(
        { reason: error.reason },
        'could not note the use of keys; trying again later',
      )
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    await this.flush()
  }

  async #unknown(waiting: ReadonlyMap<KeyId, ClientProtocol>): Promise<KeyUsesCommand['uses']> {
    if (waiting.size === 0) return []
    // Stale is enough: at worst, a use is noted twice.
    await using view = await this.context.state.view({ consistency: 'stale' })
    const hourMs = hourOf(Math.max(view.logTimeMs, this.context.clock.wallMs()))
    const { clusterVersion } = this.context.state.applied
    return [...waiting]
      .map(([keyId, protocol]) => ({ keyId, door: protocolAt(clusterVersion, protocol) }))
      .filter(({ keyId, door }) => {
        const known = view.access.keyUse(keyId)
        return known?.hourMs !== hourMs || known.door !== door
      })
  }
}
