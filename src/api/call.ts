import type {
  handleBidiStreamingCall,
  handleClientStreamingCall,
  handleServerStreamingCall,
  handleUnaryCall,
  Metadata,
  sendUnaryData,
} from '@grpc/grpc-js'
import { type ApiMethod, METHOD_ACCESS } from '../access/method-access.js'
import { PROTOCOL_HEADER, parseClientProtocol } from '../model/client-protocol.js'
import { isDiskFull, OwnDiskFull } from '../model/disk-full.js'
import { type ErrorReason, hasReason, MarketplaceError } from '../model/error.js'
import { outOfService } from '../model/out-of-service.js'
import type { CallerCheck, Credentials, KnownCaller } from '../registry/access/caller-check.js'
import { machineOf } from '../registry/access/caller-name.js'
import type { CallOptions, Principal } from '../registry/context.js'
import type { Clock, Timer } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'
import type { Tracer } from '../runtime/tracer.js'
import { signedArguments } from '../wire/signed-arguments.js'
import type { CallLimit } from './call-limit.js'
import { readableBy } from './older-callers.js'
import { decoded } from './request-decoding.js'
import { type CallFailure, toCallFailure } from './status.js'
import { StreamSender } from './stream-sender.js'
import type { ReadableCall } from './upload.js'

/** Everything that the handlers of all services share. */
export interface ApiContext extends Omit<Runtime, 'random'> {
  /** For refusals that name this node. */
  readonly nodeId?: string | undefined
  /** Returns why this node takes no part in the cluster, if it does not. */
  readonly fault?: (() => MarketplaceError | undefined) | undefined
  /** Absent if the node records no traces. */
  readonly tracer?: Tracer | undefined
  /** Decides who may make which call. Absent: everybody may. */
  readonly callers?: Pick<CallerCheck, 'admit' | 'readRights' | 'changedIndex' | 'count'> | undefined
  /** Content of the file `claim-secret`, which the first admin must have read. Absent: the registry cannot be claimed here. */
  readonly claimSecret?: string | undefined
}

/** The part of a call that has its deadline. */
export interface TimedCall {
  getDeadline(): Date | number
}

/** The part of a call that has its deadline and its caller. */
export interface IncomingCall extends TimedCall {
  readonly metadata: Pick<Metadata, 'get'>
  /** The trace of a call that has no metadata of its own. */
  readonly traceparent?: string
  getPeer(): string
  getAuthContext(): { readonly transportSecurityType?: string }
}

/** What a caller sent to prove who it is. Read only if the call depends on it. */
export class CallCredentials implements Credentials {
  constructor(
    private readonly call: IncomingCall & { readonly request?: unknown },
    readonly beganMs?: number,
    readonly outlastsExpiry?: boolean,
  ) {}

  get machine(): string {
    return machineOf(this.call.getPeer())
  }

  get authorization(): string | undefined {
    const [value] = this.call.metadata.get('authorization')
    return typeof value === 'string' ? value : undefined
  }

  get isEncrypted(): boolean {
    return this.call.getAuthContext().transportSecurityType === 'ssl'
  }

  /** Of a stream, the messages are not signed. */
  signedArguments(): ReturnType<typeof signedArguments> {
    return signedArguments(this.call.request)
  }
}

/**
 * Time before the deadline that is reserved for sending the answer, so that the caller gets the node's error instead of
 * its own timeout. A busy machine needs more than a moment for this. At most a tenth of the remaining time is reserved.
 */
const ANSWER_MS_MAX = 1_000

/** Returns the options of a call, with its remaining time. @throws DEADLINE if its deadline has already passed */
export function callOptions(call: TimedCall, clock: Clock): CallOptions {
  const deadline = call.getDeadline()
  const at = typeof deadline === 'number' ? deadline : deadline.getTime()
  if (at === Number.POSITIVE_INFINITY) return NO_DEADLINE
  const leftMs = at - clock.wallMs()
  if (leftMs > 0) return { deadlineMs: Math.ceil(leftMs - Math.min(ANSWER_MS_MAX, leftMs / 10)) }
  throw new MarketplaceError({
    reason: 'DEADLINE',
    message: 'the deadline of the call passed before the call started',
    help: 'call again with a longer deadline',
  })
}

const NO_DEADLINE: CallOptions = {}

/** Returns the options of a long call. They compute the remaining time whenever it is read. */
function streamOptions(call: TimedCall, caller: Principal, clock: Clock): CallOptions {
  return {
    caller,
    get deadlineMs() {
      return callOptions(call, clock).deadlineMs
    },
  }
}

/** Ends a call, either with its result or with a failure. */
type End<Result> = (failure: CallFailure | undefined, result?: Result) => void

/**
 * Runs a call. Every call of every method goes through this function, and only here the options get their caller. If
 * `work` throws, the caller gets a status and a reason, the failure is counted, and no other call is affected.
 */
function pass<Result>(
  context: ApiContext,
  method: ApiMethod,
  call: IncomingCall,
  work: (options: CallOptions) => Promise<Result>,
  end: End<Result>,
): void {
  const { clock, logger, metrics, tracer, callers } = context
  const startMs = clock.monotonicMs()
  let caller: Principal = { address: call.getPeer() }
  const answer = async () => {
    try {
      if (callers !== undefined) caller = await admittedCaller(callers, clock, method, call)
      end(
        undefined,
        readableBy(call.metadata, method, await work(streamOptions(call, caller, clock)), caller.visibility),
      )
      return undefined
    } catch (error) {
      const failure = toCallFailure(withNodeState(context, error), method, logger, caller)
      end(failure)
      tracer?.fail(failure.reason)
      return failure.reason
    }
  }
  const observe = (reason: ErrorReason | undefined) => {
    const seconds = (clock.monotonicMs() - startMs) / 1_000
    metrics.histogram('call_seconds', 'Duration of client calls.', seconds, { method })
    if (reason === undefined) return
    const help = 'Client calls that ended in an error.'
    metrics.counter('calls_failed_total', help, 1, { method, reason })
  }
  const answered = tracer === undefined ? answer() : traced(tracer, method, call, answer)
  answered.then(observe).catch((error: unknown) => logger.error({ error, method }, 'failed to end a call'))
}

/** If an error is about this node and not about the request, the result says so. */
function withNodeState({ nodeId, fault }: ApiContext, error: unknown): unknown {
  if (error instanceof OwnDiskFull && nodeId) return error.of(nodeId)
  // A node with a full disk still serves stale reads, and recovers by itself.
  if (isDiskFull(error)) return error
  const reason = fault?.()?.reason
  return reason !== undefined && hasReason(error, reason) ? outOfService(error) : error
}

/** Calls that say nothing about packages, last as long as their client likes, or only carry other calls. */
const UNTRACED: ReadonlySet<ApiMethod> = new Set([
  'HealthCheck',
  'HealthWatch',
  'ServerReflectionInfo',
  'Calls',
  'Watch',
])

function traced<T>(
  tracer: Tracer,
  method: ApiMethod,
  call: IncomingCall,
  work: () => Promise<T>,
): Promise<T> {
  if (UNTRACED.has(method)) return work()
  const traceparent = call.traceparent ?? call.metadata.get('traceparent')[0]
  const facts = {
    name: method,
    kind: 'server',
    attributes: { 'rpc.system': 'grpc', 'rpc.method': method },
  } as const
  return tracer.enter(facts, typeof traceparent === 'string' ? traceparent : undefined, work)
}

/** @throws CALLER_UNKNOWN, KEY_REVOKED, NOT_ALLOWED, NO_QUORUM, OVERLOADED */
async function admittedCaller(
  callers: NonNullable<ApiContext['callers']>,
  clock: Clock,
  method: ApiMethod,
  call: IncomingCall,
): Promise<Principal> {
  const isUpload = method === 'Publish' || method === 'Upload' || method === 'AppendBlobUpload'
  const credentials = new CallCredentials(call, clock.wallMs(), isUpload)
  let decidedIndex = callers.changedIndex
  const admitted = callers.admit(method, credentials)
  let known = admitted instanceof Promise ? await admitted : admitted
  const protocol = parseClientProtocol(call.metadata.get(PROTOCOL_HEADER)[0])
  callers.count(known, credentials.machine, protocol)
  const decided = callers.readRights(method, credentials, known)
  let rights = decided instanceof Promise ? await decided : decided
  const confirm = async () => {
    const { changedIndex } = callers
    const hasExpired = !isUpload && clock.wallMs() >= rights.expiresMs
    if (changedIndex === decidedIndex && !hasExpired) return
    known = await callers.admit(method, credentials)
    rights = await callers.readRights(method, credentials, known)
    decidedIndex = changedIndex
  }
  return {
    address: call.getPeer(),
    protocol,
    confirm,
    // A node that was behind may only then learn that the key has an account.
    get known() {
      return known
    },
    get holder() {
      return (rights as Partial<KnownCaller>).holder
    },
    get visibility() {
      return rights.visibility
    },
    get backsUp() {
      return rights.backsUp
    },
  }
}

/** How often a stream is authorized again, also if it sends nothing. */
export const REAUTHORIZE_MS = 1_000

/** Runs a stream, and fails as soon as its caller has lost the right to it. Ending the call then ends the work. */
function whileAllowed<T>(
  clock: Clock,
  method: ApiMethod,
  { caller }: CallOptions,
  work: Promise<T>,
): Promise<T> {
  const confirm = caller?.confirm
  if (confirm === undefined || METHOD_ACCESS[method] === 'nothing') return work
  return new Promise((resolve, reject) => {
    let timer: Timer | undefined
    const wait = () => {
      timer = clock.after(REAUTHORIZE_MS, () => confirm().then(() => timer && wait(), reject))
    }
    wait()
    work.then(resolve, reject).finally(() => {
      timer?.cancel()
      timer = undefined
    })
  })
}

/** Returns the handler of a unary method. */
export function unary<Request, Response>(
  context: ApiContext,
  method: ApiMethod,
  handle: (request: Request, options: CallOptions) => Promise<Response>,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    const work = async (options: CallOptions) => handle(decoded(call.request), { ...options })
    pass(context, method, call, work, answerOnce(callback))
  }
}

/** Like {@link unary}, for expensive work: the options contain a signal that aborts when the call is cancelled. */
export function cancellable<Request, Response>(
  context: ApiContext,
  method: ApiMethod,
  handle: (request: Request, options: CallOptions) => Promise<Response>,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    const gone = new AbortController()
    call.on('cancelled', () => gone.abort())
    const { signal } = gone
    unary(context, method, (request: Request, options) => handle(request, { ...options, signal }))(
      call,
      callback,
    )
  }
}

/** Returns the handler of a client-streaming method. */
export function clientStream<Request, Response>(
  context: ApiContext,
  method: ApiMethod,
  handle: (
    call: ReadableCall & { sendMetadata(headers: Metadata): void },
    options: CallOptions,
  ) => Promise<Response>,
  limit: CallLimit,
): handleClientStreamingCall<Request, Response> {
  return (call, callback) => {
    const work = (options: CallOptions) =>
      whileAllowed(
        context.clock,
        method,
        options,
        limit.hold(() => handle(call, options), options.caller),
      )
    pass(context, method, call, work, answerOnce(callback))
  }
}

/**
 * Returns the handler of a server-streaming method. It sends answers no faster than the client takes them. `taken`
 * resolves once the client's connection has taken everything sent so far. `gone` aborts when the call is cancelled.
 */
export function serverStream<Request, Response>(
  context: ApiContext,
  method: ApiMethod,
  handle: (
    request: Request,
    options: CallOptions,
    taken: () => Promise<void>,
    gone: AbortSignal,
  ) => AsyncIterable<Response>,
  sizeOf: (message: Response) => number,
  limit: CallLimit,
): handleServerStreamingCall<Request, Response> {
  return (call) => {
    const sender = new StreamSender<Response>(call, context.clock, sizeOf)
    const gone = new AbortController()
    call.once('cancelled', () => gone.abort())
    const run = (options: CallOptions) =>
      limit.hold(async () => {
        const messages = handle(decoded(call.request), { ...options }, () => sender.drained(), gone.signal)
        for await (const message of messages) {
          await options.caller?.confirm?.()
          await sender.send(readableBy(call.metadata, method, message))
        }
      }, options.caller)
    const work = (options: CallOptions) => whileAllowed(context.clock, method, options, run(options))
    pass(context, method, call, work, endStream(call))
  }
}

/** Returns the handler of a bidirectional-streaming method. It sends answers no faster than the client takes them. */
export function twoWayStream<Request, Response>(
  context: ApiContext,
  method: ApiMethod,
  handle: (
    call: ReadableCall & IncomingCall,
    send: (message: Response) => Promise<void>,
    options: CallOptions,
  ) => Promise<void>,
  sizeOf: (message: Response) => number,
): handleBidiStreamingCall<Request, Response> {
  return (call) => {
    const sender = new StreamSender<Response>(call, context.clock, sizeOf)
    const work = (options: CallOptions) =>
      whileAllowed(
        context.clock,
        method,
        options,
        handle(call, (message) => sender.send(readableBy(call.metadata, method, message)), options),
      )
    pass(context, method, call, work, endStream(call))
  }
}

function answerOnce<Response>(callback: sendUnaryData<Response>): End<Response> {
  return (failure, response) => callback(failure ?? null, response)
}

function endStream(call: {
  readonly cancelled: boolean
  end(): unknown
  emit(event: 'error', failure: CallFailure): unknown
}): End<void> {
  return (failure) => {
    if (failure === undefined) call.end()
    else if (!call.cancelled) call.emit('error', failure)
  }
}
