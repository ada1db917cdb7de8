import type { Upstream } from '../access/upstream/upstream.js'
import { withSchemeOf } from '../model/archive-url.js'
import { MarketplaceError } from '../model/error.js'
import { FORMATS, type PackageManager } from '../model/format.js'
import type { UpstreamProtocol } from '../model/upstream-package.js'
import type { Outbound, OutboundStream } from '../runtime/outbound/outbound.js'
import type { Random } from '../runtime/random.js'
import type { Runtime } from '../runtime/runtime.js'
import { type RateLimit, readRateLimit } from './rate-limit.js'
import { UpstreamFailure } from './upstream-failure.js'

/** An upstream registry with its secret. */
export interface ReachedUpstream<Protocol extends UpstreamProtocol = PackageManager>
  extends Upstream<Protocol> {
  readonly token?: string | undefined
  /** Changes with its settings. Other credentials have their own rate limit. */
  readonly setIndex?: number | undefined
}

export const UPSTREAM_LIMITS = {
  redirectsMax: 5,
  /** npm, yarn and cargo wait at least 30 seconds for the registry itself. */
  silenceMs: 20_000,
  /** An answer that brings less within `silenceMs` counts as silent. */
  progressBytesMin: 4 * 1024,
  /** Tries of one request. Those that the upstream throttles do not count. */
  triesMax: 6,
  /** The same while the upstream is down. */
  triesWhileDownMax: 2,
  /** No retry begins later than this after the first try. */
  retryWithinMs: 20_000,
  /** The same for a request that the upstream throttles. The client gets the reason before a proxy gives up, after 20 s. */
  throttledWithinMs: 10_000,
  /** Tries of a request that is throttled without a time to wait. */
  throttledTriesMax: 8,
  /** Their backoff doubles from here. */
  throttledFirstMs: 400,
  /** The backoff doubles from here. */
  backoffFirstMs: 100,
  backoffMsMax: 4_000,
  /** A longer `Retry-After` is cut to this. */
  retryAfterMsMax: 10 * 60_000,
  /** An upstream is down once requests for this many addresses have failed, and none has succeeded since. */
  downAfterAddresses: 2,
  /** Failures are forgotten if no other one follows within this time. */
  downMs: 60_000,
} as const

/** A request to an upstream. */
export interface UpstreamRequest {
  /** Default: GET. */
  readonly method?: 'HEAD' | undefined
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  /** The upstream says that this address needs its token, even on another host. */
  readonly needsToken?: boolean | undefined
  /** Upstreams limit each kind by itself: Docker Hub counts only `GET` of manifests. Default: `document`. */
  readonly kind?: 'document' | 'manifest' | 'file' | 'token' | undefined
  /** Default: that of {@link UPSTREAM_LIMITS}. */
  readonly retryWithinMs?: number | undefined
  /** Default: that of {@link UPSTREAM_LIMITS}, or `retryWithinMs` if that is less. */
  readonly throttledWithinMs?: number | undefined
  /** Default: that of {@link UPSTREAM_LIMITS}. */
  readonly silenceMs?: number | undefined
}

/** An answer that is no redirect and asks for no retry. Its body throws UPSTREAM_FAILED if it breaks off. */
export interface UpstreamResponse extends Omit<OutboundStream, 'close'> {
  /** After redirects. */
  readonly url: string
  /** Keeps the answer open after it was read. The caller closes the result. */
  detach(): OutboundStream
}

export interface UpstreamClientParts extends Omit<Runtime, 'random'> {
  readonly outbound: Pick<Outbound, 'open'>
  readonly random: Pick<Random, 'below'>
}

/** How an upstream throttles one kind of request. */
interface Throttle {
  /** No request is sent before this time. */
  untilMs: number
  /** Set if retries have not helped. Requests then get one try each, until one succeeds. */
  isLasting: boolean
  /** Counts the answers that were not throttled. */
  answers: number
  reason: string | undefined
}

interface Health {
  /** Addresses whose requests have failed since the last success. */
  readonly failed: Set<string>
  /** By credentials, method and kind of request. */
  readonly throttles: Map<string, Throttle>
  lastFailure?: UpstreamFailure
  failedMs: number
}

/** Sends requests to upstream registries. Follows redirects, retries with backoff, and obeys `Retry-After`. */
export class UpstreamClient {
  /** By address of the upstream. */
  readonly #health = new Map<string, Health>()
  /** Each ends a backoff. */
  readonly #wakers = new Set<() => void>()
  #isClosed = false

  constructor(private readonly parts: UpstreamClientParts) {}

  /** A soft circuit breaker: a failing upstream is still asked, but whoever has a cached answer waits less. */
  isDown(upstream: Upstream): boolean {
    return this.#healthOf(upstream).failed.size >= UPSTREAM_LIMITS.downAfterAddresses
  }

  /** Why it is down; undefined if it is not. */
  lastFailure(upstream: Upstream): UpstreamFailure | undefined {
    return this.isDown(upstream) ? this.#healthOf(upstream).lastFailure : undefined
  }

  /**
   * @param read is called again with a new answer if the body breaks off. It need not read the body to its end
   * @throws UPSTREAM_FAILED, and the errors of `read`
   */
  async get<T>(
    upstream: ReachedUpstream<UpstreamProtocol>,
    request: UpstreamRequest,
    read: (response: UpstreamResponse) => Promise<T>,
  ): Promise<T> {
    this.#checkOpen()
    try {
      const result = await this.#retry(upstream, request, read)
      this.#succeeded(upstream)
      return result
    } catch (error) {
      if (error instanceof UpstreamFailure && !this.#isClosed) this.#failed(upstream, request.url, error)
      throw error
    }
  }

  /** Returns a function that waits before a download is continued, or throws the error once its tries are used up. */
  retrying(upstream: Upstream, url: string): (error: unknown) => Promise<void> {
    const { clock } = this.parts
    const endMs = clock.monotonicMs() + UPSTREAM_LIMITS.retryWithinMs
    let tries = 0
    return async (error) => {
      if (!(error instanceof UpstreamFailure)) throw error
      tries++
      const isFirstReset = tries === 1 && error.kind === 'unreachable'
      const isLate = clock.monotonicMs() >= endMs && !isFirstReset
      if (tries < UPSTREAM_LIMITS.triesMax && !isLate) return this.#backOff(upstream, this.#backoffMs(tries))
      if (!this.#isClosed) this.#failed(upstream, url, error)
      throw error
    }
  }

  /** Ends all retries. */
  close(): void {
    this.#isClosed = true
    for (const wake of this.#wakers) wake()
  }

  async #retry<T>(
    upstream: ReachedUpstream<UpstreamProtocol>,
    request: UpstreamRequest,
    read: (response: UpstreamResponse) => Promise<T>,
  ): Promise<T> {
    const { clock } = this.parts
    const { retryWithinMs = UPSTREAM_LIMITS.retryWithinMs } = request
    const endMs = clock.monotonicMs() + retryWithinMs
    const triesMax = this.isDown(upstream) ? UPSTREAM_LIMITS.triesWhileDownMax : UPSTREAM_LIMITS.triesMax
    const { throttledWithinMs = Math.min(UPSTREAM_LIMITS.throttledWithinMs, retryWithinMs) } = request
    const throttledEndMs = clock.monotonicMs() + throttledWithinMs
    for (let tries = 1; ; tries++) {
      try {
        const answer = await this.#unthrottled(upstream, request, throttledEndMs)
        return await this.#read(upstream, request, answer, read)
      } catch (error) {
        if (!(error instanceof UpstreamFailure)) throw error
        if (error.kind === 'unusable' || error.kind === 'throttled' || tries >= triesMax) throw error
        const backoffMs = this.#backoffMs(tries)
        // A long answer may lose its connection late.
        const isFirstReset = tries === 1 && error.kind === 'unreachable'
        if (clock.monotonicMs() + backoffMs > endMs && !isFirstReset) throw error
        await this.#backOff(upstream, backoffMs)
      }
    }
  }

  /** Repeats a request while the upstream throttles it, if that may end in time. */
  async #unthrottled(
    upstream: ReachedUpstream<UpstreamProtocol>,
    request: UpstreamRequest,
    endMs: number,
  ): Promise<OutboundStream & Pick<UpstreamResponse, 'url'>> {
    const { clock } = this.parts
    const { retryAfterMsMax, throttledFirstMs, throttledTriesMax, throttledWithinMs } = UPSTREAM_LIMITS
    const throttle = this.#throttleOf(upstream, request)
    const answersBefore = throttle.answers
    const beganMs = clock.monotonicMs()
    for (let tries = 1; ; tries++) {
      while (throttle.untilMs > clock.monotonicMs()) {
        const waitMs = throttle.untilMs - clock.monotonicMs()
        const why = `it wants no requests for another ${Math.ceil(waitMs / 1000)} s`
        if (throttle.untilMs > endMs) throw throttled(upstream, why, { waitMs, reason: throttle.reason })
        await this.#pause(waitMs)
      }
      const answer = await this.#follow(upstream, request)
      const body = this.#watched(upstream, answer.body, request.silenceMs)
      const limit = await readRateLimit({ ...answer, body }, clock.wallMs())
      if (limit === undefined) {
        throttle.answers++
        throttle.isLasting = false
        return answer
      }
      answer.close()
      const nowMs = clock.monotonicMs()
      const waitMs = Math.min(limit.waitMs ?? 0, retryAfterMsMax)
      throttle.untilMs = Math.max(throttle.untilMs, nowMs + waitMs)
      throttle.reason = limit.reason
      const backoffMs = waitMs > 0 ? 0 : this.#jittered(throttledFirstMs * 2 ** (tries - 1))
      const isHopeless = waitMs > 0 ? waitMs !== limit.waitMs : limit.isUsedUp || throttle.isLasting
      const isExhausted = waitMs === 0 && tries >= throttledTriesMax
      if (isHopeless || isExhausted || Math.max(nowMs + backoffMs, throttle.untilMs) > endMs) {
        // A caller with a cached answer gives up too early to tell.
        const hasWaited = nowMs + backoffMs - beganMs >= throttledWithinMs
        if (hasWaited && throttle.answers === answersBefore) throttle.isLasting = true
        throw throttled(upstream, `it answers with status ${answer.status}`, { ...limit, waitMs })
      }
      await this.#backOff(upstream, backoffMs)
    }
  }

  async #read<T>(
    upstream: Upstream,
    request: UpstreamRequest,
    answer: OutboundStream & Pick<UpstreamResponse, 'url'>,
    read: (response: UpstreamResponse) => Promise<T>,
  ): Promise<T> {
    const { url, status, headers, close } = answer
    const body = this.#watched(upstream, answer.body, request.silenceMs)
    let isDetached = false
    const detach = () => {
      isDetached = true
      return { status, headers, body, close }
    }
    try {
      // Status 501 says that the server has no HEAD, and would say so again.
      if (status === 408 || (status >= 500 && !(status === 501 && request.method === 'HEAD')))
        throw new UpstreamFailure(upstream, `it answers with status ${status}`, { kind: 'serverError' })
      return await read({ url, status, headers, body, detach })
    } finally {
      if (!isDetached) close()
    }
  }

  /** Private addresses are allowed only at servers that an admin has named. A redirect never takes the token to another server. */
  async #follow(
    upstream: ReachedUpstream<UpstreamProtocol>,
    request: UpstreamRequest,
  ): Promise<OutboundStream & Pick<UpstreamResponse, 'url'>> {
    const first = withSchemeOf(upstream.url, request.url)
    let url = first
    for (let redirects = 0; redirects <= UPSTREAM_LIMITS.redirectsMax; redirects++) {
      const isOwn = originOf(url) === originOf(upstream.url)
      const isNamed = upstream.archiveOrigins?.includes(originOf(url) ?? '') === true
      // An object store refuses a signed address that comes with a token.
      const isFirst = originOf(url) === originOf(first)
      const getsToken = isOwn || (isFirst && (isNamed || request.needsToken === true))
      const answer = await this.parts.outbound
        .open({
          url,
          ...(request.method && { method: request.method }),
          headers: { ...request.headers, ...(getsToken && authorization(upstream)) },
          silenceMs: request.silenceMs ?? UPSTREAM_LIMITS.silenceMs,
          mayBePrivate: isOwn ? upstream.mayBePrivate : isNamed,
        })
        .catch((error: unknown) => Promise.reject(failureOf(upstream, error, isOwn)))
      const { status, headers } = answer
      const { location } = headers
      if (status < 300 || status === 304 || status >= 400 || typeof location !== 'string')
        return { ...answer, url }
      answer.close()
      url = URL.canParse(location, url) ? new URL(location, url).href : location
    }
    throw new UpstreamFailure(upstream, `it redirects more than ${UPSTREAM_LIMITS.redirectsMax} times`)
  }

  /** Ends a body that only trickles. The time that the reader takes does not count. */
  async *#watched(
    upstream: Upstream,
    body: AsyncIterable<Uint8Array>,
    silenceMs: number = UPSTREAM_LIMITS.silenceMs,
  ): AsyncIterable<Uint8Array> {
    const { clock } = this.parts
    const { progressBytesMin } = UPSTREAM_LIMITS
    let [bytes, waitedMs, sinceMs] = [0, 0, clock.monotonicMs()]
    try {
      for await (const chunk of body) {
        bytes += chunk.length
        waitedMs += clock.monotonicMs() - sinceMs
        if (bytes >= progressBytesMin) [bytes, waitedMs] = [0, 0]
        if (waitedMs >= silenceMs) {
          const why = `it sent only ${bytes} bytes in ${silenceMs / 1000} s`
          throw new UpstreamFailure(upstream, why, { kind: 'timeout' })
        }
        yield chunk
        sinceMs = clock.monotonicMs()
      }
    } catch (error) {
      throw failureOf(upstream, error, true)
    }
  }

  #backoffMs(tries: number): number {
    const { backoffFirstMs, backoffMsMax } = UPSTREAM_LIMITS
    return this.#jittered(Math.min(backoffFirstMs * 2 ** (tries - 1), backoffMsMax))
  }

  /** Between half of the bound and all of it. */
  #jittered(boundMs: number): number {
    return boundMs / 2 + this.parts.random.below(boundMs / 2 + 1)
  }

  async #backOff({ upstream }: Upstream, delayMs: number): Promise<void> {
    await this.#pause(delayMs)
    const about = 'Requests to an upstream registry that were repeated.'
    this.parts.metrics.counter('upstream_retries_total', about, 1, { upstream })
  }

  /** @throws SHUTTING_DOWN */
  async #pause(delayMs: number): Promise<void> {
    if (!this.#isClosed)
      await new Promise<void>((resolve) => {
        const wake = () => {
          timer.cancel()
          this.#wakers.delete(wake)
          resolve()
        }
        const timer = this.parts.clock.after(delayMs, wake)
        this.#wakers.add(wake)
      })
    this.#checkOpen()
  }

  #checkOpen(): void {
    if (this.#isClosed)
      throw new MarketplaceError({
        reason: 'SHUTTING_DOWN',
        message: 'this node stops, and no longer waits for an upstream registry',
        help: 'ask another node',
      })
  }

  #healthOf({ url }: Upstream): Health {
    const never = Number.NEGATIVE_INFINITY
    const health = this.#health.get(url) ?? { failed: new Set(), throttles: new Map(), failedMs: never }
    this.#health.set(url, health)
    if (this.parts.clock.monotonicMs() - health.failedMs >= UPSTREAM_LIMITS.downMs) health.failed.clear()
    return health
  }

  #throttleOf(upstream: ReachedUpstream<UpstreamProtocol>, request: UpstreamRequest): Throttle {
    const { throttles } = this.#healthOf(upstream)
    const key = `${upstream.setIndex} ${request.method ?? 'GET'} ${request.kind ?? 'document'}`
    const untilMs = Number.NEGATIVE_INFINITY
    const throttle = throttles.get(key) ?? { untilMs, isLasting: false, answers: 0, reason: undefined }
    throttles.set(key, throttle)
    return throttle
  }

  #succeeded(upstream: Upstream): void {
    if (this.isDown(upstream))
      this.parts.logger.info({ upstream: upstream.upstream }, 'an upstream registry works again')
    this.#healthOf(upstream).failed.clear()
  }

  #failed(upstream: Upstream, url: string, failure: UpstreamFailure): void {
    const { logger, metrics } = this.parts
    const labels = { upstream: upstream.upstream }
    metrics.counter('upstream_failures_total', 'Requests to an upstream registry that failed.', 1, labels)
    const health = this.#healthOf(upstream)
    const isKnown = this.isDown(upstream) || health.failed.has(url)
    // An upstream that throttles one kind of request may well answer the others.
    if (failure.kind !== 'unusable' && failure.kind !== 'throttled') {
      health.lastFailure = failure
      health.failedMs = this.parts.clock.monotonicMs()
      if (!isKnown) health.failed.add(url)
    }
    if (isKnown) return
    logger.warn(
      { ...labels, error: failure.message },
      'a request to an upstream registry failed; what is cached can still be installed',
    )
  }
}

/** Reads a whole body. @throws UPSTREAM_FAILED if it has more than `bytesMax` */
export async function readBody(
  upstream: Upstream,
  { body }: UpstreamResponse,
  bytesMax: number,
): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body) {
    chunks.push(chunk)
    bytes += chunk.length
    if (bytes > bytesMax) throw new UpstreamFailure(upstream, `its answer has more than ${bytesMax} bytes`)
  }
  return Buffer.concat(chunks)
}

function throttled(
  upstream: Upstream,
  why: string,
  { waitMs, reason }: Pick<RateLimit, 'waitMs' | 'reason'>,
): UpstreamFailure {
  return new UpstreamFailure(upstream, reason === undefined ? why : `${why}: ${reason}`, {
    kind: 'throttled',
    help: 'try again later. Most registries allow more with an account, which an admin sets with `ggen-market upstream add … --user NAME --token-file FILE`',
    ...(waitMs && { waitMs }),
  })
}

/** @param isOwn whether the request went to the upstream itself */
function failureOf(upstream: Upstream, cause: unknown, isOwn: boolean): unknown {
  if (!(cause instanceof MarketplaceError) || cause instanceof UpstreamFailure) return cause
  const { reason, message, help } = cause
  if (reason === 'DEADLINE') return new UpstreamFailure(upstream, message, { kind: 'timeout', cause })
  if (reason === 'UNREACHABLE')
    return new UpstreamFailure(upstream, message, { kind: 'unreachable', help, cause })
  if (isOwn) return new UpstreamFailure(upstream, message, { help, cause })
  // Such as an archive at an address that is not on the public internet.
  return new UpstreamFailure(upstream, `it leads to another server: ${message}`, {
    help: 'if its archives are there, an admin can allow it: ggen-market upstream add … --archive-host ADDRESS',
    cause,
  })
}

function originOf(url: string): string | undefined {
  return URL.canParse(url) ? new URL(url).origin : undefined
}

function authorization({ token, protocol }: ReachedUpstream<UpstreamProtocol>): {
  readonly authorization?: string
} {
  if (token === undefined) return {}
  // `OciClient` makes the whole header.
  return { authorization: protocol === 'oci' ? token : FORMATS[protocol].authorization(token) }
}
