import type { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Role } from '../raft/effect.js'
import type { RaftStatus } from '../raft/raft.js'

/** The status of a node, read from memory. Used by status calls, health checks, metrics and logs. */
export interface NodeStatus {
  readonly id: NodeId
  readonly role: Role
  readonly term: number
  readonly leader: NodeId | undefined
  readonly commitIndex: number
  /** Highest index whose group is flushed in the store. */
  readonly appliedIndex: number
  readonly raft: RaftStatus
  /** Why this node takes no part in the cluster; undefined if it does. Only a full disk passes without a restart. */
  readonly fault: MarketplaceError | undefined
  /** Whether this node knows a leader that hears a majority. Health and readiness checks report it. */
  readonly hasQuorum: boolean
}

/** Puts the status of a node together. */
export function nodeStatus(
  id: NodeId,
  raft: RaftStatus,
  appliedIndex: number,
  fault: MarketplaceError | undefined,
  isStopped: boolean,
): NodeStatus {
  const { term, leader, commit: commitIndex } = raft
  // A node with a fault leads nobody, whatever its role was when it stopped.
  const role = fault === undefined ? raft.role : 'follower'
  const hasQuorum = fault === undefined && !isStopped && leader !== undefined
  return { id, role, term, leader, commitIndex, appliedIndex, raft, fault, hasQuorum }
}
