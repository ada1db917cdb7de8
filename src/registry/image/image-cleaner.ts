import type { CleanupCommand } from '../../model/command.js'
import { type RepositoryRef, repositoryName } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { newRequestId } from '../../model/request-id.js'
import type { Flush, ReplicatedState } from '../../node/replicated-state.js'
import { pause } from '../../runtime/clock.js'
import { LeaderTask } from '../../runtime/leader-task.js'
import type { Runtime } from '../../runtime/runtime.js'
import { rowsOf } from '../../state/image/cleanup-rule.js'
import { LongWork } from '../long-work.js'
import { findLeftovers, planCleanup, type RulePlan, repositoriesOf } from './cleanup-search.js'

/** From a write to the look at it, so that one look serves many writes. */
const LOOK_MS = 1_000
/** How often all repositories are read, for what has become old enough. */
const ROUND_MS = 60 * 60_000
/** After a scan, a large repository rests this many times as long. So pushes to it cost a bounded share of the leader's time. */
const REST_FACTOR = 50
const LARGE_TAGS = 1_000
/** The pause between two log entries. */
const CALM_MS = 200

type Batch = Omit<CleanupCommand, 'type' | 'requestId' | 'ref'>
const NOTHING: Batch = { rule: '', lastTags: [], removals: [], expired: [], links: [] }

export interface CleanerParts extends Omit<Runtime, 'metrics'> {
  readonly state: Pick<ReplicatedState, 'propose' | 'status' | 'view' | 'onLanded'>
}

/**
 * Cleans up repositories of images while this node leads: all of them after an election, after a change of rules and hourly, and one soon
 * after a push to it. Without images and writes it has no timer.
 */
export class ImageCleaner implements AsyncDisposable {
  readonly #task: LeaderTask
  #unsubscribe: (() => void) | undefined
  /** Whether something was written since the last look began. */
  #written = false
  /** The term and the rules for which the last round began, and when the next one is due. */
  #round = { cause: '', nextMs: Number.POSITIVE_INFINITY }
  /** What the round has yet to read, last first. */
  #left: RepositoryRef[] = []
  /** By name: repositories with new tags, and until when others rest. */
  readonly #pushed = new Map<string, RepositoryRef>()
  readonly #restsUntilMs = new Map<string, number>()

  constructor(private readonly parts: CleanerParts) {
    const run = () => this.#look()
    this.#task = new LeaderTask(parts, { what: 'clean up images', run, retryMs: LOOK_MS, restMs: LOOK_MS })
  }

  start(): void {
    this.#unsubscribe = this.parts.state.onLanded((flush) => this.#landed(flush))
    // The entry of this leader's election may have landed already.
    if (this.#task.leads) this.#task.runIn(LOOK_MS)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#unsubscribe?.()
    await this.#task[Symbol.asyncDispose]()
  }

  #landed({ changes = [] }: Flush): void {
    if (!this.#task.leads) return
    for (const { records } of changes)
      for (const record of records) {
        if (!('digest' in record)) continue
        this.#round.nextMs = Math.min(this.#round.nextMs, this.parts.clock.monotonicMs() + ROUND_MS)
        if (record.kind === 'manifestPushed' && record.tag !== undefined)
          this.#pushed.set(repositoryName(record.scope), record.scope)
      }
    this.#written = true
    this.#task.runIn(LOOK_MS)
  }

  #dueMs(): number {
    if (this.#written || this.#left.length > 0) return 0
    const rests = [...this.#pushed.keys()].map((name) => this.#restsUntilMs.get(name) ?? 0)
    return rests.reduce((a, b) => Math.min(a, b), this.#round.nextMs)
  }

  async #look(): Promise<void> {
    const { clock } = this.parts
    this.#written = false
    await this.#beginRoundIfDue()
    // A long round must not keep pushes and new rules waiting.
    const endMs = clock.monotonicMs() + LOOK_MS
    for (const [name, ref] of [...this.#pushed]) {
      if ((this.#restsUntilMs.get(name) ?? 0) > clock.monotonicMs()) continue
      this.#pushed.delete(name)
      await this.#clean(ref, true)
    }
    do {
      const ref = this.#left.pop()
      if (ref !== undefined) await this.#clean(ref, false)
    } while (this.#left.length > 0 && clock.monotonicMs() < endMs)
    this.#task.runIn(Math.max(0, this.#dueMs() - clock.monotonicMs()))
  }

  async #beginRoundIfDue(): Promise<void> {
    const { state, clock } = this.parts
    // Stale is enough: apply checks everything again.
    await using view = await state.view({ consistency: 'stale' })
    const { restoredIndex } = view.accessFacts().book.settings ?? {}
    const cause = `${state.status().term} ${view.policies.cleanupIndex} ${restoredIndex}`
    const nowMs = clock.monotonicMs()
    const isDue = nowMs >= this.#round.nextMs && this.#left.length === 0
    if (cause === this.#round.cause && !isDue) return
    const all: RepositoryRef[] = []
    for await (const { ref } of repositoriesOf(view, { work: this.#work() })) all.push(ref)
    this.#left = all.reverse()
    this.#restsUntilMs.clear()
    const hasImages = all.length > 0 || this.#written
    this.#round = { cause, nextMs: hasImages ? nowMs + ROUND_MS : Number.POSITIVE_INFINITY }
  }

  async #clean(ref: RepositoryRef, tagsOnly: boolean): Promise<void> {
    const { state, random, clock, logger } = this.parts
    if (!this.#task.leads) return
    try {
      const batches = await this.#scan(ref, tagsOnly)
      for (const [at, batch] of batches.entries()) {
        if (at > 0) await pause(clock, CALM_MS)
        if (!this.#task.leads) return
        await state.propose({ type: 'cleanup', requestId: newRequestId(random), ref, ...batch })
      }
      if (batches.length === 0) return
      // Apply keeps more if tags have changed since the scan.
      this.#pushed.set(repositoryName(ref), ref)
      logger.info({ repository: repositoryName(ref) }, 'cleaned up a repository')
    } catch (error) {
      // Only a full scan finds what follows the removals so far.
      this.#left.unshift(ref)
      throw error
    }
  }

  async #scan(ref: RepositoryRef, tagsOnly: boolean): Promise<Batch[]> {
    const { state, clock } = this.parts
    await using view = await state.view({ consistency: 'stale' })
    const startMs = clock.monotonicMs()
    const { policies } = view
    // What waits for an age can wait for the next round too.
    const rules = policies
      .cleanupIn(ref.namespace)
      .filter((rule) => !policies.isSuspended(rule))
      .filter((rule) => !tagsOnly || (!rule.untagged && rule.olderThanDays + rule.notPulledDays === 0))
    const search = { rules, tagsOnly, nowMs: Math.max(view.logTimeMs, clock.wallMs()), work: this.#work() }
    const batches = (await planCleanup(view, ref, search)).flatMap(batchesOf)
    if (tagsOnly) {
      const endMs = clock.monotonicMs()
      const isLarge = (view.images.in(ref).repository()?.tags ?? 0) > LARGE_TAGS
      if (isLarge) this.#restsUntilMs.set(repositoryName(ref), endMs + (endMs - startMs) * REST_FACTOR)
      return batches
    }
    const { expired, links } = await findLeftovers(view, ref, search)
    while (expired.length + links.length > 0) {
      const count = LIMITS.cleanupRemovalsMax
      batches.push({ ...NOTHING, expired: expired.splice(-count), links: links.splice(-count) })
    }
    return batches
  }

  #work(): LongWork {
    const { signal } = this.#task
    return new LongWork(this.parts.clock, 'the search for images to remove', ROUND_MS, { signal })
  }
}

/** Splits a plan into commands that apply does whole. */
function batchesOf({ rule, lastTags, removals }: RulePlan): Batch[] {
  const batches: Batch[] = []
  let part: Batch['removals'][number][] = []
  let rows = Number.POSITIVE_INFINITY
  for (const { manifest, ...removal } of removals) {
    if (rows >= LIMITS.cleanupRowsMax || part.length === LIMITS.cleanupRemovalsMax) {
      ;[part, rows] = [[], 0]
      batches.push({ ...NOTHING, rule, lastTags, removals: part })
    }
    part.push(removal)
    rows += manifest === undefined ? 0 : rowsOf(manifest)
  }
  return batches
}
