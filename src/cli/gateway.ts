import { once } from 'node:events'
import { hostname } from 'node:os'
import { fileURLToPath } from 'node:url'
import { Option } from 'commander'
import { aliasesSetting, readProxies, readPublicUrl } from '../config/gateway-setting.js'
import { loadGatewaySettings, loadTracingConfig } from '../config/server-config.js'
import { Refusal } from '../config/setting.js'
import type { Connect } from '../gateway/callers.js'
import { isUrl } from '../model/address.js'
import { assert } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import type { Logger } from '../runtime/logger.js'
import type { LogLevel } from '../runtime/pino-logger.js'
import type { SharedCache } from '../runtime/shared-cache.js'
import { StandardOutput } from '../runtime/standard-output.js'
import { letYoungGenerationGrow, releaseGarbage } from '../runtime/v8-tuning.js'
import { type AddCommand, example } from './add-command.js'
import type { CommandContext } from './command-context.js'
import { endSignals, endSoon } from './end-signal.js'
import type { FromGateway } from './gateway-process.js'
import { keepMemoryLow } from './start/memory-upkeep.js'
import { userConfigFile } from './user-folder.js'

/** After this time, the gateway gives back the memory that only its start needed. */
const SETTLE_MS = 1_000

interface GatewayCommandOptions {
  readonly listen: string
  readonly publicUrl?: string
  readonly aliases?: string
  readonly trustedProxies?: string
  readonly certificate?: string
  readonly packages?: string
  readonly cache?: string
  readonly certificateKey?: string
  readonly logLevel: LogLevel
  /** Waits until its node says that it may listen. Only a node sets it. */
  readonly preload?: boolean
  readonly config?: string
}

/** `ggen-market gateway` serves npm, cargo and the HTTP API until a signal stops it. */
export const gatewayCommand: AddCommand = (parent, context) => {
  parent
    .command('gateway')
    .description(
      'Serve npm, cargo and the HTTP API in front of a cluster. Stop it with Ctrl-C or SIGTERM.\n\n' +
        'A node starts one by itself if `listen.gateway` is set.',
    )
    .option('--listen <address>', 'Address for npm, cargo and the HTTP API', '127.0.0.1:7700')
    .option(
      '--public-url <url>',
      'Address that clients use. Lock files keep it. Default: localhost with the port',
    )
    .option('--aliases <list>', 'Further addresses to answer for, separated by commas')
    .option('--certificate <file>', 'Certificate for encrypted connections (PEM), read again when it changes')
    .option('--certificate-key <file>', 'Private key of the certificate (PEM)')
    .option(
      '--trusted-proxies <list>',
      'Addresses or networks of proxies whose X-Forwarded headers are trusted',
    )
    .option(
      '--packages <folder>',
      'Folder with the packages of a node on this machine, to read them from there',
    )
    .option('--cache <url>', 'Redis that gateways share as a cache, such as redis://10.0.0.5:6379')
    .option('--log-level <level>', 'Lowest level to log: debug, info, warn or error', 'info')
    .addOption(new Option('--preload').hideHelp())
    .addHelpText('after', example('gateway --listen 0.0.0.0:7700 --public-url https://packages.example.org'))
    .action((options, command) =>
      serveGateway(context(command), { ...options, config: command.optsWithGlobals().config }),
    )
}

async function serveGateway(context: CommandContext, options: GatewayCommandOptions): Promise<void> {
  const [{ Gateway }, pages, { GATEWAY_TIMES }, { clusterBuilder }, { createPinoLogger }, { nodeClock }] =
    await Promise.all([
      import('../gateway/gateway.js'),
      context.shell.loadPages?.(CONSOLE_FILES),
      import('../gateway/callers.js'),
      import('./registry-place.js'),
      import('../runtime/pino-logger.js'),
      import('../runtime/node-clock.js'),
    ])
  const { listen, publicUrl, trustedProxies } = options
  // The gateway keeps serving if nothing reads its log, or the log cannot be written.
  if (context.shell.stderr === process.stderr) StandardOutput.takeOver()
  const place = await context.clusterPlace()
  if (place.endpoints.some(isUrl))
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: '--endpoint',
      message: `a gateway needs nodes, but the configured registry is the URL ${place.endpoints.join(', ')}`,
      help: 'name the client addresses of the nodes: --endpoint 10.0.0.1:7401,10.0.0.2:7401',
    })
  const connect: Connect = (signer, protocol) => {
    const builder = clusterBuilder(place).withTimes(GATEWAY_TIMES)
    return (signer === undefined ? builder : builder.withIdentity(signer).withDoor(protocol)).build()
  }
  const logger = createPinoLogger({ level: options.logLevel, fields: { part: 'gateway' } })
  // A gateway has no state that an error could damage. Without this, one request could end those of everybody.
  const onStray = (error: unknown) => logger.error({ error }, 'uncaught error, the gateway continues')
  process.on('uncaughtException', onStray)
  using _ending = {
    [Symbol.dispose]() {
      process.off('uncaughtException', onStray)
      if (context.shell.stderr === process.stderr) endSoon()
    },
  }
  await using traces = await tracesOf(context, options, logger)
  await using certificates = await certificatesOf(options, logger)
  const {
    clientSecrets,
    aliases,
    cache: cacheAddress,
    drainMs,
  } = loadGatewaySettings(sourcesOf(context, options))
  await using cache = await cacheAt(cacheAddress, logger)
  await using gateway = await Gateway.start({
    mayListen: options.preload === true ? wordOfNode() : undefined,
    listen,
    publicUrl: publicUrl && checked('--public-url', publicUrl, readPublicUrl),
    aliases: options.aliases ? checked('--aliases', options.aliases, aliasesSetting.parse) : aliases,
    trustedProxies: trustedProxies && checked('--trusted-proxies', trustedProxies, readProxies),
    certificate: certificates && (() => certificates.certificate),
    packages: options.packages,
    clientSecrets,
    cache,
    connect,
    clock: nodeClock,
    logger,
    tracer: traces?.tracer,
    pages,
  })
  letYoungGenerationGrow()
  using _memory = keepMemoryLow()
  if (context.shell.stderr === process.stderr) setTimeout(releaseGarbage, SETTLE_MS).unref()
  // A node that preloads its gateway names the address itself.
  if (options.preload !== true)
    context.output.note(
      `npm: ${gateway.publicUrl}/npm/  cargo: sparse+${gateway.publicUrl}/cargo/index/  pip: ${gateway.publicUrl}/pypi/simple/`,
    )
  let state: FromGateway = 'listening'
  const tellNode = () => process.connected && process.send?.(state, () => {})
  // Only a node starts this process with a channel. Without its node, no transfer can finish.
  const orphaned = new Promise<void>((resolve) => {
    if (process.connected === false) resolve()
    process.once('disconnect', resolve)
  })
  // A second signal changes nothing: systemd and terminals signal both processes, and then the node signals this one.
  const signalled = new Promise<void>((resolve) => {
    for (const [signal] of endSignals(context.shell.env)) process.on(signal, () => resolve())
  })
  process.on('message', tellNode)
  tellNode()
  const drained = signalled.then(() => {
    state = 'stopping'
    tellNode()
    return gateway.drain(drainMs)
  })
  await Promise.race([orphaned, drained])
  // The channel would keep the process alive.
  if (process.connected) process.disconnect()
}

/** Resolves when the node says that its gateway may listen. If the node ends first, so does this process, which holds nothing yet. */
async function wordOfNode(): Promise<void> {
  const end = () => process.exit()
  if (!process.connected) end()
  process.once('disconnect', end)
  await once(process, 'message')
  process.off('disconnect', end)
}

/** Beside the bundle of the command line. */
const CONSOLE_FILES = fileURLToPath(new URL('../console', import.meta.url))

function sourcesOf({ shell }: CommandContext, { config: configFile, cache }: GatewayCommandOptions) {
  const { env, workFolder } = shell
  return { flags: { '--cache': cache }, env, configFile, workFolder, userConfigFile: userConfigFile(env) }
}

async function cacheAt(address: string | undefined, logger: Logger): Promise<SharedCache | undefined> {
  if (address === undefined) return undefined
  const [{ loadBackend }, { silentMetrics }] = await Promise.all([
    import('../server/load-backend.js'),
    import('../runtime/metrics.js'),
  ])
  const backend = await loadBackend(address, 'gateway.cache')
  assert(backend.openCache !== undefined, 'the setting takes caches alone')
  return backend.openCache({ logger, metrics: silentMetrics })
}

/** Starts to send traces if the settings name a collector. */
async function tracesOf(context: CommandContext, options: GatewayCommandOptions, logger: Logger) {
  const tracing = loadTracingConfig(sourcesOf(context, options))
  if (tracing === undefined) return undefined
  const { TraceExport } = await import('../runtime/tracing/trace-export.js')
  const traces = new TraceExport({ ...tracing, service: 'ggen-market-gateway', instance: hostname(), logger })
  // The clients of the gateway now add their calls.
  traces.register()
  return traces
}

async function certificatesOf(
  { certificate, certificateKey: key }: GatewayCommandOptions,
  logger: ReturnType<typeof import('../runtime/pino-logger.js').createPinoLogger>,
) {
  if (certificate === undefined && key === undefined) return undefined
  if (certificate === undefined || key === undefined)
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: certificate === undefined ? '--certificate' : '--certificate-key',
      message: 'a certificate and its key belong together',
      help: 'use --certificate and --certificate-key, or neither',
    })
  const [{ CertificateFiles }, { MemoryMetrics }] = await Promise.all([
    import('../server/certificate-files.js'),
    import('../runtime/memory-metrics.js'),
  ])
  return CertificateFiles.open(
    { certificate, key },
    { logger, metrics: new MemoryMetrics(), nowMs: Date.now },
  )
}

/** @throws CONFIG_INVALID */
function checked<T>(flag: string, text: string, read: (text: string) => T): T {
  try {
    return read(text)
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: flag,
      message: `${flag} ${error.what}`,
      help: error.help,
    })
  }
}
