import { MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { quoted } from '../model/quoted.js'
import type { ReadDemand } from '../model/read-demand.js'
import type { StateView } from '../state/state-view.js'
import type { CallOptions, RegistryContext } from './context.js'

/** Longest wait of {@link tryCatchUp}. */
const CATCH_UP_MS_MAX = 2_000

interface CatchUpContext {
  readonly state: Pick<RegistryContext['state'], 'status' | 'view'>
  readonly isMirror?: boolean | undefined
}

/**
 * Lets the next stale view show every acknowledged write, for answers that must also work without a majority. Does nothing on a mirror or
 * without a leader, and gives up after {@link CATCH_UP_MS_MAX}.
 */
export async function tryCatchUp(context: CatchUpContext): Promise<void> {
  await using _ = await tryNewestView(context)
}

/** Opens a linearizable view. Returns undefined if {@link tryCatchUp} would do nothing, or give up. */
export async function tryNewestView({ state, isMirror }: CatchUpContext): Promise<StateView | undefined> {
  if (isMirror === true || !state.status().hasQuorum) return undefined
  try {
    return await state.view({ deadlineMs: CATCH_UP_MS_MAX })
  } catch (error) {
    if (error instanceof MarketplaceError) return undefined
    throw error
  }
}

/**
 * Opens a view that meets the demand of a read. By default it is a linearizable one, and on a mirror what this node has. The caller must
 * close it. Packages that are hidden from the caller are absent in it.
 * @throws INVALID_ARGUMENT, HISTORY_MISMATCH, INDEX_NOT_REACHED, NO_LEADER; KEY_REVOKED or NOT_ALLOWED for the caller
 */
export async function openView(
  context: Pick<RegistryContext, 'state' | 'isMirror'>,
  demand: ReadDemand,
  options: CallOptions,
): Promise<StateView> {
  const { state } = context
  checkIndex(demand.minIndex ?? 0, 'min_index')
  if (demand.historyId !== undefined) checkHistory(demand.historyId, state.historyId, 'history_id')
  // A mirror that was removed, or that no longer follows the cluster, has nothing to serve: its reads fail as on any other member.
  const answersAlone = context.isMirror === true && state.status().fault === undefined
  const view = await state.view({
    consistency: demand.consistency ?? (answersAlone ? 'stale' : undefined),
    minIndex: demand.minIndex,
    deadlineMs: options.deadlineMs,
  })
  try {
    // This node may only now have learned that the caller's key was revoked.
    await options.caller?.confirm?.()
    return view.visibleTo(options.caller?.visibility)
  } catch (error) {
    await view[Symbol.asyncDispose]()
    throw error
  }
}

/** Reads from a stale view and closes it, for a caller that goes on with slow work. A snapshot install revokes a view that stays open. */
export async function readStale<T>(
  state: Pick<RegistryContext['state'], 'view'>,
  read: (view: StateView) => T,
): Promise<T> {
  await using view = await state.view({ consistency: 'stale' })
  return await read(view)
}

/**
 * @throws HISTORY_MISMATCH if the histories differ: log indexes and positions are valid only within
 *   one history
 */
export function checkHistory(given: string, ours: HistoryId, field: string): void {
  if (given === ours) return
  throw new MarketplaceError({
    reason: 'HISTORY_MISMATCH',
    field,
    message: `the request names history ${quoted(given)}, but this registry has history ${ours}`,
    help: 'the registry was restored from a backup, or it is another one. Start again without the old index, token or lock file',
    details: { historyId: ours },
  })
}

/** @throws INVALID_ARGUMENT if the number cannot be a log index */
export function checkIndex(index: number, field: string): void {
  if (Number.isSafeInteger(index) && index >= 0) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${field} ${index} is not a whole number from 0 to 2^53-1`,
    help: 'give a number in that range, or leave it out',
  })
}
