import { MarketplaceError } from '../model/error.js'

/** Limits the concurrent calls of one kind, since each holds memory. A call above the limit is refused, not queued. */
export class CallLimit {
  #open = 0

  /** @param what name of these calls in error messages, in the plural */
  constructor(
    private readonly what: string,
    private readonly callsMax: number,
  ) {}

  /** Runs a call. @throws OVERLOADED if the limit is reached */
  async hold<T>(call: () => Promise<T>): Promise<T> {
    this.enter()
    try {
      return await call()
    } finally {
      this.leave()
    }
  }

  /** Counts a call that starts. @throws OVERLOADED if the limit is reached */
  enter(): void {
    if (this.#open >= this.callsMax) {
      throw new MarketplaceError({
        reason: 'OVERLOADED',
        message: `this node is already running ${this.#open} ${this.what}, its limit`,
        help: 'try again after a short wait, or use another node',
      })
    }
    this.#open++
  }

  /** Counts a call that ended. */
  leave(): void {
    this.#open--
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
    backups: new CallLimit('backups', 2),
    restores: new CallLimit('restores', 1),
    verifications: new CallLimit('cluster verifications', 2),
    usages: new CallLimit('usage reports', 2),
    // A watch has no queue. It holds only its position and the data that its connection has not taken yet.
    watches: new CallLimit('watches', 1_000),
    // Only one rebuild runs at a time. The other calls wait for it.
    rebuilds: new CallLimit('search index rebuilds', 4),
  }
}
