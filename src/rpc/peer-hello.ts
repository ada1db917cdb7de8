import { isAddress } from '../model/address.js'
import { MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, Incarnation, NodeId } from '../model/node-id.js'
import { type ShownIdentity, START_MARKS_MAX, type StartMark } from '../model/start-mark.js'
import type { Hello, Hello__Output } from './gen/ggen/raft/v1/Hello.js'
import type { Lane } from './peer-transport.js'

/** Version of the protocol between members. */
export const PEER_PROTOCOL = 1

/** Format of incarnations and start marks. */
const HEX_ID = /^[0-9a-f]{32}$/

/** Enough for the longest host name and a port. */
const HELLO_TEXT_CHARS_MAX = 300

/** Identity of the node at the other end of a connection. */
export interface PeerHello extends ShownIdentity {
  readonly protocol: number
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  readonly nodeId: NodeId
  /** Log index of the node's current configuration. 0 if it does not know one yet. */
  readonly configurationIndex: number
  /**
   * How long the node withholds its vote for a read lease, in milliseconds (see `ReadLease` of the core). 0 or absent
   * if it does not use leases.
   */
  readonly readLeaseMs?: number | undefined
  /** The newest cluster version that the node's build supports. 0 or absent if an older build does not report it. */
  readonly clusterVersionMax?: number | undefined
  /** Where the node can be reached. Told only by a node that waits to be added. */
  readonly peerAddress?: string | undefined
  /** See `membership_proof` in the proto. */
  readonly membershipProof?: Uint8Array | undefined
  /** Whether this node opened the connection. */
  readonly isDialed?: boolean | undefined
  /** The certificate (DER) that the node showed. Undefined on a connection in plain text. */
  readonly certificate?: Uint8Array | undefined
}

/** Checks whether to admit a peer. Throws the reason for a refusal, or UNREACHABLE if this cannot be decided yet. */
export type Admit = (hello: PeerHello) => void

const LANE_NAME = { raft: 'LANE_RAFT', forward: 'LANE_FORWARD' } as const

export function toHello(self: Omit<PeerHello, 'protocol'>, to: NodeId, lane?: Lane): Hello {
  const { clusterId, historyId, nodeId, incarnation, startMarks, configurationIndex, readLeaseMs } = self
  const { clusterVersionMax, peerAddress } = self
  return {
    protocol: PEER_PROTOCOL,
    clusterId,
    historyId,
    nodeId,
    incarnation,
    startMarks: [...startMarks],
    configurationIndex,
    readLeaseMs: readLeaseMs ?? 0,
    clusterVersionMax: clusterVersionMax ?? 0,
    peerAddress: peerAddress ?? '',
    membershipProof: self.membershipProof ?? new Uint8Array(),
    toNodeId: to,
    lane: lane === undefined ? 'LANE_UNSPECIFIED' : LANE_NAME[lane],
  }
}

/** Returns the lane of a stream, or undefined if this build does not know it. */
export function laneOf(hello: Hello__Output): Lane | undefined {
  switch (hello.lane) {
    case 'LANE_RAFT':
      return 'raft'
    case 'LANE_FORWARD':
      return 'forward'
    default:
      return undefined
  }
}

/**
 * Checks everything that does not depend on the replicated state: the protocol, the cluster, and that both nodes
 * address each other.
 * @param expected the node that this node connected to; undefined for an incoming connection, which any node can open
 * @throws VERSION_UNSUPPORTED, CLUSTER_MISMATCH, HISTORY_MISMATCH, INVALID_ARGUMENT
 */
export function acceptHello(
  hello: Hello__Output,
  self: Omit<PeerHello, 'protocol'>,
  expected: NodeId | undefined,
): PeerHello {
  checkTexts(hello)
  if (hello.protocol !== PEER_PROTOCOL) {
    throw new MarketplaceError({
      reason: 'VERSION_UNSUPPORTED',
      message: `${hello.nodeId} speaks peer protocol ${hello.protocol}, ${self.nodeId} speaks ${PEER_PROTOCOL}`,
      help: 'run the same release on all members',
    })
  }
  if (hello.clusterId !== self.clusterId) {
    throw new MarketplaceError({
      reason: 'CLUSTER_MISMATCH',
      message: `${hello.nodeId} belongs to cluster ${hello.clusterId}, ${self.nodeId} to ${self.clusterId}`,
      help: 'compare the cluster token and the member list of both nodes, and the addresses in it',
      details: { theirs: hello.clusterId, ours: self.clusterId },
    })
  }
  if (hello.toNodeId !== self.nodeId || (expected !== undefined && hello.nodeId !== expected)) {
    const wanted = expected === undefined ? hello.toNodeId : expected
    const found = expected === undefined ? self.nodeId : hello.nodeId
    throw new MarketplaceError({
      reason: 'CLUSTER_MISMATCH',
      message: `the address of ${wanted} leads to ${found}`,
      help: 'correct the peer addresses in the member list',
      details: { wanted, found },
    })
  }
  if (hello.nodeId === self.nodeId) {
    throw new MarketplaceError({
      reason: 'CLUSTER_MISMATCH',
      message: `another node uses the id of this node, ${self.nodeId}`,
      help: 'give each member its own id, and run each data folder on one node only',
    })
  }
  if (hello.historyId !== self.historyId) throw otherHistory(hello, self)
  if (hello.readLeaseMs !== (self.readLeaseMs ?? 0)) throw otherReads(hello, self)
  const ids = [hello.incarnation, ...hello.startMarks]
  if (ids.length > START_MARKS_MAX + 1 || !ids.every((id) => HEX_ID.test(id))) {
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      message: `${hello.nodeId} does not identify its data folder: incarnation and start marks must have 32 hex digits each`,
      help: 'run the same release on all members',
    })
  }
  return {
    protocol: hello.protocol,
    clusterId: self.clusterId,
    historyId: self.historyId,
    nodeId: hello.nodeId as NodeId,
    incarnation: hello.incarnation as Incarnation,
    startMarks: hello.startMarks as StartMark[],
    configurationIndex: hello.configurationIndex,
    readLeaseMs: hello.readLeaseMs,
    clusterVersionMax: hello.clusterVersionMax,
    peerAddress: isAddress(hello.peerAddress) ? hello.peerAddress : undefined,
    membershipProof: hello.membershipProof,
    isDialed: expected !== undefined,
  }
}

/** The texts of a hello come from anybody, and go into log lines and into the list of waiting nodes. @throws INVALID_ARGUMENT */
function checkTexts({ nodeId, toNodeId, clusterId, historyId, peerAddress }: Hello__Output): void {
  const texts = [nodeId, toNodeId, clusterId, historyId, peerAddress]
  if (texts.every((text) => text.length <= HELLO_TEXT_CHARS_MAX && !/\p{Cc}/u.test(text))) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    message: `a hello has an id or address with control characters, or of more than ${HELLO_TEXT_CHARS_MAX} characters`,
    help: 'this port is only for members of the cluster; clients use the address in listen.client',
  })
}

function otherReads(hello: Hello__Output, self: Omit<PeerHello, 'protocol'>): MarketplaceError {
  const reads = (leaseMs: number | undefined) =>
    leaseMs ? `under a lease of ${leaseMs} ms` : 'by read index'
  return new MarketplaceError({
    reason: 'CLUSTER_MISMATCH',
    message: `${hello.nodeId} reads ${reads(hello.readLeaseMs)}, ${self.nodeId} ${reads(self.readLeaseMs)}: a lease is safe only if all members observe it`,
    help: 'stop all members, give them the same raft.reads, raft.tickMs and raft.electionTicks, and start them again',
    details: { node: hello.nodeId },
  })
}

function otherHistory(hello: Hello__Output, self: Omit<PeerHello, 'protocol'>): MarketplaceError {
  return new MarketplaceError({
    reason: 'HISTORY_MISMATCH',
    message:
      `${hello.nodeId} belongs to history ${hello.historyId} of this cluster and ${self.nodeId} to history ${self.historyId}: ` +
      'one of them was recovered alone, or restored from a backup, without the other',
    help:
      'decide which of the two to keep. Stop the other one, move its data folder aside, and let it join with an empty one. ' +
      '(To restore several members from one backup, pass the same --history to all of them.)',
    details: { node: hello.nodeId, theirs: hello.historyId, ours: self.historyId },
  })
}
