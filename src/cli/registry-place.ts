import { DEFAULT_TIMES } from '../client/client-builder.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import { readAuthority } from '../client/transport/authority.js'
import type { CallTimes } from '../client/transport/rpc-client.js'
import { MarketplaceBuilder } from '../compose/marketplace-builder.js'
import type { Ed25519Signer } from '../trust/signer.js'
import type { Output } from './output.js'

/** A key of the user, and the registry that it is for. */
export interface Identity {
  readonly signer: Ed25519Signer
  readonly clusterId: string | undefined
}

export interface ClusterPlace {
  readonly endpoints: readonly string[]
  /** File of the authority for encrypted connections, or `system`. Undefined: plain text. */
  readonly authority: string | undefined
  /** Who makes the calls. Undefined: nobody is logged in. */
  readonly identity: Identity | undefined
}

/** A cluster, or the folder of the registry on this machine. */
export type RegistryPlace = ClusterPlace | { readonly folder: string }

/** Returns the builder of clients for a cluster, which do not say who they are. */
export function clusterBuilder({ endpoints, authority }: ClusterPlace): MarketplaceBuilder {
  const builder = new MarketplaceBuilder().withCluster(endpoints)
  return authority === undefined ? builder : builder.withTls(readAuthority(authority, '--ca'))
}

/**
 * Returns a client of this registry. This file brings gRPC with it, so only a command that works with a registry loads it.
 * @param totalMs how long one call keeps trying
 * @param limit.allMs how long all calls may take together
 */
export function clientOf(
  place: RegistryPlace,
  totalMs: number,
  limit: Pick<Partial<CallTimes>, 'allMs'>,
  output: Output,
): MarketplaceClient {
  if ('endpoints' in place) {
    const builder = clusterBuilder(place)
    if (place.identity !== undefined) builder.withIdentity(place.identity.signer, place.identity.clusterId)
    const attemptMs = Math.min(totalMs, DEFAULT_TIMES.attemptMs)
    const times = { readTotalMs: totalMs, writeTotalMs: totalMs, attemptMs, ...limit }
    return builder.withTimes(times).build()
  }
  return new MarketplaceBuilder()
    .withLocalRegistry(place.folder, {
      onLockWait: ({ folder, processId }) => {
        const holder = processId === undefined ? 'another process' : `process ${processId}`
        if (!output.json) output.note(`waiting for ${holder}, which has the registry in ${folder} open`)
      },
    })
    .build()
}
