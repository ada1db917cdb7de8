import { type BackendCore, type BackendOptions, openBackendCore } from '../compose/backend-registry.js'
import { makeDataFolder } from '../compose/node-core.js'
import { reachableAddress } from '../config/advertised-address.js'
import type { ServerConfig } from '../config/server-config.js'
import { HttpServer } from '../gateway/http-server.js'
import { MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { pause } from '../runtime/clock.js'
import { Closers } from '../runtime/closers.js'
import { nodeClock } from '../runtime/node-clock.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { RunningServer } from '../server.js'
import { NodeKeyFile } from '../storage/node-key-file.js'
import { backendOperator } from './backend-operator.js'
import { clientSecurity, serveClients } from './client-api.js'
import { startEvictor } from './evictor.js'
import { readiness, withGateway } from './health.js'
import { startInventory } from './inventory.js'
import { loadBackend } from './load-backend.js'
import { npmSigner } from './npm-signer.js'
import { loadPlugins } from './plugins.js'
import { startPurger } from './purger.js'
import type { StartupContext } from './startup.js'
import { startWebhooks } from './webhooks.js'

/** Pause before stores that are away are asked again. */
const ASK_AGAIN_MS = 2_000

const NO_HISTORY = 'shared' as HistoryId

/**
 * Runs a node whose registry is in shared stores. What it keeps in its data folder it can make again.
 * @throws CONFIG_INVALID, UNREACHABLE, FOLDER_LOCKED, PORT_IN_USE, …
 */
export async function startOnBackends(
  startup: StartupContext,
  places: NonNullable<ServerConfig['backend']>,
): Promise<RunningServer> {
  const { config, parts, logger, metrics, closers } = startup
  const { nodeId, listen, advertise, dataFolder } = config
  const security = await clientSecurity(startup)
  let core: BackendCore | undefined
  const http = await HttpServer.listen({
    listen: listen.http,
    logger,
    metrics,
    ready: withGateway(
      async () =>
        core === undefined
          ? { ready: false, reasons: ['opening'], facts: { nodeId } }
          : readiness(core.context.state),
      parts,
    ),
  })
  closers.use('http', http)
  const backends = [
    await loadBackend(places.order, 'backend.order'),
    await loadBackend(places.bytes, 'backend.bytes'),
  ]
  await makeDataFolder(dataFolder)
  // Peers need no keys here. If the file is lost, later signatures have another key, and the registry keeps both.
  const keys = await NodeKeyFile.open(new NodeFileSystem(dataFolder), NO_HISTORY, nodeRandom)
  core = await openOnceReachable(
    {
      backends,
      signForNpm: npmSigner(keys.seed),
      folder: dataFolder,
      nodeId,
      facts: {
        address: advertise.client ?? reachableAddress(listen.client, []) ?? listen.client,
        build: parts.build,
      },
      logger,
      metrics,
      onFault: () => parts.onReopen?.(),
    },
    startup,
  )
  const { context } = core
  const { state } = context
  await loadPlugins(startup, context)
  startWebhooks(startup, context)
  startInventory(startup, context)
  startPurger(startup, state)
  startEvictor(startup, context)
  const operator = backendOperator(core, parts.onReopen)
  const bound = await serveClients(startup, security, { node: state, context }, operator)
  logger.info({ client: bound.address, http: http.address, build: parts.build }, 'serving')
  return {
    nodeId,
    client: bound.address,
    peer: '',
    http: http.address,
    listenLocally: (path) => bound.listenLocally(path),
    stop: () => closers.close(logger),
  }
}

/** A store that is away at the start may come back, as members of a cluster do. */
async function openOnceReachable(
  options: BackendOptions,
  { parts, logger, closers }: StartupContext,
): Promise<BackendCore> {
  for (;;) {
    const opened = new Closers()
    try {
      const core = await openBackendCore(options, opened)
      closers.add('backends', () => opened.close(logger))
      return core
    } catch (error) {
      await opened.close(logger)
      const mayPass = error instanceof MarketplaceError && error.code === 'UNAVAILABLE'
      if (!mayPass || parts.signal?.aborted) throw error
      logger.warn({ error: error.message }, 'a store of this registry does not answer yet')
    }
    await pause(nodeClock, ASK_AGAIN_MS)
  }
}
