import { findOnEitherSide } from '../../../gateway/cache/upstream-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { HostedArtifact } from './hosted-artifact.js'
import { UpstreamArtifact } from './upstream-artifact.js'

/** Asks the side that has an artifact: this registry, or its upstreams. @param name `GROUP:ARTIFACT` */
export function findInArtifact<T>(
  parts: GatewayParts,
  caller: GatewayCaller,
  name: string,
  ask: (artifact: HostedArtifact | UpstreamArtifact) => Promise<T>,
): Promise<T> {
  const hosted = new HostedArtifact(parts, name, caller)
  return findOnEitherSide(parts, caller, hosted.ref, {
    own: () => ask(hosted),
    upstream: () => ask(new UpstreamArtifact(parts, name, caller)),
  })
}
