import type { FastifyInstance } from 'fastify'
import { readNewest } from '../../../gateway/cache/quorum-watch.js'
import { EXPLAINS } from '../../../gateway/edge/route-rule.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, notFound } from '../../../gateway/gateway-error.js'
import type { SearchAnswer } from '../../../interface/search-engine.js'
import { hasNpmName } from '../../../model/format.js'
import { npmNameOf, splitAtVersion } from '../../../model/package-id.js'
import type { ScoreParts } from '../../../model/search-hit.js'
import { KnownSearches } from './known-searches.js'
import { keyDocument } from './npm-key.js'

const SEARCH_SIZE = { default: 20, max: 250 } as const
/** Hits that a client can page through. */
const FOUND_MAX = 1_000

interface SearchQuery {
  readonly text?: string
  readonly size?: string
  readonly from?: string
}

/** What is about the registry as a whole. */
export function registryRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get('/-/ping', async () => ({}))

  const known = new KnownSearches(parts.clock)
  app.get<{ Querystring: SearchQuery }>('/-/v1/search', async (request, reply) => {
    const { text, size, from } = request.query
    if (text === undefined) throw badRequest('the search has no text', 'add ?text=')
    const count = Math.min(Math.max(Math.trunc(Number(size)) || SEARCH_SIZE.default, 1), SEARCH_SIZE.max)
    const skipped = Math.max(Math.trunc(Number(from)) || 0, 0)
    const caller = parts.callerOf(request)
    const grant = parts.authorizer.current(caller)
    const search = JSON.stringify([text, count, skipped, ...(grant?.restrictedScopes ?? [])])
    reply.type('application/json; charset=utf-8')
    const { generation, isStale, index: knownIndex } = parts.changes
    const cached = isStale || grant === undefined ? undefined : known.get(search, generation)
    if (cached !== undefined) return withTime(cached)
    let isNewest = true
    // A package that was just published is found at once.
    const { hits, total, index, stateIndex } = await readNewest((consistency) => {
      isNewest = consistency === 'linearizable'
      return caller.client.search({
        query: text,
        // ggen's own packages share their names with npm.
        filter: { formats: ['npm', 'ggen'] },
        pageSize: Math.min(count + skipped, FOUND_MAX),
        explain: true,
        people: true,
        consistency,
      })
    })
    const answer = JSON.stringify({ objects: hits.slice(skipped).flatMap(objectOf), total })
    // In a newer state than the feed knows, the caller may see more than its grant says.
    if (grant && isNewest && index >= stateIndex && stateIndex <= knownIndex)
      known.put(search, generation, answer)
    return withTime(answer)
  })

  app.get('/-/npm/v1/keys', async (request) => {
    const { registry, upstreams } = parts.callerOf(request).client
    const { publicKeys } = await readNewest((consistency) => registry.listNpmKeys({ consistency }))
    // Nodes of earlier releases know no upstreams. If one does not answer, the keys of this registry still help.
    const upstreamKeys = await upstreams.npmKeys().catch(() => [])
    return { keys: [...publicKeys.map(keyDocument), ...upstreamKeys] }
  })

  app.get<{ Params: { spec: string } }>('/-/npm/v1/attestations/:spec', async (request, reply) => {
    const { ref: name, rest: version = '' } = splitAtVersion(request.params.spec)
    const document = await parts.callerOf(request).client.upstreams.npmAttestations(name, version)
    return reply.type('application/json').send(Buffer.from(document))
  })

  // Clients try some of these, and go on without them.
  const absent = async () => {
    throw notFound(
      'this registry does not offer that to npm clients',
      '`ggen-market --help` lists its own commands',
    )
  }
  app.all('/-/*', EXPLAINS, absent)
}

/** Adds the time of the answer, which npm expects, to a JSON object. */
function withTime(answer: string): string {
  return `${answer.slice(0, -1)},"time":"${new Date().toISOString()}"}`
}

function objectOf({ id, score, scoreParts, summary, people }: SearchAnswer['hits'][number]) {
  // Other formats have their own tools, and would only be in the way.
  if (!hasNpmName(id)) return []
  const found = {
    name: npmNameOf(id),
    version: id.version,
    description: summary.description ?? '',
    keywords: summary.keywords,
    date: new Date(summary.publishedAtMs).toISOString(),
    license: summary.license,
    links: {},
    maintainers: people?.owners.map((username) => ({ username })) ?? [],
    publisher: { username: people?.publisher ?? '' },
  }
  return [{ package: found, score: { final: score, detail: detailOf(scoreParts) }, searchScore: score }]
}

/** What each part adds to the score. Nodes of earlier releases do not tell. */
function detailOf(parts: ScoreParts | undefined) {
  const { quality = 0, popularity = 0, recency: maintenance = 0 } = parts ?? {}
  return { quality, popularity, maintenance }
}
