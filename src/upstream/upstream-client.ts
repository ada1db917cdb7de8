import type { Upstream } from '../access/upstream.js'
import { FORMATS, type PackageManager } from '../format/format.js'
import { withSchemeOf } from '../model/archive-url.js'
import { MarketplaceError } from '../model/error.js'
import type { UpstreamProtocol } from '../model/upstream-package.js'
import type { Outbound, OutboundStream } from '../runtime/outbound/outbound.js'
import type { Random } from '../runtime/random.js'
import type { Runtime } from '../runtime/runtime.js'
import { UpstreamFailure } from './upstream-failure.js'

/** An upstream registry with its secret. */
export interface ReachedUpstream<Protocol extends UpstreamProtocol = PackageManager>
  extends Upstream<Protocol> {
  readonly token?: string | undefined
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
  /** Default: that of {@link UPSTREAM_LIMITS}. */
  readonly retryWithinMs?: number | undefined
  /** Default: that of {@link UPSTREAM_LIMITS}. */
  readonly silenceMs?: number | undefined
}

/** An answer that is no redirect and asks for no retry. Its body throws UPSTREAM_FAILED if it breaks off. */
export interface UpstreamResponse extends Omit<OutboundStream, 'close'> {
  /** After redirects. */
  readonly url: string
}

export interface UpstreamClientParts extends Omit<Runtime, 'random'> {
  readonly outbound: Pick<Outbound, 'open'>
  readonly random: Pick<Random, 'below'>
}

interface Health {
  /** Addresses whose requests have failed since the last success. */
  readonly failed: Set<string>
  /** No request is sent before this time. */
  throttledUntilMs: number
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
    try {
      const result = await this.#retry(upstream, request, read)
      this.#succeeded(upstream)
      return result
    } catch (error) {
      if (error instanceof UpstreamFailure && !this.#isClosed) this.#failed(upstream, request.url, error)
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
    const { clock, metrics } = this.parts
    const health = this.#healthOf(upstream)
    const endMs = clock.monotonicMs() + (request.retryWithinMs ?? UPSTREAM_LIMITS.retryWithinMs)
    const triesMax = this.isDown(upstream) ? UPSTREAM_LIMITS.triesWhileDownMax : UPSTREAM_LIMITS.triesMax
    for (let tries = 1, failures = 0; ; tries++) {
      while (health.throttledUntilMs > clock.monotonicMs()) {
        const waitMs = health.throttledUntilMs - clock.monotonicMs()
        if (health.throttledUntilMs > endMs) throw throttled(upstream, waitMs)
        await this.#pause(waitMs)
      }
      try {
        return await this.#try(upstream, request, read)
      } catch (error) {
        if (!(error instanceof UpstreamFailure) || error.kind === 'unusable') throw error
        const backoffMs = this.#backoffMs(tries)
        const nowMs = clock.monotonicMs()
        if (error.kind === 'throttled') {
          const untilMs = nowMs + Number(error.details.waitMs ?? 0)
          health.throttledUntilMs = Math.max(health.throttledUntilMs, untilMs)
        } else if (++failures >= triesMax) throw error
        // A long download may lose its connection late.
        const isFirstReset = tries === 1 && error.kind === 'unreachable'
        if (Math.max(nowMs + backoffMs, health.throttledUntilMs) > endMs && !isFirstReset) throw error
        await this.#pause(backoffMs)
        metrics.counter('upstream_retries_total', 'Requests to an upstream registry that were repeated.', 1, {
          upstream: upstream.upstream,
        })
      }
    }
  }

  async #try<T>(
    upstream: ReachedUpstream<UpstreamProtocol>,
    request: UpstreamRequest,
    read: (response: UpstreamResponse) => Promise<T>,
  ): Promise<T> {
    const { url, status, headers, body, close } = await this.#follow(upstream, request)
    try {
      const why = `it answers with status ${status}`
      const waitMs = retryAfterMs(headers, this.parts.clock.wallMs())
      if (status === 429 || (status >= 500 && waitMs !== undefined))
        throw new UpstreamFailure(upstream, why, { kind: 'throttled', ...(waitMs && { waitMs }) })
      if (status === 408 || status >= 500) throw new UpstreamFailure(upstream, why, { kind: 'serverError' })
      return await read({ url, status, headers, body: this.#watched(upstream, body, request.silenceMs) })
    } finally {
      close()
    }
  }

  /** Private addresses are allowed only at servers that an admin has named. A redirect never takes the token to another server. */
  async #follow(
    upstream: ReachedUpstream<UpstreamProtocol>,
    request: UpstreamRequest,
  ): Promise<OutboundStream & UpstreamResponse> {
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

  /** Between half of the bound and all of it. */
  #backoffMs(tries: number): number {
    const { backoffFirstMs, backoffMsMax } = UPSTREAM_LIMITS
    const halfMs = Math.min(backoffFirstMs * 2 ** (tries - 1), backoffMsMax) / 2
    return halfMs + this.parts.random.below(halfMs + 1)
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
    if (this.#isClosed)
      throw new MarketplaceError({
        reason: 'SHUTTING_DOWN',
        message: 'this node stops, and no longer waits for an upstream registry',
        help: 'ask another node',
      })
  }

  #healthOf({ url }: Upstream): Health {
    const never = Number.NEGATIVE_INFINITY
    const health = this.#health.get(url) ?? { failed: new Set(), throttledUntilMs: never, failedMs: never }
    this.#health.set(url, health)
    if (this.parts.clock.monotonicMs() - health.failedMs >= UPSTREAM_LIMITS.downMs) health.failed.clear()
    return health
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
    if (failure.kind !== 'unusable') {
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

/** Reads seconds or a date (RFC 9110 §10.2.3). A date counts from that of the answer, since clocks differ. */
function retryAfterMs(headers: OutboundStream['headers'], nowMs: number): number | undefined {
  const text = String(headers['retry-after'])
  const waitMs = /^\d+(\.\d+)?$/.test(text)
    ? Number(text) * 1000
    : Date.parse(text) - (Date.parse(String(headers.date)) || nowMs)
  return Number.isNaN(waitMs) ? undefined : Math.min(Math.max(waitMs, 0), UPSTREAM_LIMITS.retryAfterMsMax)
}

function throttled(upstream: Upstream, waitMs: number): UpstreamFailure {
  const why = `it wants no requests for another ${Math.ceil(waitMs / 1000)} s`
  return new UpstreamFailure(upstream, why, { kind: 'throttled', waitMs })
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
