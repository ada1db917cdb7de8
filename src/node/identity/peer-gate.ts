import { bytesEqual } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import type { NodeId } from '../../model/node-id.js'
import type { ShownIdentity } from '../../model/start-mark.js'
import type { Lane } from '../../rpc/peer-transport.js'
import { checkIdentity, type IdentityFolder } from './incarnation-registry.js'
import { type MemberList, removed, starting } from './member-list.js'
import type { NodeKeyStore } from './node-key-store.js'
import { PEER_ACCESS, type PeerRole } from './peer-access.js'

/** The other end of a connection. Only `publicKey` is proven, by TLS. */
export interface ConnectedPeer extends ShownIdentity {
  readonly nodeId: NodeId
  /** Undefined on a connection in plain text. */
  readonly publicKey: Uint8Array | undefined
  /** Whether this node opened the connection, to the address that it has for this member. */
  readonly isDialed?: boolean | undefined
  /** Only chooses the words of a refusal. It never admits a peer. */
  readonly configurationIndex: number
  readonly membershipProof?: Uint8Array | undefined
  readonly clusterVersionMax?: number | undefined
}

/**
 * Decides who may connect to the peer port, and what they may do there. A peer is admitted by its key. If no key of a member is
 * known yet, this node pins the one that it finds at the member's address. A caller can never supply one.
 */
export class PeerGate {
  /** Members whose address answered in plain text at the last connection: they run the first release, which has no keys. */
  readonly #plainText = new Set<NodeId>()

  constructor(
    private readonly members: MemberList,
    private readonly keys: NodeKeyStore,
    private readonly folder: Pick<IdentityFolder, 'knownPeer'>,
  ) {}

  /**
   * Checks the handshake, on both sides of a connection.
   * @throws NOT_A_MEMBER, MEMBER_REMOVED, IDENTITY_LOST, VERSION_UNSUPPORTED; UNREACHABLE if this node cannot decide yet
   */
  admit(peer: ConnectedPeer): void {
    const { members } = this
    const { nodeId: id, publicKey, membershipProof: proof } = peer
    if (publicKey !== undefined) members.acceptProof({ id, publicKey, proof })
    this.review(peer)
    checkIdentity(members.self, this.folder, id, peer)
    if (peer.isDialed) this.#pin(id, publicKey)
    members.version.heard(id, peer.clusterVersionMax ?? 0)
  }

  /** Checks an admitted peer again, after the members have changed. @throws as {@link admit} */
  review(peer: ConnectedPeer): void {
    const { members } = this
    const { nodeId, publicKey } = peer
    if (members.isEmpty) throw starting(members.self)
    if (members.roleOf(nodeId) === undefined) throw this.#notAdmitted(peer)
    this.checkKey(nodeId, publicKey)
    const isKnown =
      publicKey === undefined ? this.#plainText.has(nodeId) : members.keyOf(nodeId) !== undefined
    if (!isKnown && !peer.isDialed) throw keyUnknown(members.self, nodeId)
  }

  /** @throws IDENTITY_LOST if the member has another key; NOT_A_MEMBER for plain text, once that has ended */
  checkKey(id: NodeId, publicKey: Uint8Array | undefined): void {
    const { members } = this
    if (publicKey === undefined) {
      if (members.requiresKeys) throw plainText(members.self, id)
      return
    }
    const known = members.keyOf(id)
    if (known !== undefined && !bytesEqual(known, publicKey)) throw otherKey(members.self, id)
  }

  /**
   * Takes the refusal with which a member's address answered. Two nodes that have never met refuse each other at first, so each
   * pins the other's key from that refusal. Other refusals may come from the wrong data folder, and pin nothing.
   */
  onRefusedBy(id: NodeId, publicKey: Uint8Array | undefined, refusal: MarketplaceError): void {
    if (refusal.reason === 'NOT_A_MEMBER' || isKeyUnknown(refusal)) this.#pin(id, publicKey)
  }

  /** @throws UNREACHABLE, because the call may succeed once this node has caught up */
  checkCall(from: NodeId, procedure: string): void {
    if (this.#isAmong(from, PEER_ACCESS.procedures.get(procedure) ?? [])) return
    const { self } = this.members
    throw new MarketplaceError({
      reason: 'UNREACHABLE',
      message: `${from} may not call ${procedure}: it is no member as far as ${self} knows`,
      help: `if it is a new member, wait until ${self} has caught up; the call is repeated automatically`,
      details: { peer: self },
    })
  }

  /** Checked for each message, so that a removal also holds for connections that are open. */
  maySend(from: NodeId, lane: Lane): boolean {
    return this.#isAmong(from, PEER_ACCESS.lanes[lane])
  }

  #isAmong(id: NodeId, roles: readonly PeerRole[]): boolean {
    const role = this.members.roleOf(id)
    return role !== undefined && roles.includes(role)
  }

  #pin(id: NodeId, publicKey: Uint8Array | undefined): void {
    if (this.members.roleOf(id) === undefined) return
    if (publicKey === undefined) {
      this.#plainText.add(id)
      return
    }
    this.#plainText.delete(id)
    this.keys.pin(id, publicKey)
  }

  #notAdmitted({ nodeId, configurationIndex }: ConnectedPeer): MarketplaceError {
    const { self, committedIndex } = this.members
    if (configurationIndex === 0) return notAdded(self, nodeId)
    if (configurationIndex <= committedIndex) return removed(nodeId, self, committedIndex)
    return unproven(self, nodeId)
  }
}

/** Whether a member refused this node only because it has not connected to this node's address yet. */
export function isKeyUnknown(refusal: MarketplaceError): boolean {
  return refusal.details.keyUnknown !== undefined
}

function notAdded(self: NodeId, peer: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_A_MEMBER',
    message: `${peer} is not a member of this cluster, as far as ${self} knows`,
    help: `add it with \`ggen-market cluster add ${peer}=HOST:PORT\`, its peer address; it may be started before or after that`,
    details: { node: peer, by: self },
  })
}

function unproven(self: NodeId, peer: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_A_MEMBER',
    message: `${peer} is not a member as far as ${self} knows, and has no proof that it was added later`,
    help:
      `if ${peer} is a member, start one that ${self} knows. If all of those are gone, start a node with an empty data ` +
      `folder, and run \`ggen-market cluster replace ${self}\``,
    details: { node: peer, by: self, unproven: 'true' },
  })
}

function keyUnknown(self: NodeId, peer: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    message: `${self} has not reached ${peer} at its peer address yet, so it cannot tell whether the caller is ${peer}`,
    help: `make sure that ${self} can connect to the peer address of ${peer}; the connection is retried automatically`,
    details: { peer: self, starting: self, keyUnknown: peer },
  })
}

function plainText(self: NodeId, peer: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_A_MEMBER',
    message: `${peer} uses plain text, but from cluster version 5 members prove their keys with TLS`,
    help: `run the same release on ${peer} as on ${self}`,
    details: { node: peer, by: self },
  })
}

function otherKey(self: NodeId, peer: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'IDENTITY_LOST',
    message:
      `${peer} shows another key than ${self} knows for it: its data folder was emptied or replaced, its file node-keys ` +
      'was lost, or another machine uses its name',
    help:
      `check which machine answers at the address of ${peer}. If it is the right one, restore the original data folder of ` +
      `${peer}, with its file node-keys. If that is gone, start it as a new node, with a node id that was never used`,
    details: { node: peer, by: self },
  })
}
