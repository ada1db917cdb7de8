import { type Client, type ClientDuplexStream, Metadata, type ServiceError, status } from '@grpc/grpc-js'
import { LIMITS } from '../../model/limit.js'
import type { Call } from '../../rpc/gen/ggen/marketplace/v1/Call.js'
import type { CallAnswer__Output } from '../../rpc/gen/ggen/marketplace/v1/CallAnswer.js'
import type { CallsRequest } from '../../rpc/gen/ggen/marketplace/v1/CallsRequest.js'
import type { CallsResponse__Output } from '../../rpc/gen/ggen/marketplace/v1/CallsResponse.js'
import { serviceDefinition } from '../../rpc/services.js'
import type { Clock, Timer } from '../../runtime/clock.js'
import { DETAILS_KEY } from '../../wire/error-details.js'

export const CALL_STREAM_TIMES = {
  /** By default, a stream without calls for this long is ended. An open stream keeps the process from exiting. */
  idleMs: 50,
  /** A stream takes calls for this long. Whoever makes them proves it when the stream is opened, and a proof counts for five minutes. */
  lifeMs: 2 * 60_000,
  /** Time that the node has to end a stream after the client ended its side. */
  partingMs: 1_000,
} as const

/** Calls in one message. The node refuses more. */
const CALLS_MAX = 1_024
/** Bytes after which a message is sent and another one begins. Each call has at most this much too. */
export const CALL_BYTES_MAX = 64 * 1024

/** A call as the stream takes it: encoded, and with what is done with its answer. */
export interface StreamedCall {
  /** Full name of the method, as in `ggen.marketplace.v1.RegistryService/Get`. */
  readonly method: string
  readonly request: Buffer
  /** Wall time, or `Infinity`. */
  readonly deadlineMs: number
  readonly traceparent?: string | undefined
  answered(response: Buffer): void
  failed(error: ServiceError): void
}

/** One stream of calls to a node, from its opening to its end. */
export class CallStream {
  readonly #stream: ClientDuplexStream<CallsRequest, CallsResponse__Output>
  readonly #pending = new Map<number, StreamedCall>()
  /** First parts of long responses. */
  readonly #parts = new Map<number, Buffer[]>()
  #unsent: Call[] = []
  #sequence = 0
  #flushing = false
  #full = false
  #state: 'open' | 'retired' | 'ended' = 'open'
  /** When the last call was made or answered. */
  #usedMs: number
  readonly #openedMs: number
  #timer: Timer | undefined
  #timerAtMs = Number.POSITIVE_INFINITY

  /**
   * @param onEnd called once the stream has ended, with the calls that got no answer. `undefined`: the node ended it
   *   properly.
   */
  constructor(
    client: Client,
    private readonly clock: Clock,
    private readonly idleMs: number,
    private readonly onEnd: (unanswered: readonly StreamedCall[], error: ServiceError | undefined) => void,
  ) {
    const { path, requestSerialize, responseDeserialize } = serviceDefinition(
      'ggen.marketplace.v1.CallService',
    ).Calls
    this.#stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, new Metadata())
    let error: ServiceError | undefined
    this.#stream.on('data', (message: CallsResponse__Output) => this.#receive(message))
    this.#stream.on('drain', () => {
      this.#full = false
      this.#flushSoon()
    })
    this.#stream.on('error', (failure: ServiceError) => {
      error = failure
    })
    this.#stream.on('status', ({ code }) =>
      setImmediate(() => this.#end(code === status.OK ? undefined : error)),
    )
    this.#openedMs = clock.wallMs()
    this.#usedMs = this.#openedMs
    this.#wakeAt(this.#usedMs + this.idleMs)
  }

  /** Whether the stream takes calls. */
  get isOpen(): boolean {
    return this.#state === 'open' && this.clock.wallMs() - this.#openedMs < CALL_STREAM_TIMES.lifeMs
  }

  /** Sends a call, together with all others of this turn of the event loop. */
  call(call: StreamedCall): void {
    const sequence = ++this.#sequence
    this.#usedMs = this.clock.wallMs()
    this.#pending.set(sequence, call)
    const { method, request, deadlineMs, traceparent } = call
    const timeoutMs =
      deadlineMs === Number.POSITIVE_INFINITY ? 0 : Math.max(1, Math.ceil(deadlineMs - this.#usedMs))
    this.#unsent.push({ sequence, method, request, timeoutMs, traceparent })
    if (deadlineMs < this.#timerAtMs) this.#wakeAt(deadlineMs)
    this.#flushSoon()
  }

  /** Takes no more calls, and ends the stream once those under way have their answers. */
  retire(): void {
    if (this.#state !== 'open') return
    this.#state = 'retired'
    this.#endIfDone()
  }

  #flushSoon(): void {
    if (this.#flushing) return
    this.#flushing = true
    setImmediate(() => {
      this.#flushing = false
      this.#flush()
    })
  }

  #flush(): void {
    while (!this.#full && this.#unsent.length > 0 && this.#state !== 'ended') {
      const calls = this.#unsent.splice(0, fitting(this.#unsent))
      this.#full = !this.#stream.write({ calls })
    }
  }

  #receive({ answers, stopping }: CallsResponse__Output): void {
    this.#usedMs = this.clock.wallMs()
    for (const answer of answers) this.#settle(answer)
    if (stopping) this.retire()
    else if (this.#state === 'retired') this.#endIfDone()
  }

  #settle({ sequence, response, partial, failure }: CallAnswer__Output): void {
    const call = this.#pending.get(sequence)
    // Its time was over before the answer came.
    if (call === undefined) return
    const parts = this.#parts.get(sequence)
    if (partial) {
      if (parts === undefined) this.#parts.set(sequence, [response])
      else parts.push(response)
      return
    }
    this.#forget(sequence)
    if (failure !== null) {
      const { code, message, details } = failure
      return call.failed(callError(code, message, details))
    }
    const whole = parts === undefined ? response : Buffer.concat([...parts, response])
    const bytesMax = LIMITS.unaryMessageBytesMax
    if (whole.length <= bytesMax) call.answered(whole)
    else {
      // As grpc-js ends a call by itself.
      const message = `Received message larger than max (${whole.length} vs ${bytesMax})`
      call.failed(callError(status.RESOURCE_EXHAUSTED, message))
    }
  }

  #forget(sequence: number): void {
    this.#pending.delete(sequence)
    this.#parts.delete(sequence)
  }

  #endIfDone(): void {
    if (this.#state !== 'retired' || this.#pending.size > 0) return
    this.#state = 'ended'
    this.#stream.end()
    this.#wakeAt(this.clock.wallMs() + CALL_STREAM_TIMES.partingMs)
  }

  /** One timer serves all calls: it wakes for the next deadline, and often enough to notice that the stream is idle. */
  #wakeAt(atMs: number): void {
    this.#timer?.cancel()
    this.#timerAtMs = atMs
    this.#timer = this.clock.after(Math.max(0, atMs - this.clock.wallMs()), () => this.#wake())
  }

  #wake(): void {
    // The node did not end the stream in time.
    if (this.#state === 'ended') return this.#stream.cancel()
    const nowMs = this.clock.wallMs()
    let nextMs = nowMs + this.idleMs
    for (const [sequence, call] of this.#pending) {
      if (call.deadlineMs > nowMs) nextMs = Math.min(nextMs, call.deadlineMs)
      else {
        this.#forget(sequence)
        call.failed(callError(status.DEADLINE_EXCEEDED, 'Deadline exceeded'))
      }
    }
    const idleMs = this.#pending.size > 0 ? 0 : nowMs - this.#usedMs
    if (idleMs >= this.idleMs) this.#state = 'retired'
    this.#wakeAt(nextMs - idleMs)
    this.#endIfDone()
  }

  #end(error: ServiceError | undefined): void {
    this.#state = 'ended'
    this.#timer?.cancel()
    const unanswered = [...this.#pending.values()]
    this.#pending.clear()
    this.#parts.clear()
    this.onEnd(unanswered, error)
  }
}

/** Returns how many of these calls go into the next message. */
function fitting(calls: readonly Call[]): number {
  let bytes = 0
  const end = calls.findIndex((call, n) => {
    bytes += call.request?.length ?? 0
    return n === CALLS_MAX || bytes > CALL_BYTES_MAX
  })
  return end === -1 ? calls.length : Math.max(1, end)
}

/** Returns the error that grpc-js makes of such a status. */
export function callError(code: status, details: string, statusDetails?: Buffer): ServiceError {
  const metadata = new Metadata()
  if (statusDetails !== undefined && statusDetails.length > 0) metadata.set(DETAILS_KEY, statusDetails)
  return Object.assign(new Error(`${code} ${status[code]}: ${details}`), { code, details, metadata })
}
