import { probeOciRegistry } from '../formats/oci/upstream/oci-client.js'
import { hasReason } from '../model/error.js'
import { isOfPackage, type UpstreamProtocol } from '../model/upstream-package.js'
import type { RequestParts } from './document-requests.js'
import { requestsTo } from './document-requests.js'
import { UPSTREAM_ADAPTERS } from './upstream-adapters.js'
import type { ReachedUpstream, UpstreamClient } from './upstream-client.js'

/** An admin waits for the result. */
const LIMITS = { silenceMs: 5_000, retryWithinMs: 500 } as const

export interface ProbeResult {
  /** `unknown`: a server answers, and nothing shows whether it is a registry. */
  readonly outcome: 'works' | 'unknown' | 'fails'
  /** Empty if it works. */
  readonly message: string
}

/** Tries the address and the token of an upstream, without naming a package. */
export async function probeUpstream(
  parts: RequestParts & { readonly client: Pick<UpstreamClient, 'retrying'> },
  upstream: ReachedUpstream<UpstreamProtocol>,
): Promise<ProbeResult> {
  try {
    const doubt = await (isOfPackage(upstream)
      ? UPSTREAM_ADAPTERS[upstream.protocol].probe(requestsTo(upstream, parts, LIMITS))
      : probeOciRegistry(parts.client, upstream, LIMITS))
    return { outcome: doubt === undefined ? 'works' : 'unknown', message: doubt ?? '' }
  } catch (error) {
    if (!hasReason(error, 'UPSTREAM_FAILED')) throw error
    return { outcome: 'fails', message: `${error.message}: ${error.help}` }
  }
}
