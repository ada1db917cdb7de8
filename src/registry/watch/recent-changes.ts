import type { ChangesAnswer } from '../../interface/registry.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { ChangeRecord, StoredChanges } from '../../state/change-feed.js'
import { scopeOf } from '../../webhooks/webhook-message.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { checkIndex, openView } from '../read-view.js'

/** Most changes in one answer. A push or a cleanup has many at one index, and a message has a limit. */
export const CHANGES_MAX = 1_000
const BATCH_INDEXES = 64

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
): Promise<Unstamped<ChangesAnswer>> {
  checkIndex(afterIndex, 'after_index')
  await using view = await openView(context, demand, options)
  const accessIndex = view.accessFacts().book.settings?.changedIndex ?? 0
  // A takedown counts as a change to access.
  const takenDownAtMs = accessIndex > afterIndex ? await view.takedowns.lastAtMs(afterIndex) : 0
  const answer = {
    index: view.appliedIndex,
    accessIndex,
    packagesIndex: view.changes.lastIndex,
    takenDownAtMs,
    hasNoUpstreams: view.upstreams.isEmpty,
  }
  if (view.changes.lastIndex <= afterIndex) return { ...answer, changes: [], complete: true }
  const found = await readIfFew(view.changes, afterIndex)
  const changes = found?.filter((each) => view.visibility.sees(scopeOf(each))) ?? []
  return { ...answer, changes, complete: found !== undefined }
}

/** Gives up early: after a pause of a gateway, each of its waiting requests may ask. */
async function readIfFew(feed: StoredChanges, afterIndex: number): Promise<ChangeRecord[] | undefined> {
  let left = feed.countAfter(afterIndex)
  if (left > CHANGES_MAX) return undefined
  const found: ChangeRecord[] = []
  for (let last = afterIndex; ; left -= BATCH_INDEXES) {
    const batch = await feed.after(last, BATCH_INDEXES)
    if (batch === undefined) return undefined
    for (const { index, records } of batch) {
      if (found.push(...records) > CHANGES_MAX) return undefined
      last = index
    }
    if (left <= BATCH_INDEXES) return found
  }
}
