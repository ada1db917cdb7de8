import { status } from '@grpc/grpc-js'
import { MarketplaceError } from '../model/error.js'
import { quoted } from '../model/quoted.js'
import type { Call__Output } from '../rpc/gen/ggen/marketplace/v1/Call.js'
import type { CallAnswer } from '../rpc/gen/ggen/marketplace/v1/CallAnswer.js'
import type { CallFailure } from '../rpc/gen/ggen/marketplace/v1/CallFailure.js'
import type { CallsRequest__Output } from '../rpc/gen/ggen/marketplace/v1/CallsRequest.js'
import type { CallsResponse } from '../rpc/gen/ggen/marketplace/v1/CallsResponse.js'
import { DETAILS_KEY } from '../wire/error-details.js'
import { type ApiContext, type IncomingCall, unary } from './call.js'
import { CarriedCall, type CarriedMethod } from './carried-call.js'
import { decoded } from './request-decoding.js'
import type { ReadableCall } from './upload.js'

export const CALL_STREAM_LIMITS = {
  /** Calls of one stream without an answer, and calls in one message. As many as one connection can have by themselves. */
  callsMax: 1_024,
  /** Longest part of a response, and about the most that one message carries. */
  answerBytesMax: 1024 * 1024,
} as const

/** Runs the calls that a client sends over one stream, and sends their answers. */
export class CallStream {
  readonly #underWay = new Set<CarriedCall>()
  /** Calls that were read and wait until an earlier one is answered. */
  #waiting: Call__Output[] = []
  #answers: CallAnswer[] = []
  /** Calls that were started and whose answers the connection has not taken. */
  #unanswered = 0
  #flushing = false
  #ended = false
  /** Whether the stream has its status. Nothing can be sent after that. */
  #over = false
  #done: () => void = () => {}
  #fail: (error: unknown) => void = () => {}

  constructor(
    private readonly api: ApiContext,
    private readonly methods: ReadonlyMap<string, CarriedMethod>,
    private readonly stream: ReadableCall & IncomingCall,
    private readonly send: (message: CallsResponse) => Promise<void>,
  ) {}

  /**
   * Resolves once the client has ended its side and has all answers.
   * @throws INVALID_ARGUMENT or LIMIT_EXCEEDED for a bad message, CANCELLED if the client cancels or disconnects
   */
  run(): Promise<void> {
    const { stream } = this
    return new Promise<void>((resolve, reject) => {
      this.#done = resolve
      this.#fail = reject
      stream.on('data', (message: CallsRequest__Output) => {
        try {
          this.#receive(decoded(message))
        } catch (error) {
          reject(error)
        }
      })
      stream.once('end', () => {
        this.#ended = true
        this.#goOn()
      })
      stream.once('cancelled', () => reject(cancelled()))
    }).finally(() => {
      this.#over = true
      this.#waiting = []
      this.#answers = []
      for (const call of this.#underWay) call.cancel()
    })
  }

  /** Asks the client to end its side. */
  stop(): void {
    this.send({ stopping: true }).catch(this.#fail)
  }

  #receive({ calls }: CallsRequest__Output): void {
    this.#waiting.push(...calls)
    this.#goOn()
  }

  /** Starts the calls for which there is room, and reads on only if no other call waits. */
  #goOn(): void {
    while (this.#waiting.length > 0 && this.#unanswered < CALL_STREAM_LIMITS.callsMax)
      this.#start(this.#waiting.shift() as Call__Output)
    if (this.#waiting.length > 0) this.stream.pause()
    else if (this.#ended && this.#unanswered === 0) this.#done()
    else if (this.stream.isPaused()) this.stream.resume()
  }

  #start({ sequence, method: name, request, timeoutMs, traceparent }: Call__Output): void {
    const method = this.methods.get(name) ?? refusing(this.api, name)
    const { clock } = this.api
    const deadlineMs = timeoutMs > 0 ? clock.wallMs() + timeoutMs : Number.POSITIVE_INFINITY
    const call = new CarriedCall(
      method.definition.requestDeserialize(request),
      this.stream,
      deadlineMs,
      clock,
      traceparent,
    )
    this.#unanswered++
    this.#underWay.add(call)
    call.run(method, (error, response) => {
      this.#underWay.delete(call)
      call.ended()
      if (this.#over) return
      if (error) this.#answers.push({ sequence, failure: failureToMessage(error) })
      else this.#answers.push(...answersOf(sequence, method, response))
      this.#flushSoon()
    })
  }

  /** Sends at the end of this turn of the event loop, so that the answers of one turn share a message. */
  #flushSoon(): void {
    if (this.#flushing) return
    this.#flushing = true
    setImmediate(() => {
      this.#flush()
        .catch(this.#fail)
        .finally(() => {
          this.#flushing = false
        })
    })
  }

  async #flush(): Promise<void> {
    while (this.#answers.length > 0) {
      const answers = this.#answers.splice(0, fitting(this.#answers))
      await this.send({ answers })
      if (this.#over) return
      this.#unanswered -= answers.filter(({ partial }) => partial !== true).length
      this.#goOn()
    }
  }
}

/** Returns how many of these answers go into the next message. */
function fitting(answers: readonly CallAnswer[]): number {
  let bytes = 0
  const end = answers.findIndex((answer) => {
    bytes += answerBytes(answer)
    return bytes > CALL_STREAM_LIMITS.answerBytesMax
  })
  return end === -1 ? answers.length : Math.max(1, end)
}

/** Size of an answer, without its few bytes of framing. */
export function answerBytes({ response, failure }: CallAnswer): number {
  return response?.length ?? failure?.details?.length ?? 0
}

function answersOf(sequence: number, { definition }: CarriedMethod, response: unknown): CallAnswer[] {
  let bytes: Buffer
  try {
    bytes = definition.responseSerialize(response)
  } catch (error) {
    // As grpc-js answers if it cannot encode a response.
    const message = `Error serializing response: ${error instanceof Error ? error.message : error}`
    return [{ sequence, failure: { code: status.INTERNAL, message } }]
  }
  const { answerBytesMax } = CALL_STREAM_LIMITS
  if (bytes.length <= answerBytesMax) return [{ sequence, response: bytes }]
  const count = Math.ceil(bytes.length / answerBytesMax)
  return Array.from({ length: count }, (_, n) => ({
    sequence,
    response: bytes.subarray(n * answerBytesMax, (n + 1) * answerBytesMax),
    partial: n < count - 1,
  }))
}

type Failure = Parameters<Parameters<CarriedMethod['handle']>[1]>[0]

function failureToMessage(error: NonNullable<Failure>): CallFailure {
  const { code = status.UNKNOWN, details = 'Unknown Error', metadata } = error
  const [bytes] = metadata?.get(DETAILS_KEY) ?? []
  return { code, message: details, details: typeof bytes === 'string' ? Buffer.alloc(0) : bytes }
}

/** Stands for a method that no stream carries. It passes the same checks as all methods, so its calls are counted. */
function refusing(api: ApiContext, name: string): CarriedMethod {
  const handle = unary(api, 'Calls', async () => {
    throw new MarketplaceError({
      reason: 'UNSUPPORTED',
      field: 'method',
      message: `${quoted(name)} is no unary method of this node`,
      help: 'name a unary method as in ggen.marketplace.v1.RegistryService/Get; call a streaming method by itself',
    })
  })
  const asIs = (bytes: Buffer) => bytes
  return {
    definition: {
      path: name,
      requestStream: false,
      responseStream: false,
      requestDeserialize: asIs,
      responseSerialize: () => Buffer.alloc(0),
    },
    handle,
  }
}

function cancelled(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CANCELLED',
    message: 'the client cancelled the stream or disconnected',
    help: 'make the calls without an answer again, writes with the same request id',
  })
}
