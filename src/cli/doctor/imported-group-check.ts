import { isAskedByFile } from '../../access/upstream/upstream-names.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MarketplaceError } from '../../model/error.js'
import { type Finding, warning } from './finding.js'

/** Warns of a group that is as an import of 0.2.0 made it, and loses versions. Another name, or a merged name, shows the choice of an admin. */
export async function checkImportedGroups(client: MarketplaceClient): Promise<readonly Finding[]> {
  const { upstreams, groups } = await client.upstreams.list().catch((error: unknown) => {
    // The other checks say what is wrong with the cluster.
    if (error instanceof MarketplaceError) return { upstreams: [], groups: [] }
    throw error
  })
  const importedNames = upstreams.filter(isAskedByFile).map(({ protocol }) => `${protocol}-proxies`)
  return groups
    .filter(
      ({ name, members, merged }) =>
        importedNames.includes(name) && members.length > 1 && merged.length === 0,
    )
    .map(({ name, members }) =>
      warning(
        'upstreams',
        `an import made the group ${name}, in which the first upstream that has an artifact hides the versions of the others`,
        `run \`ggen-market upstream group ${name} ${members.join(' ')} --merge '*'\`. ` +
          'All members are then asked for each name, so first give `--packages` to one with private names, and leave it out. ' +
          'To keep the group as it is, remove it and add it under another name',
      ),
    )
}
