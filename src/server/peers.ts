import { FETCH_PROCEDURE, INFO_PROCEDURE } from '../blob/blob-message.js'
import { UPLOAD_PROCEDURES } from '../blob/upload-relay.js'
import type { NodeCore } from '../compose/node-core.js'
import { reachableAddress } from '../config/advertised-address.js'
import type { NodeId } from '../model/node-id.js'
import { checkIdentity } from '../node/identity/incarnation-registry.js'
import type { MemberList } from '../node/identity/member-list.js'
import type { PeerRefusals } from '../node/identity/peer-refusals.js'
import type { WaitingNodes } from '../node/identity/waiting-nodes.js'
import { readLeaseMs } from '../node/lease-clock.js'
import { PULL } from '../node/snapshot/snapshot-transfer.js'
import { GrpcTransport } from '../rpc/grpc-transport.js'
import { unreachable } from '../rpc/peer-failure.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { ServerFolder } from './folder.js'
import type { StartupContext } from './startup.js'

/** These hand out data, or act for a key. Anybody can claim to be of a later configuration, which is enough to connect. */
const FOR_MEMBERS: ReadonlySet<string> = new Set([
  PULL,
  FETCH_PROCEDURE,
  INFO_PROCEDURE,
  ...Object.values(UPLOAD_PROCEDURES),
])

/** What this node knows about others. */
export interface KnownNodes {
  readonly members: MemberList
  /** Nodes that connected although they are no members. */
  readonly waiting: WaitingNodes
  readonly refusals: PeerRefusals
}

/**
 * Opens the port for the other members, and decides which peers may connect.
 * @param core the node's core, once it is open
 * @throws PORT_IN_USE
 */
export async function listenForPeers(
  { config, logger, metrics, tracer, closers }: StartupContext,
  { identity, keys }: ServerFolder,
  { members, waiting, refusals }: KnownNodes,
  core: () => NodeCore | undefined,
): Promise<GrpcTransport> {
  const { nodeId } = config
  const { clusterId, historyId, incarnation } = identity
  const isMember = (id: NodeId) => members.others.some((member) => member.id === id)
  const ownAddress = reachableAddress(config.listen.peer, [config.advertise.client])
  const transport = await GrpcTransport.listen({
    self: {
      nodeId,
      clusterId,
      historyId,
      incarnation,
      get startMarks() {
        return identity.startMarks
      },
      get configurationIndex() {
        return members.configurationIndex
      },
      readLeaseMs: config.raft.readLease ? readLeaseMs(config.raft) : 0,
      clusterVersionMax: members.version.own,
      get peerAddress() {
        return members.configurationIndex === 0 ? ownAddress : undefined
      },
    },
    listen: config.listen.peer,
    isFar: config.mirror !== undefined,
    security: keys.security(config.tls.mode === 'require' || config.tls.members === 'require'),
    admit: (hello) => {
      if (!isMember(hello.nodeId) && hello.configurationIndex === 0)
        waiting.heard({ id: hello.nodeId, address: hello.peerAddress })
      // Nobody but the only member itself can have made a later configuration.
      const isMadeUp = members.others.length === 0 && hello.configurationIndex > members.configurationIndex
      members.check(hello.nodeId, isMadeUp ? 0 : hello.configurationIndex)
      checkIdentity(nodeId, identity, hello.nodeId, hello)
      keys.admit(hello.nodeId, hello.certificate, isMember(hello.nodeId))
      members.version.heard(hello.nodeId, hello.clusterVersionMax ?? 0)
    },
    checkCall: (from, procedure) => {
      if (FOR_MEMBERS.has(procedure) && !isMember(from))
        throw unreachable(nodeId, `${from} is no member as far as it knows yet`)
    },
    review: (hello) => {
      members.check(hello.nodeId, hello.configurationIndex)
      keys.admit(hello.nodeId, hello.certificate, isMember(hello.nodeId))
    },
    onRefused: (refusal) => {
      if (refusal.reason === 'MEMBER_REMOVED' && refusal.details.node === nodeId) core()?.node.halt(refusal)
    },
    // Once the node is open, it learns of refusals from the members that it asks.
    onRefusalReport: (from, refusal) => core() === undefined && refusals.take(from, refusal),
    clock: nodeClock,
    random: nodeRandom,
    logger,
    metrics,
    tracer,
  })
  closers.use('peers', transport)
  return transport
}
