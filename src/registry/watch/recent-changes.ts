import type { ChangesAnswer } from '../../interface/registry.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { scopeOf } from '../../webhooks/webhook-message.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { checkIndex, openView } from '../read-view.js'

/** Most log indexes whose changes one answer has. */
const INDEXES_MAX = 1_000
/** Most changes in one answer. A push or a cleanup has many at one index, and a message has a limit. */
export const CHANGES_MAX = 4_000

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
  }
  if (view.changes.lastIndex <= afterIndex) return { ...answer, changes: [], complete: true }
  const found = await view.changes.after(afterIndex, INDEXES_MAX + 1)
  if (found === undefined || found.length > INDEXES_MAX) return { ...answer, changes: [], complete: false }
  const changes = found
    .flatMap(({ records }) => records)
    .filter((each) => view.visibility.sees(scopeOf(each)))
  const complete = changes.length <= CHANGES_MAX
  return { ...answer, changes: complete ? changes : [], complete }
}
