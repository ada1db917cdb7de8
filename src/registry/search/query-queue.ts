import { callerName } from '../access/caller-name.js'
import type { CallOptions, RegistryContext } from '../context.js'

/** The queue of the search index is first in, first out. It gets only enough queries to keep its threads busy, and the rest take turns. */
export const QUERY_LIMITS = { runningMax: 32, waitingMax: 256 } as const

/** Runs a query of the search index in its caller's turn. Calls within this process do not wait. @throws OVERLOADED, DEADLINE, CANCELLED */
export function queued<T>(
  { searchQueries }: Pick<RegistryContext, 'searchQueries'>,
  { caller, deadlineMs, signal }: CallOptions,
  query: () => Promise<T>,
): Promise<T> {
  if (caller === undefined) return query()
  return searchQueries.run(query, { caller: callerName(caller), waitMs: deadlineMs, signal })
}
