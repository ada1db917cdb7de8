import { type ClientDuplexStream, Metadata } from '@grpc/grpc-js'
import type { MarketplaceError } from '../../model/error.js'
import { errorFromMessage } from '../../wire/error-details.js'
import type { Received, Sent } from '../../wire/message.js'
import { fromCallError, unreachable } from '../transport/call-error.js'
import type { Endpoint } from '../transport/endpoint.js'
import { isCurable } from '../transport/retry.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { StallGuard } from '../transport/stall-guard.js'
import { stalled } from './publish-call.js'

/** Outcome of one registration. */
export type RegisterOutcome =
  | { readonly sequence: number; readonly registered: Received<'RegisterResponse'> }
  | { readonly sequence: number; readonly error: MarketplaceError }

/** Requests in flight at any time. */
const IN_FLIGHT_MAX = 256

type Call = ClientDuplexStream<Sent<'RegisterManyRequest'>, Received<'RegisterManyResponse'>>

/**
 * Sends registrations over one stream and yields their outcomes as they arrive, in any order. If the stream breaks, it
 * is reopened on another node and unanswered requests are sent again. They keep their request ids, so that each takes
 * effect once.
 * @throws the last error, if nothing was answered for `writeTotalMs`; the outcome of requests that were not yielded is
 *   unknown
 */
export async function* registerMany(
  caller: RpcClient,
  requests: AsyncIterator<Sent<'RegisterRequest'>>,
): AsyncGenerator<RegisterOutcome, void, undefined> {
  const pending = new Map<number, Sent<'RegisterRequest'>>()
  let next: Promise<IteratorResult<Sent<'RegisterRequest'>>> | undefined
  let sequence = 0
  let ended = false
  let movedMs = caller.clock.monotonicMs()
  while (!ended || pending.size > 0) {
    const stream = await caller.attempts('write', (endpoint) => openStream(caller, endpoint))
    try {
      for (const [number, register] of pending) stream.send(number, register)
      const again: number[] = []
      while (stream.failure === undefined) {
        for (const answer of stream.take()) {
          const outcome = toOutcome(answer)
          if ('error' in outcome && isCurable(outcome.error)) again.push(outcome.sequence)
          else if (pending.delete(outcome.sequence)) {
            movedMs = caller.clock.monotonicMs()
            yield outcome
          }
        }
        if (again.length > 0) {
          await caller.backOff(1)
          for (const number of again.splice(0)) stream.send(number, pending.get(number) ?? {})
        }
        if (!ended && pending.size < IN_FLIGHT_MAX) next ??= requests.next()
        if (ended && pending.size === 0) break
        const ready = await Promise.race([stream.changed(), ...(next === undefined ? [] : [next])])
        if (ready === undefined) continue
        next = undefined
        if (ready.done) ended = true
        else {
          pending.set(sequence, ready.value)
          stream.send(sequence++, ready.value)
        }
      }
    } finally {
      stream.close()
    }
    if (stream.failure !== undefined) {
      const idleMs = caller.clock.monotonicMs() - movedMs
      if (!isCurable(stream.failure) || idleMs > caller.times.writeTotalMs) throw stream.failure
      caller.pool.leave(stream.endpoint)
      await caller.backOff(2)
    }
  }
}

function toOutcome(answer: Received<'RegisterManyResponse'>): RegisterOutcome {
  const { sequence, registered, error } = answer
  if (registered !== undefined && registered !== null) return { sequence, registered }
  return { sequence, error: errorFromMessage(error as Received<'Error'>) }
}

async function openStream(caller: RpcClient, endpoint: Endpoint): Promise<Stream> {
  return new Stream(caller, endpoint, endpoint.registry.registerMany(new Metadata()) as Call)
}

/** One open stream. Answers are queued, and `changed` signals new ones. */
class Stream {
  failure: MarketplaceError | undefined
  #answers: Received<'RegisterManyResponse'>[] = []
  #wake: () => void = () => {}
  readonly #guard: StallGuard
  #unanswered = 0

  constructor(
    private readonly caller: RpcClient,
    readonly endpoint: Endpoint,
    private readonly call: Call,
  ) {
    this.#guard = new StallGuard(caller.clock, () => call.cancel())
    call.on('data', (answer: Received<'RegisterManyResponse'>) => {
      this.#answers.push(answer)
      this.#unanswered--
      this.#watch()
      this.#wake()
    })
    call.on('error', (error) => this.#fail(error))
    call.on('end', () => this.#fail(unreachable(endpoint.address, 'the node ended the stream')))
  }

  send(sequence: number, register: Sent<'RegisterRequest'>): void {
    this.#unanswered++
    this.#watch()
    this.call.write({ sequence, register })
  }

  take(): Received<'RegisterManyResponse'>[] {
    return this.#answers.splice(0)
  }

  /** Resolves (with undefined) at the next answer or failure, or at once if there already is one. */
  changed(): Promise<undefined> {
    return new Promise((resolve) => {
      this.#wake = () => resolve(undefined)
      if (this.#answers.length > 0 || this.failure !== undefined) resolve(undefined)
    })
  }

  close(): void {
    this.#guard.stop()
    this.call.end()
    if (this.failure !== undefined) this.call.cancel()
  }

  #watch(): void {
    if (this.#unanswered > 0) this.#guard.moved(this.caller.times.stallMs)
    else this.#guard.stop()
  }

  #fail(error: unknown): void {
    const { address } = this.endpoint
    this.failure ??= this.#guard.stalled ? stalled(address, error) : fromCallError(error, address)
    this.#guard.stop()
    this.#wake()
  }
}
