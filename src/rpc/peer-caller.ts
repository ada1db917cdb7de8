import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Timer } from '../runtime/clock.js'
import type { Tracer } from '../runtime/tracer.js'
import { CallBody } from './call-body.js'
import { CallStream, Silence, SourceFailed } from './call-stream.js'
import type { PeerParts } from './exchange-link.js'
import { asBuffer } from './frame-bytes.js'
import type { PeerServiceClient } from './gen/ggen/raft/v1/PeerService.js'
import { createPeerChannel } from './peer-channel.js'
import { deadlinePassed, fromFailure, refusalFrom, unreachable } from './peer-failure.js'
import { acceptHello, toHello } from './peer-hello.js'
import { helloMsMax, PEER_LIMITS } from './peer-timing.js'
import type { PeerCall, PeerReply } from './peer-transport.js'

/**
 * Makes calls to one peer, over a separate connection that is opened by the first call. Calls with a body reuse streams, because opening
 * one costs more than sending a small blob. Other calls ask for a hello, by which they notice soon that the peer hangs.
 */
export class PeerCaller {
  /** The channel for new calls. */
  #channel: PeerServiceClient | undefined
  /** When that channel was created. */
  #dialedMs = 0
  readonly #underWay = new Map<CallStream, PeerServiceClient>()
  /** Those of {@link #underWay} that wait for another call, until their timer ends. All are on the channel for new calls. */
  readonly #idle = new Map<CallStream, Timer>()
  #isPeerUp = false

  constructor(
    private readonly context: PeerParts,
    private readonly peer: NodeId,
    readonly address: string,
  ) {}

  /** @throws UNREACHABLE, DEADLINE, the error that the other side threw, or the error of the call's own body */
  call(procedure: string, call: PeerCall, deadlineMs: number): Promise<PeerReply> {
    const { tracer } = this.context
    if (tracer === undefined) return this.#call(procedure, call, deadlineMs)
    return this.#traced(tracer, procedure, call, deadlineMs)
  }

  /** Tells whether the connection for messages is up. It notices a lost peer much sooner than the one for calls. */
  peerChanged(isUp: boolean): void {
    this.#isPeerUp = isUp
    if (!isUp && this.#channel !== undefined) this.#retire(this.#channel)
  }

  #traced(tracer: Tracer, procedure: string, call: PeerCall, deadlineMs: number): Promise<PeerReply> {
    const facts = { name: procedure, kind: 'client', attributes: { 'ggen.peer': this.peer } } as const
    return tracer.step(facts, () => this.#call(procedure, call, deadlineMs, tracer.traceparent()))
  }

  async #call(
    procedure: string,
    call: PeerCall,
    deadlineMs: number,
    traceparent?: string,
  ): Promise<PeerReply> {
    const { clock, timing } = this.context
    const channel = this.#connection()
    const reused = call.body === undefined ? undefined : this.#reuse()
    const stream = reused ?? new CallStream(channel.call(), clock, deadlineMs)
    stream.silenceMs = deadlineMs
    this.#underWay.set(stream, channel)
    // A peer that is up may be busy or far away. A call to one that is down should fail soon.
    const helloMs = this.#isPeerUp ? helloMsMax(timing) : timing.connectMs
    let greeted = false
    try {
      if (reused === undefined) await this.#greet(stream, Math.min(deadlineMs, helloMs))
      greeted = true
      return await this.#converse(stream, procedure, call, traceparent)
    } catch (error) {
      this.#giveUp(stream)
      if (error instanceof SourceFailed) throw error.cause
      if (error instanceof MarketplaceError) throw error
      // An attempt to connect can hang for a long time. Later calls use a new channel instead of waiting for it.
      // But a peer that is up gets the whole time for a hello. Otherwise, calls with a short deadline would never get through a slow handshake.
      const mayYetConnect =
        this.#isPeerUp && error instanceof Silence && clock.monotonicMs() - this.#dialedMs < helloMs
      if (!greeted && !mayYetConnect) this.#retire(channel)
      throw this.#explain(error, procedure, greeted ? deadlineMs : undefined)
    }
  }

  /**
   * Checks which node answers, without calling a procedure.
   * @returns its certificate; undefined for plain text
   * @throws UNREACHABLE; CLUSTER_MISMATCH if another node answers; or the reason why the node refuses this one
   */
  async meet(deadlineMs: number): Promise<Uint8Array | undefined> {
    const { self, clock, security } = this.context
    const channel = this.#connection()
    const stream = new CallStream(channel.call(), clock, deadlineMs)
    this.#underWay.set(stream, channel)
    try {
      await stream.write({ hello: toHello(self, this.peer) })
      const frame = await stream.next(deadlineMs)
      if (frame.failure)
        throw refusalFrom(security, this.peer, fromFailure(frame.failure), stream.certificate)
      if (!frame.hello) throw new Error('unexpected frame')
      acceptHello(frame.hello, self, this.peer)
      return stream.certificate
    } catch (error) {
      throw error instanceof MarketplaceError ? error : this.#explain(error, 'hello', undefined)
    } finally {
      this.#giveUp(stream)
    }
  }

  close(): void {
    for (const stream of this.#underWay.keys()) this.#giveUp(stream)
    if (this.#channel !== undefined) this.#retire(this.#channel)
  }

  #connection(): PeerServiceClient {
    if (this.#channel !== undefined) return this.#channel
    const { security, timing, clock } = this.context
    this.#dialedMs = clock.monotonicMs()
    this.#channel = createPeerChannel(this.address, security.channelTo(this.peer), timing, timing.stallMs)
    return this.#channel
  }

  async #greet(stream: CallStream, limitMs: number): Promise<void> {
    const { self, admit, security } = this.context
    await stream.write({ hello: toHello(self, this.peer) })
    const frame = await stream.next(limitMs)
    if (frame.failure) throw refusalFrom(security, this.peer, fromFailure(frame.failure), stream.certificate)
    if (!frame.hello) throw new Error('unexpected frame')
    // A hello of another history ends a start, so the key comes first.
    security.recognise(this.peer, stream.certificate)
    admit({ ...acceptHello(frame.hello, self, this.peer), certificate: stream.certificate })
  }

  async #converse(
    stream: CallStream,
    procedure: string,
    call: PeerCall,
    traceparent: string | undefined,
  ): Promise<PeerReply> {
    const hasBody = call.body !== undefined
    const request = { procedure, header: asBuffer(call.header), hasBody, traceparent, keepOpen: hasBody }
    await stream.write({ header: request })
    const answer = stream.read()
    if (call.body === undefined) stream.end()
    else await this.#sendBody(stream, call.body, answer)
    const frame = await stream.within(answer)
    if (frame.failure) throw fromFailure(frame.failure)
    if (!frame.header) throw new Error('unexpected frame')
    const { header, keepOpen } = frame.header
    if (hasBody && keepOpen) {
      this.#keep(stream)
      return { header }
    }
    if (hasBody) stream.end()
    if (!frame.header.hasBody) {
      this.#ended(stream)
      return { header }
    }
    return { header, body: this.#replyBody(stream, procedure) }
  }

  #keep(stream: CallStream): void {
    const { idleCallStreamsMax, callStreamIdleMs } = PEER_LIMITS
    if (stream.isBroken) return this.#giveUp(stream)
    if (this.#underWay.get(stream) !== this.#channel || this.#idle.size === idleCallStreamsMax)
      return this.#release(stream)
    const expiry = this.context.clock.after(callStreamIdleMs, () => this.#release(stream))
    this.#idle.set(stream, expiry)
  }

  #reuse(): CallStream | undefined {
    for (const [stream, expiry] of this.#idle) {
      expiry.cancel()
      this.#idle.delete(stream)
      if (!stream.isBroken) return stream
      this.#giveUp(stream)
    }
    return undefined
  }

  /** Tells the peer that no more calls follow. */
  #release(stream: CallStream): void {
    stream.end()
    this.#ended(stream)
  }

  /** Sends the body until it ends or the answer arrives. A peer that answers early does not need the rest. */
  async #sendBody(
    stream: CallStream,
    body: AsyncIterable<Uint8Array>,
    answer: Promise<unknown>,
  ): Promise<void> {
    let answered = false
    const heard = answer.then(
      () => true,
      () => true,
    )
    heard.then(() => {
      answered = true
    })
    const sent = stream
      .writeBody(body, () => !answered)
      .catch((error: unknown) => {
        // If the stream broke, `answer` rejects as well, with the reason.
        if (error instanceof SourceFailed || error instanceof Silence) throw error
      })
    sent.catch(() => {})
    await Promise.race([sent, heard])
  }

  #replyBody(stream: CallStream, procedure: string): CallBody {
    return new CallBody({
      next: async () => {
        try {
          return await stream.next()
        } catch (error) {
          throw this.#explain(error, procedure, stream.silenceMs)
        }
      },
      broken: (what) => unreachable(this.peer, `the answer to ${procedure} was truncated: ${what}`),
      over: (early) => {
        if (early) this.#giveUp(stream)
        else this.#ended(stream)
      },
    })
  }

  /** @param deadlineMs undefined before the peer's hello: a timeout then means that the peer is unreachable */
  #explain(error: unknown, procedure: string, deadlineMs: number | undefined): MarketplaceError {
    if (error instanceof Silence && deadlineMs !== undefined) {
      return deadlinePassed(this.peer, procedure, deadlineMs)
    }
    return unreachable(this.peer, error instanceof Error ? error.message : String(error), error)
  }

  #giveUp(stream: CallStream): void {
    stream.cancel()
    this.#ended(stream)
  }

  #ended(stream: CallStream): void {
    const channel = this.#underWay.get(stream)
    this.#underWay.delete(stream)
    this.#idle.get(stream)?.cancel()
    this.#idle.delete(stream)
    if (channel !== undefined && channel !== this.#channel) this.#retire(channel)
  }

  /** Gives a channel no more calls, and closes it after its last one: a closed channel would end the others with its next ping. */
  #retire(channel: PeerServiceClient): void {
    if (this.#channel === channel) {
      for (const stream of this.#idle.keys()) this.#giveUp(stream)
      this.#channel = undefined
    }
    if (![...this.#underWay.values()].includes(channel)) channel.close()
  }
}
