import { LRUCache } from 'lru-cache'
import { foldedKey, type PackageRef } from '../../model/package-id.js'
import type { ReplicatedState } from '../../node/replicated-state.js'
import type { Clock } from '../../runtime/clock.js'
import type { Logger } from '../../runtime/logger.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'
import type { StateView } from '../../state/state-view.js'
import { isConfusable } from './confusable-names.js'

/** Popularity is measured by the downloads of this many days. */
const POPULAR_DAYS = 90
/** Fewest downloads in these days that make a package popular. */
const POPULAR_DOWNLOADS_MIN = 100
/** A package is flagged only if the similar one has at least this many times its downloads. */
const POPULAR_RATIO_MIN = 10
/** Only this many of the most popular packages are compared. */
const POPULAR_NAMES_MAX = 1_000
/** Age at which the list of popular packages is read again. */
const REFRESH_MS = 60_000
/** Most cached answers. The cache is cleared when the list is read again. */
const CACHED_ANSWERS_MAX = 10_000
/** Most similar packages that are reported for one name. */
const RESEMBLED_MAX = 3

interface Popular {
  readonly ref: PackageRef
  readonly downloads: number
}

/**
 * Finds typosquatting: names easily mistaken for a popular package of another owner, by
 * accident or on purpose. It only flags them, because two honest packages can have similar names.
 * Names that differ only in case, `-` and `_` count as one name, which the state machine enforces.
 */
export class TyposquatDetector {
  #popular: readonly Popular[] = []
  readonly #answers = new LRUCache<string, readonly Popular[]>(entriesAtMost(CACHED_ANSWERS_MAX))
  #readAtMs: number | undefined
  #reading: Promise<void> | undefined

  constructor(
    private readonly parts: {
      readonly state: Pick<ReplicatedState, 'view'>
      readonly clock: Clock
      readonly logger: Logger
    },
  ) {}

  /**
   * Returns popular packages of other owners whose names are very similar to this one, the most
   * popular first.
   */
  async resembledBy(view: StateView, ref: PackageRef): Promise<readonly PackageRef[]> {
    await this.#keepFresh()
    const similar = this.#similarTo(ref)
    if (similar.length === 0) return similar.map((each) => each.ref)
    const own = sumOf(view, ref)
    const owners = view.owners.of(ref)?.keyIds ?? []
    return similar
      .filter((each) => view.visibility.sees(each.ref))
      .filter((each) => each.downloads >= own * POPULAR_RATIO_MIN)
      .filter((each) => !view.owners.of(each.ref)?.keyIds.some((keyId) => owners.includes(keyId)))
      .slice(0, RESEMBLED_MAX)
      .map((each) => each.ref)
  }

  /**
   * Whether any popular package has a very similar name, whoever owns it. Needs no view of the
   * state.
   */
  async mayResemble(ref: PackageRef): Promise<boolean> {
    await this.#keepFresh()
    return this.#similarTo(ref).length > 0
  }

  /** Returns the popular packages, the most popular first. */
  async popular(): Promise<readonly PackageRef[]> {
    await this.#keepFresh()
    return this.#popular.map(({ ref }) => ref)
  }

  /** Reads the list of popular packages again now. */
  refresh(): Promise<void> {
    this.#reading ??= this.#read().finally(() => {
      this.#readAtMs = this.parts.clock.monotonicMs()
      this.#reading = undefined
    })
    return this.#reading
  }

  #similarTo(ref: PackageRef): readonly Popular[] {
    if (this.#popular.length === 0) return []
    const name = foldedKey(ref)
    const known = this.#answers.get(name)
    if (known !== undefined) return known
    const found = this.#popular.filter((each) => isConfusable(ref, each.ref))
    this.#answers.set(name, found)
    return found
  }

  /**
   * Reads the list again if it is too old. Only the first read is waited for; later ones run in the
   * background.
   */
  async #keepFresh(): Promise<void> {
    const nowMs = this.parts.clock.monotonicMs()
    if (this.#readAtMs !== undefined && nowMs - this.#readAtMs < REFRESH_MS) return
    const first = this.#readAtMs === undefined
    const reading = this.refresh()
    if (first) await reading
  }

  async #read(): Promise<void> {
    try {
      // Stale is enough: popularity is counted over days.
      await using view = await this.parts.state.view({ consistency: 'stale' })
      const popular: Popular[] = []
      for await (const each of view.downloads.within(POPULAR_DAYS))
        if (each.downloads >= POPULAR_DOWNLOADS_MIN) popular.push(each)
      popular.sort((a, b) => b.downloads - a.downloads)
      this.#popular = popular.slice(0, POPULAR_NAMES_MAX)
      this.#answers.clear()
    } catch (error) {
      this.parts.logger.warn({ error: String(error) }, 'could not update the list of popular packages')
    }
  }
}

function sumOf(view: StateView, ref: PackageRef): number {
  return view.downloads.days(ref).reduce((total, { downloads }) => total + downloads, 0)
}
