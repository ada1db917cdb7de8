import { Metadata } from '@grpc/grpc-js'
import type {
  FacetsAnswer,
  FacetsRequest,
  RebuildReport,
  RepositoryHit,
  SearchAnswer,
  SearchEngine,
  SearchRequest,
  SimilarAnswer,
  SuggestAnswer,
} from '../../interface/search-engine.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { ALL_FACETS, type SearchFacet } from '../../model/search-facet.js'
import { repositorySummaryFromMessage } from '../../wire/image-message.js'
import { type Received, required, textOrAbsent } from '../../wire/message.js'
import { packageIdFromMessage, packageRefToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import { packageSummaryFromMessage } from '../../wire/summary-message.js'
import { listToMessage, reflected } from '../calls/paging.js'
import { MessageStream } from '../transport/message-stream.js'
import type { RpcClient } from '../transport/rpc-client.js'

/** A {@link SearchEngine} on a cluster's SearchService. Each node has its own index. */
export class ClusterSearch implements SearchEngine {
  constructor(private readonly caller: RpcClient) {}

  async search({
    query,
    filter = {},
    explain,
    highlight,
    people,
    images,
    ...options
  }: SearchRequest): Promise<SearchAnswer> {
    const narrowed = { query, filter: filterToMessage(filter), explain, highlight, people, images }
    const request = { ...narrowed, ...listToMessage(options) }
    const answer = await this.caller.read('search', 'search', request)
    return {
      hits: answer.hits.map(hitFromMessage),
      ...(answer.repositories.length > 0 && {
        repositories: answer.repositories.map(repositoryHitFromMessage),
      }),
      total: answer.total,
      relaxed: answer.relaxed,
      read: textOrAbsent(answer.read),
      stateIndex: answer.stateIndex,
      nextPageToken: textOrAbsent(answer.nextPageToken),
      ...reflected(answer),
    }
  }

  async suggest(
    text: string,
    { limit = 0, ...demand }: ReadDemand & { readonly limit?: number } = {},
  ): Promise<SuggestAnswer> {
    const request = { text, limit, ...readDemandToMessage(demand) }
    const answer = await this.caller.read('search', 'suggest', request)
    const suggestions = answer.suggestions.map(({ id }) => packageIdFromMessage(id, 'suggestion.id'))
    return { suggestions, ...reflected(answer) }
  }

  async autocorrect(text: string, demand: ReadDemand = {}) {
    const request = { text, ...readDemandToMessage(demand) }
    const answer = await this.caller.read('search', 'autocorrect', request)
    return { text: textOrAbsent(answer.text), ...reflected(answer) }
  }

  async facets({
    query,
    filter = {},
    facets = [],
    limit = 0,
    images,
    ...demand
  }: FacetsRequest): Promise<FacetsAnswer> {
    const what = { query, filter: filterToMessage(filter), facets: [...facets], limit, images }
    const request = { ...what, ...readDemandToMessage(demand) }
    const answer = await this.caller.read('search', 'facets', request)
    const counts = answer.facets.map(({ name, values }) => ({ facet: facetFromMessage(name), values }))
    return { facets: counts, total: answer.total, relaxed: answer.relaxed, ...reflected(answer) }
  }

  async similar(
    to: PackageRef,
    { limit = 0, ...demand }: ReadDemand & { readonly limit?: number } = {},
  ): Promise<SimilarAnswer> {
    const request = { ref: packageRefToMessage(to), limit, ...readDemandToMessage(demand) }
    const answer = await this.caller.read('search', 'similar', request)
    return { hits: answer.hits.map(hitFromMessage), ...reflected(answer) }
  }

  async popularSearches({ limit = 0 }: { readonly limit?: number | undefined } = {}) {
    const answer = await this.caller.read('search', 'popularSearches', { limit })
    return { searches: answer.searches, ...reflected(answer) }
  }

  async *rebuild(): AsyncGenerator<RebuildReport, void, undefined> {
    const messages = await this.caller.attempts(
      'read',
      async (node) => new MessageStream(this.caller, node, node.search.rebuild({}, new Metadata())),
    )
    try {
      const { stallMs } = this.caller.times
      for (let next = await messages.next(stallMs); next.done !== true; next = await messages.next(stallMs)) {
        const { documents, done } = next.value
        yield { documents, done, ...reflected(next.value) }
      }
    } finally {
      messages.end()
    }
  }

  async optimize() {
    const answer = await this.caller.write('search', 'optimize', {})
    return { documents: answer.documents, segments: answer.segments, ...reflected(answer) }
  }

  async stats(demand: ReadDemand = {}) {
    const request = readDemandToMessage(demand)
    const answer = await this.caller.read('search', 'stats', request)
    return { documents: answer.documents, ...reflected(answer) }
  }
}

function filterToMessage(filter: NonNullable<SearchRequest['filter']>) {
  return Object.fromEntries(Object.entries(filter).map(([name, values]) => [name, [...values]]))
}

function hitFromMessage(hit: Received<'SearchHit'>): SearchAnswer['hits'][number] {
  return {
    id: packageIdFromMessage(hit.id, 'hit.id'),
    score: hit.score,
    summary: packageSummaryFromMessage(required(hit.summary, 'hit.summary')),
    ...(hit.scoreParts && { scoreParts: hit.scoreParts }),
    ...(hit.publisher !== '' && { people: { publisher: hit.publisher, owners: hit.owners } }),
    ...(hit.highlight && { highlight: hit.highlight }),
  }
}

function repositoryHitFromMessage(hit: Received<'RepositoryHit'>): RepositoryHit {
  return {
    repository: repositorySummaryFromMessage(required(hit.repository, 'hit.repository')),
    position: hit.position,
    score: hit.score,
    scoreParts: hit.scoreParts ?? undefined,
    highlight: hit.highlight ?? undefined,
  }
}

function facetFromMessage(name: string): SearchFacet {
  const facet = ALL_FACETS.find((each) => each === name)
  if (facet !== undefined) return facet
  throw new MarketplaceError({
    reason: 'INTERNAL',
    message: `the node returned the facet ${JSON.stringify(name)}, which was not requested`,
    help: 'use a node of the same release as this client',
  })
}
