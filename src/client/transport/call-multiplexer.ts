import {
  type CallOptions,
  type Client,
  type Metadata,
  type MethodDefinition,
  type ServiceDefinition,
  type ServiceError,
  status,
} from '@grpc/grpc-js'
import { METHOD_ACCESS, methodOfPath } from '../../access/method-access.js'
import type { Clock } from '../../runtime/clock.js'
import { CALL_BYTES_MAX, CALL_STREAM_TIMES, CallStream, callError, type StreamedCall } from './call-stream.js'
import type { ProgramTracer } from './program-tracer.js'

type Callback = (error: ServiceError | null, response?: unknown) => void
type UnaryArguments = [request: unknown, metadata: Metadata, options: CallOptions, callback: Callback]
type UnaryMethod = (...rest: UnaryArguments) => unknown

/**
 * Calls in quick succession that are made by themselves. The first stream of a process takes about 9 ms to open, and each
 * call over it saves 0.6 ms, so commands with few calls are faster without one.
 */
export const CALLS_ALONE_MAX = 16

/** Multiplexes unary calls to one node over one stream, which costs both sides far less than a gRPC call for each. */
export class CallMultiplexer {
  #stream: CallStream | undefined
  /** Whether the node has the service. Nodes of older releases do not. */
  #supported = true
  #lastMs = Number.NEGATIVE_INFINITY
  /** Calls since the last pause. */
  #succession = 0
  readonly #idleMs: number

  constructor(
    private readonly clock: Clock,
    private readonly tracer?: ProgramTracer | undefined,
    idleMs = 0,
  ) {
    this.#idleMs = Math.min(Math.max(idleMs, CALL_STREAM_TIMES.idleMs), CALL_STREAM_TIMES.lifeMs)
  }

  /**
   * Makes the unary methods of a service client go over the stream. Their signatures stay the same.
   * @param isKnown whether the client proves who it is. Then calls that an admin signs are made by themselves.
   */
  carry<Service extends Client>(client: Service, definition: ServiceDefinition, isKnown = false): Service {
    const methods = client as unknown as Record<string, UnaryMethod>
    for (const method of Object.values(definition)) {
      const { originalName: name = '' } = method
      const plain = methods[name]
      if (method.requestStream || method.responseStream || plain === undefined) continue
      const named = methodOfPath(method.path)
      if (isKnown && named !== undefined && METHOD_ACCESS[named] === 'administer') continue
      methods[name] = (...rest) => {
        // Calls without metadata or options are not made by this project's client.
        const streamed = rest.length === 4 ? this.#toStreamed(client, method, rest) : undefined
        if (streamed === undefined) return plain.apply(client, rest)
        return this.#open(client).call(streamed)
      }
    }
    return client
  }

  /** Called if there is no connection to the node. It can run another release when it is connected again. */
  disconnected(): void {
    this.#supported = true
    this.close()
  }

  /** Ends the stream once the calls under way have their answers. */
  close(): void {
    this.#stream?.retire()
  }

  /** Returns the call for the stream, or undefined if it is to be made by itself. */
  #toStreamed(
    client: Client,
    method: MethodDefinition<unknown, unknown>,
    [request, metadata, options, callback]: UnaryArguments,
  ): CarriedCall | undefined {
    const nowMs = this.clock.monotonicMs()
    this.#succession = nowMs - this.#lastMs > this.#idleMs ? 1 : this.#succession + 1
    this.#lastMs = nowMs
    // The stream has one caller, so a call with a proof of its own is made by itself.
    if (!this.#supported || metadata.get('authorization').length > 0) return undefined
    if (this.#succession <= CALLS_ALONE_MAX && this.#stream?.isOpen !== true) return undefined
    try {
      const bytes = method.requestSerialize(request)
      if (bytes.length > CALL_BYTES_MAX) return undefined
      const traceparent = this.tracer?.traceparent()
      return new CarriedCall(client, method, bytes, metadata, options, callback, traceparent)
    } catch {
      // The call by itself reports what is wrong with the message.
      return undefined
    }
  }

  #open(client: Client): CallStream {
    if (this.#stream?.isOpen === true) return this.#stream
    this.#stream?.retire()
    this.#stream = new CallStream(client, this.clock, this.#idleMs, (unanswered, error) => {
      if (error?.code === status.UNIMPLEMENTED) {
        this.#supported = false
        for (const call of unanswered) (call as CarriedCall).repeat()
        return
      }
      const broken = error ?? callError(status.UNAVAILABLE, 'the node ended the stream of calls')
      for (const call of unanswered) call.failed(broken)
    })
    return this.#stream
  }
}

/** A call of a service client on its way over the stream. */
class CarriedCall implements StreamedCall {
  readonly method: string
  readonly deadlineMs: number

  constructor(
    private readonly client: Client,
    private readonly definition: MethodDefinition<unknown, unknown>,
    readonly request: Buffer,
    private readonly metadata: Metadata,
    private readonly options: CallOptions,
    private readonly callback: Callback,
    readonly traceparent: string | undefined,
  ) {
    this.method = definition.path.slice(1)
    this.deadlineMs = Number(options.deadline ?? Number.POSITIVE_INFINITY)
  }

  answered(response: Buffer): void {
    let message: unknown
    try {
      message = this.definition.responseDeserialize(response)
    } catch (error) {
      // As grpc-js ends a call by itself.
      const why = error instanceof Error ? error.message : error
      return this.failed(callError(status.INTERNAL, `Response message parsing error: ${why}`))
    }
    this.callback(null, message)
  }

  failed(error: ServiceError): void {
    this.callback(error)
  }

  /** Makes the call by itself. */
  repeat(): void {
    const { path, responseDeserialize } = this.definition
    this.client.makeUnaryRequest(
      path,
      asIs,
      responseDeserialize,
      this.request,
      this.metadata,
      this.options,
      this.callback,
    )
  }
}

const asIs = (bytes: Buffer): Buffer => bytes
