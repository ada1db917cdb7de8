import type { DiskUse } from '../../model/disk-use.js'
import type { ClusterId } from '../../model/node-id.js'
import { type Received, required, textOrAbsent } from '../../wire/message.js'

export type NodeRole = 'leader' | 'follower' | 'candidate' | 'learner' | 'unknown'

interface Membership {
  readonly id: string
  /** Address for clients, if known. */
  readonly address?: string | undefined
  readonly peerAddress: string
  readonly voter: boolean
  /**
   * The node votes only in the old configuration of a running membership change, and is removed when it completes.
   */
  readonly leaving: boolean
}

/** What a reachable node reports about itself. */
interface NodeReport {
  readonly role: NodeRole
  readonly term: number
  readonly commitIndex: number
  readonly appliedIndex: number
  /** Hash of the state, at the same index for all reachable nodes. Absent if they have no index in common. */
  readonly stateHash?: { readonly index: number; readonly hash: string } | undefined
  /** Referenced blobs that the node still has to fetch. */
  readonly blobsMissing: number
  /** Whether `blobsMissing` is complete. False while a node that has just started is still counting. */
  readonly blobsCounted: boolean
  /** Those of the missing blobs that no other voter has either. Absent if there are none. */
  readonly blobsLost?: number | undefined
  /** Why the node has stopped taking part, if it has. */
  readonly fault?: string | undefined
  /** The newest cluster version that the node's release supports. Absent if the node does not report it. */
  readonly clusterVersionMax?: number | undefined
  /** Name of the build that the node runs, as set by its operator. */
  readonly build?: string | undefined
  /** Its connections with clients. Absent if they cannot be encrypted. */
  readonly clients?: ClientConnections | undefined
  /** How far its clock is ahead of that of the answering node; negative if it is behind. Absent if the node does not report it. */
  readonly clockAheadMs?: number | undefined
  /** The disk with its data. Absent if the node does not report it. */
  readonly disk?: DiskUse | undefined
  /** Whether it is a mirror, which never votes. */
  readonly mirror?: true | undefined
  /** When it started, in milliseconds since the epoch. Absent if the node does not report it. */
  readonly startedMs?: number | undefined
  /** When it was last told that a backup is whole. Absent if never. */
  readonly backupMs?: number | undefined
  /** When its certificate for clients expires. */
  readonly certificateUntilMs?: number | undefined
}

interface Unreachable extends Partial<Readonly<Record<keyof NodeReport, undefined>>> {
  readonly reachable: false
  /** Error returned at its peer address, for example that another node answers there. Absent if nothing answers. */
  readonly trouble?: string | undefined
}

/** Status of one node. If it is unreachable, only its id, its addresses, whether it votes, and `trouble` are known. */
export type NodeState = Membership &
  (Unreachable | (NodeReport & { readonly reachable: true; readonly trouble?: undefined }))

export interface ClientConnections {
  readonly encrypted: number
  readonly plainText: number
  /** Addresses of machines that used plain text in the last day, up to 16, the latest first. */
  readonly plainTextFrom: readonly string[]
}

export interface ClusterStatus {
  readonly index: number
  readonly historyId: string
  readonly clusterId: ClusterId
  /** The node that answered. */
  readonly answeredBy: string
  /** Absent while there is no leader. */
  readonly leader?: string | undefined
  readonly nodes: readonly NodeState[]
  /** Nodes that run and could be added, as far as the answering node has heard of them. */
  readonly waiting: readonly WaitingNode[]
  /** Up to 100 versions and images whose files are lost, of those that the caller may read. Absent if there are none. */
  readonly lostPackages?: readonly string[] | undefined
  readonly configuration: ConfigurationState
  /**
   * Determines which kinds of writes are accepted. It rises by itself once every member runs a release that supports a
   * newer version. Absent if the answering node does not report it.
   */
  readonly clusterVersion?: number | undefined
  /** Clock of the answering node, in milliseconds since the epoch. Absent if it does not report it. */
  readonly clockMs?: number | undefined
}

/** A node that is not a member yet. */
export interface WaitingNode {
  readonly id: string
  /** Absent if the node does not know the address at which others reach it. */
  readonly peerAddress?: string | undefined
}

/** State of the latest membership change, as known to the answering node. */
export interface ConfigurationState {
  /** Index of the log entry that put this configuration into effect. */
  readonly index: number
  /** True in the middle of a change, when decisions need a majority of the old voters and one of the new voters. */
  readonly joint: boolean
  /** While false, the change can still be undone. */
  readonly committed: boolean
}

const ROLES: Readonly<Record<string, NodeRole>> = {
  NODE_ROLE_LEADER: 'leader',
  NODE_ROLE_FOLLOWER: 'follower',
  NODE_ROLE_CANDIDATE: 'candidate',
  NODE_ROLE_LEARNER: 'learner',
}

export function clusterStatusFromMessage(message: Received<'StatusResponse'>): ClusterStatus {
  return {
    index: message.index,
    historyId: message.historyId,
    clusterId: message.clusterId as ClusterId,
    answeredBy: message.nodeId,
    leader: textOrAbsent(message.leader),
    nodes: message.nodes.map(nodeFromMessage),
    waiting: message.waiting.map(({ id, peerAddress }) => ({ id, peerAddress: textOrAbsent(peerAddress) })),
    configuration: required(message.configuration, 'configuration'),
    clusterVersion: message.clusterVersion || undefined,
    clockMs: message.clockMs ?? undefined,
    lostPackages: message.lostPackages.length > 0 ? message.lostPackages : undefined,
  }
}

function nodeFromMessage(message: Received<'NodeStatus'>): NodeState {
  const { id, peerAddress, voter, leaving, stateHash } = message
  const known = { id, address: textOrAbsent(message.address), peerAddress, voter, leaving }
  if (!message.reachable) return { ...known, reachable: false, trouble: textOrAbsent(message.trouble) }
  return {
    ...known,
    reachable: true,
    role: ROLES[message.role] ?? 'unknown',
    term: message.term,
    commitIndex: message.commitIndex,
    appliedIndex: message.appliedIndex,
    stateHash: stateHash ? { index: stateHash.index, hash: stateHash.hash } : undefined,
    blobsMissing: message.blobsMissing,
    blobsCounted: message.blobsCounted,
    blobsLost: message.blobsLost || undefined,
    fault: textOrAbsent(message.fault),
    clusterVersionMax: message.clusterVersionMax || undefined,
    build: textOrAbsent(message.build),
    clients: message.clients ?? undefined,
    clockAheadMs: message.clockAheadMs ?? undefined,
    mirror: message.mirror || undefined,
    startedMs: message.startedMs || undefined,
    backupMs: message.backupMs || undefined,
    certificateUntilMs: message.certificateUntilMs || undefined,
    disk: message.disk ? diskFromMessage(message.disk) : undefined,
  }
}

function diskFromMessage(message: Received<'DiskUse'>): DiskUse {
  const { freeBytes, sizeBytes, reserveBytes, growthBytesPerDay } = message
  return { freeBytes, sizeBytes, reserveBytes, growthBytesPerDay }
}
