import type { KeyHolder } from '../../access/authority.js'
import { visibilityOf } from '../../access/people/visibility.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { type BlobUser, findBlobUsers, namesOfUsers } from '../../state/blob/blob-users.js'
import type { RegistryContext } from '../context.js'

export const LOST_PACKAGE_LIMITS = {
  /** Names in one answer. */
  namesMax: 100,
  /** A lookup reads all versions, so its result is used for this long. */
  ttlMs: 5 * 60_000,
  /** A caller waits this long for a lookup, and then gets the names that are known. */
  waitMs: 2_000,
} as const

/** Names the packages whose files are lost, for status and metrics. Anybody may ask for those, so one lookup runs at a time. */
export class LostPackages {
  #users: ReadonlyMap<Digest, readonly BlobUser[]> = new Map()
  #expiresMs = 0
  #lookup: Promise<void> | undefined

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock' | 'logger'>) {}

  /** Leaves out the restricted scopes that the reader has no role in. @param reader undefined for an anonymous one */
  async names(digests: readonly Digest[], reader: KeyHolder | undefined): Promise<string[]> {
    if (digests.length === 0) return []
    const { state, clock } = this.context
    try {
      const referenced = await this.#referenced(digests)
      const isCached =
        clock.monotonicMs() < this.#expiresMs && referenced.every((each) => this.#users.has(each))
      // No view may be open here: a snapshot would wait for it to close, and the view of the lookup for the snapshot.
      if (!isCached) await this.#refresh(referenced)
      await using view = await state.view({ consistency: 'stale' })
      const visibility = visibilityOf(view.accessFacts(Math.max(view.logTimeMs, clock.wallMs())), reader)
      const users = referenced.flatMap((digest) => this.#users.get(digest) ?? [])
      const visible = users.filter(({ ref }) => ref === undefined || visibility.sees(ref))
      return namesOfUsers([visible]).slice(0, LOST_PACKAGE_LIMITS.namesMax)
    } catch (error) {
      // A node with a damaged state must still report its status.
      if (error instanceof MarketplaceError) return []
      throw error
    }
  }

  /** This node may be behind the one that reports a blob. It must not remember that nothing refers to it. */
  async #referenced(digests: readonly Digest[]): Promise<Digest[]> {
    await using view = await this.context.state.view({ consistency: 'stale' })
    return digests.filter((digest) => view.blobs.isReferenced(digest))
  }

  #refresh(digests: readonly Digest[]): Promise<void> {
    this.#lookup ??= this.#lookUp(digests).finally(() => {
      this.#lookup = undefined
    })
    const lookup = this.#lookup
    return new Promise((resolve) => {
      const timer = this.context.clock.after(LOST_PACKAGE_LIMITS.waitMs, resolve)
      void lookup.then(() => {
        timer.cancel()
        resolve()
      })
    })
  }

  async #lookUp(digests: readonly Digest[]): Promise<void> {
    const { state, clock, logger } = this.context
    try {
      await using view = await state.view({ consistency: 'stale' })
      const found = await findBlobUsers(view, digests)
      this.#users = new Map(digests.map((digest) => [digest, found.get(digest) ?? []]))
      this.#expiresMs = clock.monotonicMs() + LOST_PACKAGE_LIMITS.ttlMs
    } catch (error) {
      logger.warn({ error: String(error) }, 'could not look up the packages whose files are lost')
    }
  }
}
