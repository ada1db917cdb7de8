import type { FastifyInstance } from 'fastify'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { sendDocument } from '../../../gateway/document.js'
import type { ManifestCache } from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { undefinedOn } from '../../../model/error.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import { NUGET_INDEX_READERS } from './nuget-index.js'
import { METADATA_DOCUMENT, SERVICE_DOCUMENT, XML_TYPE } from './odata-documents.js'
import type { ODataEntry } from './odata-entries.js'
import { type ODataParameters, type ODataQuery, parseODataQuery } from './odata-query.js'
import { askPackage } from './read-routes.js'
import { type Candidate, findCandidates, listedVersions } from './search.js'

/** PSResourceGet follows no link to a next page. It counts on these sizes of a page: without `$top`, and at most. */
export const ODATA_LIMITS = { pageEntriesDefault: 100, pageEntriesMax: 6_000 } as const

interface Path {
  readonly Params: { readonly '*': string }
  readonly Querystring: ODataParameters
}

/** What the reads of one request work with. */
interface ODataContext {
  readonly parts: GatewayParts
  readonly nuspecs: ManifestCache
  readonly caller: GatewayCaller
  /** The address of the feed, up to `/v3`. */
  readonly base: string
}

/** The reads of protocol 2. Downloads and writes are those of protocol 3. */
export function odataRoutes(app: FastifyInstance, parts: GatewayParts, nuspecs: ManifestCache): void {
  app.get('/odata', async (_, reply) => reply.type(XML_TYPE).send(SERVICE_DOCUMENT))

  app.get<Path>('/odata/*', async (request, reply) => {
    const resource = request.params['*']
    if (resource === '$metadata') return reply.type(XML_TYPE).send(METADATA_DOCUMENT)
    const query = parseODataQuery(resource, request.query)
    const caller = parts.callerOf(request)
    const base = parts.url(app.prefix, request)
    const size = Math.min(query.top ?? ODATA_LIMITS.pageEntriesDefault, ODATA_LIMITS.pageEntriesMax)
    const { entries, count } = await readPage({ parts, nuspecs, caller, base }, query, size)
    if (query.answer === 'count') return reply.type('text/plain').send(String(count))

    if (query.answer === 'entry') {
      const [entry] = entries
      if (entry === undefined)
        throw notFound(`there is no ${quoted(resource)}`, 'check the id and the version')
      const item = await parts.readContent(caller, NUGET_INDEX_READERS.renderODataEntry, base, entry)
      return sendDocument(request, reply, { item, stale: false })
    }

    const next = new URLSearchParams(request.query as Record<string, string>)
    next.set('$skip', String(query.skip + size))
    if (query.top !== undefined) next.set('$top', String(query.top - size))
    const hasNext = count > query.skip + size && query.top !== size
    const item = await parts.readContent(caller, NUGET_INDEX_READERS.renderODataFeed, base, {
      entries,
      count: query.hasInlineCount ? count : undefined,
      nextUrl: hasNext ? `${base}/odata/${resource}?${next}` : undefined,
    })
    return sendDocument(request, reply, { item, stale: false })
  })
}

/** @returns also the number of all entries. Unless the query asks for it, counting ends after the page */
async function readPage(
  context: ODataContext,
  query: ODataQuery,
  size: number,
): Promise<{ readonly entries: readonly ODataEntry[]; readonly count: number }> {
  const end = query.skip + size
  const needsAll = query.hasInlineCount || query.answer === 'count'
  const entries: ODataEntry[] = []
  let count = 0
  for await (const registration of registrationsFor(context, query)) {
    const { parts, caller } = context
    for (const entry of await parts.readContent(
      caller,
      NUGET_INDEX_READERS.selectODataEntries,
      registration,
      query,
    )) {
      if (count >= query.skip && count < end) entries.push(entry)
      count++
    }
    if (count > end && !needsAll) break
  }
  return { entries, count }
}

/** Yields the compressed registration of each package that a query is about. Only one that names an id goes to an upstream. */
async function* registrationsFor(context: ODataContext, query: ODataQuery): AsyncIterable<Uint8Array> {
  const { parts, caller } = context
  if (query.id !== undefined) return yield* await registrationOf(context, query.id)
  const found = await findCandidates(parts, caller, query.searchText)
  const candidates = new Map(found.map((each) => [each.id, each]))
  const ids = await parts.readContent(
    caller,
    NUGET_INDEX_READERS.selectODataIds,
    [...candidates.keys()],
    query,
  )
  for (const id of ids) {
    const candidate = candidates.get(id) as Candidate
    if (candidate.isHosted) yield* await registrationOf(context, id, 'hosted')
    else yield await cachedRegistration(context, candidate)
  }
}

/** Returns none if the package does not exist: clients expect an empty list. */
async function registrationOf(
  { parts, nuspecs, caller, base }: ODataContext,
  id: string,
  side?: 'hosted',
): Promise<Uint8Array[]> {
  const found = await askPackage(
    { parts, nuspecs, caller },
    id,
    (each) => each.registration(base),
    side,
  ).catch(undefinedOn('PACKAGE_NOT_FOUND'))
  return found === undefined ? [] : [found.item.compressed]
}

/** It has the cached versions, without their dependencies. Clients ask for those by the id. */
async function cachedRegistration(
  { parts, caller, base }: ODataContext,
  candidate: Candidate,
): Promise<Uint8Array> {
  const { id, description, tags } = candidate
  const { versions } = await listedVersions(parts, caller, candidate)
  const entries = versions.map((version) => ({
    id,
    version: version as Version,
    listed: true,
    description,
    tags,
    dependencyGroups: [],
  }))
  const { compressed } = await parts.readContent(
    caller,
    NUGET_INDEX_READERS.renderRegistration,
    base,
    id,
    entries,
  )
  return compressed
}
