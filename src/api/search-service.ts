import type { Highlight } from '../model/search-hit.js'
import type { RegistryContext } from '../registry/context.js'
import { autocorrect, facets, similar, suggest } from '../registry/search/discovery.js'
import { type FoundPackage, search, searchStats } from '../registry/search/search.js'
import { optimizeSearch, popularSearches, rebuildSearch } from '../registry/search/search-upkeep.js'
import type { SearchServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/SearchService.js'
import { repositorySummaryToMessage } from '../wire/image-message.js'
import { textOrAbsent } from '../wire/message.js'
import { packageIdToMessage, packageRefFromMessage } from '../wire/package-id-message.js'
import { readDemandFromMessage } from '../wire/request-options.js'
import { packageSummaryToMessage } from '../wire/summary-message.js'
import { type ApiContext, serverStream, unary } from './call.js'
import type { StreamLimits } from './call-limit.js'
import { listDemand } from './paging.js'

/** Implements ggen.marketplace.v1.SearchService: decodes requests, calls the use cases, and encodes answers. */
export function searchService(
  registry: RegistryContext,
  api: ApiContext,
  limits: Pick<StreamLimits, 'rebuilds'>,
): SearchServiceHandlers {
  const { historyId, nodeId } = registry.state
  return {
    Search: unary(api, 'Search', async (request, options) => {
      const filter = request.filter ?? undefined
      const { query: text, explain, highlight, people, images } = request
      const demand = { ...listDemand(request), text, filter, explain, highlight, people, images }
      const page = await search(registry, demand, options)
      return {
        index: page.index,
        historyId,
        hits: page.hits.map(hitToMessage),
        repositories: (page.repositories ?? []).map(({ repository, highlight, ...hit }) => ({
          ...hit,
          repository: repositorySummaryToMessage(repository),
          highlight: highlight && highlightToMessage(highlight),
        })),
        total: page.total,
        nextPageToken: page.nextPageToken,
        relaxed: page.relaxed,
        stateIndex: page.stateIndex,
        read: page.read,
      }
    }),
    Suggest: unary(api, 'Suggest', async (request, options) => {
      const { text, limit } = request
      const found = await suggest(registry, { ...readDemandFromMessage(request), text, limit }, options)
      const suggestions = found.suggestions.map((id) => ({ id: packageIdToMessage(id) }))
      return { index: found.index, historyId, suggestions }
    }),
    Autocorrect: unary(api, 'Autocorrect', async (request, options) => {
      const demand = { ...readDemandFromMessage(request), text: request.text }
      const { index, text = '' } = await autocorrect(registry, demand, options)
      return { index, historyId, text }
    }),
    Facets: unary(api, 'Facets', async (request, options) => {
      const { query: text, facets: wanted, limit, images } = request
      const filter = request.filter ?? undefined
      const demand = { ...readDemandFromMessage(request), text, filter, facets: wanted, limit, images }
      const counted = await facets(registry, demand, options)
      const messages = counted.facets.map(({ facet, values }) => ({ name: facet, values: [...values] }))
      return { ...counted, historyId, facets: messages }
    }),
    Similar: unary(api, 'Similar', async (request, options) => {
      const to = packageRefFromMessage(request.ref, 'ref')
      const demand = { ...readDemandFromMessage(request), to, limit: request.limit }
      const { index, hits } = await similar(registry, demand, options)
      return { index, historyId, hits: hits.map(hitToMessage) }
    }),
    PopularSearches: unary(api, 'PopularSearches', async ({ limit, historyId: history }) => {
      const { index, searches } = popularSearches(registry, { limit, historyId: textOrAbsent(history) })
      return { index, historyId, nodeId, searches: [...searches] }
    }),
    Rebuild: serverStream(
      api,
      'Rebuild',
      async function* () {
        for await (const progress of rebuildSearch(registry)) yield { ...progress, historyId, nodeId }
      },
      () => 256,
      limits.rebuilds,
    ),
    Optimize: unary(api, 'Optimize', async () => {
      return { ...(await optimizeSearch(registry)), historyId, nodeId }
    }),
    Stats: unary(api, 'SearchStats', async (request, options) => {
      const stats = await searchStats(registry, readDemandFromMessage(request), options)
      return { ...stats, historyId, nodeId }
    }),
  }
}

function hitToMessage({ id, score, summary, scoreParts, highlight, people }: FoundPackage) {
  return {
    id: packageIdToMessage(id),
    score,
    summary: packageSummaryToMessage(summary),
    scoreParts,
    ...(people && { publisher: people.publisher, owners: [...people.owners] }),
    highlight: highlight && highlightToMessage(highlight),
  }
}

function highlightToMessage({ name, description }: Highlight) {
  return { name: [...name], description: [...description] }
}
