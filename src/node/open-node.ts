import { keepsKeys, mayMembersChange } from '../access/approved-members.js'
import { assert } from '../model/assert.js'
import { isAccessChange } from '../model/command-codec.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { bootstrapState, type ClusterSeed, EMPTY_MARK } from '../raft/bootstrap.js'
import { encodeConfiguration } from '../raft/configuration.js'
import type { SnapshotMark } from '../raft/entry.js'
import type { RecoveredState } from '../raft/log.js'
import { Raft } from '../raft/raft.js'
import { reconcile } from '../raft/recovery.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import { pause } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'
import type { Tracer } from '../runtime/tracer.js'
import type { LogStore, RecoveredLog } from '../storage/log-store.js'
import type { StateFolders } from '../storage/state-folders.js'
import type { RetryIfFull } from '../storage/wal/retrying-files.js'
import { DiskWait } from './disk-wait.js'
import { FolderAdmission } from './identity/folder-admission.js'
import { type IdentityFolder, IncarnationRegistry } from './identity/incarnation-registry.js'
import { awaitIntroduction } from './identity/introduction.js'
import { type KnownMember, type MemberList, membersOf, removed } from './identity/member-list.js'
import { LeaseClock, readLeaseMs } from './lease-clock.js'
import { checkHistory, configurationsOf } from './log-history.js'
import { Node } from './node.js'
import type { NodeOptions } from './node-options.js'
import type { NodeParts } from './node-parts.js'
import { SnapshotTransfer } from './snapshot/snapshot-transfer.js'
import { StateHolder } from './state-holder.js'
import { WriteTraces } from './write/write-traces.js'

/** The log of a joining node. Its entries will come from the leader. */
const EMPTY_LOG: RecoveredLog = {
  hardState: { term: 0, vote: undefined, commit: 0 },
  mark: EMPTY_MARK,
  entries: [],
}
/** Pause before the cluster to join is asked for its members again. */
const ASK_AGAIN_MS = 3_000

/** How a node learns its first members, as long as its own log names none. */
export type Beginning =
  /** Founds a cluster. Each founding member gets the same seed, which determines entry 1 and the cluster id. */
  | { readonly type: 'found'; readonly seed: ClusterSeed }
  /** Joins an existing cluster. The log starts empty, and its entries come from the leader. */
  | { readonly type: 'join'; ask(): Promise<KnownCluster> }

/** A cluster, as described by one of its nodes. */
export interface KnownCluster {
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  readonly members: readonly KnownMember[]
}

export interface OpenNodeParts extends Runtime {
  readonly id: NodeId
  readonly beginning: Beginning
  /** This function keeps it up to date. The transport's handshake shows its index, and checks other nodes against it. */
  readonly members: MemberList
  /** Opens the log. If there is none, creates one that starts with `fresh`, or throws if `fresh` is undefined. */
  openLog(fresh: RecoveredLog | undefined, retryIfFull: RetryIfFull): Promise<LogStore>
  readonly folders: StateFolders
  readonly identity: IdentityFolder & { readonly historyId: HistoryId }
  /** Already listening. Its handshake shows `identity`, and checks other nodes against it (`checkIdentity`). */
  readonly transport: PeerTransport
  /** Absent if the node records no traces. */
  readonly tracer?: Tracer | undefined
  readonly options: NodeOptions
  readonly onFault?: (fault: MarketplaceError) => void
  /** Called repeatedly while the members do not count this node as one of them. */
  readonly onNotAMember?: () => void
  /** Called repeatedly, with advice for the operator, while too few members confirm this start. */
  readonly onUnconfirmed?: ((advice: string) => void) | undefined
  /** Whether to give up: ends the waits of an opening that is no longer wanted. */
  readonly stopped: () => boolean
}

export interface OpenedNode {
  readonly node: Node
  /** Driven by the node. Others may only read it. */
  readonly raft: Raft
  readonly log: LogStore
  readonly holder: StateHolder
  /** Continues to show this folder to members that were away. The caller stops it. */
  readonly admission: FolderAdmission
}

/**
 * Opens the log, waits until the members admit this folder, opens the state, and makes log and state consistent. Returns
 * the node without starting it.
 * @throws IDENTITY_LOST, MEMBER_REMOVED, STORAGE_CORRUPT, SHUTTING_DOWN; STATE_CORRUPT if the state is not usable and no
 *   member could send a good one
 */
export async function openNode(parts: OpenNodeParts): Promise<OpenedNode> {
  const { id, beginning, members, transport, clock, logger, options } = parts
  const fresh = beginning.type === 'found' ? bootstrapState(beginning.seed) : EMPTY_LOG
  const disk = new DiskWait(parts)
  const log = await parts.openLog(parts.identity.admitted ? undefined : fresh, (write) => disk.retry(write))
  const registry = new IncarnationRegistry(id, parts.identity, transport)
  const admission = new FolderAdmission(parts.identity, registry, clock, logger, options.admission)
  try {
    checkHistory(log.recovered, parts.identity.historyId, beginning.type === 'join')
    members.followHistory(parts.identity.historyId)
    registry.serve()
    awaitIntroduction({ transport, members, admission })
    const origin = await firstMembers(parts, log)
    await admission.begin(members.others)
    transport.setPeers(members.peers)
    if (members.configurationIndex === 0) askOn(parts, admission)
    if (members.heard.length > 0 && parts.identity.admitted) admission.introduce(members.heard)
    admission.onNotAMember(() => parts.onNotAMember?.())
    await admission.admit(parts.stopped, parts.onUnconfirmed)
    const holder = await openState(parts, log, disk)
    try {
      const recovered = await inStep(log, holder, parts.folders)
      const { node, raft } = makeNode(parts, { log, holder, disk }, recovered, admission, origin)
      admission.onRefused((refusal) => node.halt(refusal))
      return { node, raft, log, holder, admission }
    } catch (error) {
      await holder.close()
      throw error
    }
  } catch (error) {
    admission.stop()
    await log[Symbol.asyncDispose]()
    throw error
  }
}

/**
 * Fills the member list from the log. If the log names no members of this folder's history, asks the cluster to join.
 * @returns the answer of the cluster, if it was asked
 * @throws MEMBER_REMOVED if the log says that this node is no longer a member; CLUSTER_MISMATCH, SHUTTING_DOWN
 */
async function firstMembers(parts: OpenNodeParts, log: LogStore): Promise<KnownCluster | undefined> {
  const { members, id } = parts
  const { mark, hardState } = log.recovered
  const held = configurationsOf(log.recovered)
  for (const { index, configuration } of held)
    members.follow(configuration, index, index <= Math.max(hardState.commit, mark.index))
  if (members.leftOut) throw removed(id, id, members.configurationIndex)
  const newest = held.at(-1)?.configuration
  if (newest?.historyId === parts.identity.historyId) {
    // This matters only if the node stopped before its log had the entry that adds it.
    members.introduce(membersOf(newest))
    return undefined
  }
  assert(parts.beginning.type === 'join', 'the log of a founding member begins with a configuration')
  const cluster = await askUntilTold(parts, parts.beginning)
  members.introduce(cluster.members)
  return cluster
}

/** Asks the cluster to join until it answers. Its members may not be up yet, and this node can do nothing without them. */
async function askUntilTold(
  { logger, clock, stopped }: OpenNodeParts,
  { ask }: Extract<Beginning, { type: 'join' }>,
): Promise<KnownCluster> {
  for (;;) {
    try {
      return clusterToJoin(await ask())
    } catch (error) {
      if (!(error instanceof MarketplaceError) || !mayPass(error)) throw error
      logger.warn({ error: error.message }, 'the cluster to join does not answer yet')
    }
    if (stopped()) throw stoppedJoining()
    await pause(clock, ASK_AGAIN_MS)
  }
}

/**
 * Returns the cluster if it has members. Without them, this node could show its folder to no one and would never be
 * admitted.
 * @throws UNREACHABLE if it has none
 */
function clusterToJoin(cluster: KnownCluster): KnownCluster {
  if (cluster.members.length > 0) return cluster
  throw new MarketplaceError({
    reason: 'UNREACHABLE',
    message: 'the node that answered is waiting to join itself, and knows no members yet',
    help: 'this is retried automatically; name nodes that are members with --join',
  })
}

/** Keeps asking for the members until the log names this node, because they may change. */
function askOn(parts: OpenNodeParts, admission: FolderAdmission): void {
  const { beginning, members, transport, clock, logger, stopped } = parts
  const isOver = () => members.configurationIndex > 0 || stopped() || admission.over
  clock.after(ASK_AGAIN_MS, () => {
    if (beginning.type !== 'join' || isOver()) return
    beginning
      .ask()
      .then((cluster) => {
        if (isOver()) return
        members.introduce(clusterToJoin(cluster).members)
        admission.follow(members.others)
        transport.setPeers(members.peers)
      })
      .catch((error: unknown) =>
        logger.debug({ error: String(error) }, 'the cluster to join does not answer'),
      )
      .finally(() => askOn(parts, admission))
  })
}

function makeNode(
  parts: OpenNodeParts,
  { log, holder, disk }: Pick<NodeParts, 'log' | 'holder' | 'disk'>,
  recovered: RecoveredState,
  admission: FolderAdmission,
  origin: KnownCluster | undefined,
): Pick<OpenedNode, 'node' | 'raft'> {
  const { id, members, transport, folders, clock, logger } = parts
  const { options } = parts
  const { historyId } = parts.identity
  const isTroubled = () => node.isClockAlone
  const raft = new Raft(
    {
      id,
      electionTicks: options.electionTicks,
      heartbeatTicks: options.heartbeatTicks,
      priority: options.priority,
      lease: options.readLease ? new LeaseClock(clock, readLeaseMs(options), isTroubled) : undefined,
      random: (limit) => parts.random.below(limit),
      mayMembersChange: (before, next) => {
        // A joining node receives the entries up to a recovery, which no admin has approved.
        if (before.historyId !== historyId) return true
        // A running node never changes its history.
        if (next.historyId !== historyId) return false
        const approved = holder.machine.access?.members
        return keepsKeys(approved, before, next) && mayMembersChange(approved, before, next)
      },
      decidesMembers: isAccessChange,
      // Before a recovery, a lost member with the same id may have been the only voter.
      mayCampaign: (configuration) => configuration.historyId === historyId,
    },
    recovered,
  )
  members.version.follow(() => holder.machine)
  members.followState({
    commitIndex: () => raft.status().commit,
    invitedKey: (peer) => {
      const { configuration, access } = holder.machine
      // After a recovery, a lost member may come back with its id and a new key.
      if (configuration?.historyId !== historyId) return undefined
      return access?.members.find((member) => member.id === peer)?.publicKey
    },
  })
  const node: Node = new Node({
    id,
    raft,
    log,
    holder,
    folders,
    disk,
    transport,
    clock,
    logger,
    metrics: parts.metrics,
    traces: parts.tracer && new WriteTraces(parts.tracer, parts.clock),
    options,
    members,
    onMembers: () => admission.follow(members.others),
    ...(origin !== undefined && { origin }),
    ...(parts.onFault === undefined ? {} : { onFault: parts.onFault }),
  })
  return { node, raft }
}

/**
 * Opens the state in this folder. If it is damaged or ends before the log begins, it is first replayed from a complete
 * log, or else fetched from a member. This node takes no part until then.
 */
async function openState(parts: OpenNodeParts, log: LogStore, disk: DiskWait): Promise<StateHolder> {
  const mark = log.recovered.mark
  let trouble: string
  try {
    const holder = await StateHolder.open(parts.folders, disk, parts.clock)
    if (holder.machine.appliedIndex >= mark.index) return holder
    trouble = `it ends at index ${holder.machine.appliedIndex}, but the log begins after ${mark.index}`
    await holder.close()
  } catch (error) {
    if (!hasReason(error, 'STATE_CORRUPT')) throw error
    trouble = error.message
  }
  parts.logger.warn({ trouble }, 'the state of this node is not usable')
  if (mark.index === 0) {
    parts.logger.info({}, 'replaying the state from the whole log')
    const store = await parts.folders.createNext()
    await store[Symbol.asyncDispose]()
  } else {
    await fetchState(parts, mark, trouble)
  }
  await parts.folders.activateNext()
  return StateHolder.open(parts.folders, disk, parts.clock)
}

/** @throws STATE_CORRUPT if there is no other member */
async function fetchState(parts: OpenNodeParts, mark: SnapshotMark, trouble: string): Promise<void> {
  if (parts.members.peers.length === 0) throw onlyState(trouble)
  const { transport, folders, logger, clock, options } = parts
  const transfer = new SnapshotTransfer(
    {
      transport,
      folders,
      clock,
      logger,
      snapshot: () => Promise.reject(noState()),
      confirm: () => Promise.reject(noState()),
      onReceived: () => Promise.reject(noState()),
    },
    options.snapshots,
  )
  for (let round = 0; !parts.stopped(); round++) {
    for (const { id: peer } of parts.members.peers) {
      try {
        const fetched = await transfer.pull(peer, mark.index)
        logger.info({ from: peer, index: fetched.index }, 'fetched the state from a member')
        return
      } catch (error) {
        if (round % 20 === 0)
          logger.warn({ from: peer, error: String(error) }, 'no state from this member yet')
      }
    }
    await pause(clock, 500)
  }
  throw noState()
}

/**
 * Makes log and state consistent, whatever step a crash interrupted.
 * @throws STORAGE_CORRUPT if the end of the log is lost
 */
async function inStep(log: LogStore, holder: StateHolder, folders: StateFolders): Promise<RecoveredState> {
  const { appliedIndex, appliedTerm, configuration } = holder.machine
  const state: SnapshotMark = {
    index: appliedIndex,
    term: appliedTerm,
    configuration: configuration === undefined ? new Uint8Array(0) : encodeConfiguration(configuration),
  }
  const installing = await folders.installing()
  const reconciled = reconcile(log.recovered, state, installing)
  assert(reconciled.type !== 'state-lost', 'a state behind the log has already been replaced')
  if (reconciled.type === 'log-lost') throw logLost(log, appliedIndex)
  if (reconciled.type === 'reset-log') await log.reset(state)
  if (installing) await folders.installed()
  return reconciled.recovered
}

function logLost(log: LogStore, appliedIndex: number): MarketplaceError {
  const { file, offset } = log.recoveredEnd
  const lastIndex = log.recovered.entries.at(-1)?.index ?? log.recovered.mark.index
  return new MarketplaceError({
    reason: 'STORAGE_CORRUPT',
    message:
      `log file ${file} ends at offset ${offset} with entry ${lastIndex}, which does not fit the state: that holds the ` +
      `entries up to ${appliedIndex}. The end of the log was cut off or overwritten`,
    help:
      'this node may have lost entries that it acknowledged. Restore the original log file if you can. Otherwise stop the ' +
      'node, put its data folder aside, and add it again as a new member with an empty folder and a new node id. The other ' +
      'members are not affected while they have a majority',
    details: {
      file,
      offset: String(offset),
      lastIndex: String(lastIndex),
      appliedIndex: String(appliedIndex),
    },
  })
}

/** Whether a later request may succeed. */
function mayPass(error: MarketplaceError): boolean {
  return error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED' || error.code === 'ABORTED'
}

function stoppedJoining(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this node was stopped before a member of the cluster to join answered',
    help: 'start it again while a member is up',
  })
}

function onlyState(trouble: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'STATE_CORRUPT',
    message: `the state of this node is not usable, its log no longer holds all entries, and there is no other member to fetch a state from: ${trouble}`,
    help: 'keep a copy of the data folder, and restore a backup into an empty one: `ggen-market cluster restore`',
  })
}

function noState(): MarketplaceError {
  return new MarketplaceError({
    reason: 'STATE_CORRUPT',
    message: 'this node has no usable state, and no member has sent it one',
    help: 'start the other members; if none of them comes back, restore the cluster from a backup',
  })
}
