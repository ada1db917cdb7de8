import { counted } from '../../model/count.js'
import { formatBytes } from '../../model/size.js'
import type { CommandContext } from '../command-context.js'

/** `ggen-market cluster usage --collect`. The node that answers asks the other members. */
export async function collectGarbage(context: CommandContext): Promise<void> {
  const receipt = await context.withCluster((client) => client.blobs.compact({ endLeases: true }))
  const { others = [] } = receipt
  const nodes = [receipt, ...others.filter(({ failure }) => failure === '')]
    .map(({ nodeId, examined, removed, removedBytes, leased }) => ({
      id: nodeId,
      examined,
      removed,
      removedBytes,
      leased,
    }))
    .sort((a, b) => a.id.localeCompare(b.id))
  const skipped = others
    .filter(({ failure }) => failure !== '')
    .map(({ nodeId, failure }) => ({ id: nodeId, message: failure }))
  context.output.result({ nodes, skipped }, [
    ...nodes.map(
      ({ id, removed, removedBytes }) =>
        `${id}: freed ${formatBytes(removedBytes)} in ${counted(removed, 'file')}`,
    ),
    ...skipped.map(({ id, message }) => `skipped ${id}: ${message}. Run this again when it is back`),
    'what a push has used in the last hour stays',
  ])
}
