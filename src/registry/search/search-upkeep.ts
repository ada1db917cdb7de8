import { allRestricted } from '../../access/people/namespace-links.js'
import type { RebuildReport } from '../../interface/search-engine.js'
import { LIMITS } from '../../model/limit.js'
import { pause } from '../../runtime/clock.js'
import type { Unstamped } from '../answer.js'
import type { RegistryContext } from '../context.js'
import { checkHistory } from '../read-view.js'
import { limitOf } from './discovery.js'
import type { PopularSearch } from './popular-searches.js'

/** Time between two progress reports of a rebuild. */
const TELL_MS = 500

/**
 * Rebuilds this node's search index from its state. Searches use the old index meanwhile. Only one
 * rebuild runs at a time. It continues if the caller disconnects.
 */
export async function* rebuildSearch(
  context: RegistryContext,
): AsyncGenerator<Unstamped<RebuildReport>, void, undefined> {
  let documents = 0
  const rebuilt = context.searchFeed.rebuild((taken) => {
    documents = taken
  })
  // If the caller has disconnected, nobody handles a failure. Without this, Node would report an
  // unhandled rejection.
  rebuilt.catch(() => {})
  for (let done = false; !done; ) {
    done = await Promise.race([rebuilt.then(() => true), pause(context.clock, TELL_MS).then(() => false)])
    const { appliedIndex: index, documents: held } = context.search.stats()
    yield { documents: done ? held : documents, done, index }
  }
}

/**
 * Merges the segments of this node's search index, which frees the space of removed packages.
 * Searches continue; changes wait.
 */
export async function optimizeSearch(
  context: RegistryContext,
): Promise<{ readonly index: number; readonly documents: number; readonly segments: number }> {
  const { appliedIndex: index } = await context.search.optimize()
  const { documents, segments } = context.search.stats()
  return { index, documents, segments }
}

/**
 * Returns the most frequent recent searches on this node.
 * @throws LIMIT_EXCEEDED, HISTORY_MISMATCH
 */
export function popularSearches(
  context: RegistryContext,
  demand: { readonly historyId?: string | undefined; readonly limit: number },
): { readonly index: number; readonly searches: readonly PopularSearch[] } {
  if (demand.historyId !== undefined) checkHistory(demand.historyId, context.state.historyId, 'history_id')
  const limit = limitOf(demand.limit, LIMITS.suggestionsDefault, LIMITS.suggestionsMax)
  const searches = context.searches.under(allRestricted(context.state.applied.access)).top(limit)
  return { index: context.search.stats().appliedIndex, searches }
}
