import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { lossOf, toleranceOf } from '../../client/cluster/member-standing.js'
import { counted } from '../../model/count.js'

/** Whether a member can be removed safely. */
export type RemovalVerdict =
  | { readonly type: 'fine' }
  /** The user should confirm the removal. */
  | { readonly type: 'ask'; readonly why: string; readonly help: string }
  /** The remaining voters would have no majority. */
  | { readonly type: 'refuse'; readonly why: string; readonly help: string }

/**
 * Judges the removal of a member. Members that do not answer count as lost, because a removal that looks harmless can stop a cluster that
 * already lacks voters.
 */
export function judgeRemoval(status: ClusterStatus, id: string): RemovalVerdict {
  if (!status.nodes.some((node) => node.id === id && node.voter && !node.leaving)) return { type: 'fine' }
  const before = toleranceOf(status)
  const after = toleranceOf(status, id)
  if (after.voters === 0) {
    return {
      type: 'refuse',
      why: `${id} is the only voter, and a cluster needs one`,
      help: 'add and promote another node first; to shut down the cluster, stop its nodes',
    }
  }
  if (after.spare < 0 && before.spare >= 0) {
    return {
      type: 'refuse',
      why: `without ${id}, only ${after.up} of ${counted(after.voters, 'voter')} would answer, and ${after.majority} are needed`,
      help: 'start the voters that do not answer, or remove one of those instead (`ggen-market cluster status`)',
    }
  }
  if (after.spare > 0 || before.spare <= 0) return { type: 'fine' }
  return {
    type: 'ask',
    why: `without ${id} the cluster has ${counted(after.voters, 'voter')} and ${lossOf(after.spare)}: if one more fails, all writes stop`,
    help: `add and promote another node first, or replace ${id} (\`ggen-market cluster promote NEW --replacing ${id}\`)`,
  }
}
