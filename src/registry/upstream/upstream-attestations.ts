import { MarketplaceError } from '../../model/error.js'
import { readBody } from '../../upstream/upstream-client.js'
import type { RegistryContext } from '../context.js'
import type { UpstreamPackages } from './upstream-packages.js'

/** Fits into a message. The statements of a version take about 15 KiB. */
const ATTESTATIONS_BYTES_MAX = 2 * 1024 * 1024

/**
 * Returns the provenance statements of a version as its npm upstream sends them. They are not cached, since the client that verifies them
 * needs the internet for that anyway.
 * @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, UPSTREAM_FAILED
 */
export async function readAttestations(
  { upstreamClient }: Pick<RegistryContext, 'upstreamClient'>,
  packages: Pick<UpstreamPackages, 'supplierOf'>,
  name: string,
  version: string,
): Promise<Buffer> {
  // Refuses the names that no upstream may be asked for.
  const upstream = await packages.supplierOf({ protocol: 'npm', name }, version)
  const path = `/-/npm/v1/attestations/${name.replace('/', '%2f')}@${encodeURIComponent(version)}`
  const statements =
    upstream &&
    (await upstreamClient.get(
      upstream,
      {
        url: `${upstream.url}${path}`,
        headers: { accept: 'application/json', 'accept-encoding': 'identity' },
      },
      async (response) =>
        response.status === 200 ? readBody(upstream, response, ATTESTATIONS_BYTES_MAX) : undefined,
    ))
  if (statements !== undefined) return statements
  throw new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    message: `the upstream has no attestations of ${name}@${version}`,
    help: 'only versions with `dist.attestations` have some',
  })
}
