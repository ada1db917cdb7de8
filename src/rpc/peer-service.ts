import type { ServerUnaryCall } from '@grpc/grpc-js'
import { AssertionFailure, assert } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import { quoted } from '../model/quoted.js'
import type { Tracer } from '../runtime/tracer.js'
import { AnswerStreams, type ExchangeStream } from './answer-streams.js'
import { CallBody } from './call-body.js'
import { type CalleeStream, CallStream, SourceFailed } from './call-stream.js'
import type { PeerParts } from './exchange-link.js'
import { asBuffer } from './frame-bytes.js'
import type { CallFrame__Output } from './gen/ggen/raft/v1/CallFrame.js'
import type { CallHeader__Output } from './gen/ggen/raft/v1/CallHeader.js'
import type { ExchangeFrame__Output } from './gen/ggen/raft/v1/ExchangeFrame.js'
import type { Hello__Output } from './gen/ggen/raft/v1/Hello.js'
import type { JoinRequest__Output } from './gen/ggen/raft/v1/JoinRequest.js'
import type { JoinResponse } from './gen/ggen/raft/v1/JoinResponse.js'
import type { JoinHandler } from './join-call.js'
import { deliverBatch } from './message-queue.js'
import { peerCertificate } from './peer-certificate.js'
import { errorToSend, fromFailure, toFailure, unreachable } from './peer-failure.js'
import { acceptHello, laneOf, type PeerHello, toHello } from './peer-hello.js'
import { helloMsMax } from './peer-timing.js'
import type { CallHandler, Lane, PeerCall, PeerReply } from './peer-transport.js'

/** Handles the streams and calls that other members open to this node. */
export class PeerService {
  readonly #procedures = new Map<string, CallHandler>()
  /** One callback per incoming message stream. It ends the stream if its peer is no longer admitted. */
  readonly #reviews = new Set<() => void>()
  readonly #answers: AnswerStreams
  /** Undefined until the node is open. */
  onJoin: JoinHandler | undefined

  constructor(
    private readonly context: PeerParts,
    private readonly checkCall: (from: NodeId, procedure: string) => void = () => {},
  ) {
    this.#answers = new AnswerStreams(context.metrics)
  }

  /**
   * Sends a message over a stream that the peer opened. Returns false if it opened none for this lane, or only one that
   * takes no answers.
   */
  answer(to: NodeId, lane: Lane, message: Uint8Array): boolean {
    return this.#answers.send(to, lane, message)
  }

  serve(procedure: string, handler: CallHandler): void {
    assert(!this.#procedures.has(procedure), () => `${procedure} is served already`)
    this.#procedures.set(procedure, handler)
  }

  /** Checks all admitted peers again, after a change of the members. A peer that is now refused receives the reason. */
  review(): void {
    for (const review of [...this.#reviews]) review()
  }

  exchange(stream: ExchangeStream): void {
    const { clock, timing, logger } = this.context
    // Once the stream is closed, it does not tell.
    const certificate = peerCertificate(stream)
    let from: NodeId | undefined
    let lane: Lane | undefined
    let review = () => {}
    const over = () => {
      giveUp.cancel()
      this.#reviews.delete(review)
      this.#answers.remove(stream)
    }
    const end = (error: MarketplaceError) => {
      over()
      stream.removeAllListeners('data')
      // Keep reading and discard the data, since an unread stream would never close.
      stream.resume()
      stream.write({ failure: toFailure(error) })
      stream.end()
    }
    const giveUp = clock.after(helloMsMax(timing), () => end(badFrame('no hello in time')))
    stream.on('error', (error) => logger.debug({ error, peer: from, lane }, 'incoming stream broke'))
    stream.on('end', () => {
      over()
      stream.end()
    })
    stream.on('close', over)
    const receive = (frame: ExchangeFrame__Output) => {
      if (from !== undefined && lane !== undefined && frame.batch) {
        return deliverBatch(frame.batch, from, lane, this.context.deliver)
      }
      if (from !== undefined && frame.failure) {
        over()
        stream.end()
        this.context.onRefusalReport(from, fromFailure(frame.failure))
        return
      }
      if (from !== undefined || !frame.hello) return end(badFrame('frame out of order'))
      lane = laneOf(frame.hello)
      if (lane === undefined) return end(badFrame('unknown lane'))
      const welcome = this.#welcome(frame.hello, certificate)
      if (welcome instanceof MarketplaceError) return end(welcome)
      giveUp.cancel()
      from = welcome.nodeId
      review = () => {
        const refusal = this.#reviewed(welcome)
        if (refusal !== undefined) end(refusal)
      }
      this.#reviews.add(review)
      stream.write({ hello: toHello(this.context.self, from, lane) })
      if (frame.hello.takesAnswers) this.#answers.add(from, lane, stream)
    }
    stream.on('data', (frame: ExchangeFrame__Output) => {
      try {
        receive(frame)
      } catch (error) {
        end(errorToSend(error, 'a stream of messages', logger))
      }
    })
  }

  async call(incoming: CalleeStream): Promise<void> {
    const { clock, timing } = this.context
    const certificate = peerCertificate(incoming)
    const stream = new CallStream(incoming, clock, timing.stallMs)
    try {
      const { hello } = await stream.next(helloMsMax(timing))
      if (!hello) throw badFrame('call without hello')
      const welcome = this.#welcome(hello, certificate)
      if (welcome instanceof MarketplaceError) throw welcome
      const from = welcome.nodeId
      await stream.write({ hello: toHello(this.context.self, from) })
      let frame: CallFrame__Output | undefined = await stream.next()
      while (frame !== undefined) {
        if (!frame.header) throw badFrame('call without header')
        // The members may have changed since the hello.
        const refusal = this.#reviewed(welcome)
        if (refusal !== undefined) throw refusal
        frame = (await this.#answer(stream, from, frame.header)) ? await stream.nextOrEnd() : undefined
      }
      stream.end()
    } catch (error) {
      this.#refuse(stream, error)
    }
  }

  async join(call: ServerUnaryCall<JoinRequest__Output, JoinResponse>): Promise<JoinResponse> {
    try {
      if (this.onJoin === undefined) throw unreachable(this.context.self.nodeId, 'it is still starting')
      return await this.onJoin(call.request, peerCertificate(call))
    } catch (error) {
      const refusal = errorToSend(error, 'Join', this.context.logger)
      this.context.refusals.add('a joining node', refusal)
      return { failure: toFailure(refusal) }
    }
  }

  /** Answers one call. Returns whether another one can follow on the stream. */
  async #answer(
    stream: CallStream,
    from: NodeId,
    { procedure, header, hasBody, traceparent, keepOpen }: CallHeader__Output,
  ): Promise<boolean> {
    const handler = this.#procedures.get(procedure)
    const labels = { procedure: handler === undefined ? 'unknown' : procedure }
    this.context.metrics.counter('peer_calls_total', 'Calls that peers made here.', 1, labels)
    if (handler === undefined) throw unknownProcedure(procedure)
    const refusal = this.#judged(from, () => this.checkCall(from, procedure))
    if (refusal !== undefined) throw refusal
    const body = hasBody ? this.#requestBody(stream, from, procedure) : undefined
    const call = body === undefined ? { header } : { header, body }
    const { tracer } = this.context
    let reply: Awaited<ReturnType<CallHandler>>
    try {
      // Members call each other all the time. Only what a client waits for belongs to a trace.
      reply = await (tracer === undefined || traceparent === ''
        ? handler(from, call)
        : serveTraced(tracer, traceparent, procedure, handler, from, call))
    } catch (error) {
      throw errorToSend(error, procedure, this.context.logger)
    }
    const answer = { header: asBuffer(reply.header), hasBody: reply.body !== undefined }
    const staysOpen = keepOpen && !answer.hasBody && (body?.isComplete ?? true)
    try {
      await stream.write({ header: { ...answer, keepOpen: staysOpen } })
    } catch (error) {
      await reply.body?.[Symbol.asyncIterator]().return?.()
      throw error
    }
    if (reply.body !== undefined) await stream.writeBody(reply.body, () => true)
    return staysOpen
  }

  #requestBody(stream: CallStream, from: NodeId, procedure: string): CallBody {
    const broken = (what: string, cause?: unknown) =>
      unreachable(from, `its call of ${procedure} was interrupted: ${what}`, cause)
    return new CallBody({
      next: () =>
        stream.next().catch((error: Error) => {
          throw broken(error.message, error)
        }),
      broken,
      // Keep the stream open, since the caller is still waiting for the answer.
      over: () => {},
    })
  }

  /** Returns the identity of a peer, or the reason to refuse it. */
  #welcome(hello: Hello__Output, certificate: Uint8Array | undefined): PeerHello | MarketplaceError {
    try {
      const accepted = { ...acceptHello(hello, this.context.self, undefined), certificate }
      return this.#judged(accepted.nodeId, () => this.context.admit(accepted)) ?? accepted
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      const { nodeId, startMarks } = this.context.self
      // A node can check an address and find itself there. Do not log that. A copy of its data folder has other marks.
      const isSelf = hello.nodeId === nodeId && hello.startMarks.at(-1) === startMarks.at(-1)
      if (!isSelf) this.context.refusals.add(hello.nodeId.slice(0, 64), error)
      return error
    }
  }

  #reviewed(hello: PeerHello): MarketplaceError | undefined {
    return this.#judged(hello.nodeId, () => this.context.review(hello))
  }

  /** Returns the refusal that a check throws, once it is logged and counted. */
  #judged(peer: NodeId, check: () => void): MarketplaceError | undefined {
    try {
      check()
      return undefined
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      this.context.refusals.add(peer, error)
      return error
    }
  }

  /** Ends a call with an error, if the caller can still receive it. */
  #refuse(stream: CallStream, thrown: unknown): void {
    const error = thrown instanceof SourceFailed ? thrown.cause : thrown
    const isOurs = error instanceof MarketplaceError || error instanceof AssertionFailure
    if (thrown instanceof SourceFailed || isOurs) {
      const failure = toFailure(errorToSend(error, 'the answer', this.context.logger))
      stream.write({ failure }).then(
        () => stream.end(),
        () => stream.cancel(),
      )
      return
    }
    // The stream broke or timed out, so the caller cannot receive an error.
    this.context.logger.debug({ error }, 'incoming call broke')
    stream.cancel()
  }
}

function serveTraced(
  tracer: Tracer,
  traceparent: string,
  name: string,
  handler: CallHandler,
  from: NodeId,
  call: PeerCall,
): Promise<PeerReply> {
  return tracer.enter({ name, kind: 'server' }, traceparent, () => handler(from, call))
}

function badFrame(what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    message: `peer protocol: ${what}`,
    help: 'this port is only for members of the cluster; clients use the address in listen.client',
  })
}

function unknownProcedure(procedure: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: `this node has no procedure ${quoted(procedure)}`,
    help: 'the node may still be starting, or run another release',
  })
}
