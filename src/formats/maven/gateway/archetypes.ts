import { hash } from 'node:crypto'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { undefinedOn } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { KINDS } from '../archive/maven-file.js'
import { type Archetype, CATALOG_NAME } from '../model/archetype-catalog.js'
import { MAVEN, splitName } from '../model/maven-format.js'
import { baseVersionOf } from '../model/maven-versions.js'
import { MAVEN_INDEX_READERS, type MetadataDocument } from './metadata-document.js'

/** Returns the catalog with the archetypes of this registry that the caller may read, and those of all upstreams. @throws UPSTREAM_FAILED */
export async function findCatalog(
  parts: GatewayParts,
  caller: GatewayCaller,
): Promise<Found<MetadataDocument>> {
  const own = await hostedArchetypes(parts, caller)
  const render = (upstream?: UpstreamListingParts) =>
    parts.readContent(caller, MAVEN_INDEX_READERS.renderArchetypeCatalog, own, upstream)
  // Callers share a catalog only if they see the same archetypes.
  const kind = `catalog ${hash('sha256', JSON.stringify(own))}`
  const withUpstreams = await parts.upstreams
    .find(kind, { protocol: 'maven', name: CATALOG_NAME }, caller, (upstream) => render(upstream))
    .catch((error: unknown) => {
      // An own archetype must not depend on an upstream.
      const reasons = own.length > 0 ? (['UPSTREAM_FAILED'] as const) : []
      return undefinedOn('PACKAGE_NOT_FOUND', ...reasons)(error)
    })
  return withUpstreams ?? { item: await render(), stale: parts.changes.isStale }
}

/** Lists the latest version of each. */
async function hostedArchetypes({ changes }: GatewayParts, { client }: GatewayCaller): Promise<Archetype[]> {
  const question = {
    consistency: 'stale',
    minIndex: changes.index,
    historyId: changes.historyId,
    query: '',
    filter: { formats: [MAVEN.id], kinds: [KINDS['maven-archetype']] },
    pageSize: LIMITS.pageEntriesMax,
  } as const
  const found: Archetype[] = []
  let pageToken: string | undefined
  do {
    const page = await client.search({ ...question, ...(pageToken && { pageToken }) })
    for (const { id, yanked, description } of page.hits.map(({ summary }) => summary))
      if (!yanked)
        found.push({ ...splitName(MAVEN.nativeName(id)), version: baseVersionOf(id.version), description })
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
  return found
}
