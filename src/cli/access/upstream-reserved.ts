import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { FORMATS, managerOf } from '../../format/format.js'
import { LIMITS } from '../../model/limit.js'

/**
 * Returns the scopes that have packages here, and whose other names are not reserved: `@acme/*`.
 * @param asked the names that an upstream is for. Scopes without any of them are left out
 */
export async function openNamespaces(
  client: MarketplaceClient,
  asked: readonly string[],
): Promise<readonly string[]> {
  const { reserved } = await client.upstreams.list()
  const scopes = new Set<string>()
  for (let pageToken: string | undefined; ; ) {
    const page = await client.registry.listPackages(undefined, { pageSize: LIMITS.pageEntriesMax, pageToken })
    for (const { id } of page.entries)
      if (id.namespace !== undefined && FORMATS[managerOf(id)].hasScopes) scopes.add(`@${id.namespace}/*`)
    pageToken = page.nextPageToken
    if (pageToken === undefined) break
  }
  return [...scopes]
    .filter((scope) => asked.some((pattern) => isCovered(scope, pattern) || isCovered(pattern, scope)))
    .filter((scope) => !reserved.some((pattern) => isCovered(scope, pattern)))
}

/** Whether a pattern stands for all names of another one. */
export function isCovered(pattern: string, by: string): boolean {
  return pattern === by || (by.endsWith('*') && pattern.startsWith(by.slice(0, -1)))
}

export function reserveCommand(patterns: readonly string[]): string {
  return `ggen-market upstream reserve ${patterns.map((each) => `'${each}'`).join(' ')}`
}
