import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { diskTrouble } from '../../client/cluster/member-standing.js'
import { type Finding, warning } from './finding.js'

/** Warns of each member whose disk is full soon. */
export function judgeSpace({ nodes }: Pick<ClusterStatus, 'nodes'>): readonly Finding[] {
  const help = 'make the disk larger, or free space. `ggen-market cluster usage` shows what takes it'
  return nodes.flatMap((node) => {
    const message = diskTrouble(node)
    return message === undefined ? [] : [warning('space', message, help, node.id)]
  })
}
