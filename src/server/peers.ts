import type { NodeCore } from '../compose/node-core.js'
import { reachableAddress } from '../config/advertised-address.js'
import type { NodeId } from '../model/node-id.js'
import type { MemberList } from '../node/identity/member-list.js'
import { type ConnectedPeer, PeerGate } from '../node/identity/peer-gate.js'
import type { PeerRefusals } from '../node/identity/peer-refusals.js'
import type { WaitingNodes } from '../node/identity/waiting-nodes.js'
import { readLeaseMs } from '../node/lease-clock.js'
import { GrpcTransport } from '../rpc/grpc-transport.js'
import { memberTls } from '../rpc/member-tls.js'
import type { PeerHello } from '../rpc/peer-hello.js'
import type { PeerSecurity } from '../rpc/peer-security.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { ServerFolder } from './folder.js'
import { joinTokenProof, mayWait } from './join-token-proof.js'
import type { NodeKeys } from './node-keys.js'
import type { StartupContext } from './startup.js'

/** What this node knows about others. */
export interface KnownNodes {
  readonly members: MemberList
  /** Nodes that connected although they are no members. */
  readonly waiting: WaitingNodes
  readonly refusals: PeerRefusals
}

/**
 * Opens the port for the other members. `PeerGate` decides who may use it.
 * @param core the node's core, once it is open
 * @throws PORT_IN_USE
 */
export async function listenForPeers(
  { config, logger, metrics, tracer, closers }: StartupContext,
  folder: ServerFolder,
  { members, waiting, refusals }: KnownNodes,
  core: () => NodeCore | undefined,
): Promise<GrpcTransport> {
  const { nodeId } = config
  const { identity, keys } = folder
  const { clusterId, historyId, incarnation } = identity
  const gate = new PeerGate(members, keys, identity)
  const withKey = (hello: PeerHello): PeerHello & ConnectedPeer => ({
    ...hello,
    publicKey: keys.keyIn(hello.nodeId, hello.certificate),
  })
  const listAsWaiting = async (peer: PeerHello & ConnectedPeer): Promise<void> => {
    const node = core()?.node
    if (node !== undefined && (await mayWait(node, folder, peer)))
      waiting.heard({ id: peer.nodeId, address: peer.peerAddress })
  }
  const tokenProof = joinTokenProof(config, folder)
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
      get membershipProof() {
        return members.configurationIndex === 0 ? tokenProof : members.ownProof
      },
      get peerAddress() {
        return members.configurationIndex === 0 ? ownAddress : undefined
      },
    },
    listen: config.listen.peer,
    isFar: config.mirror !== undefined,
    security: peerSecurity({ config, logger }, keys, gate),
    admit: (hello) => {
      const peer = withKey(hello)
      if (hello.configurationIndex === 0 && members.roleOf(hello.nodeId) === undefined)
        listAsWaiting(peer).catch((error: unknown) =>
          logger.debug({ error }, 'a waiting node was not listed'),
        )
      gate.admit(peer)
    },
    review: (hello) => gate.review(withKey(hello)),
    checkCall: (from, procedure) => gate.checkCall(from, procedure),
    maySend: (from, lane) => gate.maySend(from, lane),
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

function peerSecurity(
  { config, logger }: Pick<StartupContext, 'config' | 'logger'>,
  keys: NodeKeys,
  gate: PeerGate,
): PeerSecurity {
  /** Peers whose plain text was logged since they last used TLS. */
  const logged = new Set<NodeId>()
  return memberTls({
    certificate: keys.certificate,
    requireTls: config.tls.mode === 'require' || config.tls.members === 'require',
    recognise: (peer, certificate, refusal) => {
      const publicKey = keys.keyIn(peer, certificate)
      gate.checkKey(peer, publicKey)
      if (refusal !== undefined) gate.onRefusedBy(peer, publicKey, refusal)
      if (publicKey !== undefined) logged.delete(peer)
    },
    onPlainText: (peer) => {
      if (!logged.has(peer))
        logger.warn({ peer }, 'a peer speaks only plain text; upgrade it to encrypt the connection')
      logged.add(peer)
      gate.checkKey(peer, undefined)
    },
  })
}
