import type { KnownLog, WitnessDemand } from '../../client/calls/log-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import type { CommandContext } from '../command-context.js'

/**
 * Asks the transparency log of the configured cluster, and remembers what it answers. Returns undefined if the registry has none, as long as it
 * never had one.
 * @throws VERIFICATION_FAILED, NO_QUORUM
 */
export async function followLog(
  context: CommandContext,
  client: MarketplaceClient,
  ask: (log: MarketplaceClient['log'], known: KnownLog | undefined) => Promise<KnownLog>,
): Promise<KnownLog | undefined> {
  if (!context.hasCluster) return undefined
  const endpoints = context.endpoints()
  const known = await context.logs.find(endpoints)
  const demand = context.witnessDemand()
  try {
    const log = await ask(logOf(client, demand), known)
    if (log.note !== known?.note) await context.logs.save(endpoints, log)
    return log
  } catch (error) {
    if (!hasReason(error, 'UNSUPPORTED')) throw error
    if (known === undefined && demand === undefined) return undefined
    if (known === undefined) throw noLog(error)
    throw new MarketplaceError({
      reason: 'VERIFICATION_FAILED',
      field: 'log',
      message: `the registry had a transparency log, and now says that it has none: ${error.message}`,
      help: 'ask an admin of the registry whether it was replaced; if so, run `ggen-market log accept`',
      cause: error,
    })
  }
}

/** Returns the calls for the log, which check the witnesses that the user wants. */
export function logOf(
  { log }: MarketplaceClient,
  demand: WitnessDemand | undefined,
): MarketplaceClient['log'] {
  return demand === undefined ? log : log.witnessedBy(demand)
}

function noLog(cause: MarketplaceError): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'log',
    message: `you want outside witnesses for the transparency log, and the registry has no log: ${cause.message}`,
    help: 'if you trust this registry without witnesses, remove `client.witnesses` from the settings',
    cause,
  })
}
