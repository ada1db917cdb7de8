import { MarketplaceError } from '../model/error.js'
import type { KeyRange, KeyValueSnapshot } from '../state/key-value-store.js'

export type Pairs = readonly (readonly [key: Uint8Array, value: Uint8Array])[]

/** A snapshot that the owner of its store can close while a reader still has it. Each later read throws INDEX_NOT_REACHED, which clients retry. */
export class RevocableSnapshot implements KeyValueSnapshot {
  readonly #scans = new Set<AsyncIterator<Pairs>>()
  #isRevoked = false
  #closing: Promise<void> | undefined

  /** @param onClosed is called once, when the store is no longer used */
  constructor(
    private readonly snapshot: KeyValueSnapshot,
    private readonly onClosed: () => void,
  ) {}

  getSync(key: Uint8Array): Uint8Array | undefined {
    this.#checkNotRevoked()
    return this.snapshot.getSync(key)
  }

  async *iterate(range: KeyRange): AsyncGenerator<Pairs> {
    this.#checkNotRevoked()
    const scan = this.snapshot.iterate(range)[Symbol.asyncIterator]()
    this.#scans.add(scan)
    try {
      for (;;) {
        const next = await scan.next()
        // A scan that was ended by `revoke` must not look complete.
        this.#checkNotRevoked()
        if (next.done === true) return
        yield next.value
      }
    } finally {
      this.#scans.delete(scan)
      await scan.return?.()
    }
  }

  /** Never rejects: the reader gets an error of the closing when it closes the snapshot itself. */
  async revoke(): Promise<void> {
    this.#isRevoked = true
    // A scan may be reading from the store right now.
    await Promise.allSettled(Array.from(this.#scans, (scan) => scan.return?.()))
    await this[Symbol.asyncDispose]().catch(() => {})
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    try {
      await this.snapshot[Symbol.asyncDispose]()
    } finally {
      this.onClosed()
    }
  }

  #checkNotRevoked(): void {
    if (!this.#isRevoked) return
    throw new MarketplaceError({
      reason: 'INDEX_NOT_REACHED',
      message: 'this node had to reopen its state before the read ended',
      help: 'try again, or ask another node',
    })
  }
}
