import { MarketplaceError } from '../model/error.js'
import { Shares } from '../model/shares.js'
import { callerName } from '../registry/access/caller-name.js'
import type { Principal } from '../registry/context.js'

/**
 * Limits the concurrent calls of one kind, since each holds memory. Callers have {@link Shares} of the limit. A call above its caller's share
 * is refused, not queued.
 */
export class CallLimit {
  readonly #open: Shares

  /**
   * @param what name of these calls in error messages, in the plural
   * @param scope `node` counts all callers as one, so there is no reserve above the limit
   */
  constructor(
    private readonly what: string,
    private readonly callsMax: number,
    private readonly scope: 'caller' | 'node' = 'caller',
  ) {
    this.#open = new Shares(callsMax)
  }

  /** Runs a call. @throws OVERLOADED if the caller has used up its share */
  async hold<T>(call: () => Promise<T>, caller?: Principal): Promise<T> {
    const name = this.scope === 'node' ? '' : callerName(caller)
    if (!this.#open.canTake(name)) {
      throw new MarketplaceError({
        reason: 'OVERLOADED',
        message: `this node is already running ${this.callsMax} ${this.what}, its limit`,
        help: 'try again after a short wait, or use another node',
      })
    }
    this.#open.take(name)
    try {
      return await call()
    } finally {
      this.#open.release(name)
    }
  }
}

/** Limits for the concurrent streams of this node, shared by its services. */
export interface StreamLimits {
  readonly uploads: CallLimit
  readonly downloads: CallLimit
  readonly checks: CallLimit
  readonly backups: CallLimit
  readonly restores: CallLimit
  readonly verifications: CallLimit
  readonly usages: CallLimit
  readonly watches: CallLimit
  readonly rebuilds: CallLimit
}

/**
 * Returns the limits of a node. An upload holds up to 32 MiB of chunks on their way to disk and peers. A download holds
 * up to `WINDOW_BYTES_MAX` of stream-sender.ts.
 */
export function streamLimits(): StreamLimits {
  return {
    uploads: new CallLimit('uploads', 32),
    downloads: new CallLimit('downloads', 512),
    checks: new CallLimit('blob checks', 2),
    // Each keeps a snapshot of the state open, and LevelDB cannot compact the data of open snapshots.
    backups: new CallLimit('backups', 2, 'node'),
    restores: new CallLimit('restores', 1, 'node'),
    verifications: new CallLimit('cluster verifications', 2, 'node'),
    usages: new CallLimit('usage reports', 2, 'node'),
    // A watch has no queue. It holds only its position and the data that its connection has not taken yet.
    watches: new CallLimit('watches', 1_000),
    // Only one rebuild runs at a time. The other calls wait for it.
    rebuilds: new CallLimit('search index rebuilds', 4, 'node'),
  }
}
