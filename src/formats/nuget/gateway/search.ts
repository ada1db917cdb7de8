import type { GatewayCaller } from '../../../gateway/callers.js'
import { findOnlyFiles } from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { undefinedOn } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import { NUGET } from '../model/nuget-format.js'
import { NUGET_VERSIONS } from '../model/nuget-versions.js'
import { registrationUrl } from './feed-documents.js'
import { spelledId } from './hosted-package.js'

const TAKE_DEFAULT = 20
export const SEARCH_LIMITS = {
  takeMax: 1_000,
  skipMax: 20_000,
  /** A search considers so many packages. */
  candidatesMax: 21_000,
  /** `totalHits` counts so many hits after the page for which a node must be asked, such as cached packages. */
  countLookupsMax: 200,
} as const

export type SearchQuery = Partial<Record<'q' | 'skip' | 'take' | 'prerelease', string>>

/** A hosted or a cached package that fits the text of a search. It may have no listed version. */
export interface Candidate {
  /** The id of the package, in lower case. */
  readonly id: string
  readonly isHosted: boolean
  readonly description: string | undefined
  readonly tags: readonly string[]
  /** A version that is known to be listed. */
  readonly listedVersion?: string | undefined
}

export interface ListedVersions {
  /** As its authors spell it, if it is hosted. */
  readonly id: string
  /** The lowest first. */
  readonly versions: readonly string[]
}

interface HitPage {
  readonly totalHits: number
  readonly hits: readonly (Candidate & ListedVersions)[]
}

/** @param base the address of the feed, up to `/v3` @throws INVALID_ARGUMENT */
export async function searchFeed(
  parts: GatewayParts,
  caller: GatewayCaller,
  base: string,
  query: SearchQuery,
): Promise<object> {
  // Tools ask for one package as `packageid:NAME`.
  const exact = /^packageid:(\S+)$/i.exec(query.q?.trim() ?? '')?.[1]?.toLowerCase()
  const found = await findCandidates(parts, caller, exact ?? query.q ?? '')
  const candidates = found.filter(({ id }) => id === (exact ?? id))
  const { totalHits, hits } = await pageOfHits(parts, caller, candidates, query)
  const data = hits.map(({ id, versions, description = '', tags }) => ({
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
  return { totalHits, data }
}

/** Completes the beginning of an id: https://learn.microsoft.com/nuget/api/search-autocomplete-service-resource. @throws INVALID_ARGUMENT */
export async function completeId(
  parts: GatewayParts,
  caller: GatewayCaller,
  query: SearchQuery,
): Promise<object> {
  const typed = (query.q ?? '').trim().toLowerCase()
  // The search index does not complete a single letter.
  const found = await findCandidates(parts, caller, typed.length > 1 ? typed : '')
  const candidates = [
    ...found.filter(({ id }) => id.startsWith(typed)),
    ...found.filter(({ id }) => id.includes(typed) && !id.startsWith(typed)),
  ]
  const { totalHits, hits } = await pageOfHits(parts, caller, candidates, query)
  return { totalHits, data: hits.map(({ id }) => id) }
}

export function isWanted(version: string, { prerelease }: SearchQuery): boolean {
  return prerelease?.toLowerCase() === 'true' || !NUGET_VERSIONS.isPrerelease(version as Version)
}

/** PSResourceGet works out the number of pages from the first `totalHits`, and an import fails if that is too high. */
async function pageOfHits(
  parts: GatewayParts,
  caller: GatewayCaller,
  candidates: readonly Candidate[],
  query: SearchQuery,
): Promise<HitPage> {
  const skip = countIn(query, 'skip', SEARCH_LIMITS.skipMax) ?? 0
  const end = skip + (countIn(query, 'take', SEARCH_LIMITS.takeMax) ?? TAKE_DEFAULT)
  const hits: (Candidate & ListedVersions)[] = []
  let totalHits = 0
  let countLookups = 0
  for (const candidate of candidates) {
    const isOnPage = totalHits >= skip && totalHits < end
    if (!isOnPage && candidate.listedVersion !== undefined && isWanted(candidate.listedVersion, query)) {
      totalHits++
      continue
    }
    if (totalHits > end && countLookups++ >= SEARCH_LIMITS.countLookupsMax) continue
    const listed = await listedVersions(parts, caller, candidate)
    const versions = listed.versions.filter((each) => isWanted(each, query))
    if (versions.length === 0) continue
    if (isOnPage) hits.push({ ...candidate, id: listed.id, versions })
    totalHits++
  }
  return { totalHits, hits }
}

/** Finds hosted packages, and after them cached ones. No upstream learns what somebody looks for. */
export async function findCandidates(
  { changes }: Pick<GatewayParts, 'changes'>,
  { client }: GatewayCaller,
  text: string,
): Promise<Candidate[]> {
  const query = text.replace(/\b(id|title|tags?|description):/gi, '')
  const demand = { consistency: 'stale', minIndex: changes.index, historyId: changes.historyId } as const
  const pageSize = LIMITS.pageEntriesMax
  const byId = new Map<string, Candidate>()
  const hasRoom = () => byId.size < SEARCH_LIMITS.candidatesMax
  let pageToken: string | undefined
  do {
    const filter = { formats: [NUGET.id] }
    const page = await client.search({ ...demand, query, filter, pageSize, ...(pageToken && { pageToken }) })
    for (const { summary } of page.hits) {
      const id = NUGET.nativeName(summary.id)
      const { description, keywords: tags } = summary
      const listedVersion = summary.yanked ? undefined : summary.id.version
      if (hasRoom()) byId.set(id, { id, isHosted: true, description, tags, listedVersion })
    }
    pageToken = page.nextPageToken
  } while (pageToken !== undefined && hasRoom())
  while (hasRoom()) {
    const page = await client.upstreams.packages({ query, pageSize, pageToken }, demand)
    for (const { protocol, name: id, description } of page.packages)
      if (protocol === NUGET.id && !byId.has(id) && hasRoom())
        byId.set(id, { id, isHosted: false, description, tags: [] })
    pageToken = page.nextPageToken
    if (pageToken === undefined) break
  }
  return [...byId.values()]
}

/** Lists the versions that are neither unlisted nor held back. Of an upstream, it lists only cached ones, and asks nobody. */
export async function listedVersions(
  parts: GatewayParts,
  caller: GatewayCaller,
  { id, isHosted }: Candidate,
): Promise<ListedVersions> {
  const finding = isHosted
    ? hostedVersions(parts, caller, parsePackageRef(NUGET.qualifiedName(id)))
    : cachedVersions(parts, caller, id)
  return (await finding.catch(undefinedOn('PACKAGE_NOT_FOUND'))) ?? { id, versions: [] }
}

async function hostedVersions(
  parts: GatewayParts,
  caller: GatewayCaller,
  ref: PackageRef,
): Promise<ListedVersions> {
  const files = [...(await findOnlyFiles(parts, caller, ref)).item.byVersion.values()]
  return {
    id: spelledId(ref, files),
    versions: files.filter(({ yanked }) => !yanked).map(({ version }) => version),
  }
}

async function cachedVersions(
  { changes }: GatewayParts,
  { client }: GatewayCaller,
  id: string,
): Promise<ListedVersions> {
  const found = await client.upstreams.describe('nuget', id, { mayAsk: false, minIndex: changes.index })
  const cached = found.versions.filter(({ sizeBytes, hold }) => sizeBytes !== undefined && hold === undefined)
  return { id, versions: cached.map(({ version }) => version).toReversed() }
}

/** Reads a number of a query; undefined if it is absent. @throws INVALID_ARGUMENT */
export function countIn<Name extends string>(
  query: Partial<Record<Name, string>>,
  name: Name,
  max: number,
): number | undefined {
  const text = query[name]
  if (!text) return undefined
  if (/^\d+$/.test(text) && Number(text) <= max) return Number(text)
  throw badRequest(`${name} is ${quoted(text)}`, `use a number from 0 to ${max}`, name)
}
