import {
  type ChannelCredentials,
  type ChannelOptions,
  type Client,
  connectivityState,
  InterceptingCall,
  type Interceptor,
} from '@grpc/grpc-js'
import { isLoopback, isSocketFile, isUrl } from '../../model/address.js'
import { CLUSTER_VERSION } from '../../model/command.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { NAMES_HEADER } from '../../model/names-header.js'
import type { ClusterId } from '../../model/node-id.js'
import { createServiceClient, type ServiceClients, serviceDefinition, targetOf } from '../../rpc/services.js'
import type { Clock } from '../../runtime/clock.js'
import type { Received } from '../../wire/message.js'
import { fromCallError, refusedPlainText, unreachable } from './call-error.js'
import { CallMultiplexer } from './call-multiplexer.js'
import type { CallerIdentity } from './caller-identity.js'
import { ClientTls } from './client-tls.js'
import type { ProgramTracer } from './program-tracer.js'
import { NothingSent } from './retry.js'
import { webClock } from './web-runtime.js'

/** The services of the client API, by their short names. */
export const SERVICES = {
  registry: 'ggen.marketplace.v1.RegistryService',
  store: 'ggen.marketplace.v1.PackageStoreService',
  search: 'ggen.marketplace.v1.SearchService',
  cluster: 'ggen.marketplace.v1.ClusterService',
  trust: 'ggen.marketplace.v1.TrustService',
  webhooks: 'ggen.marketplace.v1.WebhookService',
  upstreams: 'ggen.marketplace.v1.UpstreamService',
  advisories: 'ggen.marketplace.v1.AdvisoryService',
  inventory: 'ggen.marketplace.v1.InventoryService',
  policies: 'ggen.marketplace.v1.PolicyService',
  images: 'ggen.marketplace.v1.ImageService',
  transparency: 'ggen.marketplace.v1.TransparencyService',
} as const

export type NamedService = (typeof SERVICES)[keyof typeof SERVICES]

const CHANNEL_OPTIONS: ChannelOptions = {
  // grpc-js would wait up to two minutes between attempts to connect. A restarted node is back in one or two seconds.
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  // The same holds for looking up its name: in a container it comes back with another address.
  'grpc.dns_min_time_between_resolutions_ms': 1_000,
  'grpc.keepalive_time_ms': 20_000,
  'grpc.keepalive_timeout_ms': 10_000,
}

/** grpc-js keeps deadlines in 32-bit timers, and its servers first round them up to whole seconds. */
const DEADLINE_MS_MAX = 2 ** 31 - 1_000

/** Returns the deadline for grpc-js. Waits of more than 24 days get no deadline, since they overflow its timers. */
export function deadlineAfter(nowMs: number, waitMs: number): number {
  return waitMs > DEADLINE_MS_MAX ? Number.POSITIVE_INFINITY : nowMs + waitMs
}

/** A client's connection to one node, shared by all services. */
export class Endpoint {
  readonly #clients = new Map<NamedService, Client>()
  readonly #multiplexer: CallMultiplexer
  /** Asks this node for the id of its registry. Absent before the first call, and after a failure or a lost connection. */
  #lookup: Promise<void> | undefined

  constructor(
    readonly address: string,
    protected readonly credentials: ChannelCredentials,
    clock: Clock = webClock,
    protected readonly identity?: CallerIdentity | undefined,
    protected readonly tracer?: ProgramTracer | undefined,
    idleMs?: number | undefined,
  ) {
    this.#multiplexer = new CallMultiplexer(clock, tracer, idleMs)
  }

  get registry(): ServiceClients['ggen.marketplace.v1.RegistryService'] {
    return this.client('ggen.marketplace.v1.RegistryService')
  }

  get store(): ServiceClients['ggen.marketplace.v1.PackageStoreService'] {
    return this.client('ggen.marketplace.v1.PackageStoreService')
  }

  get search(): ServiceClients['ggen.marketplace.v1.SearchService'] {
    return this.client('ggen.marketplace.v1.SearchService')
  }

  get cluster(): ServiceClients['ggen.marketplace.v1.ClusterService'] {
    return this.client('ggen.marketplace.v1.ClusterService')
  }

  /** Resolves once the node is connected. @throws NothingSent if connecting fails or takes longer than `waitMs` */
  async connected(waitMs: number): Promise<void> {
    const channel = this.registry.getChannel()
    const deadline = deadlineAfter(Date.now(), waitMs)
    let before = channel.getConnectivityState(false)
    if (before !== connectivityState.READY) {
      this.#multiplexer.disconnected()
      this.#lookup = undefined
    }
    for (;;) {
      // This call can connect or fail at once, since channels to the same address share their connection. It returns
      // the state from before, and watching for a change from that state would miss the new one.
      channel.getConnectivityState(true)
      const state = channel.getConnectivityState(false)
      if (state === connectivityState.READY) return
      // Report only a new failure. If the channel had failed before, wait for its next attempt to connect.
      if (state === connectivityState.TRANSIENT_FAILURE && before !== state)
        throw this.#unconnected('no connection could be made')
      if (Date.now() >= deadline) throw this.#unconnected(`no connection within ${waitMs} ms`)
      await new Promise<void>((resolve) => channel.watchConnectivityState(state, deadline, () => resolve()))
      before = state
    }
  }

  /**
   * Resolves once calls can prove who makes them. A proof names its registry, so a client with a key first asks a connected node for that.
   * @throws NothingSent if the node fails, or does not answer within `waitMs`
   */
  async identified(waitMs: number): Promise<void> {
    const { identity } = this
    if (identity === undefined || identity.knowsRegistry) return
    this.#lookup ??= this.#lookUpRegistry(identity, waitMs)
    await this.#lookup
  }

  /** Whether the last attempt to connect failed and the next one has not started. */
  get isDown(): boolean {
    const registry = this.#clients.get('ggen.marketplace.v1.RegistryService')
    return registry?.getChannel().getConnectivityState(false) === connectivityState.TRANSIENT_FAILURE
  }

  /** SHA-256 of the certificate that the node showed last, in hex. Undefined on a connection in plain text. */
  get certificate(): string | undefined {
    const { credentials, address } = this
    return credentials instanceof ClientTls ? credentials.certificateAt(address) : undefined
  }

  /** Runs a unary call and returns its answer as a promise. */
  unary<T>(call: (callback: (error: Error | null, value?: T) => void) => unknown): Promise<T> {
    return new Promise((resolve, reject) => {
      call((error, value) => {
        const plain = refusedPlainText(error, this.address)
        if (plain !== undefined) reject(new NothingSent(plain, true))
        else if (error !== null || value === undefined) reject(fromCallError(error, this.address))
        else resolve(value)
      })
    })
  }

  close(): void {
    this.#multiplexer.close()
    for (const client of this.#clients.values()) client.close()
    this.#clients.clear()
  }

  #unconnected(why: string): NothingSent {
    const target = this.registry.getChannel().getTarget()
    const proxy = target === targetOf(this.address) ? undefined : target.replace(/^dns:/, '')
    const refused =
      this.credentials instanceof ClientTls ? this.credentials.failureAt(this.address) : undefined
    const error = unreachable(this.address, refused?.why ?? why, proxy, refused?.help)
    return new NothingSent(error, refused?.help !== undefined)
  }

  /** Returns the client of a service. It is made at the first use. */
  client<Name extends NamedService>(name: Name): ServiceClients[Name] {
    let client = this.#clients.get(name)
    if (client === undefined) {
      client = this.open(name)
      this.#clients.set(name, client)
    }
    return client as ServiceClients[Name]
  }

  protected open<Name extends NamedService>(name: Name): ServiceClients[Name] {
    const connection = { certificate: () => this.certificate }
    const interceptors = this.identity === undefined ? [] : [this.identity.interceptor(connection)]
    if (this.tracer !== undefined) interceptors.push(sendingTrace(this.tracer))
    const client = this.#create(name, interceptors)
    return this.#multiplexer.carry(client, serviceDefinition(name), this.identity !== undefined)
  }

  #create<Name extends NamedService>(name: Name, interceptors: Interceptor[]): ServiceClients[Name] {
    return createServiceClient(name, this.address, this.credentials, {
      ...CHANNEL_OPTIONS,
      // Addresses other than loopback go through the proxy of the environment, unless no_proxy lists them.
      'grpc.enable_http_proxy': isSocketFile(this.address) || isLoopback(this.address) ? 0 : 1,
      interceptors,
      callInvocationTransformer: (call) => {
        call.metadata.set(NAMES_HEADER, String(CLUSTER_VERSION))
        return call
      },
    })
  }

  async #lookUpRegistry(identity: CallerIdentity, waitMs: number): Promise<void> {
    const trust = this.#create('ggen.marketplace.v1.TrustService', [])
    const deadline = deadlineAfter(Date.now(), waitMs)
    try {
      const { clusterId } = await this.unary<Received<'WhoAmIResponse'>>((callback) =>
        trust.whoAmI({}, { deadline }, callback),
      )
      identity.met(clusterId as ClusterId)
    } catch (error) {
      // A node of an older release asks for no proof.
      if (hasReason(error, 'UNSUPPORTED')) return
      this.#lookup = undefined
      throw error instanceof MarketplaceError ? new NothingSent(error) : error
    } finally {
      trust.close()
    }
  }
}

/** Adds the header `traceparent` to each call that belongs to a trace. */
function sendingTrace(tracer: ProgramTracer): Interceptor {
  return (options, nextCall) => {
    const traceparent = tracer.traceparent()
    return new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        if (traceparent !== undefined) metadata.set('traceparent', traceparent)
        next(metadata, listener)
      },
    })
  }
}

/** The nodes of one cluster. Calls keep using the same node as long as it answers. */
export class EndpointPool {
  readonly #endpoints: readonly Endpoint[]
  #current: number

  /** @param first index of the first node to use; random, so that clients spread over the nodes */
  constructor(endpoints: readonly Endpoint[], first: number) {
    this.#endpoints = endpoints
    this.#current = first % endpoints.length
  }

  get size(): number {
    return this.#endpoints.length
  }

  /** Whether an endpoint is a URL, which can stand for several nodes. */
  get hasUrl(): boolean {
    return this.#endpoints.some(({ address }) => isUrl(address))
  }

  get current(): Endpoint {
    return this.#endpoints[this.#current] as Endpoint
  }

  /** Returns the node that shows a certificate, if there is one. A proof that names it counts only there. */
  async showing(certificate: string, waitMs: number): Promise<Endpoint | undefined> {
    const find = () => this.#endpoints.find((each) => each.certificate === certificate && !each.isDown)
    if (this.current.certificate === certificate) return this.current
    const unknown = this.#endpoints.filter((each) => each.certificate === undefined && !each.isDown)
    if (find() === undefined) await Promise.allSettled(unknown.map((each) => each.connected(waitMs)))
    return find()
  }

  /**
   * Moves on from a failed endpoint to the next one that is not down, if there is one. Does nothing if another call has
   * already moved on.
   */
  leave(endpoint: Endpoint): void {
    if (this.current !== endpoint) return
    const others = this.#endpoints.map((_, i) => (this.#current + 1 + i) % this.size).slice(0, -1)
    this.#current = others.find((at) => !this.#endpoints[at]?.isDown) ?? others[0] ?? this.#current
  }

  close(): void {
    for (const endpoint of this.#endpoints) endpoint.close()
  }
}
