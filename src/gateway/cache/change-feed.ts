import type { ChangesAnswer } from '../../interface/registry.js'
import { MarketplaceError } from '../../model/error.js'
import type { Consistency, ReadDemand } from '../../model/read-demand.js'
import type { WatchedChange } from '../../model/watched-change.js'
import type { Clock } from '../../runtime/clock.js'
import type { GatewayCaller } from '../callers.js'
import { isWithoutMajority, QuorumWatch } from './quorum-watch.js'

/** @param changes undefined if everything may have changed */
export type Invalidate = (changes: readonly WatchedChange[] | undefined) => void

/** The questions of one consistency. One is under way at a time. */
interface Rounds {
  running: Promise<unknown>
  /** Has not been sent yet, so its answer covers every request that is here now. */
  next?: { readonly caller: GatewayCaller; readonly done: Promise<unknown> } | undefined
}

/** Cache invalidation: asks the registry what has changed, and tells the caches. It decides nothing about callers. */
export class ChangeFeed {
  #index = 0
  #historyId: string | undefined
  #accessIndex = 0
  #packagesIndex = 0
  #generation = 0
  #accessGeneration = 0
  #isStale = false
  #mayHaveUpstreams = true
  readonly #quorum: QuorumWatch
  readonly #rounds = new Map<Consistency | undefined, Rounds>()
  readonly #listeners: Invalidate[] = []
  readonly #takedownListeners: ((atMs: number) => void)[] = []

  constructor(clock: Clock) {
    this.#quorum = new QuorumWatch(clock)
  }

  /** All changes up to this log index are known. Without a majority, it is that of the node which still answers. */
  get index(): number {
    return this.#index
  }

  get historyId(): string | undefined {
    return this.#historyId
  }

  /** Asks for a node that knows at least as much as the feed. */
  get demand(): ReadDemand {
    return { consistency: 'stale', minIndex: this.#index, historyId: this.#historyId }
  }

  /** Log index of the last known change to accounts, roles or the mode. */
  get accessIndex(): number {
    return this.#accessIndex
  }

  /** Log index of the last known change to a package. It counts the hidden ones too, which the changes leave out. */
  get packagesIndex(): number {
    return this.#packagesIndex
  }

  /** Grows whenever something has changed: a package, or who may do what. */
  get generation(): number {
    return this.#generation
  }

  /** Grows whenever who may do what has changed. */
  get accessGeneration(): number {
    return this.#accessGeneration
  }

  /** Whether what is known may be old, because the registry has no majority. */
  get isStale(): boolean {
    return this.#isStale
  }

  /** False only if the registry had no upstream at {@link index}. */
  get mayHaveUpstreams(): boolean {
    return this.#mayHaveUpstreams
  }

  onChange(listener: Invalidate): void {
    this.#listeners.push(listener)
  }

  /** The first answer reports the last takedown ever. @param listener gets its log time */
  onTakedown(listener: (atMs: number) => void): void {
    this.#takedownListeners.push(listener)
  }

  /**
   * Learns of the changes before this call. Concurrent calls share one question, which any of their callers asks. So success does not show
   * that this caller may read.
   * @param consistency undefined: linearizable, but at a mirror what that has
   */
  async catchUp(caller: GatewayCaller, consistency: Consistency | undefined): Promise<void> {
    const rounds = this.#rounds.get(consistency) ?? { running: Promise.resolve() }
    this.#rounds.set(consistency, rounds)
    if (rounds.next === undefined) {
      const done = rounds.running.then(() => {
        rounds.next = undefined
        return this.ask(caller, consistency)
      })
      rounds.running = done.catch(() => {})
      rounds.next = { caller, done }
    }
    const round = rounds.next
    // The others must not suffer if the one that asks has lost its role.
    await (round.caller === caller ? round.done : round.done.catch(() => this.ask(caller, consistency)))
  }

  /**
   * Does the same with a question in the name of this caller alone.
   * @returns the {@link accessGeneration} in which a node let it read; undefined if that one is over already
   * @throws the errors for a caller that may not read
   */
  async ask(caller: GatewayCaller, consistency: Consistency | undefined): Promise<number | undefined> {
    const { registry } = caller.client
    const { isLost } = this.#quorum
    const afterIndex = this.#index
    try {
      const demand = { consistency: isLost ? 'stale' : consistency, historyId: this.#historyId } as const
      const answer = await registry.listChanges(afterIndex, demand)
      // Answers overtake each other. Only without a majority does an older one count: the nodes that had more may be gone.
      if (isLost || answer.index >= this.#index) this.#take(answer, afterIndex)
      if (isLost || consistency === 'linearizable') this.#isStale = isLost
      if (isLost)
        void this.#quorum.probe(() => registry.listChanges(this.#index, { consistency: 'linearizable' }))
      return answer.accessIndex === this.#accessIndex ? this.#accessGeneration : undefined
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      if (error.reason === 'HISTORY_MISMATCH' && this.#historyId !== undefined) {
        ;[this.#historyId, this.#index] = [undefined, 0]
        this.#accessGeneration++
        this.#invalidate(undefined)
      } else if (isLost || consistency === 'stale' || !isWithoutMajority(error)) throw error
      else this.#quorum.lose()
      return this.ask(caller, consistency)
    }
  }

  #take(answer: ChangesAnswer, afterIndex: number): void {
    const { index, historyId, accessIndex, packagesIndex = 0, takenDownAtMs, changes, complete } = answer
    const isOtherAccess = accessIndex !== this.#accessIndex
    if (isOtherAccess) this.#accessGeneration++
    if (isOtherAccess && takenDownAtMs)
      for (const listener of this.#takedownListeners) listener(takenDownAtMs)
    // Names of accounts are part of documents. And if the index was set back meanwhile, the answer lacks the changes in between.
    if (isOtherAccess || !complete || afterIndex > this.#index) this.#invalidate(undefined)
    else if (changes.length > 0 || packagesIndex !== this.#packagesIndex) this.#invalidate(changes)
    ;[this.#index, this.#historyId, this.#accessIndex] = [index, historyId, accessIndex]
    this.#packagesIndex = packagesIndex
    this.#mayHaveUpstreams = !answer.hasNoUpstreams
  }

  #invalidate(changes: readonly WatchedChange[] | undefined): void {
    this.#generation++
    for (const listener of this.#listeners) listener(changes)
  }
}
