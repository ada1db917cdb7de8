import type { ClientDuplexStream } from '@grpc/grpc-js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Timer } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'
import type { Tracer } from '../runtime/tracer.js'
import { openExchange } from './exchange-method.js'
import type { ExchangeFrame, ExchangeFrame__Output } from './gen/ggen/raft/v1/ExchangeFrame.js'
import type { PeerServiceClient } from './gen/ggen/raft/v1/PeerService.js'
import type { GrpcTransportOptions } from './grpc-transport.js'
import { deliverBatch, MessageQueue } from './message-queue.js'
import { peerCertificate } from './peer-certificate.js'
import { createPeerChannel } from './peer-channel.js'
import { errorToSend, fromFailure, refusalFrom, toFailure } from './peer-failure.js'
import { acceptHello, toHello } from './peer-hello.js'
import { helloMsMax, type PeerTiming } from './peer-timing.js'
import type { Lane, MessageHandler } from './peer-transport.js'
import type { RefusalLog } from './refusal-log.js'

/** Time that a refused peer has to close the connection after it was sent the reason. */
const PARTING_MS = 500

/** Everything that all peer connections of a node share. */
export interface PeerParts
  extends Runtime,
    Required<
      Pick<GrpcTransportOptions, 'self' | 'security' | 'admit' | 'review' | 'onRefused' | 'onRefusalReport'>
    > {
  /** Called with each message of an admitted peer, whichever side opened the connection. */
  readonly deliver: MessageHandler
  readonly refusals: RefusalLog
  readonly tracer: Tracer | undefined
  readonly timing: PeerTiming
}

/**
 * Maintains this node's own connection to one peer for one lane. It also receives the messages that the peer sends over
 * it while it has no connection to this node. Each attempt to connect uses a new channel, so that it does not inherit
 * the back-off of the previous one.
 */
export class ExchangeLink {
  #attempt: Attempt | undefined
  /** Closes the connection to a peer that is being sent the reason for its refusal. */
  #part: () => void = () => {}
  #redial: Timer | undefined
  #failures = 0
  /** Attempts since the last connection that got no hello in time. Each doubles the time for the next one. */
  #timeouts = 0
  #lastTrouble = ''

  constructor(
    private readonly context: PeerParts,
    private readonly peer: NodeId,
    readonly address: string,
    private readonly lane: Lane,
    private readonly onChange: (connected: boolean) => void,
  ) {
    this.#dial()
  }

  /** Whether both sides have accepted the connection. */
  get connected(): boolean {
    return this.#attempt?.connected === true
  }

  /** Sends a message, after the handshake. If the handshake fails, drops the message, since it is outdated by then. */
  send(message: Uint8Array, traceparent: string | undefined): void {
    if (this.#attempt !== undefined) this.#attempt.queue.add(message, traceparent)
    else MessageQueue.drop(this.context.metrics, this.peer, this.lane, 1)
  }

  /** Ends the connection if the peer's key is known by now, and the other side has not shown it. */
  review(): void {
    const attempt = this.#attempt
    if (attempt?.connected !== true) return
    try {
      this.context.security.recognise(this.peer, attempt.certificate)
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      this.#lost(attempt, error)
    }
  }

  close(): void {
    this.#redial?.cancel()
    this.#part()
    if (this.#attempt !== undefined) this.#end(this.#attempt)
  }

  #dial(): void {
    const { self, security, clock, timing } = this.context
    const channel = createPeerChannel(this.address, security.channelTo(this.peer), timing)
    const stream = openExchange(channel)
    const helloMs = Math.min(timing.connectMs * 2 ** this.#timeouts, helloMsMax(timing))
    const giveUp = clock.after(helloMs, () => {
      this.#timeouts++
      this.#lost(attempt, new Error(`no hello within ${helloMs} ms`))
    })
    const queue = new MessageQueue(this.context.metrics, this.peer, this.lane, (frame, onWire) =>
      stream.write(frame, onWire),
    )
    const attempt: Attempt = { channel, stream, queue, giveUp, connected: false }
    this.#attempt = attempt
    stream.on('data', (frame: ExchangeFrame__Output) => {
      try {
        this.#receive(attempt, frame)
      } catch (error) {
        this.#lost(attempt, errorToSend(error, 'a stream of messages', this.context.logger))
      }
    })
    stream.on('error', (error) => this.#lost(attempt, error))
    stream.on('end', () => this.#lost(attempt, new Error('the peer ended the stream')))
    stream.write({ hello: { ...toHello(self, this.peer, this.lane), takesAnswers: true } })
  }

  #receive(attempt: Attempt, frame: ExchangeFrame__Output): void {
    if (this.#attempt !== attempt) return
    const certificate = peerCertificate(attempt.stream)
    if (frame.failure)
      return this.#lost(
        attempt,
        refusalFrom(this.context.security, this.peer, fromFailure(frame.failure), certificate),
      )
    if (attempt.connected && frame.batch) {
      return deliverBatch(frame.batch, this.peer, this.lane, this.context.deliver)
    }
    if (!frame.hello || attempt.connected) return this.#lost(attempt, new Error('unexpected frame'))
    try {
      this.context.admit({ ...acceptHello(frame.hello, this.context.self, this.peer), certificate })
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      return this.#lost(attempt, error, error)
    }
    attempt.connected = true
    attempt.certificate = certificate
    attempt.giveUp.cancel()
    this.#failures = 0
    this.#timeouts = 0
    this.#lastTrouble = ''
    const { peer, lane, address } = this
    this.context.logger.info({ peer, lane, address }, 'connected to peer')
    this.#gauge(1)
    this.onChange(true)
    attempt.queue.open()
  }

  /**
   * @param verdict this node's reason to refuse the peer. It is sent to the peer, which may not learn it from any other
   *   member.
   */
  #lost(attempt: Attempt, cause: Error, verdict?: MarketplaceError): void {
    if (this.#attempt !== attempt) return
    const wasConnected = attempt.connected
    // UNREACHABLE means that the peer or this node is still starting. That is not a refusal.
    const refused = cause instanceof MarketplaceError && cause.reason !== 'UNREACHABLE'
    this.#end(attempt, refused ? verdict : undefined)
    if (refused) this.context.onRefused(cause)
    const { timing, clock, random, logger } = this.context
    // Shorten the pause at random by up to half, so that peers that failed together do not reconnect together.
    const pauseMs = refused
      ? timing.refusedRetryMs
      : Math.min(timing.reconnectMaxMs, timing.reconnectMinMs * 2 ** Math.min(this.#failures, 16))
    this.#failures++
    this.#redial = clock.after(pauseMs - random.below(Math.floor(pauseMs / 2) + 1), () => this.#dial())
    const { peer, lane, address } = this
    const trouble = refused ? cause.message : 'unreachable'
    if (wasConnected || trouble !== this.#lastTrouble) {
      const what = refused
        ? 'connection to peer refused'
        : wasConnected
          ? 'connection to peer lost'
          : 'peer is unreachable'
      logger.warn({ peer, lane, address, cause: refused ? cause : cause.message }, what)
    }
    this.#lastTrouble = trouble
  }

  #end(attempt: Attempt, verdict?: MarketplaceError): void {
    this.#attempt = undefined
    attempt.giveUp.cancel()
    attempt.stream.on('error', () => {})
    attempt.queue.close()
    if (verdict === undefined) hangUp(attempt)
    else this.#tell(attempt, verdict)
    if (attempt.connected) {
      this.#gauge(0)
      this.onChange(false)
    }
  }

  #tell(attempt: Attempt, verdict: MarketplaceError): void {
    let parted = false
    const part = () => {
      if (parted) return
      parted = true
      late.cancel()
      hangUp(attempt)
    }
    const late = this.context.clock.after(PARTING_MS, part)
    this.#part = part
    attempt.stream.on('close', part)
    attempt.stream.on('end', part)
    attempt.stream.write({ failure: toFailure(verdict) })
    attempt.stream.end()
  }

  #gauge(value: number): void {
    const labels = { peer: this.peer, lane: this.lane }
    this.context.metrics.gauge('peer_connected', 'Whether the connection to a peer is up.', value, labels)
  }
}

function hangUp({ stream, channel }: Attempt): void {
  stream.cancel()
  channel.close()
}

interface Attempt {
  readonly channel: PeerServiceClient
  readonly stream: ClientDuplexStream<ExchangeFrame, ExchangeFrame__Output>
  readonly queue: MessageQueue
  readonly giveUp: Timer
  connected: boolean
  certificate?: Uint8Array | undefined
}
