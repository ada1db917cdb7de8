import type { GatewayCaller } from '../../../gateway/callers.js'
import { findOnlyFiles } from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { undefinedOn } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { PackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import { NUGET } from '../model/nuget-format.js'
import { NUGET_VERSIONS } from '../model/nuget-versions.js'
import { registrationUrl } from './feed-documents.js'
import { spelledId } from './hosted-package.js'

const TAKE_DEFAULT = 20
export const SEARCH_LIMITS = { takeMax: 1_000, skipMax: 20_000 } as const

export type SearchQuery = Partial<Record<'q' | 'skip' | 'take' | 'prerelease', string>>

/** A hosted or a cached package that a search has found. */
interface Hit {
  readonly id: string
  /** The listed ones, the lowest first. */
  readonly versions: readonly string[]
  readonly description: string | undefined
  readonly tags: readonly string[]
}

/**
 * Finds hosted packages, and after them cached ones. No upstream learns what somebody looks for.
 * @param base the address of the feed, up to `/v3`
 * @throws INVALID_ARGUMENT
 */
export async function searchFeed(
  parts: GatewayParts,
  caller: GatewayCaller,
  base: string,
  query: SearchQuery,
): Promise<object> {
  const skip = countIn(query, 'skip', 0, SEARCH_LIMITS.skipMax)
  const take = countIn(query, 'take', TAKE_DEFAULT, SEARCH_LIMITS.takeMax)
  // Tools ask for one package as `packageid:NAME`.
  const exact = /^packageid:(\S+)$/i.exec(query.q?.trim() ?? '')?.[1]?.toLowerCase()
  const text = exact ?? (query.q ?? '').replace(/\b(id|title|tags?|description):/gi, '')
  const isWanted = (version: string) =>
    query.prerelease?.toLowerCase() === 'true' || !NUGET_VERSIONS.isPrerelease(version as Version)

  const hits: Hit[] = []
  let hasMore = false
  for await (const hit of hitsOf(parts, caller, text)) {
    const versions = hit.versions.filter(isWanted)
    if (versions.length === 0 || hit.id.toLowerCase() !== (exact ?? hit.id.toLowerCase())) continue
    hasMore = hits.length === skip + take
    if (hasMore) break
    hits.push({ ...hit, versions })
    if (exact !== undefined) break
  }
  const data = hits.slice(skip).map(({ id, versions, description = '', tags }) => ({
    id,
    version: versions.at(-1),
    description,
    tags,
    registration: registrationUrl(base, id),
    versions: versions.map((version) => ({
      '@id': registrationUrl(base, id, version),
      version,
      downloads: 0,
    })),
  }))
  // Only the hits up to this page were looked at.
  return { totalHits: hits.length + Number(hasMore), data }
}

async function* hitsOf(parts: GatewayParts, caller: GatewayCaller, query: string): AsyncIterable<Hit> {
  const { client } = caller
  const demand = {
    consistency: 'stale',
    minIndex: parts.changes.index,
    historyId: parts.changes.historyId,
  } as const
  const pageSize = LIMITS.pageEntriesDefault
  let pageToken: string | undefined
  do {
    const page = await client.search({
      ...demand,
      query,
      filter: { formats: [NUGET.id] },
      pageSize,
      ...(pageToken && { pageToken }),
    })
    for (const { id, summary } of page.hits) {
      const listed = await listedVersions(parts, caller, id).catch(undefinedOn('PACKAGE_NOT_FOUND'))
      if (listed !== undefined) yield { ...listed, description: summary.description, tags: summary.keywords }
    }
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
  do {
    const page = await client.upstreams.packages(
      { query, pageSize: LIMITS.pageEntriesMax, pageToken },
      demand,
    )
    for (const { protocol, name, description } of page.packages) {
      if (protocol !== NUGET.id) continue
      yield { id: name, versions: await cachedVersions(parts, caller, name), description, tags: [] }
    }
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
}

async function listedVersions(parts: GatewayParts, caller: GatewayCaller, { name }: PackageRef) {
  const files = [...(await findOnlyFiles(parts, caller, { name })).item.byVersion.values()]
  return {
    id: spelledId({ name }, files),
    versions: files.filter(({ yanked }) => !yanked).map(({ version }) => version),
  }
}

/** Lists the cached versions that are neither unlisted nor held back, the lowest first. No upstream is asked. */
async function cachedVersions({ changes }: GatewayParts, { client }: GatewayCaller, name: string) {
  const query = { mayAsk: false, minIndex: changes.index }
  const found = await client.upstreams.describe('nuget', name, query).catch(undefinedOn('PACKAGE_NOT_FOUND'))
  return (found?.versions ?? [])
    .filter(({ sizeBytes, hold }) => sizeBytes !== undefined && hold === undefined)
    .map(({ version }) => version)
    .toReversed()
}

function countIn(query: SearchQuery, name: 'skip' | 'take', usual: number, max: number): number {
  const text = query[name] || String(usual)
  if (/^\d+$/.test(text) && Number(text) <= max) return Number(text)
  throw badRequest(`${name} is ${quoted(text)}`, `use a number from 0 to ${max}`, name)
}
