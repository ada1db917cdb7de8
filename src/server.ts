import type { StoreCopier } from './blob/store-copier.js'
import type { NodeCore } from './compose/node-core.js'
import type { ServerConfig } from './config/server-config.js'
import { foundsOrJoins } from './join/found-or-join.js'
import { CLUSTER_VERSION } from './model/command.js'
import type { NodeId } from './model/node-id.js'
import { MemberList } from './node/identity/member-list.js'
import { PeerRefusals } from './node/identity/peer-refusals.js'
import { WaitingNodes } from './node/identity/waiting-nodes.js'
import type { BoundServer } from './rpc/grpc-server.js'
import { Closers } from './runtime/closers.js'
import { nodeClock } from './runtime/node-clock.js'
import { createPinoLogger } from './runtime/pino-logger.js'
import { PrometheusMetrics } from './runtime/prometheus-metrics.js'
import { takeStrayErrors } from './runtime/stray-errors.js'
import { startOnBackends } from './server/backend-node.js'
import { clientSecurity, serveClients } from './server/client-api.js'
import { DiskSpace } from './server/disk-space.js'
import { startEvictor } from './server/evictor.js'
import { type Exchange, startExchange } from './server/exchange.js'
import { openFolder } from './server/folder.js'
import { foundOrJoin } from './server/found-or-join.js'
import { serveHealth } from './server/health.js'
import { startInventory } from './server/inventory.js'
import { serveInvitations } from './server/invitations.js'
import { type MirrorAge, startMirror } from './server/mirror-age.js'
import { checkOwnAddress, openServerNode, replayWatch } from './server/node.js'
import { openOperatorServices } from './server/operator.js'
import { listenForPeers } from './server/peers.js'
import { loadPlugins } from './server/plugins.js'
import { startPurger } from './server/purger.js'
import type { ServerParts, StartupContext } from './server/startup.js'
import { openTieredStorage, startDiskLimit, startTieredStorage } from './server/tiered-storage.js'
import { openTracer } from './server/tracing.js'
import { startWebhooks } from './server/webhooks.js'

export { loadServerConfig, type ServerConfig } from './config/server-config.js'
export type { ServerParts } from './server/startup.js'

export interface RunningServer {
  readonly nodeId: NodeId
  /** Addresses that the server listens on: for clients, for the other members, and for health and metrics. */
  readonly client: string
  /** Empty if the node has no other members. */
  readonly peer: string
  readonly http: string
  /** Also takes clients at a socket file, in plain text. */
  listenLocally(path: string): Promise<void>
  /** Hands leadership over, ends calls, finishes what is in flight and closes everything. */
  stop(): Promise<void>
}

/**
 * Runs one whole node.
 * @throws FOLDER_LOCKED, FOLDER_FOREIGN, IDENTITY_LOST, PORT_IN_USE, NATIVE_MODULE_MISSING, STORAGE_CORRUPT, …
 */
export async function runServer(config: ServerConfig, parts: ServerParts = {}): Promise<RunningServer> {
  if (!foundsOrJoins(config)) return runNode(config, parts)
  const logger = parts.logger ?? createPinoLogger({ level: config.logLevel, fields: { node: config.nodeId } })
  return foundOrJoin(config, logger, parts.signal, (settled) => runNode(settled, parts))
}

async function runNode(config: ServerConfig, parts: ServerParts): Promise<RunningServer> {
  const logger = parts.logger ?? createPinoLogger({ level: config.logLevel, fields: { node: config.nodeId } })
  const closers = new Closers()
  try {
    const startup = { config, parts, logger, metrics: new PrometheusMetrics(), closers }
    const context = { ...startup, tracer: await openTracer(startup) }
    return await (config.backend === undefined ? start(context) : startOnBackends(context, config.backend))
  } catch (error) {
    await closers.close(logger)
    throw error
  }
}

/** Folder, peers, node, clients: each step needs the one before, and `closers` undoes them in reverse order. */
async function start(startup: StartupContext): Promise<RunningServer> {
  const { config, parts, logger, metrics, closers } = startup
  if (parts.ownsProcess) closers.add('stray errors', takeStrayErrors(logger, metrics))
  // A missing certificate ends the start before anything is written.
  const security = await clientSecurity(startup)
  const folder = await openFolder(startup)
  const space = closers.use('disk space', new DiskSpace(config.dataFolder, nodeClock))
  await space.read()
  const disk = () => space.last

  let core: NodeCore | undefined
  let clients: BoundServer | undefined
  const members = new MemberList(config.nodeId, CLUSTER_VERSION, folder.keys)
  const refusals = new PeerRefusals(config.nodeId, logger, parts.onWaiting)
  let copier: StoreCopier | undefined
  let mirror: MirrorAge | undefined
  const http = await serveHealth(startup, folder, refusals, () => core, {
    disk,
    copier: () => copier,
    mirror: () => mirror,
  })
  const waiting = new WaitingNodes(nodeClock)
  const transport = await listenForPeers(startup, folder, { members, waiting, refusals }, () => core)

  const behind = await openTieredStorage(startup, folder.identity.clusterId)
  let exchange: Exchange | undefined
  core = await openServerNode(startup, folder, members, transport, {
    behind,
    onUnconfirmed: (advice) => refusals.advise(advice),
    bring: async (digest) => exchange?.bring(digest) ?? false,
  })
  await loadPlugins(startup, core.context)
  const operator = openOperatorServices(startup, folder, { members, waiting }, transport, core, {
    clients: () => clients?.open,
    certificateUntilMs: () => security.certificates?.untilMs,
    disk,
  })
  core.start()
  closers.add('operator services', () => operator.stop())
  serveInvitations(startup, folder, members, transport, core, operator.membership)
  startWebhooks(startup, core.context)
  startInventory(startup, core.context)
  startPurger(startup, core.node)
  startEvictor(startup, core.context)
  if (behind !== undefined) copier = startTieredStorage(startup, core, behind)
  startDiskLimit(startup, core, behind)
  exchange = await startExchange(startup, core)
  if (config.mirror !== undefined) mirror = startMirror(startup, core.node)
  checkOwnAddress(startup, core.node, transport)

  const bound = await serveClients(startup, security, core, operator, replayWatch(core, folder))
  clients = bound
  const { address: client } = bound
  const peer = transport.address
  logger.info({ client, peer, http, build: parts.build }, 'serving')
  return {
    nodeId: config.nodeId,
    client,
    peer,
    http,
    listenLocally: (path) => bound.listenLocally(path),
    stop: () => closers.close(logger),
  }
}
