import type { CompactReceipt } from '../../client/calls/blob-calls.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { formatBytes } from '../../model/size.js'
import type { CommandContext } from '../command-context.js'
import { addressOf } from './named-node.js'

/** `ggen-market cluster usage --collect` asks one node after the other. */
export async function collectGarbage(context: CommandContext): Promise<void> {
  const collectAt = (only?: readonly string[]): Promise<CompactReceipt> =>
    context.withCluster((client) => client.blobs.compact({ endLeases: true }), undefined, only)
  const first = await collectAt()
  const done = [first]
  const skipped: { readonly id: string; readonly message: string }[] = []
  const { nodes } = await context.withCluster((client) => client.clusterStatus())
  for (const { id } of nodes.filter((node) => node.id !== first.nodeId)) {
    try {
      const address = await context.withCluster((client) => addressOf(client, id, context.endpoints()))
      done.push(await collectAt([address]))
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      skipped.push({ id, message: error.message })
    }
  }
  context.output.result({ nodes: done.map(({ nodeId, ...rest }) => ({ id: nodeId, ...rest })), skipped }, [
    ...done.map(
      ({ nodeId, removed, removedBytes }) =>
        `${nodeId}: freed ${formatBytes(removedBytes)} in ${counted(removed, 'file')}`,
    ),
    ...skipped.map(({ id, message }) => `skipped ${id}: ${message}. Run this again at that node`),
    'what a push has used in the last hour stays',
  ])
}
