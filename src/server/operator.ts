import { GarbageRelay } from '../blob/garbage-relay.js'
import type { NodeCore } from '../compose/node-core.js'
import { reachableAddress } from '../config/advertised-address.js'
import type { ServerConfig } from '../config/server-config.js'
import { NodeRestorer } from '../disaster/node-restorer.js'
import type { NodeId } from '../model/node-id.js'
import { FolderTestimonies } from '../node/identity/folder-testimony.js'
import { LoginRelay } from '../node/login-relay.js'
import type { Node } from '../node/node.js'
import { type ClusterStatusOwn, ClusterStatusReader } from '../node/operator/cluster-status.js'
import { ClusterVerifier } from '../node/operator/cluster-verifier.js'
import { checkFresh, notFresh } from '../node/operator/fresh-cluster.js'
import { heal, mustRestart } from '../node/operator/healing.js'
import { MembershipChanger } from '../node/operator/membership-changer.js'
import { StateExport } from '../node/operator/state-export.js'
import { compactAfter } from '../registry/blob/upkeep.js'
import type { GrpcTransport } from '../rpc/grpc-transport.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { ServerFolder } from './folder.js'
import { lastBackupIn } from './last-backup.js'
import { memberOf } from './node.js'
import type { KnownNodes } from './peers.js'
import type { StartupContext } from './startup.js'

/** Opens status, membership, verification, healing, export and restore, and answers the other members' questions about them. */
export function openOperatorServices(
  { config, parts, logger }: StartupContext,
  { identity, keys }: ServerFolder,
  { members, waiting }: Pick<KnownNodes, 'members' | 'waiting'>,
  transport: GrpcTransport,
  core: NodeCore,
  { clients, ...known }: Pick<ClusterStatusOwn, 'clients' | 'disk' | 'certificateUntilMs'>,
) {
  const { node, repair, blobFeed, context } = core
  const isRemembered = (id: NodeId) => identity.knownPeer(id) !== undefined
  const own: ClusterStatusOwn = {
    blobsMissing: () => repair.missing(),
    blobsLost: () => repair.lost(),
    blobsMissingAt: (index) => {
      // It fetches packages when they are asked for, so it lacks none, and never counts them.
      if (config.mirror === 'asked') return 0
      return blobFeed.toldIndex < index ? undefined : repair.missingAt(index)
    },
    remembers: () => members.others.map(({ id }) => id).filter(isRemembered),
    clientAddressOf: (id) => clientAddressOf(config, node, id),
    build: { versionMax: members.version.own, name: parts.build },
    versionInForce: () => members.version.inForce,
    // A former member is remembered, and cannot be added again.
    waiting: () => waiting.all.filter(({ id }) => !isRemembered(id)),
    clients: () => (config.tls.mode === 'off' ? undefined : clients()),
    ...known,
    lastBackup: lastBackupIn(config.dataFolder),
    isMirror: config.mirror !== undefined,
  }
  const status = new ClusterStatusReader(node, transport, own, nodeClock)
  status.serve()
  const folders = new FolderTestimonies(config.nodeId, identity, transport)
  folders.serve()
  const membership = new MembershipChanger({
    folders: {
      async handOn(before, next, promoted) {
        const untold = await folders.handOn(before, next, promoted)
        if (untold === undefined) await core.logDuties?.handOver(next)
        return untold
      },
    },
    node,
    transport,
    clock: nodeClock,
    logger,
    report: (id, index) => status.report(id, index),
    meet: async (member, deadlineMs) => keys.keyIn(member.id, await transport.meet(member, deadlineMs)),
    isRemembered,
  })
  membership.serve()
  const verifier = new ClusterVerifier({
    node,
    transport,
    log: core.log,
    blobs: {
      list: () => context.blobs.list(),
      holds: async (digest) => (await core.blobFiles.info(digest)) !== undefined,
      needs: (blob) => repair.needs(blob),
      repair: (digest) => repair.wanted([digest]),
      isComing: (digest) => repair.isComing(digest),
      verify: (digest) => context.blobs.verify(digest),
    },
    search: {
      appliedIndex: () => context.search.stats().appliedIndex,
      waitFor: (index, waitMs) => context.searchFeed.reach(index, waitMs),
      verify: () => context.searchFeed.verify(),
    },
    clock: nodeClock,
    random: nodeRandom,
  })
  verifier.serve()
  const restorer = openRestorer(config, node, parts.onReopen)
  return {
    status,
    membership,
    verifier,
    restorer,
    logins: new LoginRelay(nodeClock, { transport, ids: () => members.others.map(({ id }) => id) }),
    garbage: new GarbageRelay({
      transport,
      others: () => members.others.map(({ id }) => id),
      collect: (endedIndex) => compactAfter(context, endedIndex),
    }),
    export: new StateExport(node, () => core.holder.snapshot()),
    heal: () => heal(node, parts.onReopen),
    compactor: node.compactor,
    async stop() {
      await restorer.stop()
      await verifier.stop()
    },
  }
}

/** Returns the address at which clients reach a member, if this node knows it. Other members report their own. */
function clientAddressOf({ advertise, listen, members, nodeId }: ServerConfig, node: Node, id: NodeId) {
  const founder = members.find((each) => each.id === id)?.clientAddress
  if (id !== nodeId) return founder
  if (advertise.client !== undefined || founder !== undefined) return advertise.client ?? founder
  return reachableAddress(listen.client, [memberOf(node, id)?.address]) ?? listen.client
}

/** A backup can only be restored into a cluster of one member that holds nothing yet. */
function openRestorer(
  { nodeId, dataFolder, clusterToken, members }: ServerConfig,
  node: Node,
  reopen: (() => void) | undefined,
): NodeRestorer {
  const [self, ...others] = members
  if (self === undefined) return new NodeRestorer(notFresh(nodeId, 'joined an existing cluster'))
  if (others.length > 0) return new NodeRestorer(notFresh(nodeId, `is one of ${members.length} founders`))
  if (reopen === undefined) return new NodeRestorer(mustRestart(nodeId))
  return new NodeRestorer({
    nodeId,
    dataFolder,
    seed: { clusterToken, members: [{ id: self.id, address: self.peerAddress }] },
    checkFresh: (consistency) => checkFresh(node, consistency),
    end: () => node.stop(),
    reopen,
  })
}
