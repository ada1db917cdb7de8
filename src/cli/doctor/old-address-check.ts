import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MarketplaceError } from '../../model/error.js'
import { type Finding, warning } from './finding.js'

const PATHS_MAX = 10

/** Warns of old addresses that may belong to a repository with limited readers, and do not know it. Only an admin can list them. */
export async function checkOldAddresses(client: MarketplaceClient): Promise<readonly Finding[]> {
  const addresses = await client.upstreams.oldAddresses().catch((error: unknown) => {
    // The other checks say what is wrong with the cluster.
    if (error instanceof MarketplaceError) return []
    throw error
  })
  const paths = addresses.filter(({ readers }) => readers === '').map(({ path }) => path)
  if (paths.length === 0) return []
  const more = paths.length > PATHS_MAX ? ` and ${paths.length - PATHS_MAX} more` : ''
  const message = `the readers of these old addresses are not recorded, so what is published there can gain readers: ${paths.slice(0, PATHS_MAX).join(', ')}${more}`
  const help =
    'upgrade all nodes and gateways, and repeat the import. If the old registry is gone, run `ggen-market import addresses PATH` ' +
    'with `--restrict SCOPE` for each scope of a repository with limited readers, and with `--unrestrict` for other repositories. ' +
    'Then check who can read what was published there since the move'
  return [warning('addresses', message, help)]
}
