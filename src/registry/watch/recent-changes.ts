import type { ReadDemand } from '../../model/read-demand.js'
import type { ChangeRecord } from '../../state/change-feed.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { checkIndex, openView } from '../read-view.js'

/** Most log indexes whose changes one answer has. */
const INDEXES_MAX = 1_000

export interface RecentChanges {
  readonly index: number
  readonly changes: readonly ChangeRecord[]
  /** False if there were more than the limit, or if the feed no longer has all of them. Then everything may have changed. */
  readonly complete: boolean
  /** Log index of the last change to accounts, roles or the access mode; 0 if there was none. */
  readonly accessIndex: number
}

/**
 * Returns what changed after a log index, for whoever keeps copies of packages. Unlike a watch, one call answers whether copies are still
 * right now.
 * @throws INVALID_ARGUMENT, HISTORY_MISMATCH
 */
export async function listChanges(
  context: RegistryContext,
  afterIndex: number,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<RecentChanges> {
  checkIndex(afterIndex, 'after_index')
  await using view = await openView(context, demand, options)
  const accessIndex = view.accessFacts().book.settings?.changedIndex ?? 0
  const answer = { index: view.appliedIndex, accessIndex }
  if (view.changes.lastIndex <= afterIndex) return { ...answer, changes: [], complete: true }
  const found = await view.changes.after(afterIndex, INDEXES_MAX + 1)
  if (found === undefined || found.length > INDEXES_MAX) return { ...answer, changes: [], complete: false }
  return { ...answer, changes: found.flatMap(({ records }) => records), complete: true }
}
