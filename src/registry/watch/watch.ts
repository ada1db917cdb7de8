import { scopesOf } from '../../access/name-scopes.js'
import type { LinkSettings } from '../../access/people/namespace-links.js'
import { SEES_ALL } from '../../access/people/visibility.js'
import { MarketplaceError } from '../../model/error.js'
import { foldName, type Namespace, type PackageRef } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { VersionSummary } from '../../model/summary.js'
import type { ChangeRecord } from '../../state/change-feed.js'
import { scopeOf } from '../../webhooks/webhook-message.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { summarizeVersion } from '../package/lookup.js'
import { PageBudget } from '../page-token.js'
import { checkIndex, openView } from '../read-view.js'

/** After this long without an event, a watch sends its position. */
export const PROGRESS_MS = { default: 10_000, min: 100, max: 60_000 } as const
/**
 * After this long without a leader, a node ends its watches, because it may be cut off from the
 * other members.
 */
const LEADERLESS_MS = 15_000
/** Most versions in one message of a listing. */
const LISTING_ENTRIES_MAX = 500

export type WatchedKind = ChangeRecord['kind']

export interface WatchDemand {
  /** Exclusive. 0: from the start of the feed. */
  readonly afterIndex: number
  /** The history that `afterIndex` belongs to. */
  readonly historyId?: string | undefined
  /** Start with all existing versions. `afterIndex` must be 0 then. */
  readonly includeExisting: boolean
  /** Only changes in one of these namespaces or packages. If both lists are empty: all changes. */
  readonly namespaces: readonly Namespace[]
  readonly packages: readonly PackageRef[]
  /** Only changes of these kinds. Empty: all. */
  readonly kinds: readonly WatchedKind[]
  /** After this long without an event, the watch sends its position. 0: the default. */
  readonly progressMs: number
}

export type WatchEvent =
  /** A part of the listing of all versions at this index. The last part has `complete` set. */
  | {
      readonly type: 'existing'
      readonly index: number
      readonly versions: readonly VersionSummary[]
      readonly complete: boolean
    }
  /** All requested changes at one log index. */
  | {
      readonly type: 'changes'
      readonly index: number
      readonly logTimeMs: number
      readonly records: readonly ChangeRecord[]
    }
  /** There were no other requested changes up to this index. */
  | { readonly type: 'progress'; readonly index: number }

/**
 * Yields changes as they flush on this node, starting after an index, without end. Positions are log
 * indexes, so the caller can continue on any other node.
 * @throws COMPACTED (`firstRetained` in its details), HISTORY_MISMATCH, INDEX_NOT_REACHED (this
 *   node is behind: ask another), NO_LEADER, SHUTTING_DOWN, LIMIT_EXCEEDED, INVALID_ARGUMENT
 */
export async function* watch(
  context: RegistryContext,
  demand: WatchDemand,
  options: CallOptions,
  gone: AbortSignal,
): AsyncGenerator<WatchEvent, void, undefined> {
  checkDemand(demand)
  const progressMs = demand.progressMs === 0 ? PROGRESS_MS.default : demand.progressMs
  const { changes: hub, clock, state } = context
  hub.enter()
  try {
    let position = demand.afterIndex
    if (demand.includeExisting) position = yield* existing(context, demand, options)
    else {
      // Waits until this node has reached the position. A node that is behind it would repeat
      // changes.
      await (await openView(context, startOf(demand), options))[Symbol.asyncDispose]()
      yield { type: 'progress', index: position }
    }
    let ledMs = clock.monotonicMs()
    for (;;) {
      const part = await hub.next(position, progressMs, gone)
      for (const { index, logTimeMs, records } of part.changes) {
        await options.caller?.confirm?.()
        const visibility = options.caller?.visibility ?? SEES_ALL
        const wanted = records.filter(
          (record) => passes(state.applied.access, demand, record) && visibility.sees(scopeOf(record)),
        )
        position = index
        if (wanted.length > 0) yield { type: 'changes', index, logTimeMs, records: wanted }
      }
      if (part.changes.length > 0) continue
      position = Math.max(position, part.through)
      yield { type: 'progress', index: position }
      if (state.status().leader !== undefined) ledMs = clock.monotonicMs()
      else if (clock.monotonicMs() - ledMs > LEADERLESS_MS) throw cutOff()
    }
  } finally {
    hub.leave()
  }
}

function startOf(demand: WatchDemand): ReadDemand {
  return { consistency: 'stale', minIndex: demand.afterIndex, historyId: demand.historyId }
}

/** @returns the index that the listing reflects */
async function* existing(
  context: RegistryContext,
  demand: WatchDemand,
  options: CallOptions,
): AsyncGenerator<WatchEvent, number, undefined> {
  await using view = await openView(context, { historyId: demand.historyId }, options)
  const index = view.appliedIndex
  const { settings } = view.accessFacts().book
  let versions: VersionSummary[] = []
  let budget = new PageBudget()
  for await (const record of view.records()) {
    // The caller may have lost a role since the view was opened.
    if (!passesRef(settings, demand, record.ref) || options.caller?.visibility?.sees(record.ref) === false)
      continue
    for (const { version } of record.versions) {
      const summary = summarizeVersion(view, { ...record.ref, version })
      const fits = budget.takes([summary.yankReason, summary.deprecated])
      if (!fits || versions.length >= LISTING_ENTRIES_MAX) {
        yield { type: 'existing', index, versions, complete: false }
        versions = []
        budget = new PageBudget()
      }
      versions.push(summary)
    }
  }
  yield { type: 'existing', index, versions, complete: true }
  return index
}

function passes(settings: LinkSettings | undefined, demand: WatchDemand, record: ChangeRecord): boolean {
  if (demand.kinds.length > 0 && !demand.kinds.includes(record.kind)) return false
  if ('id' in record) return passesRef(settings, demand, record.id)
  const { scope } = record
  if (scope.name !== undefined) return passesRef(settings, demand, scope)
  // A change of the owners of a namespace affects every package in it.
  const { namespace } = scope
  if (demand.namespaces.length === 0 && demand.packages.length === 0) return true
  return demand.namespaces.includes(namespace) || demand.packages.some((ref) => ref.namespace === namespace)
}

function passesRef(
  settings: LinkSettings | undefined,
  demand: WatchDemand,
  { namespace, name }: PackageRef,
): boolean {
  const { namespaces, packages } = demand
  if (namespaces.length === 0 && packages.length === 0) return true
  if (scopesOf(settings, { namespace, name }).some((each) => each && namespaces.includes(each))) return true
  const folded = foldName(name)
  return packages.some((ref) => ref.namespace === namespace && foldName(ref.name) === folded)
}

/** Most namespaces and packages in one watch, together. */
const FILTER_ENTRIES_MAX = 1_000

function checkDemand(demand: WatchDemand): void {
  const { includeExisting, afterIndex, progressMs, namespaces, packages } = demand
  checkIndex(afterIndex, 'after_index')
  if (includeExisting && afterIndex !== 0) {
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'after_index',
      message: `after_index ${afterIndex} cannot be combined with include_existing`,
      help: 'leave out include_existing to continue after this index, or leave out after_index to start with all existing versions',
    })
  }
  if (progressMs !== 0 && (progressMs < PROGRESS_MS.min || progressMs > PROGRESS_MS.max)) {
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'progress_ms',
      message: `progress_ms ${progressMs} is not from ${PROGRESS_MS.min} to ${PROGRESS_MS.max}`,
      help: `leave it out to use ${PROGRESS_MS.default}`,
    })
  }
  if (namespaces.length + packages.length > FILTER_ENTRIES_MAX) {
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      // The limit is for both lists together. The longer one is the one to shorten.
      field: packages.length > namespaces.length ? 'packages' : 'namespaces',
      message: `the watch names ${namespaces.length} namespaces and ${packages.length} packages; the limit is ${FILTER_ENTRIES_MAX} together`,
      help: 'name fewer, or watch all changes and filter them in your program',
    })
  }
}

function cutOff(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NO_LEADER',
    message: `this node has known no leader for ${LEADERLESS_MS / 1_000} seconds: it may be cut off from the other members`,
    help: 'watch from another node, after the last index that you received',
  })
}
