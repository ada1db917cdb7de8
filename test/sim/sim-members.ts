import type { BlobRepair } from '../../src/blob/blob-repair.js'
import type { MarketplaceError } from '../../src/model/error.js'
import type { NodeId } from '../../src/model/node-id.js'
import { FolderTestimonies } from '../../src/node/identity/folder-testimony.js'
import type { MemberList } from '../../src/node/identity/member-list.js'
import type { NodeKeyStore } from '../../src/node/identity/node-key-store.js'
import { PeerGate } from '../../src/node/identity/peer-gate.js'
import type { Node } from '../../src/node/node.js'
import { type ClusterStatusOwn, ClusterStatusReader } from '../../src/node/operator/cluster-status.js'
import { MembershipChanger } from '../../src/node/operator/membership-changer.js'
import type { BlobFeed } from '../../src/registry/blob/blob-feed.js'
import type { Clock } from '../../src/runtime/clock.js'
import { silentLogger } from '../../src/runtime/logger.js'
import type { FolderIdentity } from '../../src/storage/folder-identity.js'
import type { Greeting, SimEndpoint } from './sim-network.js'

/** What a node shows and how it judges others, as the server wires it. */
export function greetingOf(
  id: NodeId,
  identity: FolderIdentity,
  members: MemberList,
  keys: NodeKeyStore,
  halt: (refusal: MarketplaceError) => void,
): Greeting {
  return {
    shown: {
      nodeId: id,
      clusterId: identity.clusterId,
      historyId: identity.historyId,
      publicKey: keys.publicKey,
      get membershipProof() {
        return members.ownProof
      },
      incarnation: identity.incarnation,
      get startMarks() {
        return identity.startMarks
      },
      get configurationIndex() {
        return members.configurationIndex
      },
      clusterVersionMax: members.version.own,
    },
    gate: new PeerGate(members, keys, identity),
    onRefused: (refusal) => {
      if (refusal.reason === 'MEMBER_REMOVED' && refusal.details.node === id) halt(refusal)
    },
  }
}

/** The calls by which members are changed, as the server wires them. */
export function serveMembership(
  node: Node,
  identity: FolderIdentity,
  members: MemberList,
  transport: SimEndpoint,
  clock: Clock,
  { repair, feed }: { readonly repair: BlobRepair; readonly feed: BlobFeed },
): MembershipChanger {
  const own: ClusterStatusOwn = {
    blobsMissing: () => repair.missing(),
    blobsMissingAt: (index) => (feed.toldIndex < index ? undefined : repair.missingAt(index)),
    remembers: () =>
      members.others.filter(({ id }) => identity.knownPeer(id) !== undefined).map(({ id }) => id),
    clientAddressOf: () => undefined,
    disk: () => undefined,
    isMirror: false,
    build: { versionMax: members.version.own, name: undefined },
    versionInForce: () => members.version.inForce,
    clients: () => undefined,
    waiting: () => [],
  }
  const status = new ClusterStatusReader(node, transport, own, clock)
  status.serve()
  const folders = new FolderTestimonies(node.nodeId, identity, transport)
  folders.serve()
  const membership = new MembershipChanger({
    folders,
    node,
    transport,
    clock,
    logger: silentLogger,
    report: (id, index) => status.report(id, index),
    meet: (member) => transport.meet(member),
    isRemembered: (id) => identity.knownPeer(id) !== undefined,
  })
  membership.serve()
  return membership
}
