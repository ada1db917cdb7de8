import type { Server } from '@grpc/grpc-js'
import type { CallService } from '../api/call-service.js'
import type { ClusterParts } from '../api/cluster-service.js'
import { API_SERVER_OPTIONS, addServices } from '../api/services.js'
import type { NodeCore } from '../compose/node-core.js'
import { MarketplaceError } from '../model/error.js'
import type { MemberList } from '../node/identity/member-list.js'
import { LoginRelay } from '../node/login-relay.js'
import { ClusterStatusReader } from '../node/operator/cluster-status.js'
import { createGrpcServer } from '../rpc/grpc-server.js'
import { noPeers } from '../rpc/no-peers.js'
import type { Logger } from '../runtime/logger.js'
import type { MetricsCollector } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'

/** What the services of a registry in a folder need. */
export interface ServedRegistry {
  readonly core: NodeCore
  readonly members: MemberList
  readonly logger: Logger
  readonly metrics: MetricsCollector
}

/**
 * Makes a server with the services of a node. Nothing checks who calls: as in this process, whoever can open the folder may do everything.
 * For the same reason there is no claim secret, so nobody can claim the registry.
 */
export function registryServer(served: ServedRegistry): {
  readonly server: Server
  readonly calls: CallService
} {
  const { core, logger, metrics } = served
  const server = createGrpcServer({ receiveBytesMax: API_SERVER_OPTIONS['grpc.max_receive_message_length'] })
  const api = { clock: nodeClock, logger, metrics }
  return { server, calls: addServices(server, core.context, clusterParts(served), api) }
}

/** The status is real. What only operators of nodes need is refused, because programs do not find it in this process either. */
function clusterParts({ core, members }: ServedRegistry): ClusterParts {
  const { node, repair, blobFeed } = core
  const status = new ClusterStatusReader(
    node,
    noPeers,
    {
      blobsMissing: () => repair.missing(),
      blobsLost: () => repair.lost(),
      blobsMissingAt: (index) => (blobFeed.toldIndex < index ? undefined : repair.missingAt(index)),
      remembers: () => [],
      clientAddressOf: () => undefined,
      build: { versionMax: members.version.own, name: undefined },
      versionInForce: () => members.version.inForce,
      clients: () => undefined,
      disk: () => undefined,
      isMirror: false,
      waiting: () => [],
    },
    nodeClock,
  )
  return {
    status: {
      async read() {
        const found = await status.read()
        // Its own address is made up, because the log needs one.
        return { ...found, nodes: found.nodes.map((each) => ({ ...each, peerAddress: '' })) }
      },
    },
    membership: { change: refuse, transfer: refuse },
    export: { open: refuse },
    verifier: { run: refuse },
    heal: refuse,
    compactor: { now: refuse },
    logins: new LoginRelay(nodeClock),
    restorer: { run: refuse },
  }
}

function refuse(): never {
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: 'this registry is a folder on one machine, and only nodes support this call',
    help: 'for a cluster of several members, run nodes with `ggen-market serve`',
  })
}
