import { SNAPSHOT_SCOPES } from '../../access/policy-retention.js'
import type { PolicyScope } from '../../access/policy-scope.js'
import { formatPolicyScope } from '../../access/policy-scope.js'
import { formatPackageId, type PackageId, type PackageRef } from '../../model/package-id.js'
import { newRequestId } from '../../model/request-id.js'
import type { ReplicatedState } from '../../node/replicated-state.js'
import { pause } from '../../runtime/clock.js'
import { LeaderTask } from '../../runtime/leader-task.js'
import type { Runtime } from '../../runtime/runtime.js'
import { SNAPSHOT_RULE } from '../../state/policy/snapshot-rule.js'
import { LongWork } from '../long-work.js'
import { outdatedPackages, type PurgeSearch, purgeableVersions } from './purge-search.js'

/** How often the leader looks whether a policy changed. */
const LOOK_MS = 60_000
/** How often it looks for versions that have become old enough. */
const ROUND_MS = 60 * 60_000
/** Versions in one log entry, the time to look for them, and the pause after it. */
const VERSIONS_MAX = 50
const BATCH_MS = 200
const CALM_MS = 1_000

type Rules = PurgeSearch['rules']

export interface PurgerParts extends Omit<Runtime, 'metrics'> {
  readonly state: Pick<ReplicatedState, 'propose' | 'status' | 'view'>
}

/**
 * Purges versions as the retention rules of their namespaces say, while this node leads. The next leader begins again: what has gone is
 * not found any more.
 */
export class Purger implements AsyncDisposable {
  readonly #task: LeaderTask
  /** The policies of the last complete round, and when it began. */
  #done: { readonly policies: string; readonly atMs: number } | undefined

  constructor(private readonly parts: PurgerParts) {
    this.#task = new LeaderTask(parts, {
      what: 'purge versions',
      everyMs: LOOK_MS,
      run: () => this.#look(),
      onFollower: () => {
        this.#done = undefined
      },
    })
  }

  start(): void {
    this.#task.runIn()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#task[Symbol.asyncDispose]()
  }

  async #look(): Promise<void> {
    const { state, clock } = this.parts
    const atMs = clock.monotonicMs()
    const { found, links } = await (async () => {
      // Stale is enough: apply checks the policy again, and the next look sees a new one.
      await using view = await state.view({ consistency: 'stale' })
      const builtIn = view.policies.isSuspended(SNAPSHOT_RULE) ? [] : SNAPSHOT_SCOPES
      const found = [
        ...(await view.policies.retention()),
        ...builtIn.map((scope) => ({ scope, rules: [SNAPSHOT_RULE] })),
      ]
      return { found, links: view.accessFacts().book.settings?.links }
    })()
    // Links decide what the rules cover.
    const policies = JSON.stringify([found, links])
    if (this.#done?.policies === policies && atMs - this.#done.atMs < ROUND_MS) return
    for (const { scope, rules } of found) await this.#purge(scope, rules)
    if (this.#task.leads) this.#done = { policies, atMs }
  }

  async #purge(scope: PolicyScope, rules: Rules): Promise<void> {
    const { state, random, clock, logger } = this.parts
    let left = await this.#outdated(scope, rules)
    let count = 0
    let lastFirst: string | undefined
    let purgedIndex = 0
    while (left.length > 0 && this.#task.leads) {
      const { seenIndex, ids, done } = await this.#nextBatch(left, scope, rules, purgedIndex)
      const first = ids[0] && formatPackageId(ids[0])
      if (first !== undefined && first === lastFirst) {
        // Apply left it out, because somebody wrote too much at the same time. The next round finds it again.
        left = left.slice(Math.max(done, 1))
        continue
      }
      left = left.slice(done)
      if (first === undefined) continue
      lastFirst = first
      const requestId = newRequestId(random)
      purgedIndex = (await state.propose({ type: 'purge', requestId, seenIndex, ids })).index
      count += ids.length
      await pause(clock, CALM_MS)
    }
    if (count > 0) logger.info({ namespace: formatPolicyScope(scope), versions: count }, 'purged versions')
  }

  async #outdated(scope: PolicyScope, rules: Rules): Promise<readonly PackageRef[]> {
    const found: PackageRef[] = []
    // Stale is enough: the next round finds the rest.
    await using view = await this.parts.state.view({ consistency: 'stale' })
    for await (const { ref } of outdatedPackages(view, this.#search(scope, rules))) found.push(ref)
    return found
  }

  /**
   * Finds what to purge in the next packages, in a new view, so that apply has little to look at. A stale view is enough, because apply
   * checks each version again. It must have the batch before, at `minIndex`. `done` is how many of these packages have nothing more.
   */
  async #nextBatch(refs: readonly PackageRef[], scope: PolicyScope, rules: Rules, minIndex: number) {
    const { state, clock } = this.parts
    await using view = await state.view({ consistency: 'stale', minIndex })
    const endMs = clock.monotonicMs() + BATCH_MS
    const search = this.#search(scope, rules)
    const ids: PackageId[] = []
    let done = 0
    for (const ref of refs) {
      const record = view.package(ref)
      const found = record === undefined ? [] : await purgeableVersions(view, record, search)
      const room = VERSIONS_MAX - ids.length
      ids.push(...found.slice(0, room).map(({ id }) => id))
      if (found.length > room) break
      done++
      if (ids.length === VERSIONS_MAX || clock.monotonicMs() >= endMs) break
    }
    return { seenIndex: view.appliedIndex, ids, done }
  }

  #search(scope: PolicyScope, rules: Rules): PurgeSearch {
    const { clock } = this.parts
    const { signal } = this.#task
    const work = new LongWork(clock, 'the search for versions to purge', ROUND_MS, { signal })
    return { scope, rules, nowMs: clock.wallMs(), work }
  }
}
