import { isAddress, isWildcard } from '../model/address.js'
import type { DiskUse } from '../model/disk-use.js'
import { MarketplaceError } from '../model/error.js'
import { type NodeId, toNodeId } from '../model/node-id.js'
import { quoted } from '../model/quoted.js'
import type { LogCompactor } from '../node/log-compactor.js'
import type { LoginRelay } from '../node/login-relay.js'
import type { ClusterStatus, MemberStatus } from '../node/operator/cluster-status.js'
import type { ClusterVerifier } from '../node/operator/cluster-verifier.js'
import type { Healing } from '../node/operator/healing.js'
import type { MembershipChanger } from '../node/operator/membership-changer.js'
import type { MembershipRequest } from '../node/operator/membership-request.js'
import type { StateExport } from '../node/operator/state-export.js'
import type { MemberVerification } from '../node/operator/verification.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { LostPackages } from '../registry/blob/lost-packages.js'
import type { OtherCollectors } from '../registry/blob/upkeep.js'
import type { CallOptions, RegistryContext } from '../registry/context.js'
import { checkHistory } from '../registry/read-view.js'
import { registryUsage } from '../registry/usage/registry-usage.js'
import type { ClusterServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/ClusterService.js'
import { type Received, type Sent, toCount } from '../wire/message.js'
import { toBuffer } from '../wire/metadata-message.js'
import { readDemandFromMessage } from '../wire/request-options.js'
import { type ApiContext, cancellable, serverStream, unary } from './call.js'
import type { StreamLimits } from './call-limit.js'
import { quotaMethods } from './quota-methods.js'
import { type NodeRestorer, restoreMethod } from './restore-method.js'

/** The parts of a node that know the other members. */
export interface ClusterParts {
  readonly status: {
    read(): Promise<ClusterStatus>
    noteBackup?(): void
    readonly backupMs?: number | undefined
  }
  readonly membership: Pick<MembershipChanger, 'change' | 'transfer'>
  readonly export: Pick<StateExport, 'open'>
  readonly verifier: Pick<ClusterVerifier, 'run'>
  readonly heal: () => Healing
  readonly compactor: Pick<LogCompactor, 'now'>
  readonly restorer: NodeRestorer
  readonly logins: Pick<LoginRelay, 'finish' | 'find' | 'ssoTests'>
  /** Absent if the node has no members to ask. */
  readonly garbage?: OtherCollectors
}

/** Implements ggen.marketplace.v1.ClusterService: decodes requests, calls the node's parts, and encodes answers. */
export function clusterService(
  registry: RegistryContext,
  { status: cluster, membership, export: exported, verifier, heal, compactor, restorer }: ClusterParts,
  api: ApiContext,
  limits: StreamLimits,
): ClusterServiceHandlers {
  const { state } = registry
  const backedUp = (wallMs: number) =>
    api.metrics.gauge(
      'backup_timestamp_seconds',
      'When this node was last told that a backup is whole, in seconds since the epoch; 0 if never.',
      wallMs / 1_000,
    )
  backedUp(cluster.backupMs ?? 0)
  const lostPackages = new LostPackages(registry)
  const change = async (request: MembershipRequest, { deadlineMs }: CallOptions) => {
    const { changed, index, members } = await membership.change(request, deadlineMs)
    return {
      changed,
      index,
      historyId: state.historyId,
      members: members.map(({ id, address, voter }) => ({ id, peerAddress: address, voter })),
    }
  }
  return {
    ...quotaMethods(registry, api),
    GetUsage: cancellable(api, 'GetUsage', async (_request, options) => {
      const usage = await limits.usages.hold(() => registryUsage(registry, options))
      const { namespaces, formats, upstreams, retention, cacheLimit = null } = usage
      return {
        ...usage,
        historyId: state.historyId,
        cacheLimit,
        retention: [...retention],
        namespaces: [...namespaces],
        formats: [...formats],
        upstreams: [...upstreams],
      }
    }),
    Status: unary(api, 'Status', async (_request, { caller }) => {
      const isAnonymous = caller !== undefined && caller.known?.reads !== true
      if (isAnonymous && state.applied.access?.mode === 'private')
        return { historyId: state.historyId, clusterId: state.clusterId, configuration: {} }
      const status = await cluster.read()
      const lost = status.nodes.flatMap(({ report }) => report?.blobsLost?.first ?? [])
      return {
        index: state.status().appliedIndex,
        historyId: state.historyId,
        clusterId: state.clusterId,
        nodeId: state.nodeId,
        leader: status.leader ?? '',
        nodes: status.nodes.map((member) => memberToMessage(member, status.hashIndex)),
        configuration: status.configuration,
        clusterVersion: status.version,
        clockMs: status.clockMs,
        lostPackages: await lostPackages.names(lost, isAnonymous ? undefined : caller?.known?.holder),
        waiting: status.waiting.map(({ id, address }) => ({ id, peerAddress: address ?? '' })),
      }
    }),
    Backup: serverStream(
      api,
      'Backup',
      async function* (request, options) {
        if (!request.completed) return yield* sendState(state, exported, request, options)
        backedUp(api.clock.wallMs())
        cluster.noteBackup?.()
        yield { header: { clusterId: state.clusterId, historyId: state.historyId, nodeId: state.nodeId } }
      },
      (message: Sent<'BackupResponse'>) => (message.chunk instanceof Uint8Array ? message.chunk.length : 256),
      limits.backups,
    ),
    Verify: serverStream(
      api,
      'Verify',
      (request, options) => sendVerification(state, verifier, request, options),
      () => 4096,
      limits.verifications,
    ),
    Heal: unary(api, 'Heal', async () => {
      const { begun, fault } = heal()
      return { nodeId: state.nodeId, begun, fault: fault ?? '' }
    }),
    Restore: restoreMethod(state.nodeId, restorer, api, limits.restores),
    ReplicationLag: unary(api, 'ReplicationLag', async () => {
      const { leader, nodes } = await cluster.read()
      const commitIndex = Math.max(0, ...nodes.map(({ report }) => report?.commitIndex ?? 0))
      return {
        index: state.status().appliedIndex,
        historyId: state.historyId,
        commitIndex,
        leader: leader ?? '',
        members: nodes.map((member) => lagToMessage(member, commitIndex)),
      }
    }),
    Snapshot: unary(api, 'Snapshot', async () => {
      const cut = await compactor.now()
      return { ...cut, historyId: state.historyId, nodeId: state.nodeId }
    }),
    AddPeer: unary(api, 'AddPeer', async ({ id, peerAddress, move, unseen }, options) => {
      const member = { id: toMemberId(id, 'id'), address: toPeerAddress(peerAddress) }
      return change({ type: 'add', member, move, unseen }, options)
    }),
    PromotePeer: unary(api, 'PromotePeer', async ({ id, replacing }, options) => {
      const other = replacing === '' ? undefined : toMemberId(replacing, 'replacing')
      if (other === id) throw ownReplacement(id)
      return change({ type: 'promote', id: toMemberId(id, 'id'), replacing: other }, options)
    }),
    RemovePeer: unary(api, 'RemovePeer', async ({ id }, options) =>
      change({ type: 'remove', id: toMemberId(id, 'id') }, options),
    ),
    TransferLeadership: unary(api, 'TransferLeadership', async ({ to }, { deadlineMs }) =>
      membership.transfer(to === '' ? undefined : toMemberId(to, 'to'), deadlineMs),
    ),
  }
}

async function* sendState(
  state: ReplicatedState,
  exported: ClusterParts['export'],
  request: Received<'BackupRequest'>,
  options: CallOptions,
): AsyncGenerator<Sent<'BackupResponse'>, void, undefined> {
  const { historyId, consistency, minIndex } = readDemandFromMessage(request)
  if (historyId !== undefined) checkHistory(historyId, state.historyId, 'history_id')
  await using opened = await exported.open({ consistency, minIndex, deadlineMs: options.deadlineMs })
  const { clusterId, index, term, logTimeMs } = opened.header
  const header = {
    index,
    historyId: opened.header.historyId,
    clusterId,
    term,
    logTimeMs,
    nodeId: state.nodeId,
  }
  yield { header }
  for await (const chunk of opened.body) yield { chunk: toBuffer(chunk) }
}

async function* sendVerification(
  state: ReplicatedState,
  verifier: ClusterParts['verifier'],
  request: Received<'VerifyRequest'>,
  { caller }: CallOptions,
): AsyncGenerator<Sent<'VerifyResponse'>, void, undefined> {
  const { historyId } = state
  for await (const { index, done, ok, members } of verifier.run(
    toCount(request.bytesPerSecond, 'bytes_per_second'),
  ))
    yield {
      index,
      historyId,
      done,
      ok,
      nodes: members.map((each) => verificationToMessage(each, caller?.visibility?.seesAll === false)),
    }
}

/** Findings name packages, blobs and keys of the state. */
const HIDDEN_FINDING = {
  file: '',
  what: 'it is damaged; the details may name restricted packages',
  remedy: 'ask an admin to run `ggen-market cluster verify`',
}

function verificationToMessage(
  { id, report, trouble }: MemberVerification,
  hides: boolean,
): Sent<'NodeVerification'> {
  if (report === undefined) return { id, reachable: false, trouble: trouble ?? '' }
  const { findings, stateSha256, behind, ...counts } = report
  return {
    id,
    reachable: true,
    ...counts,
    stateSha256: stateSha256 ?? '',
    behind: behind ?? '',
    findings: findings.map(({ offset, ...finding }) => ({
      ...finding,
      ...(hides && HIDDEN_FINDING),
      ...(offset !== undefined && { offset }),
    })),
  }
}

/** @throws INVALID_ARGUMENT */
function toMemberId(id: string, field: string): NodeId {
  try {
    return toNodeId(id, field)
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    const { message, help } = error
    throw new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
  }
}

/** @throws INVALID_ARGUMENT */
function toPeerAddress(address: string): string {
  if (isAddress(address) && !isWildcard(address)) return address
  const why = isAddress(address) ? 'an address to listen on, which other nodes cannot reach' : 'not host:port'
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'peer_address',
    message: `${quoted(address)} is ${why}`,
    help: 'use the address on which the node listens for other members, such as 10.0.0.4:7501 or [fd00::4]:7501',
  })
}

function ownReplacement(id: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'replacing',
    message: `${id} cannot replace itself`,
    help: 'set `replacing` to the member to remove, or leave it empty',
  })
}

function memberToMessage(member: MemberStatus, hashIndex: number): Sent<'NodeStatus'> {
  const { id, address, peerAddress, voter, leaving, report, stateHash, trouble, clockAheadMs } = member
  const known = { id, address: address ?? '', peerAddress, voter, leaving }
  if (!member.reachable || report === undefined) return { ...known, reachable: false, trouble: trouble ?? '' }
  return {
    ...known,
    reachable: true,
    role: voter ? ROLES[report.role] : 'NODE_ROLE_LEARNER',
    term: report.term,
    commitIndex: report.commitIndex,
    appliedIndex: report.appliedIndex,
    stateHash: stateHash === undefined ? null : { index: hashIndex, hash: stateHash },
    blobsMissing: report.blobsMissing,
    blobsCounted: report.blobsCounted,
    blobsLost: report.blobsLost?.count ?? 0,
    fault: report.fault ?? '',
    clusterVersionMax: report.build?.versionMax ?? 0,
    build: report.build?.name ?? '',
    clients:
      report.clients === undefined
        ? null
        : { ...report.clients, plainTextFrom: [...report.clients.plainTextFrom] },
    ...(clockAheadMs !== undefined && { clockAheadMs }),
    disk: report.disk === undefined ? null : diskToMessage(report.disk),
    mirror: report.isMirror,
    startedMs: report.startedMs ?? 0,
    backupMs: report.backupMs ?? 0,
    certificateUntilMs: report.certificateUntilMs ?? 0,
  }
}

function diskToMessage({ reserveBytes, growthBytesPerDay, ...space }: DiskUse): Sent<'DiskUse'> {
  return {
    ...space,
    ...(reserveBytes !== undefined && { reserveBytes }),
    ...(growthBytesPerDay !== undefined && { growthBytesPerDay }),
  }
}

function lagToMessage(
  { id, voter, reachable, report }: MemberStatus,
  commitIndex: number,
): Sent<'MemberLag'> {
  if (!reachable || report === undefined) return { id, voter, reachable: false }
  const { appliedIndex, blobsMissing, blobsCounted } = report
  return { id, voter, reachable, entriesBehind: commitIndex - appliedIndex, blobsMissing, blobsCounted }
}

const ROLES = {
  leader: 'NODE_ROLE_LEADER',
  follower: 'NODE_ROLE_FOLLOWER',
  candidate: 'NODE_ROLE_CANDIDATE',
  'pre-candidate': 'NODE_ROLE_CANDIDATE',
} as const
