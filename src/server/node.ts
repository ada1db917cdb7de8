import { join } from 'node:path'
import { type NodeCore, type NodeCoreOptions, openNodeCore } from '../compose/node-core.js'
import type { ServerConfig } from '../config/server-config.js'
import { JoinNotice } from '../join/join-notice.js'
import { tellIfMoved } from '../join/moved-notice.js'
import type { NodeId } from '../model/node-id.js'
import { type MemberList, membersOf } from '../node/identity/member-list.js'
import type { Node } from '../node/node.js'
import { NODE_DEFAULTS, type NodeOptions } from '../node/node-options.js'
import { NativeSolver } from '../resolver/native-solver.js'
import type { GrpcTransport } from '../rpc/grpc-transport.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { openNativeIndex } from '../search/native-index.js'
import { isInvitation } from '../trust/invitation-text.js'
import { parseWitnessKey } from '../trust/transparency/cosignature.js'
import type { ServerFolder } from './folder.js'
import type { StartupContext } from './startup.js'

/** How long a node tries to reach itself at the address that the cluster has for it. */
const MEET_SELF_MS = 5_000
/** Part of the delay until searches see a change that passes outside the index: changes are gathered, then the commit itself takes time. */
const BEFORE_COMMIT_MS = 150

/**
 * Opens log, state, packages and search.
 * @throws IDENTITY_LOST, NATIVE_MODULE_MISSING, STORAGE_CORRUPT, …
 */
export function openServerNode(
  { config, parts, logger, metrics, tracer, closers }: StartupContext,
  folder: ServerFolder,
  members: MemberList,
  transport: GrpcTransport,
  { behind, bring, onUnconfirmed }: Pick<NodeCoreOptions, 'behind' | 'bring' | 'onUnconfirmed'>,
): Promise<NodeCore> {
  const { nodeId, dataFolder, search } = config
  const waiting = new JoinNotice(config, transport.address, logger, parts.onWaiting)
  return openNodeCore(
    {
      nodeId,
      dataFolder,
      walSegmentBytes: config.wal.segmentBytes,
      behind,
      bring,
      mirror: config.mirror,
      leavesCopied: config.blobs.diskBytesMax > 0,
      diskWritesMax: config.blobs.diskWritesMax,
      node: nodeOptions(config),
      folder,
      beginning: folder.beginning,
      members,
      // The leader adds an invited node by itself.
      onNotAMember: () => isInvitation(config.joinToken) || waiting.tell(),
      onUnconfirmed,
      stopped: () => parts.signal?.aborted === true,
      transport,
      keys: {
        publicKey: folder.keys.publicKey,
        sign: (message) => folder.keys.sign(message),
        peerKey: (id) => members.keyOf(id),
      },
      witnesses: config.witnesses.map(({ url, key, private: mayBePrivate }) => ({
        ...parseWitnessKey(key),
        url,
        mayBePrivate,
      })),
      openSearch: (historyId) =>
        openNativeIndex(join(dataFolder, 'search'), historyId, {
          commitAfterMs: Math.max(search.commitMs - BEFORE_COMMIT_MS, 1),
        }),
      solver: new NativeSolver(),
      signForNpm: folder.signForNpm,
      stores: new Map(config.stores.map(({ name, folder: path }) => [name, new NodeFileSystem(path, true)])),
      logger,
      metrics,
      tracer,
    },
    closers,
  )
}

/** Tells the operator if the cluster looks for this node at an address where it does not listen. */
export function checkOwnAddress(
  { config, parts, logger }: StartupContext,
  node: Node,
  transport: GrpcTransport,
): void {
  const self = memberOf(node, config.nodeId)
  if (self === undefined || parts.isMoving) return
  const meet = () => transport.meet(self, MEET_SELF_MS)
  void tellIfMoved(
    { config, known: self.address, peerAddress: transport.address, meet, logger },
    parts.onWaiting,
  )
}

/** Returns whether the state is still older than this start, or than the entry that added this node. Once false, it stays so. */
export function replayWatch({ node, holder }: NodeCore, { beginning }: ServerFolder): () => boolean {
  const { commitIndex, id } = node.status()
  let isReplaying = true
  return () => {
    if (!isReplaying) return false
    const { appliedIndex, configuration } = holder.machine
    const isAdded =
      beginning.type === 'found' || (configuration && membersOf(configuration).some((each) => each.id === id))
    isReplaying = appliedIndex < commitIndex || !isAdded
    return isReplaying
  }
}

export function memberOf(node: Node, id: NodeId) {
  const { voters, learners } = node.status().raft.configuration
  return [...voters, ...learners].find((member) => member.id === id)
}

function nodeOptions({ raft, state, compaction, snapshots }: ServerConfig): NodeOptions {
  return {
    ...NODE_DEFAULTS,
    ...raft,
    compactEntries: compaction.entries,
    compactBytes: compaction.bytes,
    tailEntries: compaction.tailEntries,
    apply: { ...NODE_DEFAULTS.apply, gatherMs: state.flushMs },
    snapshots: { ...NODE_DEFAULTS.snapshots, ...snapshots },
  }
}
