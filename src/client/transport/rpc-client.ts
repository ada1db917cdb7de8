import { Metadata } from '@grpc/grpc-js'
import type { Signer } from '../../interface/crypto-verifier.js'
import { type ClientProtocol, PROTOCOL_HEADER } from '../../model/client-protocol.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { ServiceDefinitions } from '../../rpc/services.js'
import { type Clock, pause } from '../../runtime/clock.js'
import type { Random } from '../../runtime/random.js'
import { deadlineAfter, type Endpoint, type EndpointPool, SERVICES } from './endpoint.js'
import { backoffBoundMs, isCurable, NothingSent, withRetry } from './retry.js'
import type { Session } from './session.js'

/** Time limits of calls. The defaults are in client-builder.ts. */
export interface CallTimes {
  /** For connecting to one node. */
  readonly connectMs: number
  /** For one attempt of a unary call. */
  readonly attemptMs: number
  /** For all attempts of one read. */
  readonly readTotalMs: number
  /**
   * For all attempts of one write. For a publish or an upload, the longest attempt is added, up to five minutes. Together they must be below the
   * 15 minutes for which the registry remembers request ids.
   */
  readonly writeTotalMs: number
  /** A stream that transfers nothing for this long is cancelled. */
  readonly stallMs: number
  /** For all calls of the client together, counted from its creation. No call runs longer. Default: no limit. */
  readonly allMs?: number | undefined
  /**
   * Calls that follow each other within this time share one stream, which costs far less. It keeps the process from exiting for as long, unless the
   * client is closed. From 50, the default, to two minutes.
   */
  readonly idleMs?: number | undefined
}

/** The last attempt may exceed the total by this, so that it has time to succeed. */
const LAST_ATTEMPT_MS = 1_000
/** No attempt starts with less than this left of `allMs`. */
const ATTEMPT_MS_MIN = 100

/** One attempt of a unary call. */
export type Invoke<T> = (
  endpoint: Endpoint,
  metadata: Metadata,
  options: { deadline: number },
  callback: (error: Error | null, value?: T) => void,
) => unknown

/** The methods of each service, under the names that its clients use. */
type Methods = {
  [Short in keyof typeof SERVICES]: ClientNames<ServiceDefinitions[(typeof SERVICES)[Short]]>
}
type ClientNames<Service> = {
  [Name in keyof Service as string extends Name ? never : Uncapitalize<Name & string>]: Service[Name]
}
type RequestOf<Method> = Method extends { requestSerialize(request: infer Request): unknown }
  ? Request
  : never
type ResponseOf<Method> = Method extends { responseDeserialize(bytes: Buffer): infer Response }
  ? Response
  : never

/** Calls a unary method by name, as in `('trust', 'whoAmI', {})`. The name gives the types of request and response. */
type Call = <Service extends keyof Methods, Name extends keyof Methods[Service]>(
  service: Service,
  method: Name,
  request: RequestOf<Methods[Service][Name]>,
) => Promise<ResponseOf<Methods[Service][Name]>>

/** @param run makes the attempts of one call */
export function byName(run: <T>(invoke: Invoke<T>) => Promise<T>): Call {
  return (service, method, request) =>
    run((endpoint, ...rest) => {
      const client = endpoint.client(SERVICES[service]) as unknown as Record<
        PropertyKey,
        (...all: unknown[]) => unknown
      >
      return client[method]?.(request, ...rest)
    })
}

/** A proof that somebody else signed, and the protocol through which it came. */
export interface ForwardedProof {
  /** Value of the header `authorization`. */
  readonly authorization: string
  readonly door: ClientProtocol
  /** SHA-256 of the node's certificate that it names, in hex. */
  readonly certificate?: string | undefined
}

/** Runs the calls of a client, with its nodes, time limits and retries. */
export class RpcClient {
  readonly read = byName((invoke) => this.unary('read', invoke))
  readonly write = byName((invoke) => this.unary('write', invoke))
  /** When `allMs` is over. */
  readonly #overMs: number

  constructor(
    readonly pool: EndpointPool,
    readonly session: Session,
    readonly clock: Clock,
    readonly random: Random,
    readonly times: CallTimes,
    /** Signs changes that only an admin may make. Absent if the client does not prove who it is. */
    readonly signer?: Signer | undefined,
    private readonly proof?: ForwardedProof | undefined,
  ) {
    this.#overMs = clock.monotonicMs() + (times.allMs ?? Number.POSITIVE_INFINITY)
  }

  /** Returns a caller for the same nodes that proves what somebody else signed. A gateway needs it: it cannot sign for them. */
  withProof(proof: ForwardedProof): RpcClient {
    const { pool, session, clock, random, times } = this
    return new RpcClient(pool, session, clock, random, times, undefined, proof)
  }

  /** Returns the metadata for a call that is not made by {@link unary}. */
  metadata(): Metadata {
    const metadata = new Metadata()
    if (this.proof === undefined) return metadata
    metadata.set('authorization', this.proof.authorization)
    metadata.set(PROTOCOL_HEADER, this.proof.door)
    return metadata
  }

  /** Waits a random time that grows with the number of failed attempts. */
  backOff(attempts: number): Promise<void> {
    return pause(this.clock, this.random.below(backoffBoundMs(attempts)) + 1)
  }

  /** Runs a unary call on one node after the other until one answers or refuses. @param workMs more time for each attempt */
  unary<T>(kind: 'read' | 'write', invoke: Invoke<T>, workMs = 0): Promise<T> {
    const { clock } = this
    const endMs = clock.monotonicMs() + this.#totalMs(kind)
    return this.attempts(kind, (endpoint) =>
      endpoint.unary<T>((callback) => {
        const deadline = deadlineAfter(clock.wallMs(), this.#attemptMs(endMs, workMs))
        return invoke(endpoint, this.metadata(), { deadline }, callback)
      }),
    )
  }

  /**
   * Runs any call on one node after the other. Each attempt must settle by itself: nothing here cancels it.
   * @param use an upload is a write with content. One attempt can take longer than `writeTotalMs`, and must leave time for another
   */
  async attempts<T>(
    use: 'read' | 'write' | 'upload',
    attempt: (endpoint: Endpoint) => Promise<T>,
  ): Promise<T> {
    const { clock, random, times, pool } = this
    const kind = use === 'read' ? 'read' : 'write'
    const totalMs = this.#totalMs(kind)
    const endMs = clock.monotonicMs() + totalMs
    const uncountedMsMax = use === 'upload' ? this.#forRetries(totalMs + LIMITS.retryMs) - totalMs : 0
    const wanted = this.proof?.certificate
    let named = wanted === undefined ? undefined : await pool.showing(wanted, times.connectMs)
    const { size: nodes, hasUrl: mayBeBalanced } = pool
    const options = { clock, random, nodes, mayBeBalanced, totalMs, uncountedMsMax, kind } as const
    try {
      return await withRetry(options, async () => {
        const endpoint = named ?? pool.current
        named = undefined
        try {
          await this.reach(endpoint, endMs)
          return await attempt(endpoint)
        } catch (error) {
          throw this.failed(endpoint, error)
        }
      })
    } catch (error) {
      if (error instanceof MarketplaceError) this.session.met(error)
      throw error
    }
  }

  /** Resolves once calls can be sent to a node. @param endMs when the time for retries is over @throws NothingSent */
  async reach(endpoint: Endpoint, endMs = Number.POSITIVE_INFINITY): Promise<void> {
    await endpoint.connected(this.#allowed(this.times.connectMs))
    await endpoint.identified(this.#attemptMs(endMs))
  }

  /** Moves on from a node if another one could do better. Returns the error for the caller. */
  failed(endpoint: Endpoint, error: unknown): unknown {
    if (error instanceof NothingSent || (error instanceof MarketplaceError && isCurable(error)))
      this.pool.leave(endpoint)
    return this.proof === undefined ? error : withCertificate(error, endpoint.certificate)
  }

  /** Returns the time for one attempt of a unary call that starts now. */
  #attemptMs(endMs: number, workMs = 0): number {
    const leftMs = this.#allowed(Math.max(LAST_ATTEMPT_MS, endMs - this.clock.monotonicMs()))
    return Math.min(this.times.attemptMs + Math.ceil(workMs), leftMs)
  }

  #totalMs(kind: 'read' | 'write'): number {
    return this.#forRetries(kind === 'read' ? this.times.readTotalMs : this.times.writeTotalMs)
  }

  /** Caps a time for retries, so that the last attempt fits into `allMs`. */
  #forRetries(ms: number): number {
    return Math.min(ms, Math.max(0, this.#overMs - this.clock.monotonicMs() - ATTEMPT_MS_MIN))
  }

  /** Caps a time at what is left of `allMs`. */
  #allowed(ms: number): number {
    return Math.max(0, Math.min(ms, this.#overMs - this.clock.monotonicMs()))
  }
}

/** Only the gateway sees which certificate a node shows, so whoever signed for another one must learn it from the error. */
function withCertificate(error: unknown, certificate: string | undefined): unknown {
  if (!(error instanceof MarketplaceError) || error.field !== 'authorization.certificate') return error
  const { reason, field, message, help, details } = error
  return new MarketplaceError({
    reason,
    field,
    message,
    help,
    cause: error,
    details: { ...details, ...(certificate !== undefined && { certificate }) },
  })
}
