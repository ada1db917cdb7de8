import type { ClusterStatus, NodeState } from '../../client/cluster/cluster-status.js'
import { committedIndex, entriesBehind } from '../../client/cluster/member-standing.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { clusterLines } from './cluster-table.js'

/** `ggen-market cluster status` */
export const clusterStatusCommand: AddCommand = (parent, context) => {
  parent
    .command('status')
    .summary('Show the members and their health')
    .description(
      'Show the role and progress of each member, the data that it lacks, and how many voters the cluster can lose',
    )
    .addHelpText('after', example('cluster status', 'cluster status --json'))
    .action((_, command) => clusterStatus(context(command)))
}

async function clusterStatus(context: CommandContext): Promise<void> {
  const status = await context.withCluster((client) => client.clusterStatus())
  const isAnonymous = status.nodes.length === 0
  context.output.result(
    formatStatus(status),
    isAnonymous
      ? [`cluster ${status.clusterId}`, 'it is private: run `ggen-market login` to see its nodes']
      : clusterLines(status),
  )
}

function formatStatus(status: ClusterStatus): Record<string, unknown> {
  const { leader, nodes, waiting, clusterId, historyId, configuration, clusterVersion, lostPackages } = status
  const committed = committedIndex(status)
  const idsOf = (voter: boolean) => nodes.filter((node) => node.voter === voter).map((node) => node.id)
  return {
    ...(leader !== undefined && { leader }),
    nodes: nodes.map((node) => formatNode(node, committed)),
    configuration: { ...configuration, voters: idsOf(true), learners: idsOf(false) },
    clusterId,
    historyId,
    ...(clusterVersion !== undefined && { clusterVersion }),
    ...(waiting.length > 0 && { waiting }),
    ...(lostPackages !== undefined && { lostPackages }),
  }
}

/** `address` is the client address. It is null if the node that answered does not know it. */
function formatNode(node: NodeState, committed: number): Record<string, unknown> {
  const { stateHash, leaving, trouble, ...rest } = node
  const address = node.address ?? null
  if (!node.reachable) return { ...rest, address, ...(leaving && { leaving }), ...(trouble && { trouble }) }
  return {
    ...rest,
    address,
    entriesBehind: entriesBehind(node, committed),
    ...(leaving && { leaving }),
    ...(stateHash !== undefined && { stateHash }),
  }
}
