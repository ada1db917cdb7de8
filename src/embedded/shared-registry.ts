import { DEFAULT_TIMES } from '../client/client-builder.js'
import { type ClientParts, callerParts } from '../client/client-parts.js'
import { closed } from '../client/client-refusals.js'
import { ClusterRegistry } from '../client/cluster/cluster-registry.js'
import { Endpoint, EndpointPool } from '../client/transport/endpoint.js'
import { NothingSent } from '../client/transport/retry.js'
import { type CallTimes, RpcClient } from '../client/transport/rpc-client.js'
import { Session } from '../client/transport/session.js'
import type { EmbeddedRegistry } from '../embedded.js'
import type { WatchEvent, WatchOptions } from '../interface/watch.js'
import { socketEndpoint } from '../model/address.js'
import { MarketplaceError } from '../model/error.js'
import { plainChannel } from '../rpc/peer-security.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { RegistrySocket } from './registry-socket.js'

/** A program that takes longer to accept a connection counts as stopped, until the next attempt. */
const CONNECT_MS = 2_000
/** How long to wait for the next attempt to connect if nobody listened at the last one. */
const LOOK_MS = 50
/** The registry is on this machine, so slow answers come from long work, which has no time limit in one process. */
const TIMES: CallTimes = { ...DEFAULT_TIMES, attemptMs: 60_000, readTotalMs: 60_000 }

/**
 * Opens the registry in this process, or resolves to undefined as soon as `connect` has reached the program that has it open.
 * @throws FOLDER_LOCKED if neither is possible in time
 */
export type Enter = (connect: () => Promise<'connected' | undefined>) => Promise<EmbeddedRegistry | undefined>

/**
 * A registry in a folder that several programs on this machine use. One of them has it open, and serves the others at a socket. If that
 * program ends, the next one with a call to make opens the registry and serves the rest. Calls that were cut off are repeated with
 * their request ids. They always go to the socket, even if the program itself has taken over.
 */
export class SharedRegistry implements EmbeddedRegistry {
  readonly #endpoint: HolderEndpoint
  readonly #served: ClientParts
  /** Set once this process has the registry open. New calls then need no socket. */
  #own: EmbeddedRegistry | undefined
  #entering: Promise<void> | undefined
  readonly #closing = new AbortController()

  private constructor(
    private readonly socket: RegistrySocket,
    private readonly enter: Enter,
  ) {
    this.#endpoint = new HolderEndpoint(socketEndpoint(socket.path), () => this.#enter())
    const pool = new EndpointPool([this.#endpoint], 0)
    const caller = new RpcClient(pool, new Session(), nodeClock, nodeRandom, TIMES)
    this.#served = {
      ...callerParts(caller, undefined),
      registry: new ServedRegistry(caller, this.#closing.signal),
    }
  }

  /** @throws what `enter` throws */
  static async open(socket: RegistrySocket, enter: Enter): Promise<SharedRegistry> {
    const shared = new SharedRegistry(socket, enter)
    try {
      await shared.#enter()
      return shared
    } catch (error) {
      await shared[Symbol.asyncDispose]()
      throw error
    }
  }

  get registry() {
    return (this.#own ?? this.#served).registry
  }

  get store() {
    return (this.#own ?? this.#served).store
  }

  get search() {
    return (this.#own ?? this.#served).search
  }

  get replication() {
    return (this.#own ?? this.#served).replication
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort()
    await this.#entering?.catch(() => {})
    await this.#own?.[Symbol.asyncDispose]()
    await this.#served.close()
    await this.socket[Symbol.asyncDispose]()
  }

  /** Makes sure that this process has the registry open, or is connected to the one that has. Calls wait for it together. */
  #enter(): Promise<void> {
    this.#entering ??= this.#enterOnce().finally(() => {
      this.#entering = undefined
    })
    return this.#entering
  }

  async #enterOnce(): Promise<void> {
    if (this.#own !== undefined) return
    this.#own = await this.enter(async () => {
      if (this.#closing.signal.aborted) throw closed()
      const isReached = await this.#endpoint.reaches(this.#endpoint.isDown ? LOOK_MS : CONNECT_MS)
      return isReached ? 'connected' : undefined
    })
  }
}

/** The registry of the program that has it open. Its watches end if this program closes its own. */
class ServedRegistry extends ClusterRegistry {
  constructor(
    caller: RpcClient,
    private readonly closing: AbortSignal,
  ) {
    super(caller)
  }

  override async *watch(options: WatchOptions = {}): AsyncGenerator<WatchEvent, void, undefined> {
    // A signal for each watch, because Node warns if one signal has many listeners.
    const signal = AbortSignal.any([this.closing, ...(options.signal === undefined ? [] : [options.signal])])
    yield* super.watch({ ...options, signal })
    if (options.signal?.aborted !== true) throw closed()
  }
}

/** The connection to the program that has the registry open, whichever it is. */
class HolderEndpoint extends Endpoint {
  #isClosed = false

  constructor(
    address: string,
    private readonly enter: () => Promise<void>,
  ) {
    super(address, plainChannel)
  }

  override async connected(): Promise<void> {
    if (this.#isClosed) throw new NothingSent(closed(), true)
    if (await this.reaches(0)) return
    try {
      await this.enter()
    } catch (error) {
      // It has waited long enough, so the call is not repeated.
      throw error instanceof MarketplaceError ? new NothingSent(error, true) : error
    }
    // If this process has taken over, it is not connected to itself yet.
    await super.connected(CONNECT_MS)
  }

  override close(): void {
    this.#isClosed = true
    super.close()
  }

  async reaches(waitMs: number): Promise<boolean> {
    try {
      await super.connected(waitMs)
      return true
    } catch (error) {
      if (error instanceof NothingSent) return false
      throw error
    }
  }
}
