import { assert } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'

type Stage = 'queued' | 'fetching' | 'outdated' | 'deferred'

interface Entry {
  stage: Stage
  /** Log index of the first reference; 0 if it is unknown. */
  readonly index: number
  /** The scrub during which the blob was last found missing; undefined if it is not known to be missing. */
  missingInScrub: number | undefined
  /** A fetch failed, and none succeeded since. */
  unavailable: boolean
}

/**
 * The blobs that this node should hold and is not known to hold. Each is in one stage:
 *
 * | stage      | the blob …                                          | next stage                                          |
 * |------------|-----------------------------------------------------|-----------------------------------------------------|
 * | `queued`   | waits to be looked for                              | `fetching`, first in, first out (`next`)            |
 * | `fetching` | is looked for on disk, and fetched if it is missing | none if this node holds it (`held`);                |
 * |            |                                                     | `deferred` if not (`defer`, `failed`);              |
 * |            |                                                     | `outdated` if it is added again meanwhile (`add`)   |
 * | `outdated` | is being fetched, but may have been damaged since   | `queued` when the fetch ends, whatever its outcome  |
 * | `deferred` | could not be fetched yet                            | `queued` (`add`, `retry`);                          |
 * |            |                                                     | none if nothing refers to it now (`forgetUnseen`)   |
 */
export class RepairQueue {
  readonly #entries = new Map<Digest, Entry>()
  /** The digests of each stage, in the order in which they entered it. */
  readonly #stages: Readonly<Record<Stage, Set<Digest>>> = {
    queued: new Set(),
    fetching: new Set(),
    outdated: new Set(),
    deferred: new Set(),
  }
  #missing = 0
  readonly #lost = new Set<Digest>()

  /** Blobs that wait to be looked for, including those that join the queue when their current fetch ends. */
  get waiting(): number {
    return this.#stages.queued.size + this.#stages.outdated.size
  }

  /** Blobs that wait for the next retry. */
  get deferred(): number {
    return this.#stages.deferred.size
  }

  /** Blobs known to be missing. */
  get missing(): number {
    return this.#missing
  }

  /** Blobs that all other members have said they lack too, in the order in which that was found. */
  get lost(): ReadonlySet<Digest> {
    return this.#lost
  }

  /**
   * Queues a blob; one that is queued already keeps its place.
   * @param index log index of the reference, 0 if it is unknown; a blob that is here already keeps its first index
   */
  add(digest: Digest, index: number): void {
    const entry = this.#entries.get(digest)
    if (entry === undefined) {
      this.#entries.set(digest, { stage: 'queued', index, missingInScrub: undefined, unavailable: false })
      this.#stages.queued.add(digest)
    } else if (entry.stage === 'fetching') this.#enter('outdated', digest, entry)
    else if (entry.stage === 'deferred') this.#enter('queued', digest, entry)
  }

  /** Takes the next blob to look for. The caller must report the outcome with `held`, `defer` or `failed`. */
  next(): Digest | undefined {
    for (const digest of this.#stages.queued) {
      this.#enter('fetching', digest, this.#entry(digest))
      return digest
    }
    return undefined
  }

  /** Records that the blob is not on this node's disk, as seen during that scrub. */
  foundMissing(digest: Digest, scrub: number): void {
    const entry = this.#entry(digest)
    if (entry.missingInScrub === undefined) this.#missing++
    entry.missingInScrub = scrub
  }

  /** Ends the fetch of a blob that this node now holds, or no longer needs. */
  held(digest: Digest): void {
    const entry = this.#entry(digest)
    this.#remove(digest, entry)
    if (entry.stage === 'outdated') this.add(digest, entry.index)
  }

  /** Ends the fetch without a result and leaves the blob to the next retry. */
  defer(digest: Digest): void {
    const entry = this.#entry(digest)
    this.#enter(entry.stage === 'outdated' ? 'queued' : 'deferred', digest, entry)
  }

  /** Ends the fetch with a failure. The blob counts as unavailable until a fetch succeeds. */
  failed(digest: Digest, { isLost = false } = {}): void {
    if (isLost) this.#lost.add(digest)
    this.#entry(digest).unavailable = true
    this.defer(digest)
  }

  /** Queues all deferred blobs. */
  retry(): void {
    for (const digest of this.#stages.deferred) this.#enter('queued', digest, this.#entry(digest))
  }

  /** Removes deferred blobs that were last found missing before that scrub: it found no reference to them. */
  forgetUnseen(scrub: number): void {
    for (const digest of this.#stages.deferred) {
      const entry = this.#entry(digest)
      if (entry.missingInScrub !== undefined && entry.missingInScrub < scrub) this.#remove(digest, entry)
    }
  }

  /** Returns how many of these blobs the state referred to at that log index. Reads all entries. */
  countAt(index: number): number {
    let count = 0
    for (const entry of this.#entries.values()) if (entry.index <= index) count++
    return count
  }

  /** Whether the blob is in any stage. */
  has(digest: Digest): boolean {
    return this.#entries.has(digest)
  }

  /** Whether a fetch of the blob failed, and none succeeded since. */
  isUnavailable(digest: Digest): boolean {
    return this.#entries.get(digest)?.unavailable === true
  }

  #entry(digest: Digest): Entry {
    const entry = this.#entries.get(digest)
    assert(entry !== undefined, `blob ${digest} is not in the repair queue`)
    return entry
  }

  #enter(stage: Stage, digest: Digest, entry: Entry): void {
    this.#stages[entry.stage].delete(digest)
    entry.stage = stage
    this.#stages[stage].add(digest)
  }

  #remove(digest: Digest, entry: Entry): void {
    this.#stages[entry.stage].delete(digest)
    this.#entries.delete(digest)
    this.#lost.delete(digest)
    if (entry.missingInScrub !== undefined) this.#missing--
  }
}
