import { portOf, reachableAddress } from '../config/advertised-address.js'
import type { ServerConfig } from '../config/server-config.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { Logger } from '../runtime/logger.js'

export interface KnownPlace {
  readonly config: Pick<ServerConfig, 'nodeId' | 'advertise' | 'listen'>
  /** Address of this node according to the cluster. */
  readonly known: string
  /** Address at which this node listens for the other members. */
  readonly peerAddress: string
  /** Checks that this node answers at the known address. @throws CLUSTER_MISMATCH, UNREACHABLE, DEADLINE, … */
  meet(): Promise<unknown>
  readonly logger: Logger
}

/** If this node does not answer at the address that the cluster knows, prints the command that sets the new address. */
export async function tellIfMoved(
  { config, known, peerAddress, meet, logger }: KnownPlace,
  listener: ((what: string) => void) | undefined,
): Promise<void> {
  if (known === peerAddress || (await isFound(meet))) return
  const { nodeId, advertise, listen } = config
  const address = reachableAddress(peerAddress, [advertise.client]) ?? `HOST:${portOf(peerAddress)}`
  const client = advertise.client ?? reachableAddress(listen.client, [address]) ?? listen.client
  const command = `ggen-market cluster add ${nodeId}=${address} --move --endpoint ${client}`
  logger.warn({ known, command }, 'this node does not answer at the address that the cluster has for it')
  listener?.(
    `${nodeId} does not answer at ${known}, the address that the cluster has for it; if it has moved, run: ${command}`,
  )
}

/**
 * Adds instructions to the error for a folder that belongs to this node, but to another cluster. The usual cause is a changed
 * address in the list of founding members, because the cluster id is derived from these addresses. Returns any other error
 * unchanged.
 */
export function toldOfMove(error: unknown, { nodeId, members }: ServerConfig): unknown {
  const self = members.find(({ id }) => id === nodeId)
  if (!hasReason(error, 'FOLDER_FOREIGN')) return error
  if (self === undefined || error.details.foundNode !== nodeId) return error
  const endpoints = members.map(({ clientAddress }) => clientAddress).join(',')
  const { reason, message, details } = error
  return new MarketplaceError({
    reason,
    field: 'cluster.members',
    message: `${message}: the founding members, their addresses or the cluster token differ from those at its first start`,
    help:
      'if an address has changed, start the node without --member (and without members in its configuration) from now on, ' +
      'because its folder already names the cluster. While it runs, set its new address: ' +
      `\`ggen-market cluster add ${nodeId}=${self.peerAddress} --move --endpoint ${endpoints}\`. ` +
      'This needs a majority of the members at the addresses that the cluster knows. If most members have moved, forward their ' +
      'old addresses to them until each new address is set, or recover from one of them with `ggen-market cluster recover`. ' +
      'To use the node in another cluster, give it an empty data folder',
    details,
    cause: error,
  })
}

async function isFound(meet: () => Promise<unknown>): Promise<boolean> {
  try {
    await meet()
    return true
  } catch (error) {
    const reason = error instanceof MarketplaceError ? error.reason : undefined
    return reason !== 'UNREACHABLE' && reason !== 'DEADLINE' && reason !== 'CLUSTER_MISMATCH'
  }
}
