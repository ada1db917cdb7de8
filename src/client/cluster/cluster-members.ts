import type { Received } from '../../wire/message.js'

/** One member of the current configuration. */
export interface ClusterMember {
  readonly id: string
  /** host:port at which the other members reach it. */
  readonly peerAddress: string
  readonly voter: boolean
}

/** The members after a membership change. */
export interface MembersAnswer {
  /** False if nothing had to change, also if an earlier attempt of this call had already made the change. */
  readonly changed: boolean
  /** Index of the log entry that put this configuration into effect. */
  readonly index: number
  /** The history that `index` belongs to. */
  readonly historyId: string
  readonly members: readonly ClusterMember[]
}

/** The leader after a transfer. */
export interface TransferAnswer {
  /** False if this node was already the leader, also if an earlier attempt of this call had made it so. */
  readonly changed: boolean
  readonly leader: string
  readonly term: number
}

export function membersAnswerFromMessage(
  message: Received<'AddPeerResponse' | 'PromotePeerResponse' | 'RemovePeerResponse'>,
): MembersAnswer {
  const { changed, index, historyId, members } = message
  return {
    changed,
    index,
    historyId,
    members: members.map(({ id, peerAddress, voter }) => ({ id, peerAddress, voter })),
  }
}

/** How far one member is behind the commit index. */
export type MemberLag =
  | { readonly id: string; readonly voter: boolean; readonly reachable: false }
  | {
      readonly id: string
      readonly voter: boolean
      readonly reachable: true
      /** Committed entries that the member has not applied yet. */
      readonly entriesBehind: number
      /** Referenced blobs that the member does not hold yet. The number is complete only if `blobsCounted` is true. */
      readonly blobsMissing: number
      readonly blobsCounted: boolean
    }

export interface ReplicationLag {
  readonly index: number
  readonly historyId: string
  /** Highest index that a reachable member knows to be committed. */
  readonly commitIndex: number
  /** Absent while there is no leader. */
  readonly leader?: string | undefined
  readonly members: readonly MemberLag[]
}

export function replicationLagFromMessage(message: Received<'ReplicationLagResponse'>): ReplicationLag {
  const { index, historyId, commitIndex, leader, members } = message
  return {
    index,
    historyId,
    commitIndex,
    leader: leader === '' ? undefined : leader,
    members: members.map(({ id, voter, reachable, ...lag }) =>
      reachable ? { id, voter, reachable, ...lag } : { id, voter, reachable: false },
    ),
  }
}

/** What a node has on disk after {@link MarketplaceClient.snapshot}. */
export interface SnapshotAnswer {
  readonly nodeId: string
  readonly historyId: string
  /** The durable state contains every entry up to this index. */
  readonly index: number
  /** Index of the first entry in the log, or of the next one if the log is empty. */
  readonly firstIndex: number
  /** 0 if the log was not longer than the tail that is kept for slow members. */
  readonly entriesDropped: number
}
