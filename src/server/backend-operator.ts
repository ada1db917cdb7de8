import type { ClusterParts } from '../api/cluster-service.js'
import type { BackendCore } from '../compose/backend-registry.js'
import { NodeRestorer } from '../disaster/node-restorer.js'
import { CLUSTER_VERSION } from '../model/command.js'
import { MarketplaceError } from '../model/error.js'
import { LoginRelay } from '../node/login-relay.js'
import type { MemberReport, MemberStatus } from '../node/operator/cluster-status.js'
import { notFresh } from '../node/operator/fresh-cluster.js'
import { heal } from '../node/operator/healing.js'
import { StateExport } from '../node/operator/state-export.js'
import { soleStatus } from '../node/sole-status.js'
import type { PresentNode } from '../order/presence.js'
import { nodeClock } from '../runtime/node-clock.js'

/** What operators can ask a node on shared stores. It has no members: nodes come and go without anybody's permission. */
export function backendOperator(
  { context: { state }, snapshot, presence }: BackendCore,
  reopen: (() => void) | undefined,
): ClusterParts {
  const report = (node: PresentNode): MemberReport => {
    const own = node.id === state.nodeId ? state.status() : undefined
    const { commitIndex, appliedIndex, fault } =
      own ?? soleStatus(node.id, node.index ?? 0, state.status().raft.configuration)
    return {
      role: node.id === presence?.first ? 'leader' : 'follower',
      term: 1,
      leader: presence?.first,
      commitIndex,
      appliedIndex,
      blobsMissing: 0,
      blobsCounted: true,
      blobsMissingAt: 0,
      remembers: [],
      clientAddress: node.address ?? '',
      fault: fault?.message,
      build: { versionMax: node.version ?? 0, name: node.build },
      clients: undefined,
      clockMs: undefined,
      disk: undefined,
      isMirror: false,
    }
  }
  const member = (node: PresentNode): MemberStatus => {
    const known = { id: node.id, address: node.address, peerAddress: '', voter: true, leaving: false }
    return node.isHere ? { ...known, reachable: true, report: report(node) } : { ...known, reachable: false }
  }
  return {
    status: {
      read: async () => ({
        leader: presence?.first,
        nodes: (presence?.nodes ?? []).map(member),
        waiting: [],
        hashIndex: state.status().appliedIndex,
        configuration: { index: 1, joint: false, committed: true },
        version: Math.min(state.applied.clusterVersion, CLUSTER_VERSION),
        clockMs: nodeClock.wallMs(),
      }),
    },
    membership: { change: refuse, transfer: refuse },
    export: new StateExport(state, snapshot),
    verifier: { run: refuse },
    heal: () => heal(state, reopen),
    logins: new LoginRelay(nodeClock),
    compactor: { now: refuse },
    restorer: new NodeRestorer(notFresh(state.nodeId, 'keeps its registry in shared stores')),
  }
}

function refuse(): never {
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    message:
      'the nodes of this registry share their stores, so it has no members to change, verify or compact',
    help: 'start or stop nodes as you like, and check the shared stores with their own tools',
  })
}
