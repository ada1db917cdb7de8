import type { sendUnaryData } from '@grpc/grpc-js'
import { coreStep } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Runtime } from '../runtime/runtime.js'
import type { Tracer } from '../runtime/tracer.js'
import { ExchangeLink, type PeerParts } from './exchange-link.js'
import { peerServiceDefinition } from './exchange-method.js'
import { type BoundServer, bindGrpcServer, createGrpcServer } from './grpc-server.js'
import type { JoinHandler } from './join-call.js'
import { MessageQueue } from './message-queue.js'
import { PeerCaller } from './peer-caller.js'
import { FRAME_BYTES_MAX } from './peer-channel.js'
import { laneRefused, plainTextRefused, shuttingDown, unreachable } from './peer-failure.js'
import type { Admit, PeerHello } from './peer-hello.js'
import type { PeerSecurity } from './peer-security.js'
import { PeerService } from './peer-service.js'
import { completePeerTiming, farTiming, PEER_LIMITS, type PeerTiming } from './peer-timing.js'
import type {
  CallHandler,
  Lane,
  MessageHandler,
  PeerCall,
  PeerReply,
  PeerTransport,
} from './peer-transport.js'
import { RefusalLog } from './refusal-log.js'

export interface GrpcTransportOptions extends Runtime {
  /** Identity that this node sends to its peers. */
  readonly self: Omit<PeerHello, 'protocol'>
  /** Address for the peer service of this node, host:port. Port 0 picks a free port. */
  readonly listen: string
  readonly security: PeerSecurity
  /**
   * Checks the membership and incarnation of the other side. Called on both sides of a connection before anything is
   * delivered, after protocol version, cluster id and addressee have been checked.
   */
  readonly admit: Admit
  /** Throws why an admitted peer may not call a procedure. Default: it may call all. */
  readonly checkCall?: (from: NodeId, procedure: string) => void
  /** Whether to deliver a message of an admitted peer. Default: always. */
  readonly maySend?: (from: NodeId, lane: Lane) => boolean
  /** Checks admitted peers again at every `setPeers`. Default: no peer is disconnected. */
  readonly review?: Admit
  /**
   * Called for each refused handshake on a connection that this node opened, whichever side refused. Called again at
   * each retry.
   */
  readonly onRefused?: (refusal: MarketplaceError) => void
  /**
   * Called if a peer that this node admitted refuses this node, and again at each retry. The reason is not proven.
   */
  readonly onRefusalReport?: (from: NodeId, refusal: MarketplaceError) => void
  /** Records the calls between members. Absent if the node records no traces. */
  readonly tracer?: Tracer | undefined
  readonly timing?: Partial<PeerTiming>
  /** Whether this node may be far from all others. Default false. */
  readonly isFar?: boolean
}

/**
 * Connects members over gRPC, with two outgoing message streams and one connection for calls per peer. If there is no
 * outgoing stream to a peer, messages go over the streams that the peer opened to this node.
 */
export class GrpcTransport implements PeerTransport {
  readonly #context: PeerParts
  readonly #service: PeerService
  readonly #peers = new Map<NodeId, Peer>()
  #learners: ReadonlySet<NodeId> = new Set()
  /** The connections that {@link meet} has open. */
  readonly #meetings = new Set<PeerCaller>()
  readonly #onConnection: ((peer: NodeId, connected: boolean) => void)[] = []
  #closed = false

  private constructor(
    context: PeerParts,
    service: PeerService,
    private readonly handlers: MessageHandler[],
    private readonly server: BoundServer,
    private readonly isFar: boolean,
  ) {
    this.#context = context
    this.#service = service
  }

  /**
   * Starts listening. Connections to peers are opened once `setPeers` names them.
   * @throws PORT_IN_USE, CONFIG_INVALID
   */
  static async listen(options: GrpcTransportOptions): Promise<GrpcTransport> {
    const { self, security, admit, review = () => {}, clock, random, logger, metrics, tracer } = options
    const timing = completePeerTiming(options.timing)
    const onRefused = options.onRefused ?? (() => {})
    const onRefusalReport = options.onRefusalReport ?? (() => {})
    const handlers: MessageHandler[] = []
    const refusals = new RefusalLog(options)
    const deliver: MessageHandler = (from, lane, message, traceparent) => {
      if (options.maySend?.(from, lane) === false)
        return refusals.add(from, laneRefused(self.nodeId, from, lane))
      for (const handler of handlers) coreStep(() => handler(from, lane, message, traceparent))
    }
    const said = { onRefused, onRefusalReport, refusals, deliver }
    const parts = { clock, random, logger, metrics, tracer, timing }
    const context = { self, security, admit, review, ...said, ...parts }
    const service = new PeerService(context, options.checkCall)
    const server = createGrpcServer({
      receiveBytesMax: FRAME_BYTES_MAX,
      streamsMax: PEER_LIMITS.callsMax,
      // The member that connected pings often, and connects again. These pings only clear away what it left behind.
      keepaliveMs: Math.ceil(timing.stallMs / 3),
      keepaliveTimeoutMs: timing.stallMs,
    })
    server.addService(peerServiceDefinition(), {
      Exchange: (stream: Parameters<PeerService['exchange']>[0]) => service.exchange(stream),
      Call: (stream: Parameters<PeerService['call']>[0]) => service.call(stream),
      Join: (call: Parameters<PeerService['join']>[0], answer: sendUnaryData<unknown>) =>
        void service.join(call).then((response) => answer(null, response)),
    })
    const port = { ...security.port, onRefused: (from = '') => refusals.add(from, plainTextRefused()) }
    const bound = await bindGrpcServer(server, port, options.listen, 'peer service', 'listen.peer')
    return new GrpcTransport(context, service, handlers, bound, options.isFar === true)
  }

  /** Address that the node listens on, host:port. */
  get address(): string {
    return this.server.address
  }

  send(to: NodeId, lane: Lane, message: Uint8Array, traceparent?: string): void {
    const peer = this.#peers.get(to)
    if (peer?.isUp(lane) !== true && this.#service.answer(to, lane, message)) return
    if (peer !== undefined) peer.send(lane, message, traceparent)
    else MessageQueue.drop(this.#context.metrics, to, lane, 1)
  }

  onMessage(handler: MessageHandler): void {
    this.handlers.push(handler)
  }

  onConnection(handler: (peer: NodeId, connected: boolean) => void): void {
    this.#onConnection.push(handler)
  }

  async call(
    to: NodeId,
    procedure: string,
    call: PeerCall,
    options: { readonly deadlineMs: number },
  ): Promise<PeerReply> {
    const peer = this.#peers.get(to)
    if (peer === undefined) throw unreachable(to, 'this node does not know its address')
    return peer.caller.call(procedure, call, options.deadlineMs)
  }

  /**
   * Checks that a node answers at an address, which need not belong to a peer.
   * @returns the certificate of another node; undefined for plain text, and for this node itself
   * @throws CLUSTER_MISMATCH if another node answers; UNREACHABLE; SHUTTING_DOWN if this transport is closed meanwhile; or
   *   the reason why the node refuses this one
   */
  async meet(
    { id, address }: { id: NodeId; address: string },
    deadlineMs: number,
  ): Promise<Uint8Array | undefined> {
    const caller = new PeerCaller(this.#context, id, address)
    this.#meetings.add(caller)
    try {
      return await caller.meet(deadlineMs)
    } catch (error) {
      if (this.#closed) throw shuttingDown()
      // A node refuses callers that use its own id, with a CLUSTER_MISMATCH without `found`. So if this node calls its
      // own id and gets that answer, the address leads to this node itself.
      const isSelf = id === this.#context.self.nodeId && error instanceof MarketplaceError
      if (!isSelf || error.reason !== 'CLUSTER_MISMATCH' || error.details.found !== undefined) throw error
      return undefined
    } finally {
      this.#meetings.delete(caller)
      caller.close()
    }
  }

  serve(procedure: string, handler: CallHandler): void {
    this.#service.serve(procedure, handler)
  }

  /** Answers nodes that are no members yet. */
  serveJoins(handler: JoinHandler): void {
    this.#service.onJoin = handler
  }

  setPeers(peers: Parameters<PeerTransport['setPeers']>[0]): void {
    if (this.#closed) return
    this.#learners = new Set(peers.flatMap(({ id, voter }) => (voter === false ? id : [])))
    const wanted = new Map(peers.map((peer) => [peer.id, peer.address]))
    wanted.delete(this.#context.self.nodeId)
    for (const [id, peer] of this.#peers) {
      if (wanted.get(id) === peer.address) continue
      this.#peers.delete(id)
      peer.close()
    }
    for (const [id, address] of wanted) {
      if (!this.#peers.has(id)) this.#peers.set(id, this.#open(id, address))
    }
    for (const peer of this.#peers.values()) peer.review()
    this.#service.review()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true
    for (const peer of this.#peers.values()) peer.close()
    this.#peers.clear()
    for (const caller of this.#meetings) caller.close()
    await this.server.stop(0)
  }

  #open(id: NodeId, address: string): Peer {
    const { timing } = this.#context
    const isFar = () => this.isFar || this.#learners.has(id)
    const context = {
      ...this.#context,
      get timing() {
        return isFar() ? farTiming(timing) : timing
      },
    }
    return new Peer(context, id, address, (connected) => {
      for (const handler of this.#onConnection) coreStep(() => handler(id, connected))
    })
  }
}

/**
 * All connections to one peer. The forward lane is open only while the raft lane is connected, so that only one lane
 * keeps retrying if the peer is down.
 */
class Peer {
  readonly caller: PeerCaller
  readonly #raft: ExchangeLink
  #forward: ExchangeLink | undefined

  constructor(
    context: PeerParts,
    id: NodeId,
    readonly address: string,
    onConnection: (connected: boolean) => void,
  ) {
    this.caller = new PeerCaller(context, id, address)
    this.#raft = new ExchangeLink(context, id, address, 'raft', (connected) => {
      this.caller.peerChanged(connected)
      this.#forward?.close()
      this.#forward = connected ? new ExchangeLink(context, id, address, 'forward', () => {}) : undefined
      onConnection(connected)
    })
  }

  isUp(lane: Lane): boolean {
    return this.#raft.connected && (lane === 'raft' || this.#forward?.connected === true)
  }

  send(lane: Lane, message: Uint8Array, traceparent: string | undefined): void {
    const link = lane === 'raft' ? this.#raft : this.#forward
    link?.send(message, traceparent)
  }

  review(): void {
    this.#raft.review()
    this.#forward?.review()
  }

  close(): void {
    this.#raft.close()
    this.#forward?.close()
    this.caller.close()
  }
}
