import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ServerConfig } from '../config/server-config.js'
import { variableOf } from '../config/server-settings.js'
import { socketEndpoint } from '../model/address.js'
import type { RunningServer } from '../server.js'

/** Wait before the gateway is started again, doubled each time up to the maximum. */
const RESTART_MS = { min: 500, max: 30_000 } as const
/** A gateway that ran this long counts as healthy. */
const HEALTHY_MS = 60_000

/** A gateway that takes longer to answer its node is not ready. */
const PING_MS = 1_500
/** Even without time for transfers, answers on their way get this long. One of them may be that of the restore that reopens the node. */
const ANSWER_MS = 1_000
/** After its transfers, a gateway has this long to end. */
const CLOSE_MS = 3_000

/** What a gateway tells its node, by itself and after each ping. */
export type FromGateway = 'listening' | 'stopping'
type ToGateway = 'ping' | 'listen'

export interface GatewayProcessOptions {
  readonly config: ServerConfig
  readonly gateway: NonNullable<ServerConfig['gateway']>
  readonly env: Readonly<Record<string, string | undefined>>
  readonly note: (text: string) => void
}

/**
 * Runs `ggen-market gateway` beside a node, and again if it ends. It is a process of its own, because reading the body of a large npm publish
 * stops everything else in its process for longer than an election timeout. It ends with this process, however that ends.
 */
export class GatewayProcess {
  #socket = ''
  #child: ChildProcess | undefined
  /** Why it takes no requests. */
  #trouble: string | undefined = 'the gateway is starting'
  #restart: NodeJS.Timeout | undefined
  #waitMs: number = RESTART_MS.min
  #isStarted = false
  #isStopping = false

  constructor(private readonly options: GatewayProcessOptions) {}

  /** Lets the gateway load its code while the node starts. It listens only after {@link start}. */
  async preload(): Promise<void> {
    this.#socket = await socketFile(this.options.config.dataFolder)
    this.#launch()
  }

  async start(server: RunningServer): Promise<void> {
    this.#socket ||= await socketFile(this.options.config.dataFolder)
    // A node that was killed leaves its file behind.
    await rm(this.#socket, { force: true })
    await server.listenLocally(this.#socket)
    this.#isStarted = true
    clearTimeout(this.#restart)
    if (this.#child === undefined) this.#launch()
    else this.#child.send('listen' satisfies ToGateway, () => {})
  }

  /** Says why the gateway takes no requests; undefined if it does. */
  async trouble(): Promise<string | undefined> {
    const child = this.#child
    if (child === undefined || this.#trouble !== undefined) return this.#trouble
    const answered = once(child, 'message', { signal: AbortSignal.timeout(PING_MS) })
    child.send('ping' satisfies ToGateway, () => {})
    return answered.then(
      () => this.#trouble,
      () => this.#trouble ?? 'the gateway does not answer',
    )
  }

  /** @param drainMs time for its transfers to finish */
  async stop(drainMs: number): Promise<void> {
    this.#isStopping = true
    this.#trouble = 'the gateway is stopping'
    clearTimeout(this.#restart)
    const child = this.#child
    if (child === undefined) return
    const ended = new Promise((resolve) => child.once('exit', resolve))
    child.kill('SIGTERM')
    const cut = drainMs === 0 ? setTimeout(() => child.connected && child.disconnect(), ANSWER_MS) : undefined
    const late = setTimeout(() => child.kill('SIGKILL'), drainMs + CLOSE_MS)
    await ended
    clearTimeout(cut)
    clearTimeout(late)
  }

  #launch(): void {
    const { config, gateway, env, note } = this.options
    const { listen, publicUrl, trustedProxies } = gateway
    const { certificate, key } = config.tls.files ?? {}
    const given = {
      '--listen': listen,
      '--public-url': publicUrl,
      '--aliases': gateway.aliases.join(',') || undefined,
      '--trusted-proxies': trustedProxies,
      '--certificate': certificate,
      '--certificate-key': key,
      '--packages': join(config.dataFolder, 'blobs'),
      '--log-level': config.logLevel,
    }
    const flags = Object.entries(given).flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]))
    if (!this.#isStarted) flags.push('--preload')
    const beganMs = performance.now()
    const child = spawn(process.execPath, [...process.execArgv, process.argv[1] ?? '', 'gateway', ...flags], {
      // The channel closes with this process, and the gateway then ends.
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      env: {
        // Otherwise glibc keeps freed memory apart for each thread.
        MALLOC_ARENA_MAX: '2',
        ...env,
        GGEN_MARKET_ENDPOINTS: socketEndpoint(this.#socket),
        [variableOf('stop.drainMs')]: String(config.stop.drainMs),
        GGEN_MARKET_CA: 'off',
        // Other users of this machine can see flags.
        ...(gateway.clientSecrets && { [variableOf('gateway.clientSecrets')]: gateway.clientSecrets }),
        ...(gateway.cache && { [variableOf('gateway.cache')]: gateway.cache }),
        ...(config.tracing && {
          [variableOf('tracing.endpoint')]: config.tracing.endpoint,
          [variableOf('tracing.ratio')]: String(config.tracing.ratio),
        }),
      },
    })
    this.#child = child
    child.on('message', (message: FromGateway) => {
      if (!this.#isStopping) this.#trouble = message === 'listening' ? undefined : 'the gateway is stopping'
    })
    const onEnd = (how: string) => {
      if (this.#child !== child) return
      this.#child = undefined
      if (this.#isStopping) return
      this.#trouble = `the gateway ended (${how})`
      if (performance.now() - beganMs > HEALTHY_MS) this.#waitMs = RESTART_MS.min
      note(`${this.#trouble}; starting it again in ${this.#waitMs / 1_000} s`)
      this.#restart = setTimeout(() => this.#launch(), this.#waitMs)
      this.#waitMs = Math.min(this.#waitMs * 2, RESTART_MS.max)
    }
    child.once('exit', (code, signal) => onEnd(signal ?? `exit code ${code}`))
    // A process that could not be started does not exit.
    child.on('error', ({ message }) => child.pid === undefined && onEnd(message))
  }
}

/** Longest path of a socket file on every system, in bytes. */
const SOCKET_PATH_BYTES_MAX = 100

/** Returns where the node takes the connection of its gateway. Only the user of the node can use it. */
async function socketFile(dataFolder: string): Promise<string> {
  const path = join(dataFolder, 'gateway.sock')
  const isShort = Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX
  return isShort ? path : join(await mkdtemp(join(tmpdir(), 'ggen-market-')), 'gateway.sock')
}
