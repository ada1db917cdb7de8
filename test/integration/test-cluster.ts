import { randomInt } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { credentials } from '@grpc/grpc-js'
import { DEFAULT_TIMES } from '../../src/client/client-builder.js'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { Endpoint, EndpointPool } from '../../src/client/transport/endpoint.js'
import { RpcClient } from '../../src/client/transport/rpc-client.js'
import { Session } from '../../src/client/transport/session.js'
import { webClock, webRandom } from '../../src/client/transport/web-runtime.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { loadServerConfig, type ServerConfig } from '../../src/config/server-config.js'
import { type Logger, silentLogger } from '../../src/runtime/logger.js'
import { type RunningServer, runServer } from '../../src/server.js'

const READY_MS = 30_000

/**
 * A node flushes committed entries when a read demands their index, or else after `state.flushMs`. The default of 25 ms hides most stale
 * reads after an acknowledged write, even on the node that acknowledged it. So every test node waits longer.
 */
const SLOW_FLUSH = { GGEN_MARKET_STATE_FLUSH_MS: '500' }
/** Each node fills a spare segment of its Raft log with zeros, which at 64 MiB would be most of what a test writes. */
const SMALL_LOG = { GGEN_MARKET_WAL_SEGMENT_BYTES: String(4 * 1024 * 1024) }
/** The lagging follower waits longer than a program takes to start. Its priority lets the others win elections. */
const LAGGING = { GGEN_MARKET_STATE_FLUSH_MS: '3000', GGEN_MARKET_RAFT_PRIORITY: '5' }

/**
 * Below the ephemeral ports, which any connection may take before the node listens. Each worker of vitest has its own range, and goes
 * through it in order, so that no port is given out twice.
 */
const PORTS = { first: 20_000, perWorker: 750, workers: 16 }
let portsTried = randomInt(PORTS.perWorker)

/** Ports that were free a moment ago. */
export async function freePorts(count: number): Promise<number[]> {
  const first = PORTS.first + (Number(process.env.VITEST_POOL_ID ?? 0) % PORTS.workers) * PORTS.perWorker
  const ports: number[] = []
  while (ports.length < count) {
    const port = first + (portsTried++ % PORTS.perWorker)
    const server = createServer()
    const isFree = await new Promise<boolean>((resolve, reject) => {
      server.once('error', (error: NodeJS.ErrnoException) =>
        error.code === 'EADDRINUSE' ? resolve(false) : reject(error),
      )
      server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
    })
    if (isFree) ports.push(port)
  }
  return ports
}

/** Waits for a condition, with a deadline. */
export async function eventually<T>(
  what: string,
  probe: () => Promise<T | undefined> | T | undefined,
  limitMs = READY_MS,
): Promise<T> {
  const deadline = Date.now() + limitMs
  for (;;) {
    const value = await probe()
    if (value !== undefined) return value
    if (Date.now() > deadline) throw new Error(`${what}: not within ${limitMs} ms`)
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

interface TestNode {
  config: ServerConfig
  server: RunningServer | undefined
  logger: Logger
}

/**
 * Whole nodes in this process, on free ports and folders of their own. All of them flush late, and one follower lags by seconds: see
 * {@link TestCluster.lagging}. A test that needs other times sets `GGEN_MARKET_STATE_FLUSH_MS` in `env`, for all nodes.
 */
export class TestCluster implements AsyncDisposable {
  readonly nodes: TestNode[]
  /**
   * Number of the follower that lags: the last founding member. It stores and acknowledges entries at once, but applies them only when a
   * read or a write on it needs them, or after three seconds. In a cluster of one, it is the only node, which just flushes late.
   */
  readonly lagging: number
  readonly #ended = new AbortController()
  readonly #waiting: Promise<unknown>[] = []

  private constructor(
    readonly folder: string,
    configs: readonly ServerConfig[],
  ) {
    this.nodes = configs.map((config) => ({ config, server: undefined, logger: silentLogger }))
    this.lagging = configs.length - 1
  }

  /** Not started yet. */
  static async make(
    count: number,
    flags: Record<string, string> = {},
    env: Record<string, string> = {},
  ): Promise<TestCluster> {
    const folder = await mkdtemp(join(tmpdir(), 'ggen-market-test-'))
    const ports = await freePorts(count * 3)
    const address = (i: number, kind: number) => `127.0.0.1:${ports[i * 3 + kind]}`
    const members = Array.from({ length: count }, (_, i) => `node-${i + 1}=${address(i, 1)},${address(i, 0)}`)
    const configs = members.map(
      (_, i) =>
        loadServerConfig({
          flags: {
            '--node-id': `node-${i + 1}`,
            '--data': join(folder, `node-${i + 1}`),
            '--cluster-token': 'integration tests',
            '--listen': address(i, 0),
            '--peer-listen': address(i, 1),
            '--http-listen': address(i, 2),
            '--member': members,
            ...flags,
          },
          env: { ...SLOW_FLUSH, ...SMALL_LOG, ...(i > 0 && i === count - 1 && LAGGING), ...env },
          workFolder: folder,
        }).config,
    )
    return new TestCluster(folder, configs)
  }

  static async start(
    count: number,
    flags: Record<string, string> = {},
    env: Record<string, string> = {},
  ): Promise<TestCluster> {
    const cluster = await TestCluster.make(count, flags, env)
    try {
      await Promise.all(cluster.nodes.map((_, i) => cluster.startNode(i)))
      await Promise.all(cluster.nodes.map((_, i) => cluster.ready(i)))
      return cluster
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
  }

  get endpoints(): string[] {
    return this.nodes.map(({ config }) => config.listen.client)
  }

  node(i: number): TestNode {
    const node = this.nodes[i]
    if (node === undefined) throw new Error(`no node ${i}`)
    return node
  }

  async startNode(i: number): Promise<void> {
    const node = this.node(i)
    node.server = await runServer(node.config, { logger: node.logger, signal: this.#ended.signal })
  }

  /**
   * A node with an empty folder that asks those there to be let in; it waits to be added.
   * @returns its number, and its start, which ends once it takes part
   */
  async join(
    id: string,
    through = this.endpoints,
    peerListen?: string,
    env: Record<string, string> = {},
  ): Promise<{ i: number; peer: string; started: Promise<void> }> {
    const [client, freePeer, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [
      string,
      string,
      string,
    ]
    const peer = peerListen ?? freePeer
    const flags = {
      '--node-id': id,
      '--data': join(this.folder, id),
      '--listen': client,
      '--peer-listen': peer,
      '--http-listen': http,
      '--join': through.join(','),
    }
    const { config } = loadServerConfig({
      flags,
      env: { ...SLOW_FLUSH, ...SMALL_LOG, ...env },
      workFolder: this.folder,
    })
    const i = this.nodes.push({ config, server: undefined, logger: silentLogger }) - 1
    const started = this.startNode(i)
    this.#waiting.push(started.catch(() => {}))
    return { i, peer, started }
  }

  async stopNode(i: number): Promise<void> {
    const { server } = this.node(i)
    this.node(i).server = undefined
    await server?.stop()
  }

  async ready(i: number): Promise<void> {
    const { http } = this.node(i).config.listen
    await eventually(`node ${i + 1} ready`, async () => {
      try {
        return (await fetch(`http://${http}/readyz`)).ok || undefined
      } catch {
        return undefined
      }
    })
  }

  /** A client of the nodes named, or of all. */
  client(...nodes: number[]): MarketplaceClient {
    const endpoints =
      nodes.length === 0 ? this.endpoints : nodes.map((i) => this.node(i).config.listen.client)
    return new MarketplaceBuilder().withCluster(endpoints).build()
  }

  /** What a client is made of; to be closed by closing its pool. */
  caller(): RpcClient {
    const endpoints = this.endpoints.map((address) => new Endpoint(address, credentials.createInsecure()))
    return new RpcClient(new EndpointPool(endpoints, 0), new Session(), webClock, webRandom, DEFAULT_TIMES)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort()
    await Promise.all(this.#waiting)
    await Promise.all(this.nodes.map((_, i) => this.stopNode(i)))
    await rm(this.folder, { recursive: true, force: true })
  }
}
