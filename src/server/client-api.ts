import { isClaimable } from '../access/access-store.js'
import type { ClusterParts } from '../api/cluster-service.js'
import { HealthService } from '../api/health.js'
import { addReflection } from '../api/reflection.js'
import { API_SERVER_OPTIONS, addServices } from '../api/services.js'
import { isLoopback, isWildcard } from '../model/address.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { CallerCheck } from '../registry/access/caller-check.js'
import { KeyUses } from '../registry/access/key-uses.js'
import type { RegistryContext } from '../registry/context.js'
import { type BoundServer, bindGrpcServer, createGrpcServer } from '../rpc/grpc-server.js'
import type { PortSecurity } from '../rpc/secure-port.js'
import { nodeClock } from '../runtime/node-clock.js'
import { backupKeyOf } from '../trust/backup-key.js'
import { CertificateFiles } from './certificate-files.js'
import { claimSecretOf } from './claim-secret.js'
import type { StartupContext } from './startup.js'

const SERVICES = [
  'RegistryService',
  'PackageStoreService',
  'SearchService',
  'ClusterService',
  'TrustService',
  'WebhookService',
  'UpstreamService',
  'AdvisoryService',
  'InventoryService',
  'PolicyService',
  'ImageService',
  'TransparencyService',
  'CallService',
].map((name) => `ggen.marketplace.v1.${name}`)

/** How the port for clients encrypts, and the certificate that it shows. */
export interface ClientSecurity {
  readonly security: PortSecurity
  readonly certificates?: CertificateFiles
}

/** Opens the port for clients. @throws PORT_IN_USE, CONFIG_INVALID */
export async function serveClients(
  startup: StartupContext,
  { security, certificates }: ClientSecurity,
  { node, context }: { readonly node: ReplicatedState; readonly context: RegistryContext },
  operator: ClusterParts,
  isReplaying?: () => boolean,
): Promise<BoundServer> {
  const { config, logger, metrics, tracer, closers } = startup
  const server = createGrpcServer({ receiveBytesMax: API_SERVER_OPTIONS['grpc.max_receive_message_length'] })
  const uses = closers.use('uses of keys', new KeyUses(context))
  closers.use('uses of cached versions', context.upstreamUses)
  const claimSecret = await claimSecretOf(config.dataFolder, !isClaimable(node.applied.access))
  const callers = new CallerCheck({
    backupKey: backupKeyOf(claimSecret).publicKey,
    uses,
    state: node,
    isMirror: context.isMirror,
    isReplaying,
    verifier: context.verifier,
    clock: nodeClock,
    certificates: () => certificates?.fingerprints ?? NONE,
    callsPerSecond: config.access.callsPerSecond,
  })
  closers.use('contact with a majority', callers.watchContact())
  const fault = () => node.status().fault
  const api = {
    nodeId: config.nodeId,
    fault,
    clock: nodeClock,
    logger,
    metrics,
    tracer,
    callers,
    claimSecret,
  }
  const calls = addServices(server, context, operator, api)
  const health = new HealthService(SERVICES, () => node.status().hasQuorum)
  health.addTo(server, api)
  addReflection(server, [...SERVICES, 'grpc.health.v1.Health'], api)
  const bound = await bindGrpcServer(server, security, config.listen.client, 'client API', 'listen.client')
  closers.add('client API', () => bound.stop(config.stop.graceMs))
  closers.add('streams of calls', async () => calls.stop())
  // Ends watches first: their clients reconnect to another node at once, and do not delay the stop.
  closers.add('watches', () => context.changes.stop())
  closers.add('health', () => health.close())
  return bound
}

/** Reads the certificate for clients. @throws CONFIG_INVALID if certificate or key cannot be used */
export async function clientSecurity({
  config,
  logger,
  metrics,
  closers,
}: StartupContext): Promise<ClientSecurity> {
  const { mode, files } = config.tls
  if (files === undefined) {
    const address = config.listen.client
    if (isWildcard(address) || !isLoopback(address))
      logger.warn(
        { address },
        'clients on other machines use plain text; set tls.mode to encrypt their connections',
      )
    return { security: {} }
  }
  const certificates = await CertificateFiles.open(files, { logger, metrics, nowMs: nodeClock.wallMs })
  closers.use('certificates', certificates)
  const security = {
    tls: {
      certificate: () => certificates.certificate,
      onFailed: (error: Error, from: string | undefined) =>
        logger.debug({ error, from }, 'a client could not agree on an encrypted connection'),
    },
    requireTls: mode === 'require',
  }
  return { security, certificates }
}

const NONE: ReadonlySet<string> = new Set()
