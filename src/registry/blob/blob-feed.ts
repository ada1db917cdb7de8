import type { Digest } from '../../model/content-hash.js'
import type { Flush, ReplicatedState } from '../../node/replicated-state.js'
import type { Clock, Timer } from '../../runtime/clock.js'
import type { Logger } from '../../runtime/logger.js'
import type { ReferencedBlob } from '../../state/state-view.js'

/** Pause after a failed read before the next attempt. */
const RETRY_MS = 1_000

export interface BlobFeedParts {
  readonly state: ReplicatedState
  readonly clock: Clock
  readonly logger: Logger
  /**
   * Log index after which the feed starts. The first scrub finds the blobs that were referenced
   * before.
   */
  readonly fromIndex: number
  /** Called with the digests that a publish at this log index refers to. */
  wanted(digests: readonly Digest[], index: number): void
  /** Called if references may have gone unreported. All referenced blobs must then be checked. */
  missed(): void
}

/**
 * Tells the blob repair which blobs each applied publish refers to. So a member that missed an
 * upload fetches it immediately. For what was flushed before it listened, or came in a snapshot, it asks
 * for a scrub. The change records of the state would not do: a cached file of an upstream has none.
 */
export class BlobFeed {
  #position: number
  #reading = false
  #behind = false
  #stopped = false
  #unlisten: (() => void) | undefined
  #retry: Timer | undefined

  constructor(private readonly parts: BlobFeedParts) {
    this.#position = parts.fromIndex
  }

  start(): void {
    this.#unlisten = this.parts.state.onLanded((flush) => this.#flushed(flush))
    this.#wake()
  }

  /** Whether the repair does not know all flushed changes yet. */
  get behind(): boolean {
    return this.#behind || this.#reading
  }

  /** The repair knows all blobs that the state referred to at this log index. */
  get toldIndex(): number {
    return this.#position
  }

  stop(): void {
    this.#unlisten?.()
    this.#retry?.cancel()
    this.#behind = false
    this.#stopped = true
  }

  #flushed({ after, through, changes }: Flush): void {
    if (through <= this.#position) return
    if (this.#reading || changes === undefined || after !== this.#position) return this.#wake()
    for (const { index, blobs } of changes) if (blobs.length > 0) this.parts.wanted(blobs, index)
    this.#position = through
  }

  #wake(): void {
    this.#behind = true
    if (this.#reading) return
    this.#reading = true
    this.#read().then(
      () => {
        this.#reading = false
        if (this.#behind) this.#wake()
      },
      (error: unknown) => {
        // The state may have been closed during the read.
        if (this.#stopped) return
        this.parts.logger.warn(
          { error: String(error) },
          'could not read which blobs are newly referenced; trying again',
        )
        this.#retry = this.parts.clock.after(RETRY_MS, () => {
          this.#reading = false
          this.#wake()
        })
      },
    )
  }

  async #read(): Promise<void> {
    this.#behind = false
    if (this.#stopped) return
    // Stale is enough: each later flush wakes the feed.
    await using view = await this.parts.state.view({ consistency: 'stale' })
    if (view.appliedIndex <= this.#position) return
    this.parts.missed()
    this.#position = view.appliedIndex
  }
}

/**
 * Yields all blobs that the applied state refers to, ordered by digest. Each page has its own view,
 * so none stays open for long.
 */
export async function* referencedBlobs(
  state: Pick<ReplicatedState, 'view'>,
  after: Digest | undefined,
): AsyncIterable<ReferencedBlob> {
  const pageEntries = 1_000
  // The view is closed before the page is given out: a scrub takes long, and a received snapshot waits for open views.
  const pageAfter = async (last: Digest | undefined) => {
    // Stale is enough: the feed reports the blobs of later flushes.
    await using view = await state.view({ consistency: 'stale' })
    return await view.blobs.list(last, pageEntries)
  }
  for (let last = after; ; ) {
    const page = await pageAfter(last)
    yield* page
    last = page.at(-1)?.digest
    if (page.length < pageEntries) return
  }
}

/** Stale is enough: the feed reports a blob again if a later flush refers to it. */
export async function isReferencedBlob(
  state: Pick<ReplicatedState, 'view'>,
  digest: Digest,
): Promise<boolean> {
  await using view = await state.view({ consistency: 'stale' })
  return view.blobs.isReferenced(digest)
}
