import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { pagesOf } from '../../client/pages.js'
import { FORMATS, managerOf } from '../../model/format.js'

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
  for await (const { entries } of pagesOf((page) => client.registry.listPackages(undefined, page)))
    for (const { id } of entries)
      if (id.namespace !== undefined && FORMATS[managerOf(id)].hasScopes) scopes.add(`@${id.namespace}/*`)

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
